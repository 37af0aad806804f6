import type { SudoCommand, UnitEvent } from '../../domain/drift/recovery.js';
import { instant } from '../../domain/ids.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { quote } from '../../util/quote.js';
import type { Records } from '../snapshot/records.js';
import { bash } from '../snapshot/script/bash.js';

/** By Medic's clock. The host's is `offsetMs` ahead. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  readonly offsetMs: number;
}

export interface Journal {
  readonly restarts: readonly UnitEvent[];
  /** Not redacted. */
  readonly commands: readonly SudoCommand[];
  readonly isCutOff: boolean;
}

export const MAX_ENTRIES = 500;
/** systemd's ID for the message "Scheduled restart job". */
const AUTO_RESTART = '5eb03494b6584870a536b337290809b3';
/** A job may end this long after it was requested. It is systemd's default timeout. */
const JOB_MS = 90_000;
/** People may share Medic's login, but Medic never has a terminal. */
const NO_TERMINAL = '(TTY=unknown ; )?PWD=';

/** Reads systemd's jobs and sudo's log, and lists those of `pids` that have ended. */
export function buildJournalCommand(period: Period, pids: readonly number[], canSudo: boolean): string {
  const toHostTime = (ms: number) => `@${Math.ceil((ms + period.offsetMs) / 1000)}`;
  const script = bash`set -o pipefail
printf 'out\0login\0%s\0' "$login"
for pid in ${pids.join(' ')}; do [ -d /proc/$pid ] || [ ! -d /proc/1 ] || printf 'ended\0%s\0\0' $pid; done
entries() {
  timeout 5 journalctl -qa -o json --since ${toHostTime(period.fromMs - JOB_MS)} --until ${toHostTime(period.toMs)} \
    --output-fields MESSAGE,MESSAGE_ID,UNIT,JOB_TYPE,JOB_RESULT,_COMM "$@"
}
# A user who may not read the system's journal gets no entries, and no error.
[ -n "$(timeout 5 journalctl -qn 1 _PID=1)" ] &&
  jobs=$(entries _PID=1 JOB_RESULT=done JOB_RESULT=failed + _PID=1 MESSAGE_ID=${AUTO_RESTART} | sed '/\.service"/!d; /"user[@-]/d' | tail -n ${MAX_ENTRIES}) &&
  sudo=$(entries -t sudo | sed -E "/COMMAND=/!d; /systemctl.* (start|stop|restart|reload)/b; /\" *$login : +${NO_TERMINAL}/d" | tail -n ${MAX_ENTRIES}) &&
  printf 'out\0%s\0%s\0' jobs "$jobs" sudo "$sudo"`;
  return bash`shell=bash
${canSudo ? '[ $EUID != 0 ] && sudo -n -l bash > /dev/null 2>&1 && shell="sudo -n bash"' : ''}
printf 'login=%q\n%s' "$(id -un)" ${quote(script)} | $shell 2> /dev/null`;
}

type Entry = Readonly<Record<string, unknown>>;

/** Leaves out Medic's own commands, and the jobs that they requested. Returns `null` if the journal was not read. */
export function parseJournal(records: Records, ownUnit: string | null, period: Period): Journal | null {
  if (records.output('sudo') === undefined) return null;
  const read = (name: string) =>
    records.outputLines(name).flatMap((line) => {
      const entry = parseJsonOrUndefined(line) as Entry | undefined;
      const atMs = Math.round(Number(entry?.__REALTIME_TIMESTAMP) / 1000 - period.offsetMs);
      return entry && atMs ? { entry, at: instant(atMs) } : [];
    });
  const [jobs, sudo] = [read('jobs'), read('sudo')];
  const commands: SudoCommand[] = [];
  const medics: SudoCommand[] = [];
  for (const { entry, at } of sudo) {
    // A refused command has the reason before these fields. sudo-rs leaves a second space if there is no terminal.
    const [, by, fields = '', command] =
      /^ ?(\S+) : +(?:HOST=\S+ ; )?((?:TTY|PWD)=.*?) ; COMMAND=(.+)/s.exec(String(entry.MESSAGE)) ?? [];
    if (!by || !command || command.startsWith('list') || (entry._COMM ?? 'sudo') !== 'sudo') continue;
    const isMedic = by === records.output('login') && new RegExp(`^${NO_TERMINAL}`).test(fields);
    (isMedic ? medics : commands).push({ at, by, command: command.replace(/^(\/usr)?\/s?bin\//, '') });
  }
  const all = listUnitEvents(jobs, ownUnit);
  const isMedicsJob = ({ unit, at }: UnitEvent) =>
    medics.some(
      (one) =>
        one.at <= at &&
        Date.parse(at) - Date.parse(one.at) < JOB_MS &&
        one.command.split(/\.service|[\s'";]/).includes(unit) &&
        // A command accounts only for the first start after it.
        !all.some((job) => job.unit === unit && job.action !== 'stop' && job.at >= one.at && job.at < at) &&
        !commands.some((later) => later.at > one.at && later.at <= at && later.command.includes(unit)),
    );
  const isInPeriod = ({ at }: { readonly at: string }) => Date.parse(at) >= period.fromMs;
  const events = all.filter((one) => isInPeriod(one) && !isMedicsJob(one));
  const latest = new Map(events.map((one) => [`${one.unit} ${one.action} ${one.isAutomatic}`, one]));
  return {
    restarts: [...latest.values()].sort((a, b) => a.at.localeCompare(b.at)),
    commands: commands.filter(isInPeriod),
    isCutOff: Math.max(jobs.length, sudo.length) >= MAX_ENTRIES,
  };
}

/** systemd logs a restart as two jobs. Other units' starts are left out, because timers and sockets make most of them. */
function listUnitEvents(jobs: readonly { readonly entry: Entry; readonly at: string }[], ownUnit: string | null) {
  const pending = new Map<string, 'automatic' | 'requested'>();
  return jobs.flatMap(({ entry: { UNIT, JOB_TYPE: type, JOB_RESULT, MESSAGE_ID }, at }): UnitEvent[] => {
    const unit = String(UNIT).replace(/\.service$/, '');
    const restart = pending.get(unit);
    if (MESSAGE_ID === AUTO_RESTART) pending.set(unit, 'automatic');
    else if (type === 'restart') pending.set(unit, restart ?? 'requested');
    if (type !== 'start' && type !== 'stop' && type !== 'reload') return [];
    pending.delete(unit);
    if (JOB_RESULT === 'failed') return [];
    const action = type === 'start' && restart ? 'restart' : type;
    const [isOwn, isAutomatic] = [unit === ownUnit, action === 'restart' && restart === 'automatic'];
    return isOwn || (action !== 'start' && !isAutomatic) ? [{ at, action, unit, isOwn, isAutomatic }] : [];
  });
}
