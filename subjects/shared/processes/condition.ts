import { type Instant, msBetween } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import { describeProcessStatus, isCollateralStop, type ProcessStatus } from './status.js';

/**
 * What a process is doing. Every diagnosis of a process starts from this one verdict, so that two causes cannot read the
 * same status differently.
 */
export interface ProcessCondition {
  /**
   * - `running`: the same process has been up for longer than a start takes.
   * - `starting`: a process exists, but it has not yet shown that it stays up.
   * - `restarting`: the process exited, and its manager is about to start it again.
   * - `stopped`: the process was stopped on purpose.
   */
  readonly kind:
    | 'running'
    | 'starting'
    | 'frozen'
    | 'dead'
    | 'restarting'
    | 'crash-loop'
    | 'failed-to-start'
    | 'stopped';
  /** The status, and what else the verdict rests on. It reads as the end of "the host shows NODE …". */
  readonly description: string;
}

/** What is known about a process besides its latest status. One status cannot tell a running process from a crash loop. */
export interface ProcessContext {
  /** Another observation of the process, from shortly before or after, and the time of the cluster state that holds it. */
  readonly sampled?: { readonly status: ProcessStatus | null; readonly at: Instant };
  /** Automatic restarts in quick succession, as counted by the monitor. */
  readonly recentRestarts?: number;
  /** Automatic restarts that the log mentions. Used if the manager does not count starts. */
  readonly loggedRestarts?: number;
  readonly doesAnswer?: boolean;
}

export const CRASH_LOOP_RESTARTS = 3;
/** Time that a process may take from its start to its first response. */
const STARTUP_GRACE_MS = 15_000;
/** A process that crashes within this time of a repeated start never began to serve, and will crash again. */
const EARLY_EXIT_MS = 60_000;
/**
 * The same limit for an exit after a first start, and for a kill from outside, such as by the OOM killer. It is shorter,
 * because a later one may have nothing to do with startup.
 */
const IMMEDIATE_EXIT_MS = 10_000;
/** Signals with which a process crashes by itself. SIGKILL and SIGTERM are sent from outside. */
const CRASH_SIGNALS = ['SIGABRT', 'SIGBUS', 'SIGILL', 'SIGSEGV'];

/** Decides what a process is doing. A caller that has no status knows nothing, and must leave every cause open. */
export function getProcessCondition(status: ProcessStatus, context: ProcessContext = {}): ProcessCondition {
  const seen = describeProcessStatus(status);
  const is = (kind: ProcessCondition['kind'], detail?: string) => ({
    kind,
    description: detail ? `${seen}, ${detail}` : seen,
  });
  const { recentRestarts = 0, loggedRestarts = 0, sampled } = context;
  if (status.state === 'paused') return is('frozen');
  if (status.failedToStart) return is('failed-to-start');
  if (status.state === 'exited' && status.stoppedByRequest) return is('stopped');
  if (isCollateralStop(status)) return is('dead');
  const crash = hasExitedByItself(status) && describeRepeatedExit(status, status.starts ?? 1 + loggedRestarts);
  if (crash) return is('crash-loop', crash);
  if (recentRestarts >= CRASH_LOOP_RESTARTS)
    return is('crash-loop', `restarted ${recentRestarts} times in quick succession`);
  const replaced = !context.doesAnswer && sampled?.status && describeReplacements(status, sampled.status);
  if (replaced) return is('crash-loop', replaced);
  if (status.state === 'running')
    return isStarting(status, context) ? is('starting', 'but it has not yet been seen to stay up') : is('running');
  if (status.startsAgain) return is('restarting', 'and the service manager is about to restart the process');
  // A code above 128 is how a wrapper script reports that its child was killed.
  const isImmediate =
    status.signal === null && (status.exitCode ?? 0) <= 128 && getLifetimeMs(status) <= IMMEDIATE_EXIT_MS;
  return isImmediate ? is('failed-to-start', 'right after it started') : is('dead');
}

export const isFailingToStart = ({ kind }: ProcessCondition): boolean =>
  kind === 'crash-loop' || kind === 'failed-to-start';

/**
 * Describes a process that exited again soon after a restart, or returns `null` if it did not. Kills from outside count,
 * but deliberate stops do not.
 *
 * @param starts - Number of times that the process is known to have started. The caller supplies it because the service
 *   manager's own count may be incomplete.
 */
export function describeRepeatedExit(status: ProcessStatus, starts: number): string | null {
  if (status.state !== 'exited' || status.stoppedByRequest || starts < 2) return null;
  const livedMs = getLifetimeMs(status);
  const isSoon = livedMs <= (hasExitedByItself(status) ? EARLY_EXIT_MS : IMMEDIATE_EXIT_MS);
  return isSoon ? `started ${starts} times and crashed again ${formatPreciseAge(livedMs)} after the last start` : null;
}

/**
 * Finds a crash loop in two observations of different processes. A manager that restarts at once shows a running process
 * almost every time, and only the rising count of starts reveals the loop. Both times come from the host's clock.
 */
function describeReplacements(one: ProcessStatus, other: ProcessStatus): string | null {
  const [first, last] = (one.starts ?? 0) <= (other.starts ?? 0) ? [one, other] : [other, one];
  if (first.starts === null || last.starts === null || first.stoppedByRequest || last.stoppedByRequest) return null;
  const added = last.starts - first.starts;
  const apartMs = msBetween(first.startedAt, last.startedAt);
  if (added === 0)
    return other.state === 'exited' && hasExitedByItself(other) && isSameRun(one, other)
      ? describeRepeatedExit(other, last.starts)
      : null;
  // A manual start resets the count, so the lower count may be the later one.
  if (apartMs < 0) return null;
  const isRepeat = first.starts >= 2 && hasExitedByItself(first) && apartMs <= EARLY_EXIT_MS;
  return isRepeat || added >= CRASH_LOOP_RESTARTS
    ? `but it was started ${last.starts} times, and ${added} of those starts came between two queries`
    : null;
}

function isStarting(status: ProcessStatus, { sampled, doesAnswer }: ProcessContext): boolean {
  if (doesAnswer || status.isIdle) return false;
  if (status.isStarting) return true;
  if (!sampled) return false;
  // The cluster state says nothing about a process that it did not see.
  if (sampled.status && (sampled.status.state === 'exited' || !isSameRun(status, sampled.status))) return true;
  // Use the absolute difference, because the host's clock may be ahead of Medic's.
  return Math.abs(msBetween(status.startedAt, sampled.at)) < STARTUP_GRACE_MS;
}

const isSameRun = (one: ProcessStatus, other: ProcessStatus): boolean =>
  one.startedAt === other.startedAt && (one.pid === null || other.pid === null || one.pid === other.pid);

const getLifetimeMs = ({ startedAt, finishedAt }: ProcessStatus): number =>
  finishedAt === null ? Number.POSITIVE_INFINITY : msBetween(startedAt, finishedAt);

const hasExitedByItself = ({ signal }: ProcessStatus): boolean => signal === null || CRASH_SIGNALS.includes(signal);
