import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { buildProcessStatesCommand } from './kernel.js';
import type { Runner, Service } from './manager.js';
import type { ProcessStatus } from './status.js';
import { DETAIL_PROPERTIES, listDetailCommands } from './systemd/details.js';
import {
  FAILED_START_PROPERTIES,
  findRealName,
  type LogFileResolver,
  listUnitStops,
  needsDetails,
  parseUnitStatus,
  STOP_PROPERTIES,
} from './systemd/show.js';

export interface SystemdOptions {
  /** Set if the programs to look for depend on the units that are queried. */
  readonly getPrograms?: (units: readonly Service[]) => readonly string[];
  readonly logFileOf?: LogFileResolver;
  /**
   * If set, the status query for one node also asks when its unit was last told to start, as the query for all nodes
   * always does. This reveals a start that failed before the main process ran.
   */
  readonly detectsFailedStarts?: true;
  /** Set if archived tickets hold the query for all nodes, which then cannot ask for the names that show an alias. */
  readonly omitsAliases?: true;
  /** Set if Medic found the units on the host, so that nobody has said that they are safe to start. */
  readonly areUndeclared?: true;
  /** Set to support units without a main process, whose commands depend on how they were last seen. */
  readonly getLastStatus?: (node: Target) => ProcessStatus | null;
}

/** Supports systemd 219 and later. */
export function createSystemdRunner(programs: readonly string[], options: SystemdOptions): Runner {
  const { getPrograms = () => programs, logFileOf = () => null, detectsFailedStarts, getLastStatus } = options;
  // Archived tickets hold responses to this exact command text, so it must not change.
  const show = (units: readonly Service[], properties: readonly string[]) =>
    `${buildProcessStatesCommand(getPrograms(units))}; TZ=UTC systemctl${getUserFlag(units[0])} show ${units.map(({ name }) => name).join(' ')} -p ${properties.join()}`;
  const names = options.omitsAliases ? [] : ['Names'];
  // The journal and the control groups know a unit only by its real name.
  const resolve = (service: Service, output = ''): Service => ({
    ...service,
    name: findRealName(output, service.name) ?? getLastStatus?.(service.node)?.realName ?? service.name,
  });
  return {
    commands(service) {
      const { host, name, sudo, logFile } = service;
      const on = (command: string): ShellCall => ({ kind: 'shell', host, command });
      const asRoot = (command: string) =>
        on(`${sudo ? 'sudo -n ' : ''}systemctl${getUserFlag(service)} ${command} ${name}`);
      const last = getLastStatus?.(service.node);
      const properties = [...PROPERTIES, ...(detectsFailedStarts ? FAILED_START_PROPERTIES : [])];
      return {
        status: on(last?.isDetailed ? buildDetailedCommand(service, resolve(service)) : show([service], properties)),
        // The journal may lack the process's own log, but it is the only record of how the process exited.
        log: on(`${logFile ? `tail -n 20 ${logFile}; ` : ''}${buildJournalCommand(resolve(service))}`),
        start: asRoot(last?.isStillActive ? 'restart' : 'start'),
        resume: asRoot('kill --signal=CONT'),
        stop: asRoot('stop'),
      };
    },
    showAll: (units) => show(units, [...PROPERTIES, ...START_PROPERTIES, ...FAILED_START_PROPERTIES, ...names]),
    parseStatus: (output, name, isAlone) => parseUnitStatus(output, name, logFileOf, isAlone),
    details: getLastStatus && {
      areNeeded: needsDetails,
      buildCommand: (service, output) => buildDetailedCommand(service, resolve(service, output)),
    },
    getStopsQuery: (service) => ({
      command: `TZ=UTC systemctl${getUserFlag(service)} show --all '*.service' -p ${STOP_PROPERTIES.join()}`,
      parse: (output) => listUnitStops(output, service.name),
    }),
    isLogCommand: (service, command) =>
      [service, resolve(service)].some((one) => command.endsWith(buildJournalCommand(one))),
    listExamples: (service) => [
      `systemctl${getUserFlag(service)} show UNIT -p ${PROPERTIES.join()}`,
      `journalctl${getUserFlag(service)} -q -n 50 --no-pager -u UNIT`,
    ],
  };
}

/** `real` differs from `service` only in its name, and only if the service's is an alias. */
function buildDetailedCommand(service: Service, real: Service): string {
  const { name } = real;
  const instances = name.includes('@') ? '' : ` '${name}?*.service'`;
  const properties = [...PROPERTIES, ...FAILED_START_PROPERTIES, ...DETAIL_PROPERTIES];
  const show = `TZ=UTC systemctl${getUserFlag(service)} show --all ${service.name}${instances} -p ${properties.join()}`;
  return [...listDetailCommands(real), show].join('; ');
}

/** Before version 235, systemd omits `NRestarts`. Before version 240, it omits unset timestamps. */
export const PROPERTIES = [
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

/** Returns the `--user` flag for a user unit. The user's own systemd instance is queried without `sudo`. */
export const getUserFlag = (unit: { readonly systemd?: 'system' | 'user' } | undefined): string =>
  unit?.systemd === 'user' ? ' --user' : '';

const buildJournalCommand = (unit: Service): string =>
  `journalctl${getUserFlag(unit)} -q -n 20 --no-pager -u ${unit.name}`;
