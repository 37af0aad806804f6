import type { Target } from '../../../src/domain/ids.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { getAgeMs, getTimings } from '../state/lookup.js';
import type { TikvState } from '../state.js';

/**
 * Checks whether the process is in its start-up grace period, or even started after the cluster state was collected.
 */
export function isInStartupGrace(state: TikvState, { startedAt }: ProcessStatus): boolean {
  return getAgeMs(state, startedAt) <= 2 * getTimings(state).storeHeartbeatMs;
}

export function describeStartupGrace(state: TikvState, store: Target, { startedAt }: ProcessStatus): string {
  return `${store} started ${formatPreciseAge(getAgeMs(state, startedAt))} ago and its first heartbeat is not due yet`;
}
