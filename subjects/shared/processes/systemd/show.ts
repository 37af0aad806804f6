import { type Instant, instant } from '../../../../src/domain/ids.js';
import { lettersIn, signalNumbered } from '../kernel.js';
import type { ProcessStatus } from '../status.js';

/** Where a process writes its log itself, by the command line of its unit; `null`: that does not tell. */
export type LogFileOf = (started: { readonly command: string; readonly folder: string }) => string | null;

/**
 * One unit in what `systemctl show` printed, after a line of `ps` for each process: the properties of each unit, with empty
 * lines between. A text says why nothing is known of it.
 */
export function statusOfUnit(output: string, name: string, logFileOf: LogFileOf): ProcessStatus | string {
  const blocks = output.split(/\n\n+/).map((block) => new Map([...block.matchAll(/^(\w+)=(.*)$/gm)].map(pairOf)));
  const properties = blocks.find((block) => block.get('Id')?.replace(/\.service$/, '') === name);
  if (!properties) return `systemctl does not tell of ${name}`;
  const status = statusIn(properties, lettersIn(output));
  const logFile = typeof status === 'string' ? null : logFileIn(properties, logFileOf);
  return typeof status === 'string' || logFile === null ? status : { ...status, logFile };
}

const pairOf = ([, name = '', value = '']: RegExpExecArray): [string, string] => [name, value.trim()];

type Properties = ReadonlyMap<string, string>;

/** systemd forgets how a unit ended that was stopped and is not enabled: it then looks as if it had never run. */
function statusIn(properties: Properties, letters: ReadonlyMap<number, string>): ProcessStatus | string {
  const load = properties.get('LoadState');
  if (load !== 'loaded') return `its unit is ${load ?? 'unknown'}`;
  const startedAt = timeIn(properties, 'ExecMainStartTimestamp');
  if (startedAt === null) return 'systemd knows of no run of its unit: somebody stopped it, or it was never started';
  const pid = Number(properties.get('MainPID') ?? 0);
  const ran = { startedAt, starts: startsIn(properties) };
  if (pid !== 0) {
    const state = letters.get(pid)?.startsWith('T') ? 'paused' : 'running';
    return { ...ran, state, pid, stoppedByRequest: false, finishedAt: null, exitCode: null, signal: null };
  }
  return {
    ...ran,
    ...endIn(properties),
    state: 'exited',
    pid: null,
    stoppedByRequest: wasStopped(properties),
    finishedAt: timeIn(properties, 'ExecMainExitTimestamp'),
    ...(properties.get('ActiveState') === 'activating' ? { startsAgain: true } : {}),
  };
}

function startsIn(properties: Properties): number | null {
  const restarts = properties.get('NRestarts');
  return restarts === undefined ? null : 1 + Number(restarts);
}

/**
 * systemd calls a unit `inactive` when it was stopped, or ended with 0 by itself, and `failed` after any other end; also when
 * it was stopped and took longer than its time for that (`timeout`: a unit of TiUP has no other one).
 */
const wasStopped = (properties: Properties): boolean =>
  properties.get('ActiveState') === 'inactive' || properties.get('Result') === 'timeout';

/** `CLD_EXITED` of wait(2); the others are a signal. */
const EXITED = '1';

/** As a shell tells it: 128 and the number of the signal. */
function endIn(properties: Properties): Pick<ProcessStatus, 'exitCode' | 'signal'> {
  const status = Number(properties.get('ExecMainStatus'));
  if (properties.get('ExecMainCode') === EXITED) return { exitCode: status, signal: null };
  return { exitCode: 128 + status, signal: signalNumbered(status) };
}

/** `Thu 2026-12-17 13:00:00 UTC`; empty or absent when it never was. */
function timeIn(properties: Properties, name: string): Instant | null {
  const [, day, time] = /(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC$/.exec(properties.get(name) ?? '') ?? [];
  return day && time ? instant(Date.parse(`${day}T${time}Z`)) : null;
}

/** `{ path=/bin/bash ; argv[]=/bin/bash -c /tidb-deploy/tikv-20160/scripts/run_tikv.sh ; ignore_errors=no ; ... }` */
function logFileIn(properties: Properties, logFileOf: LogFileOf): string | null {
  const [, command] = /argv\[\]=(.*?) ; ignore_errors=/.exec(properties.get('ExecStart') ?? '') ?? [];
  if (command === undefined) return null;
  const file = logFileOf({ command, folder: properties.get('WorkingDirectory') ?? '' });
  return file !== null && PLAIN_PATH.test(file) ? file : null;
}

/** It becomes a word of a command line, as it is. */
const PLAIN_PATH = /^(\/[A-Za-z0-9_@+][A-Za-z0-9_@+.-]*)+$/;
