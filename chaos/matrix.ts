import type { ChaosJournal } from './journal.js';
import { type Lab, requireHealthy } from './lab.js';
import type { LabType } from './lab-type.js';
import { pollUntil } from './poll-until.js';
import type { Fault } from './protocol.js';
import { checkPresence, findObstacle, healInjection, injectFault } from './run.js';

/** Result of injecting and removing one fault on a healthy test cluster, with nothing else repairing it. */
export interface MatrixRow {
  readonly fault: string;
  target: string;
  /** The fault took effect. */
  confirmed: boolean;
  /** The fault was present and the cluster's snapshot changed. For the control case: the cluster was unaffected. */
  effect: boolean;
  gone: boolean;
  /** The cluster recovered, and its snapshot matched the one taken before the fault. */
  identical: boolean;
  seconds: number;
  /** Reason why this lab cannot have the fault, or `null` if it was tested. */
  readonly skipped: string | null;
  note: string;
}

const HEALTH_TIMEOUT_MS = 60_000;
const POLLING = { withinMs: 30_000, everyMs: 100 };
const UNTESTED = { confirmed: false, effect: false, gone: false, identical: false };

export const listFailedChecks = (row: MatrixRow): readonly string[] =>
  row.skipped === null ? Object.keys(UNTESTED).filter((check) => !row[check as keyof typeof UNTESTED]) : [];

/** Tests a fault's injector: a trial without an operator, in which the injector removes the fault. */
export async function testFault(fault: Fault, kind: LabType, lab: Lab, journal: ChaosJournal): Promise<MatrixRow> {
  const began = performance.now();
  const row: MatrixRow = { fault: fault.name, target: '', ...UNTESTED, skipped: null, note: '', seconds: 0 };
  const snapshot = () => kind.snapshot(lab.dir).catch(() => 'the lab is not responding');
  // Every check is polled. A killed process is still listed for a moment, a restarted node takes a moment to respond,
  // and PD lists no schedulers just after it starts.
  const comesTrue = (check: () => Promise<boolean>) => pollUntil(check, Boolean, POLLING);
  try {
    const skipped = await findObstacle(fault, lab);
    if (skipped) return { ...row, skipped };
    await requireHealthy(lab, HEALTH_TIMEOUT_MS, 'anywhere');
    const before = await takeBaseline(kind, lab);
    const { injection } = await injectFault({ fault, labDir: lab.dir, target: { pick: 'most-leaders' }, journal });
    Object.assign(row, { target: injection.target, confirmed: true });
    const isHarmed = async () => (await checkPresence(injection)) === 'present' && (await snapshot()) !== before;
    row.effect = fault.targets === 'nothing' ? !(await isHarmed()) : await comesTrue(isHarmed);
    await healInjection({ injection, journal });
    row.gone = await comesTrue(async () => (await checkPresence(injection)) === 'gone');
    await requireHealthy(lab, HEALTH_TIMEOUT_MS, 'anywhere');
    row.identical = await comesTrue(async () => (await snapshot()) === before);
  } catch (error) {
    row.note = (error as Error).message;
    // The next fault's test must not be affected by this one.
    for (const { injection, state } of journal.list())
      if (state !== 'healed') await healInjection({ injection, journal }).catch(() => undefined);
  }
  return { ...row, seconds: Math.round((performance.now() - began) / 100) / 10 };
}

/**
 * Returns a snapshot of the lab once it has recovered from the previous fault. It must not capture a transient state,
 * such as a replica that has started to move, so the snapshots before and after a check of the lab's health must agree.
 */
export async function takeBaseline(kind: LabType, lab: Lab): Promise<string> {
  const takeIfSettled = async () => {
    const snapshot = await kind.snapshot(lab.dir);
    const { healthy } = await lab.waitHealthy({ deadlineMs: POLLING.withinMs, leaders: 'anywhere' });
    return healthy && (await kind.isIdle(lab.dir)) && (await kind.snapshot(lab.dir)) === snapshot ? snapshot : null;
  };
  const baseline = await pollUntil(takeIfSettled, Boolean, POLLING);
  if (baseline === null) throw new Error(`the lab has not reached a stable state after ${POLLING.withinMs} ms`);
  return baseline;
}
