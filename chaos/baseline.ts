import type { Lab } from './lab.js';
import type { LabType } from './lab-type.js';
import { pollUntil } from './poll-until.js';

const SETTLE_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 100;

/**
 * Returns a snapshot of the lab (test cluster) once it has recovered from the previous fault. Later snapshots are
 * compared with this one, so it must not capture a transient state, such as a replica that has started to move or a
 * recovered store that PD briefly marks as `Disconnected`. To rule that out, snapshots are taken both before and after
 * the lab reports that it is healthy and idle, and they must be equal.
 */
export async function takeBaseline(
  kind: Pick<LabType, 'snapshot' | 'isIdle'>,
  lab: Pick<Lab, 'dir' | 'waitHealthy'>,
): Promise<string> {
  const takeIfSettled = async () => {
    const snapshot = await kind.snapshot(lab.dir);
    const { healthy } = await lab.waitHealthy({ deadlineMs: SETTLE_TIMEOUT_MS, leaders: 'anywhere' });
    return healthy && (await kind.isIdle(lab.dir)) && (await kind.snapshot(lab.dir)) === snapshot ? snapshot : null;
  };
  const baseline = await pollUntil(takeIfSettled, (snapshot) => snapshot !== null, {
    withinMs: SETTLE_TIMEOUT_MS,
    everyMs: POLL_INTERVAL_MS,
  });
  if (baseline === null) throw new Error(`the lab has not reached a stable state after ${SETTLE_TIMEOUT_MS} ms`);
  return baseline;
}
