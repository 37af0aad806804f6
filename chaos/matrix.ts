import type { ChaosJournal } from './journal.js';
import type { Lab } from './lab.js';
import type { LabType } from './lab-type.js';
import { pollUntil } from './last-look.js';
import { openOwnLab } from './own-lab.js';
import type { Fault, Injection } from './protocol.js';
import { healInjection, injectFault } from './run.js';

/** Result of testing one fault on a healthy lab with no operator. */
export interface MatrixRow {
  readonly fault: string;
  readonly target: string;
  /** True if the injector observed the effect. */
  readonly confirmed: boolean;
  /**
   * True if the fault reported itself present and the cluster's snapshot changed. For `none`, true if there was no such
   * effect.
   */
  readonly effect: boolean;
  /** True if the fault reported itself gone after healing. */
  readonly gone: boolean;
  /** True if the cluster recovered and its snapshot matched the original. */
  readonly identical: boolean;
  readonly seconds: number;
  /** Reason why the fault was skipped as unsupported in this lab, or `null` if it was tested. */
  readonly skipped: string | null;
  /** Error message of a failed step. Empty if no step failed. */
  readonly note: string;
}

const HEALTHY_WITHIN_MS = 60_000;

/** A running lab and its type. */
export interface OfKind {
  readonly kind: LabType;
  readonly lab: Lab;
}

/** Tests the injectors by injecting and healing each fault that the lab supports, one at a time. */
export async function runMatrix(
  on: OfKind,
  { journal, tell }: { readonly journal: ChaosJournal; readonly tell: (row: MatrixRow) => void },
): Promise<readonly MatrixRow[]> {
  const rows: MatrixRow[] = [];
  for (const fault of on.kind.faults) {
    const row = await tryFault(fault, on, journal);
    rows.push(row);
    tell(row);
  }
  return rows;
}

const CLAIMS = ['confirmed', 'effect', 'gone', 'identical'] as const;

/** Returns the checks that a tested fault failed. Empty for a skipped fault. */
export const listFailedChecks = (row: MatrixRow): readonly string[] =>
  row.skipped === null ? CLAIMS.filter((claim) => !row[claim]) : [];

export const hasRowPassed = (row: MatrixRow): boolean => listFailedChecks(row).length === 0;

async function tryFault(fault: Fault, on: OfKind, journal: ChaosJournal): Promise<MatrixRow> {
  const began = performance.now();
  const found: Found = { fault: fault.name, target: '', ...NOTHING_SEEN, skipped: null, note: '' };
  try {
    const { kind, lab } = on;
    await healthy(on);
    await atRest(on);
    const support = await fault.supports(await openOwnLab(lab.dir, kind.connect));
    if (!support.supported) return { ...found, skipped: support.reason, seconds: 0 };
    const before = await kind.snapshot(lab.dir);
    const { injection } = await injectFault({
      fault: fault.name,
      labDir: lab.dir,
      target: { pick: 'most-leaders' },
      journal,
    });
    Object.assign(found, { target: injection.target, confirmed: true });
    found.effect = await isAsItShouldBe(on, { fault, injection, before });
    await healInjection({ injection, journal });
    found.gone = await isGone(fault, injection);
    await healthy(on);
    found.identical = await isAsBefore(on, before);
  } catch (error) {
    found.note = error instanceof Error ? error.message : String(error);
    await healWhatIsLeft(journal);
  }
  return { ...found, seconds: Math.round((performance.now() - began) / 100) / 10 };
}

/** A mutable row under construction. */
type Found = { -readonly [K in keyof Omit<MatrixRow, 'seconds'>]: MatrixRow[K] };

const NOTHING_SEEN = { confirmed: false, effect: false, gone: false, identical: false } as const;

const SEEN_WITHIN_MS = 5_000;
const GONE_WITHIN_MS = 30_000;
const AS_BEFORE_WITHIN_MS = 30_000;
const POLL_INTERVAL_MS = 100;

/**
 * Checks that a fault has its expected effect. Polls briefly, because a port stops responding just before its process
 * is reaped. The no-fault control is checked once.
 */
async function isAsItShouldBe(
  on: OfKind,
  { fault, injection, before }: { readonly fault: Fault; readonly injection: Injection; readonly before: string },
): Promise<boolean> {
  const isHarmed = async () => (await fault.truth(injection)) === 'present' && (await takeSnapshot(on)) !== before;
  return fault.targets === 'nothing' ? !(await isHarmed()) : comesTrue(isHarmed, SEEN_WITHIN_MS);
}

/** Waits for the fault to be gone. A restarted node takes a moment to respond. */
const isGone = (fault: Fault, injection: Injection): Promise<boolean> =>
  comesTrue(async () => (await fault.truth(injection)) === 'gone', GONE_WITHIN_MS);

/** Waits for rebalancing from the previous fault to finish, so that it is not attributed to this one. */
async function atRest({ kind, lab }: OfKind): Promise<void> {
  if (await comesTrue(() => kind.isAtRest(lab.dir), AS_BEFORE_WITHIN_MS)) return;
  throw new Error(`the lab is still not at rest after ${AS_BEFORE_WITHIN_MS} ms`);
}

/**
 * Waits for the snapshot to match the original. PD lists no schedulers for a while after it starts, and shows learners
 * while it moves replicas.
 */
const isAsBefore = (on: OfKind, before: string): Promise<boolean> =>
  comesTrue(async () => (await takeSnapshot(on)) === before, AS_BEFORE_WITHIN_MS);

const takeSnapshot = ({ kind, lab }: OfKind): Promise<string> => kind.snapshot(lab.dir).catch(() => 'it does not answer');

const comesTrue = (holds: () => Promise<boolean>, withinMs: number): Promise<boolean> =>
  pollUntil(holds, (isTrue) => isTrue, { withinMs, everyMs: POLL_INTERVAL_MS });

/** Heals any remaining injections, so that a failed row does not affect the next. */
async function healWhatIsLeft(journal: ChaosJournal): Promise<void> {
  const left = journal.list().filter(({ state }) => state !== 'healed');
  for (const { injection } of left) await healInjection({ injection, journal }).catch(() => undefined);
}

async function healthy({ kind, lab }: OfKind): Promise<void> {
  await openOwnLab(lab.dir, kind.connect);
  const health = await lab.waitHealthy({ deadlineMs: HEALTHY_WITHIN_MS, leaders: 'anywhere' });
  if (!health.healthy) throw new Error(`not healthy within ${HEALTHY_WITHIN_MS} ms: ${health.missing.join('; ')}`);
}
