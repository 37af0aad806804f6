import { takeBaseline } from './baseline.js';
import type { ChaosJournal } from './journal.js';
import type { Lab } from './lab.js';
import type { LabType } from './lab-type.js';
import { openOwnLab } from './own-lab.js';
import { pollUntil } from './poll-until.js';
import type { Fault, Injection } from './protocol.js';
import { healInjection, injectFault } from './run.js';

/** Result of injecting and removing one fault on a healthy test cluster, with nothing else repairing it. */
export interface MatrixRow {
  readonly fault: string;
  readonly target: string;
  /** True if the fault injector confirmed that the fault took effect. */
  readonly confirmed: boolean;
  /**
   * True if the fault was reported as present and the cluster's snapshot changed. For the control case, which injects
   * no fault, true if the cluster was unaffected.
   */
  readonly effect: boolean;
  /** True if the fault injector reported the fault as gone after removing it. */
  readonly gone: boolean;
  /** True if the cluster recovered and its snapshot matched the one taken before the fault. */
  readonly identical: boolean;
  readonly seconds: number;
  /** Reason why the fault was skipped as unsupported in this lab, or `null` if it was tested. */
  readonly skipped: string | null;
  /** Error message of a failed step. Empty if no step failed. */
  readonly note: string;
}

const HEALTH_TIMEOUT_MS = 60_000;

/** A running lab and its type. */
export interface TypedLab {
  readonly kind: LabType;
  readonly lab: Lab;
}

/** Tests the injectors by injecting and healing each fault that the lab supports, one at a time. */
export async function runMatrix(
  on: TypedLab,
  { journal, onRow }: { readonly journal: ChaosJournal; readonly onRow: (row: MatrixRow) => void },
): Promise<readonly MatrixRow[]> {
  const rows: MatrixRow[] = [];
  for (const fault of on.kind.faults) {
    const row = await testFault(fault, on, journal);
    rows.push(row);
    onRow(row);
  }
  return rows;
}

const MATRIX_CHECKS = ['confirmed', 'effect', 'gone', 'identical'] as const;

/** Returns the pass criteria that were not met when this fault was tested. Empty if the fault was skipped. */
export const listFailedChecks = (row: MatrixRow): readonly string[] =>
  row.skipped === null ? MATRIX_CHECKS.filter((claim) => !row[claim]) : [];

export const hasRowPassed = (row: MatrixRow): boolean => listFailedChecks(row).length === 0;

async function testFault(fault: Fault, on: TypedLab, journal: ChaosJournal): Promise<MatrixRow> {
  const began = performance.now();
  const found: MutableRow = { fault: fault.name, target: '', ...INITIAL_CHECKS, skipped: null, note: '' };
  try {
    const { kind, lab } = on;
    await requireHealthy(on);
    const before = await takeBaseline(kind, lab);
    const support = await fault.supports(await openOwnLab(lab.dir, kind.connect));
    if (!support.supported) return { ...found, skipped: support.reason, seconds: 0 };
    const { injection } = await injectFault({
      fault: fault.name,
      labDir: lab.dir,
      target: { pick: 'most-leaders' },
      journal,
    });
    Object.assign(found, { target: injection.target, confirmed: true });
    found.effect = await hasExpectedEffect(on, { fault, injection, before });
    await healInjection({ injection, journal });
    found.gone = await isGone(fault, injection);
    await requireHealthy(on);
    found.identical = await isRestored(on, before);
  } catch (error) {
    found.note = error instanceof Error ? error.message : String(error);
    await healRemaining(journal);
  }
  return { ...found, seconds: Math.round((performance.now() - began) / 100) / 10 };
}

/** A mutable row under construction. */
type MutableRow = { -readonly [K in keyof Omit<MatrixRow, 'seconds'>]: MatrixRow[K] };

const INITIAL_CHECKS = { confirmed: false, effect: false, gone: false, identical: false } as const;

const EFFECT_TIMEOUT_MS = 5_000;
const HEAL_TIMEOUT_MS = 30_000;
const RESTORE_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 100;

/**
 * Checks that a fault has its expected effect. Polls briefly, because a killed process can still be listed for a moment
 * after its port stops responding. The control, which injects no fault, is checked only once.
 */
async function hasExpectedEffect(
  on: TypedLab,
  { fault, injection, before }: { readonly fault: Fault; readonly injection: Injection; readonly before: string },
): Promise<boolean> {
  const isHarmed = async () =>
    (await fault.checkPresence(injection)) === 'present' && (await takeSnapshot(on)) !== before;
  return fault.targets === 'nothing' ? !(await isHarmed()) : waitUntilTrue(isHarmed, EFFECT_TIMEOUT_MS);
}

/** Waits for the fault to be gone. A restarted node takes a moment to respond. */
const isGone = (fault: Fault, injection: Injection): Promise<boolean> =>
  waitUntilTrue(async () => (await fault.checkPresence(injection)) === 'gone', HEAL_TIMEOUT_MS);

/**
 * Waits for the lab's snapshot to match the one taken before the fault. This can take time, because PD lists no
 * schedulers just after it starts and shows learners while it moves replicas.
 */
const isRestored = (on: TypedLab, before: string): Promise<boolean> =>
  waitUntilTrue(async () => (await takeSnapshot(on)) === before, RESTORE_TIMEOUT_MS);

const takeSnapshot = ({ kind, lab }: TypedLab): Promise<string> =>
  kind.snapshot(lab.dir).catch(() => 'the lab is not responding');

const waitUntilTrue = (condition: () => Promise<boolean>, withinMs: number): Promise<boolean> =>
  pollUntil(condition, (isTrue) => isTrue, { withinMs, everyMs: POLL_INTERVAL_MS });

/** Heals any remaining injections, so that a failed test of one fault does not affect the next. */
async function healRemaining(journal: ChaosJournal): Promise<void> {
  const left = journal.list().filter(({ state }) => state !== 'healed');
  for (const { injection } of left) await healInjection({ injection, journal }).catch(() => undefined);
}

async function requireHealthy({ kind, lab }: TypedLab): Promise<void> {
  await openOwnLab(lab.dir, kind.connect);
  const health = await lab.waitHealthy({ deadlineMs: HEALTH_TIMEOUT_MS, leaders: 'anywhere' });
  if (!health.healthy)
    throw new Error(`the lab did not become healthy within ${HEALTH_TIMEOUT_MS} ms: ${health.missing.join('; ')}`);
}
