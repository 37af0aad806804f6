import type { Lab } from './lab.js';
import type { LabType } from './lab-type.js';
import { pollUntil } from './poll-until.js';

const SETTLE_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 100;

/**
 * Returns a snapshot of the lab once it has recovered from the previous fault. A snapshot of a passing state would never be
 * seen again. A replica can start to move at any time, and PD can mark a store as Disconnected just after it was healed.
 * The snapshot must therefore be the same before and after the lab reports that it is healthy and idle.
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
  if (baseline === null) throw new Error(`the lab has not settled after ${SETTLE_TIMEOUT_MS} ms`);
  return baseline;
}
