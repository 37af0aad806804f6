import type { AlertCheck } from '../diagnosis/alert-reading.js';
import type { Instant } from '../ids.js';
import { msBetween } from '../ids.js';
import type { Impact } from '../monitor/health.js';
import type { Verdict } from '../monitor/reading.js';

/** Taken directly from the service and its hosts after a repair, without relying on the model's judgement. */
export interface VerificationSample {
  readonly at: Instant;
  /** How long the reads took, from `at`. Missing in samples from older versions. */
  readonly tookMs?: number;
  /** `yes` if every health check that opens tickets had a result and passed. */
  readonly healthy: Verdict;
  /** Fingerprints of the violations in this sample. */
  readonly broken: readonly string[];
  /** The violations in `broken` that are effects of the repaired fault, although they began after the repair. */
  readonly consequences?: readonly string[];
  /** Whether the diagnosed cause is gone, or `unknown` if Medic could not check. */
  readonly causeGone: Verdict;
  /** Set if the correction is in place, but cannot reach the node without a further step. */
  readonly needsFurtherStep?: true;
  /** The reason for a negative or unknown result, in one line. */
  readonly reason: string;
  /** A one-line summary of the health of the service's clients. Omitted if there is no such data. */
  readonly clients?: string;
  readonly impact?: Impact;
  /** What the expressions of the ticket's alerts show. Omitted if none could be recovered. */
  readonly alerts?: readonly AlertCheck[];
  /**
   * True if the only problems are slow responses, and Medic's own machine is so busy that it may be their cause. The
   * sample counts neither for nor against the repair.
   */
  readonly late?: true;
  /** Set if a check has begun to fail in another service that the repair touched. */
  readonly hasHarmedOthers?: true;
  /** True if a check that failed before the repair now passes. Set only for a repair verified with a probe. */
  readonly hasImproved?: true;
  /** True if the repair's probe no longer shows the fault, although `causeGone` is not `yes` for another reason. */
  readonly isProbeClear?: true;
  /** Set if the repair's probe still shows the fault, and no node of the ticket may still be starting. */
  readonly probeFault?: {
    readonly outputSha256: string;
    /** True if a node of the ticket was started so recently that it may still be loading or catching up. */
    readonly isWarmingUp: boolean;
  };
  /** Set if the cause is gone, and the node is down for a reason that does not point to the plan's files. */
  readonly isRollbackFutile?: true;
  /** Set if the process exited unasked. `isNewStart` means that it started at or after the repair's last step. */
  readonly exit?: { readonly isNewStart: boolean };
  /**
   * `complete` if the sample shows directly that the repaired node has recovered, and `incomplete` if a later one may.
   * With `none`, only time can tell. Missing in samples from older versions.
   */
  readonly evidence?: 'none' | 'incomplete' | 'complete';
}

interface StreakRule {
  /** Required number of consecutive healthy samples. */
  readonly samples: number;
  /** Minimum time that the healthy samples must span. Each sample contributes `sampleMs` milliseconds. */
  readonly windowMs: number;
  readonly sampleMs: number;
}

export interface VerificationRule extends StreakRule {
  /** The shorter streak that is enough if its last sample has complete evidence. */
  readonly byEvidence?: StreakRule;
  readonly deadlineMs: number;
  /** Lets a healthy sample pass if the cause cannot be checked, but never if the cause is still present. */
  readonly isCauseOptional?: boolean;
}

export type VerificationResult = 'healthy' | 'unhealthy' | 'unknown';

/** The state of a verification. `open` means that sampling continues. */
export interface VerificationState {
  readonly result: VerificationResult | 'open';
  readonly inRow: number;
  /** The length that the streak is expected to reach. */
  readonly needed: number;
  readonly reason: string;
  /** Set if the result is healthy by evidence, before the full window has passed. */
  readonly isEarly?: true;
}

/**
 * Decides from the health samples so far whether a repair worked. A healthy result needs `rule.samples` consecutive
 * good samples that span at least `rule.windowMs`, with the cause gone in each, or else the shorter streak of
 * `rule.byEvidence`. At the deadline, the result is unhealthy if the last sample shows a known failure, and otherwise
 * unknown.
 */
export function evaluateVerification(
  samples: readonly VerificationSample[],
  rule: VerificationRule,
  elapsedMs: number,
): VerificationState {
  const row = getHealthyStreak(samples, rule);
  const [inRow, last] = [row.length, row.at(-1)];
  const short = findShortRule(samples, rule);
  const isEarly = short !== undefined && last?.evidence === 'complete' && meets(row, short);
  if (isEarly || meets(row, rule)) {
    const needed = short ? inRow : rule.samples;
    const cause = last?.causeGone === 'unknown' ? 'the cause could not be checked' : 'cause is gone';
    const reason = `${inRow} of ${needed} samples healthy; ${cause}${isEarly ? '; the node has caught up' : ''}`;
    return { result: 'healthy', inRow, needed, reason, ...(isEarly && { isEarly }) };
  }
  const needed = short ? Math.max(short.samples, inRow + 1) : rule.samples;
  const latest = samples.at(-1);
  const reason = latest?.reason ?? 'no health sample has been taken yet';
  // A healthy streak runs past the deadline, until it succeeds or fails.
  const shouldContinue = row.length > 0 && elapsedMs < MAX_DEADLINE_FACTOR * rule.deadlineMs;
  if (elapsedMs < rule.deadlineMs || shouldContinue) return { result: 'open', inRow, needed, reason };
  return { result: getResultAtDeadline(latest), inRow, needed, reason };
}

function meets(row: readonly VerificationSample[], { samples, windowMs, sampleMs }: StreakRule): boolean {
  const [first, last] = [row[0], row.at(-1)];
  const spanMs = first && last ? msBetween(first.at, last.at) + sampleMs : 0;
  return row.length >= samples && spanMs >= windowMs;
}

/** A service that has failed again since a healthy sample is flapping, and must stay healthy for the full window. */
function findShortRule(samples: readonly VerificationSample[], rule: VerificationRule): StreakRule | undefined {
  const { evidence = 'none' } = samples.at(-1) ?? {};
  const firstGood = samples.findIndex(({ healthy, causeGone }) => healthy === 'yes' && causeGone === 'yes');
  const hasFailedAgain = samples.some(
    ({ healthy, causeGone }, at) => firstGood >= 0 && at > firstGood && (healthy === 'no' || causeGone === 'no'),
  );
  return evidence === 'none' || hasFailedAgain ? undefined : rule.byEvidence;
}

/** Lets a sample wait until these violations have cleared, for at most `withinMs`. */
export interface AwaitedRecovery {
  readonly fingerprints: readonly string[];
  readonly withinMs: number;
}

/**
 * Decides how to wait for the next sample: for a number of milliseconds, or until the failing checks pass. Samples come
 * faster only while evidence may soon end the verification, and never after an exit, which must not be counted twice.
 */
export function planNextSample(
  samples: readonly VerificationSample[],
  rule: VerificationRule,
  elapsedMs: number,
): number | AwaitedRecovery {
  const short = findShortRule(samples, rule);
  const { broken = [], exit, tookMs = 0 } = samples.at(-1) ?? {};
  const inRow = getHealthyStreak(samples, rule).length;
  // Healthy samples start one interval apart, so that slow reads do not stretch the window.
  const getWaitMs = ({ sampleMs }: StreakRule) => (inRow > 0 ? Math.max(sampleMs - tookMs, sampleMs / 10) : sampleMs);
  if (!short || exit || (inRow === 0 ? elapsedMs >= rule.windowMs : inRow >= rule.samples)) return getWaitMs(rule);
  return broken.length > 0 ? { fingerprints: broken, withinMs: rule.sampleMs } : getWaitMs(short);
}

/** Without this limit, verification could run forever, because `late` samples neither pass nor fail. */
const MAX_DEADLINE_FACTOR = 2;

function getHealthyStreak(
  samples: readonly VerificationSample[],
  { isCauseOptional }: VerificationRule,
): readonly VerificationSample[] {
  const timelySamples = samples.filter(({ late }) => !late);
  const lastBad = timelySamples.findLastIndex(
    ({ healthy, causeGone }) => healthy !== 'yes' || (isCauseOptional ? causeGone === 'no' : causeGone !== 'yes'),
  );
  return timelySamples.slice(lastBad + 1);
}

function getResultAtDeadline(latest: VerificationSample | undefined): VerificationResult {
  if (!latest) return 'unknown';
  return latest.healthy === 'no' || latest.causeGone === 'no' ? 'unhealthy' : 'unknown';
}

/** Leaves out violations that were active just before the first action, and their consequences. */
export function listNewViolations(before: readonly string[], samples: readonly VerificationSample[]): string[] {
  const known = new Set([...before, ...(samples.at(-1)?.consequences ?? [])]);
  return (samples.at(-1)?.broken ?? []).filter((name) => !known.has(name));
}
