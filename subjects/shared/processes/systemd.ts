import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { buildProcessStatesCommand } from './kernel.js';
import {
  type LogTail,
  type ProcessCommands,
  type ProcessManager,
  type ProcessQueryResult,
  type Service,
  splitNonEmptyLines,
} from './manager.js';
import { buildSystemctlClassifiers } from './systemd/classifiers.js';
import { FAILED_START_PROPERTIES, type LogFileResolver, parseUnitStatus } from './systemd/show.js';

export interface SystemdOptions {
  /** Returns the currently known units that run nodes. */
  readonly services: () => readonly Service[];
  /**
   * Returns the programs that the units run, as `ps` names them. `ps` is needed because systemd does not know which
   * processes are paused.
   */
  readonly getPrograms: (units: readonly Service[]) => readonly string[];
  readonly logFileOf: LogFileResolver;
  /**
   * If set, the status query for one node also asks when its unit was last told to start, as the query for all nodes
   * always does. This reveals a start that failed before the main process ran.
   */
  readonly detectsFailedStarts?: true;
}

/** Creates a process manager for systemd units. Supports systemd 219 and later. */
export function createSystemdManager(options: SystemdOptions): ProcessManager {
  const { services, getPrograms, logFileOf } = options;
  const extra = options.detectsFailedStarts ? FAILED_START_PROPERTIES : [];
  const show = (units: readonly Service[], properties: readonly string[]) =>
    buildShowUnitsCommand({ units, programs: getPrograms(units), properties });
  const commandsFor = (service: Service): ProcessCommands => {
    const { host, name, sudo } = service;
    const on = (command: string): ShellCall => ({ kind: 'shell', host, command });
    const asRoot = (command: string) =>
      on(`${sudo ? 'sudo -n ' : ''}systemctl${getUserFlag(service)} ${command} ${name}`);
    return {
      status: on(show([service], [...PROPERTIES, ...extra])),
      log: on(buildLogCommand(service)),
      start: asRoot('start'),
      resume: asRoot('kill --signal=CONT'),
      stop: asRoot('stop'),
    };
  };
  const unitsOn = (host: string) => services().filter((service) => service.host === host);
  const everyUnitOn = (host: string) =>
    show(unitsOn(host), [...PROPERTIES, ...START_PROPERTIES, ...FAILED_START_PROPERTIES]);

  function parseOutput({ host, command }: ShellCall, output: string): ProcessQueryResult | null {
    const here = unitsOn(host);
    if (here.some((service) => command.endsWith(buildJournalCommand(service))))
      return { kind: 'log', end: parseLogTail(output) };
    const one = here.find((service) => commandsFor(service).status.command === command);
    if (one) return { kind: 'status', node: one.node, status: parseUnitStatus(output, one.name, logFileOf) };
    if (command !== everyUnitOn(host)) return null;
    const statuses = here.map(({ node, name }) => [node, parseUnitStatus(output, name, logFileOf)] as const);
    return { kind: 'statuses', statuses: new Map(statuses) };
  }

  return {
    commands: (node) => {
      const service = services().find((one) => one.node === node);
      return service ? commandsFor(service) : null;
    },
    listStatusQueries: () =>
      [...new Set(services().map(({ host }) => host))].map((host) => ({
        kind: 'shell',
        host,
        command: everyUnitOn(host),
      })),
    listExampleQueries: () =>
      [...new Set(services().map(getUserFlag))].flatMap((manager) => [
        `systemctl${manager} show UNIT -p ${PROPERTIES.join()}`,
        `journalctl${manager} -q -n 50 --no-pager -u UNIT`,
      ]),
    parseOutput,
    rows: buildSystemctlClassifiers(services),
  };
}

/**
 * Unit properties to query. Before version 235, systemd omits `NRestarts`. Before version 240, it omits unset
 * timestamps.
 */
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

/** Properties that reveal where a process writes its log. */
const START_PROPERTIES = ['ExecStart', 'WorkingDirectory'];

interface ShowUnitsOptions {
  /** Units on one host, which all belong to the same systemd instance. */
  readonly units: readonly Service[];
  readonly programs: readonly string[];
  readonly properties: readonly string[];
}

/**
 * Builds the status command, with times in UTC whatever the host's time zone. Archived tickets hold responses to this
 * exact command text, so it must not change.
 */
const buildShowUnitsCommand = ({ units, programs, properties }: ShowUnitsOptions): string =>
  `${buildProcessStatesCommand(programs)}; TZ=UTC systemctl${getUserFlag(units[0])} show ${units.map(({ name }) => name).join(' ')} -p ${properties.join()}`;

/** Returns the `--user` flag for a user unit. The user's own systemd instance is queried without `sudo`. */
export const getUserFlag = (unit: { readonly systemd?: 'system' | 'user' } | undefined): string =>
  unit?.systemd === 'user' ? ' --user' : '';

/**
 * Builds a command that reads both the log file and the systemd journal. The journal does not contain the process's own
 * log, but is the only record of how the process exited.
 */
const buildLogCommand = (service: Service): string =>
  [...(service.logFile ? [`tail -n 20 ${service.logFile}`] : []), buildJournalCommand(service)].join('; ');

function parseLogTail(output: string): LogTail {
  const lines = splitNonEmptyLines(output);
  return { lines, restarts: lines.filter((line) => RESTART_MESSAGE.test(line)).length };
}

/**
 * Matches `Scheduled restart job, restart counter is at 8`, or `holdoff time over, scheduling restart` before systemd
 * 239.
 */
const RESTART_MESSAGE = / systemd\[\d+\]: .*\bschedul(ed|ing) restart\b/i;

const buildJournalCommand = (unit: Service): string =>
  `journalctl${getUserFlag(unit)} -q -n 20 --no-pager -u ${unit.name}`;
