import { ageWords } from '../verdicts/age.js';
import type { ProcessStatus } from './status.js';

/** A process that lives no longer than this did not get to serve: what ended it is there at the next start, too. */
const SOON_MS = 60_000;
/** What somebody else ended, like the kernel for its memory, has to be quicker for that: it may have been hit by chance. */
const AT_ONCE_MS = 10_000;
/** Ends that a process brings on itself; SIGKILL and SIGTERM come from somebody else. */
const OWN_SIGNALS = ['SIGABRT', 'SIGBUS', 'SIGILL', 'SIGSEGV'];

/**
 * In words, when a process was started at least twice and ended by itself soon after the last start; `null` otherwise. One
 * end says nothing: it may have been hit.
 */
export const crashWords = (status: ProcessStatus, starts = status.starts ?? 1): string | null =>
  isOwnEnd(status) ? relapseWords(status, starts) : null;

/** The same for any end that nobody asked for. A service manager may not count all starts: `starts` is how many are known of. */
export function relapseWords(status: ProcessStatus, starts: number): string | null {
  const { state, stoppedByRequest, startedAt, finishedAt } = status;
  if (state !== 'exited' || stoppedByRequest || finishedAt === null || starts < 2) return null;
  const livedMs = Date.parse(finishedAt) - Date.parse(startedAt);
  const isSoon = livedMs <= (isOwnEnd(status) ? SOON_MS : AT_ONCE_MS);
  return isSoon ? `started ${starts} times, died again ${ageWords(livedMs)} after the last` : null;
}

const isOwnEnd = ({ signal }: ProcessStatus): boolean => signal === null || OWN_SIGNALS.includes(signal);
