import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../shared/processes/status.js';

/** A node's automatic restarts, as counted between samples. */
export interface RestartHistory {
  /** The node's start count, as last reported by the service manager, or `null` if it is unknown. */
  readonly starts: number | null;
  readonly recent: number;
  /** Time at which the count of starts last rose, by Medic's clock. */
  readonly lastRestartMs: number;
}

export const NO_RESTARTS: RestartHistory = { starts: null, recent: 0, lastRestartMs: 0 };

/**
 * Counts consecutive restarts that are at most `stableMs` apart. A manual start resets the service manager's start
 * counter, and the count of consecutive restarts is reset with it.
 */
export function countRestarts(
  history: RestartHistory,
  process: Reading<ProcessStatus>,
  { nowMs, stableMs }: { readonly nowMs: number; readonly stableMs: number },
): RestartHistory {
  // If the status is unknown, forget the start count. Otherwise the next reading would count every restart since the
  // last known status as if it had just happened.
  if (!process.known) return { ...history, starts: null };
  const { starts, stoppedByRequest } = process.value;
  const added = starts === null || history.starts === null ? 0 : starts - history.starts;
  if (added < 0 || stoppedByRequest) return { ...NO_RESTARTS, starts };
  const recent = nowMs - history.lastRestartMs > stableMs ? 0 : history.recent;
  return { starts, recent: recent + added, lastRestartMs: added > 0 ? nowMs : history.lastRestartMs };
}
