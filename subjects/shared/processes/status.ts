import type { Instant, Target } from '../../../src/domain/ids.js';
import type { Reading } from '../../../src/domain/monitor/reading.js';
import { joinWithAnd } from '../../../src/domain/render/format-values.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../verdicts/verdict.js';

/** Plain data, because it is stored in the cluster state. */
export interface ProcessStatus {
  readonly state: 'running' | 'paused' | 'exited';
  /** The manager's own words for the state, such as `is starting (ContainerCreating)`. */
  readonly description?: string;
  readonly stoppedByRequest: boolean;
  readonly pid: number | null;
  /** Start time of the current or most recent process. */
  readonly startedAt: Instant;
  readonly finishedAt: Instant | null;
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** Number of starts so far, or `null` if they are not counted. */
  readonly starts: number | null;
  /** Set if the process has exited and will soon be restarted automatically. */
  readonly startsAgain?: true;
  /** Set if the last start failed before the main process ran. */
  readonly failedToStart?: true;
  /** The manager's own error for that start, if it gives one. */
  readonly startError?: string;
  /** Set if it was stopped and has not run since the host booted, so that either a person or the shutdown stopped it. */
  readonly isDownSinceBoot?: true;
  /** The other services on its host that stopped at the same moment, so that nobody chose to stop this one. */
  readonly stoppedWith?: readonly string[];
  /** Set if it ended without an error or a recorded stop. A person may still have ended it, past its manager. */
  readonly hasNoStopRecord?: true;
  /** Set if its processes are gone but its unit is still active, so that `systemctl start` would do nothing. */
  readonly isStillActive?: true;
  /** Set if it is in service without a process, because it is started on demand. */
  readonly isIdle?: true;
  /** Set if it took the detailed query to read this status. */
  readonly isDetailed?: true;
  /** Set if a container has exited and has no restart policy. */
  readonly lacksRestartPolicy?: true;
  /** Set if the process exists, but has not yet told its manager that it is ready. */
  readonly isStarting?: true;
  /** Set if a running container has a health check. `hasPassed` is about the current run. */
  readonly health?: {
    readonly state: 'starting' | 'healthy' | 'unhealthy';
    readonly output: string;
    readonly hasPassed: boolean;
  };
  /** Whether the data directory is non-empty. Omitted if the host does not report it. */
  readonly hasData?: boolean;
  /** The unit's own name, if the node's unit is an alias of it. */
  readonly realName?: string;
  /** Path of the process's own log file. Omitted if none is known. */
  readonly logFile?: string;
}

/** The last orderly stop of a unit or container, by its host's clock. */
export interface Stop {
  readonly name: string;
  readonly atMs: number;
  /** How long it had run. Omitted if it runs again. */
  readonly ranMs?: number;
  /** When it started again, if it has. */
  readonly backAtMs?: number;
}

/** Describes a status, for example `running (pid 4711)` or `exited with code 137, no stop was requested`. */
export function describeProcessStatus(status: ProcessStatus): string {
  const { state, pid, exitCode, stoppedByRequest, failedToStart } = status;
  if (status.description) return status.description;
  if (failedToStart) return status.startError ? `failed to start (${status.startError})` : 'failed to start';
  if (status.isStarting) return `starting (pid ${pid ?? '-'})`;
  if (state !== 'exited') return `${state} (pid ${pid ?? '-'})`;
  if (status.stoppedWith) return `stopped together with ${formatNames(status.stoppedWith)}`;
  if (status.hasNoStopRecord) return `exited with code ${exitCode ?? '-'}, and systemd has no record of a stop`;
  if (status.isDownSinceBoot) return `exited with code ${exitCode ?? '-'} and has not run since the host booted`;
  return `exited with code ${exitCode ?? '-'}, ${stoppedByRequest ? 'stopped by request' : 'no stop was requested'}`;
}

const MAX_NAMED = 4;

const formatNames = (names: readonly string[]): string =>
  joinWithAnd(names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), `${names.length - MAX_NAMED} more`] : names);

/** Checks whether the process ended without an error, although nothing shows that someone chose to stop it. */
export const isCollateralStop = ({ isDownSinceBoot, stoppedWith, hasNoStopRecord }: ProcessStatus): boolean =>
  isDownSinceBoot === true || hasNoStopRecord === true || stoppedWith !== undefined;

/** Says how the last run ended, for a ticket's summary. */
export function describeLastRun(status: ProcessStatus): string {
  const { state, signal, exitCode, description, failedToStart } = status;
  if (description || failedToStart || isCollateralStop(status)) return `the process ${describeProcessStatus(status)}`;
  if (state !== 'exited') return 'the process keeps being restarted';
  if (signal !== null) return `the process was killed by ${signal}`;
  return `the process exited${exitCode === null ? '' : ` with code ${exitCode}`}`;
}

export const getDownFlag = (status: Reading<ProcessStatus>): { readonly isDown?: true } =>
  status.known && status.value.state !== 'running' ? { isDown: true } : {};

export const NOT_EXITED = { stoppedByRequest: false, finishedAt: null, exitCode: null, signal: null } as const;

export const isRunning = ({ state }: ProcessStatus): boolean => state === 'running';

/** Checks whether a process exited without being asked to. A node that an operator stopped must stay down. */
export const hasDied = ({ state, stoppedByRequest }: ProcessStatus): boolean => state === 'exited' && !stoppedByRequest;

export function checkStatus(node: Target, status: Reading<ProcessStatus>, isExpected = isRunning): CheckVerdict {
  if (!status.known) return unknown(`no process status for ${node}: ${status.reason}`);
  const description = `${node} ${describeProcessStatus(status.value)}`;
  return isExpected(status.value) ? yes(description) : no(description);
}
