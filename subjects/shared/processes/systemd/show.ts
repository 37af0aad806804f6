import { type Instant, msBetween } from '../../../../src/domain/ids.js';
import { failure, type Result, success } from '../../../../src/domain/result.js';
import { getSignalName, parseProcessStates } from '../kernel.js';
import { describeProcessStatus, NOT_EXITED, type ProcessStatus, type Stop } from '../status.js';
import { parseDetails, type UnitDetails } from './details.js';
import { getActiveStatus, getEndedStatus, getIdleStatus } from './no-main-process.js';
import {
  countStarts,
  findUnit,
  getName,
  listNames,
  type Properties,
  parseTimestamp,
  parseUnits,
  READY_PROPERTY,
  START_ATTEMPT_PROPERTY,
} from './properties.js';

/** Derives the path of a process's own log file from its unit's command line, if that reveals it. */
export type LogFileResolver = (started: { readonly command: string; readonly folder: string }) => string | null;

/**
 * Parses one unit's status. The output has a `ps` line for each process, followed by the `systemctl show` properties of
 * each unit, separated by blank lines.
 *
 * @param isAlone - Set if the query was only about this unit and its instances, so that it needs no `Names`.
 */
export function parseUnitStatus(
  output: string,
  name: string,
  resolveLogFile: LogFileResolver,
  isAlone = false,
): Result<ProcessStatus> {
  const units = parseUnits(output);
  const properties = findUnit(units, name) ?? (isAlone ? findOnlyUnit(units) : undefined);
  if (!properties) return failure(`systemctl returned no status for ${name}`);
  const host = { ...parseDetails(output), stateCodes: parseProcessStates(output) };
  const status = getInstanceStatus(properties, units, host) ?? buildStatus(properties, host);
  if (!status.ok) return status;
  const logFile = findLogFile(properties, resolveLogFile);
  const realName = findRealName(output, name) ?? name;
  return success({ ...status.value, ...(logFile !== null && { logFile }), ...(realName !== name && { realName }) });
}

function findOnlyUnit(blocks: readonly Properties[]): Properties | undefined {
  const [first, ...instances] = blocks.filter((block) => block.has('Id'));
  return first && instances.every((one) => getName(one).startsWith(getName(first))) ? first : undefined;
}

/** Reads a unit's own name, which differs from `name` if that is an alias, from any answer about it. */
export function findRealName(output: string, name: string): string | undefined {
  const units = parseUnits(output);
  const unit = findUnit(units, name) ?? findOnlyUnit(units);
  return unit && SAFE_NAME.test(getName(unit)) ? getName(unit) : undefined;
}

/** Checks whether the usual properties leave a unit's status open, because it has no main process and has not failed. */
export function needsDetails(output: string, name: string): boolean {
  const unit = findUnit(parseUnits(output), name);
  if (unit?.get('LoadState') !== 'loaded' || Number(unit.get('MainPID')) > 0) return false;
  const state = unit.get('ActiveState');
  return state === 'activating'
    ? unit.get('Result') === 'success' && (countStarts(unit) ?? 1) === 1
    : state !== 'failed';
}

interface HostFacts extends UnitDetails {
  readonly stateCodes: ReadonlyMap<number, string>;
}

/** A wrapper such as `postgresql.service` stays active whatever its instances do, so it has the status of the worst. */
function getInstanceStatus(
  wrapper: Properties,
  units: readonly Properties[],
  host: HostFacts,
): Result<ProcessStatus> | null {
  if (wrapper.get('SubState') !== 'exited') return null;
  const parts = listNames(wrapper, 'ConsistsOf');
  // The journal was read only for the wrapper.
  const facts = { ...host, lastJob: null };
  const getStatus = (unit: Properties) =>
    unit.get('ActiveState') === 'inactive' ? getEndedStatus(unit, facts) : buildStatus(unit, facts);
  // Other programs can be part of a unit too, as fail2ban is of a firewall's. They do not do its work.
  const instances = parts
    .filter((id) => id.startsWith(getName(wrapper)) && id.endsWith('.service'))
    .map((id) => {
      const unit = units.find((one) => one.get('Id') === id);
      return {
        name: id.replace(/\.service$/, ''),
        status: unit ? getStatus(unit) : failure('its status was not read'),
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
  const worst =
    instances.find(({ status }) => status.ok && status.value.state !== 'running') ??
    instances.find(({ status }) => !status.ok) ??
    instances[0];
  if (!worst) return null;
  const { name, status } = worst;
  if (!status.ok) return failure(`${name}: ${status.why}`);
  return success({ ...status.value, description: `${describeProcessStatus(status.value)} (instance ${name})` });
}

/** The ways in which systemd stops one unit because another was stopped. */
const DEPENDENCIES = ['Requires', 'BindsTo', 'PartOf'];
export const STOP_PROPERTIES = [
  'Id',
  'Names',
  'Type',
  'ActiveState',
  'TriggeredBy',
  'ExecMainStartTimestamp',
  'ExecMainExitTimestamp',
  ...DEPENDENCIES,
];

/** Lists the stopped daemons other than `name`. Leaves out those that stop with it by design, or that run on demand. */
export function listUnitStops(output: string, declared: string): readonly Stop[] {
  const units = parseUnits(output);
  const own = findUnit(units, declared);
  const name = own ? getName(own) : declared;
  return units.flatMap((unit) => {
    const [startedAt, exitedAt] = [
      parseTimestamp(unit, 'ExecMainStartTimestamp'),
      parseTimestamp(unit, 'ExecMainExitTimestamp'),
    ];
    const isOnDemand =
      ['oneshot', 'dbus'].includes(unit.get('Type') ?? '') ||
      unit.get('TriggeredBy') ||
      getName(unit).startsWith('user@');
    const isOwn =
      getName(unit) === name || DEPENDENCIES.some((key) => listNames(unit, key).includes(`${name}.service`));
    if (!startedAt || !exitedAt || unit.get('ActiveState') !== 'inactive' || isOnDemand || isOwn) return [];
    return { name: getName(unit), atMs: Date.parse(exitedAt), ranMs: msBetween(startedAt, exitedAt) };
  });
}

/** systemd forgets the exit status of a stopped unit that is not enabled, so it seems never to have run. */
function buildStatus(properties: Properties, host: HostFacts): Result<ProcessStatus> {
  const load = properties.get('LoadState');
  if (load !== 'loaded') return failure(`the load state of the node's systemd unit is ${load ?? 'unknown'}`);
  const pid = Number(properties.get('MainPID') ?? 0);
  if (pid === 0 && isActive(properties)) return getActiveStatus(properties, host);
  if (properties.get('ActiveState') === 'inactive') {
    const idle = getIdleStatus(properties, host);
    if (idle) return success(idle);
    // The exit of a oneshot's command is not the end of its unit.
    if (properties.get('Type') === 'oneshot') return getEndedStatus(properties, host);
  }
  const startedAt = parseTimestamp(properties, 'ExecMainStartTimestamp');
  if (startedAt === null) {
    const failedStart = getFailedStart(properties);
    return failedStart ? success(failedStart) : getEndedStatus(properties, host);
  }
  const ran = { startedAt, starts: countStarts(properties) };
  if (pid !== 0) {
    const state = host.stateCodes.get(pid)?.startsWith('T') ? 'paused' : 'running';
    const isStarting = state === 'running' && properties.get('ActiveState') === 'activating';
    return success({ ...ran, state, pid, ...NOT_EXITED, ...(isStarting && { isStarting }) });
  }
  return success({
    ...ran,
    ...getExitStatus(properties),
    state: 'exited',
    pid: null,
    ...(hasStartTimedOut(properties, startedAt)
      ? { stoppedByRequest: false, failedToStart: true }
      : judgeStop(properties, host)),
    finishedAt: parseTimestamp(properties, 'ExecMainExitTimestamp'),
    ...(properties.get('ActiveState') === 'activating' ? { startsAgain: true } : {}),
  });
}

/** A job is `activating` for as long as any of its commands runs. */
const isActive = (unit: Properties): boolean =>
  ['active', 'reloading'].includes(unit.get('ActiveState') ?? '') ||
  (unit.get('Type') === 'oneshot' && /^(condition|start)/.test(unit.get('SubState') ?? ''));

/** A process that exits cleanly, as after `kill`, leaves its unit just as a stop does. The journal tells them apart. */
function judgeStop(
  unit: Properties,
  { lastJob }: UnitDetails,
): Pick<ProcessStatus, 'stoppedByRequest' | 'hasNoStopRecord'> {
  const stoppedByRequest = wasStopped(unit);
  return stoppedByRequest && lastJob && !lastJob.isStop
    ? { stoppedByRequest: false, hasNoStopRecord: true }
    : { stoppedByRequest };
}

export const FAILED_START_PROPERTIES = [START_ATTEMPT_PROPERTY, READY_PROPERTY];

/** `Result` alone does not show this, because it is also `timeout` after a stop that timed out. */
function hasStartTimedOut(properties: Properties, startedAt: Instant): boolean {
  if (properties.get('Result') !== 'timeout' || !properties.has(READY_PROPERTY)) return false;
  const readyAt = parseTimestamp(properties, READY_PROPERTY);
  return readyAt === null || readyAt < startedAt;
}

/** There is no main process if `ExecStartPre` fails or a forking daemon rejects its configuration. */
function getFailedStart(properties: Properties): ProcessStatus | null {
  const attemptedAt = parseTimestamp(properties, START_ATTEMPT_PROPERTY);
  const starts = countStarts(properties);
  const isRetrying = properties.get('ActiveState') === 'activating' && (starts ?? 1) > 1;
  if (attemptedAt === null || (properties.get('ActiveState') !== 'failed' && !isRetrying)) return null;
  const readyAt = parseTimestamp(properties, READY_PROPERTY);
  if (!isRetrying && readyAt !== null && readyAt >= attemptedAt) return null;
  return {
    state: 'exited',
    stoppedByRequest: false,
    failedToStart: true,
    pid: null,
    startedAt: attemptedAt,
    finishedAt: attemptedAt,
    exitCode: null,
    signal: null,
    starts,
    ...(isRetrying ? { startsAgain: true } : {}),
  };
}

/**
 * Checks whether a unit was stopped deliberately. systemd reports `inactive` after a stop or an exit with code 0, and
 * `failed` after any other exit. A stop that takes too long is `failed` with the result `timeout`, and ends in SIGKILL.
 * A start or a run time limit has the same result when it expires, but the process then exits on SIGTERM.
 */
const wasStopped = (properties: Properties): boolean =>
  properties.get('ActiveState') === 'inactive' ||
  (properties.get('ActiveState') === 'failed' &&
    properties.get('Result') === 'timeout' &&
    getExitStatus(properties).signal === 'SIGKILL');

/** `CLD_EXITED` from wait(2). Other codes mean that a signal ended the process. */
const CLD_EXITED = '1';

/** Returns the exit code and signal. As in a shell, the code for a signal is 128 plus its number. */
function getExitStatus(properties: Properties): Pick<ProcessStatus, 'exitCode' | 'signal'> {
  const status = Number(properties.get('ExecMainStatus'));
  if (properties.get('ExecMainCode') === CLD_EXITED) return { exitCode: status, signal: null };
  return { exitCode: 128 + status, signal: getSignalName(status) };
}

/**
 * Finds the log file from `ExecStart`, which looks like `{ path=/bin/bash ; argv[]=/bin/bash -c
 * /tidb-deploy/tikv-20160/scripts/run_tikv.sh ; ignore_errors=no ; ... }`.
 */
function findLogFile(properties: Properties, resolveLogFile: LogFileResolver): string | null {
  const [, command] = /argv\[\]=(.*?) ; ignore_errors=/.exec(properties.get('ExecStart') ?? '') ?? [];
  if (command === undefined) return null;
  const file = resolveLogFile({ command, folder: properties.get('WorkingDirectory') ?? '' });
  return file !== null && SAFE_PATH.test(file) ? file : null;
}

/** Matches names that are safe to put into a command unquoted. */
const SAFE_NAME = /^\w[\w.@:-]*$/;

/** Matches paths that are safe to put into a command unquoted. */
const SAFE_PATH = /^(\/[A-Za-z0-9_@+][A-Za-z0-9_@+.-]*)+$/;
