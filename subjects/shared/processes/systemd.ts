import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import {
  type LogEnd,
  linesOf,
  type ProcessAnswer,
  type ProcessCommands,
  type ProcessManager,
  type Service,
} from './manager.js';
import { systemctlRows } from './systemd/rows.js';
import { type LogFileOf, statusOfUnit } from './systemd/show.js';

export interface SystemdOptions {
  /** Its units that run nodes, as far as they are known now. */
  readonly services: () => readonly Service[];
  /** What such units run, as `ps` names it: systemd does not know which processes are paused. */
  readonly programsOf: (units: readonly Service[]) => readonly string[];
  readonly logFileOf: LogFileOf;
}

/** Units of systemd, from version 219 on. */
export function createSystemd({ services, programsOf, logFileOf }: SystemdOptions): ProcessManager {
  const show = (units: readonly Service[], properties: readonly string[]) =>
    showUnits({ units, programs: programsOf(units), properties });
  const commandsFor = (service: Service): ProcessCommands => {
    const { host, name, sudo } = service;
    const on = (command: string): ShellCall => ({ kind: 'shell', host, command });
    const asRoot = (command: string) =>
      on(`${sudo ? 'sudo -n ' : ''}systemctl${managerOf(service)} ${command} ${name}`);
    return {
      status: on(show([service], PROPERTIES)),
      log: on(readLog(service)),
      start: asRoot('start'),
      resume: asRoot('kill --signal=CONT'),
      stop: asRoot('stop'),
    };
  };
  const unitsOn = (host: string) => services().filter((service) => service.host === host);
  const everyUnitOn = (host: string) => show(unitsOn(host), [...PROPERTIES, ...HOW_STARTED]);

  function read({ host, command }: ShellCall, output: string): ProcessAnswer | null {
    const here = unitsOn(host);
    if (here.some((service) => command.endsWith(readJournal(service)))) return { kind: 'log', end: logEndIn(output) };
    const one = here.find((service) => commandsFor(service).status.command === command);
    if (one) return { kind: 'status', node: one.node, status: statusOfUnit(output, one.name, logFileOf) };
    if (command !== everyUnitOn(host)) return null;
    const statuses = here.map(({ node, name }) => [node, statusOfUnit(output, name, logFileOf)] as const);
    return { kind: 'statuses', statuses: new Map(statuses) };
  }

  return {
    commands: (node) => {
      const service = services().find((one) => one.node === node);
      return service ? commandsFor(service) : null;
    },
    everyNode: () =>
      [...new Set(services().map(({ host }) => host))].map((host) => ({
        kind: 'shell',
        host,
        command: everyUnitOn(host),
      })),
    looks: () =>
      [...new Set(services().map(managerOf))].flatMap((manager) => [
        `systemctl${manager} show UNIT -p ${PROPERTIES.join()}`,
        `journalctl${manager} -q -n 50 --no-pager -u UNIT`,
      ]),
    read,
    rows: systemctlRows(services),
  };
}

/** Versions before 235 leave `NRestarts` out, and those before 240 every time that never came. */
const PROPERTIES = [
  'Id',
  'LoadState',
  'ActiveState',
  'Result',
  'MainPID',
  'NRestarts',
  'ExecMainStartTimestamp',
  'ExecMainExitTimestamp',
  'ExecMainCode',
  'ExecMainStatus',
];

/** Tells where a process writes its log. */
const HOW_STARTED = ['ExecStart', 'WorkingDirectory'];

interface Shown {
  /** Of one host, which are all of one manager. */
  readonly units: readonly Service[];
  readonly programs: readonly string[];
  readonly properties: readonly string[];
}

/** Times in UTC whatever the host's zone is. Archived tickets hold answers to these very bytes. */
const showUnits = ({ units, programs, properties }: Shown): string =>
  `ps -o pid=,stat= -C ${programs.join()}; TZ=UTC systemctl${managerOf(units[0])} show ${units.map(({ name }) => name).join(' ')} -p ${properties.join()}`;

/** The manager of a user is asked by that user, without `sudo`. */
export const managerOf = (unit: { readonly systemd?: 'system' | 'user' } | undefined): string =>
  unit?.systemd === 'user' ? ' --user' : '';

/** What a process writes to a file of its own is not in the journal, and how it ended is nowhere else. */
const readLog = (service: Service): string =>
  [...(service.logFile ? [`tail -n 20 ${service.logFile}`] : []), readJournal(service)].join('; ');

function logEndIn(output: string): LogEnd {
  const lines = linesOf(output);
  return { lines, restarts: lines.filter((line) => RESTARTED.test(line)).length };
}

/** `Scheduled restart job, restart counter is at 8`; before version 239 `holdoff time over, scheduling restart`. */
const RESTARTED = / systemd\[\d+\]: .*\bschedul(ed|ing) restart\b/i;

const readJournal = (unit: Service): string => `journalctl${managerOf(unit)} -q -n 20 --no-pager -u ${unit.name}`;
