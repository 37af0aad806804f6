import { type Instant, instant } from '../../../../src/domain/ids.js';
import type { Service } from '../manager.js';

/** What a host says about a unit that has no main process, besides its properties. */
export interface UnitDetails {
  /** Oldest first. `groups` lists the process's control groups, each with a comma after it. */
  readonly processes: readonly { readonly pid: number; readonly isPaused: boolean; readonly groups: string }[];
  /** The socket, timer and path units that can still start their service. */
  readonly triggers: readonly string[];
  /** The last start or stop that systemd carried out since the boot. `null` if the journal shows neither. */
  readonly lastJob: { readonly isStop: boolean; readonly at: Instant } | null;
}

export const DETAIL_PROPERTIES = ['SubState', 'Type', 'TriggeredBy', 'ConsistsOf', 'StateChangeTimestamp'];

/** systemd's IDs for its messages that a start job and a stop job have finished. */
const JOB_MESSAGES = 'MESSAGE_ID=39f53479d3a045ac8e11786248231fbf MESSAGE_ID=9d1aaa27d60140bd96365438aad20286';
const MAX_PROCESSES = 10;

export function listDetailCommands({ name, systemd }: Service): readonly string[] {
  const [flag, field] = systemd === 'user' ? [' --user', 'USER_UNIT'] : ['', 'UNIT'];
  const id = /\.(socket|timer|path)$/.test(name) ? name : `${name}.service`;
  return [
    `ps -e -ww -o pid=,stat=,cgroup= --sort=start_time | grep -F -m ${MAX_PROCESSES} -e /${id} -e /${name}@`,
    `TZ=UTC journalctl${flag} -q -b -n 1 -o short-iso ${field}=${id} ${JOB_MESSAGES}`,
    `systemctl${flag} list-units --type=socket,timer,path --state=listening,waiting,running --no-legend --plain`,
  ];
}

export function parseDetails(output: string): UnitDetails {
  const [, time, verb] = /^(\d{4}-\d\d-\d\dT[\d:]{8})\+00:?00 \S+ \S+: (\w+)/m.exec(output) ?? [];
  return {
    processes: [...output.matchAll(/^ *(\d+) +([A-Y]\S*) +(\d+:.*)$/gim)].map(([, pid, state = '', groups]) => ({
      pid: Number(pid),
      isPaused: state.startsWith('T'),
      groups: `${groups?.trim()},`,
    })),
    triggers: [...output.matchAll(/^ *(\S+) +loaded +active /gm)].flatMap(([, unit]) => unit ?? []),
    lastJob: time ? { isStop: verb === 'Stopped' || verb === 'Closed', at: instant(Date.parse(`${time}Z`)) } : null,
  };
}
