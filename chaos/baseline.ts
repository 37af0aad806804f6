import type { LabType } from './lab-type.js';
import { pollUntil } from './poll-until.js';

const SETTLE_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 100;

/**
 * Returns a snapshot of the lab once rebalancing from the previous fault has finished. A new move can start at any time,
 * and a snapshot with its temporary learner would never be seen again, so the snapshot must be the same before and after
 * the lab reports that it is idle.
 */
export async function takeBaseline(kind: Pick<LabType, 'snapshot' | 'isIdle'>, dir: string): Promise<string> {
  const takeIfSettled = async () => {
    const snapshot = await kind.snapshot(dir);
    return (await kind.isIdle(dir)) && (await kind.snapshot(dir)) === snapshot ? snapshot : null;
  };
  const baseline = await pollUntil(takeIfSettled, (snapshot) => snapshot !== null, {
    withinMs: SETTLE_TIMEOUT_MS,
    everyMs: POLL_INTERVAL_MS,
  });
  if (baseline === null) throw new Error(`the lab is still rebalancing after ${SETTLE_TIMEOUT_MS} ms`);
  return baseline;
}
