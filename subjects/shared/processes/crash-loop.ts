import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { Assessment } from '../../../src/subject/diagnosis-rule.js';
import type { ProcessStatus } from './status.js';

/**
 * A process that exits within this time of its start counts as having crashed during startup. It never began to serve,
 * and will hit the same problem when it is started again.
 */
const EARLY_EXIT_MS = 60_000;
/**
 * A process that is killed externally, such as by the OOM killer, within this time of starting counts as having failed
 * during startup. This is shorter than `EARLY_EXIT_MS`, because a later kill may have nothing to do with startup.
 */
const EARLY_KILL_MS = 10_000;
/**
 * Signals that indicate that a process crashed by itself. SIGKILL and SIGTERM are not included, because they are sent
 * from outside the process.
 */
const CRASH_SIGNALS = ['SIGABRT', 'SIGBUS', 'SIGILL', 'SIGSEGV'];

/**
 * Describes a crash loop, in which a process was started at least twice and crashed soon after the last start. Returns
 * `null` if there is no crash loop. A single exit proves nothing, because it may have been a one-off.
 */
export const describeCrashLoop = (status: ProcessStatus, starts = status.starts ?? 1): string | null =>
  hasExitedByItself(status) ? describeRepeatedExit(status, starts) : null;

/**
 * Describes a process that exited again soon after a restart, or returns `null` if it did not. Unlike
 * `describeCrashLoop`, this also counts external kills, such as by the OOM killer. Deliberate stops never count.
 *
 * @param starts - Number of times that the process is known to have started. The caller supplies it because the service
 *   manager's own count may be incomplete.
 */
export function describeRepeatedExit(status: ProcessStatus, starts: number): string | null {
  const { state, stoppedByRequest, startedAt, finishedAt } = status;
  if (state !== 'exited' || stoppedByRequest || finishedAt === null || starts < 2) return null;
  const livedMs = Date.parse(finishedAt) - Date.parse(startedAt);
  const isSoon = livedMs <= (hasExitedByItself(status) ? EARLY_EXIT_MS : EARLY_KILL_MS);
  return isSoon ? `started ${starts} times and crashed again ${formatPreciseAge(livedMs)} after the last start` : null;
}

/** Adds the time of the last crash to a crash loop's assessment, if the process has stayed down since. */
export const withDownSince = (assessment: Assessment, { state, finishedAt, startsAgain }: ProcessStatus): Assessment =>
  state === 'exited' && finishedAt !== null && !startsAgain ? { ...assessment, downSince: finishedAt } : assessment;

const hasExitedByItself = ({ signal }: ProcessStatus): boolean => signal === null || CRASH_SIGNALS.includes(signal);
