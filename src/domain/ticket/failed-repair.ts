import { msBetween, type Target } from '../ids.js';
import type { Ticket } from './ticket.js';
import { listNewViolations, type VerificationRule, type VerificationSample } from './verification.js';

export interface RepairFacts {
  readonly target: Target;
  /** Fingerprints of the violations that were present before the repair. */
  readonly before: readonly string[];
  /** True if the cause is tested with a probe, which can pass without the service being any better. */
  readonly hasProbe: boolean;
  /** True if the probe reads files or kernel settings, and does not ask a program that needs time to recover. */
  readonly isProbeDirect?: boolean;
  /** True if the plan consists only of typed changes, which can be rolled back exactly. */
  readonly isTyped: boolean;
  readonly hasRestarted: boolean;
  /** True if the plan only sent signals, so that a rollback would have nothing to restore. */
  readonly isFinal?: boolean;
}

/**
 * What a failed verification says about the repair:
 * - `harmful`: something new fails, and the repair has nothing to show for it. It is rolled back.
 * - `ineffective`: nothing changed for the better. A plan of typed changes is rolled back.
 * - `symptom-remains`: typed changes removed their cause, and the same checks fail as before. The repair stays, because
 *   those checks cannot tell a wrong diagnosis from a repair whose benefit shows elsewhere, such as in another service.
 * - `new-failure`: the cause is gone, and something else fails. The repair stays.
 * - `helped`: the service is not healthy, but has improved or only needs a further step. The repair stays.
 * - `not-better`: there is no sign of improvement, and no reason to roll back.
 */
export type RepairOutcome = 'harmful' | 'ineffective' | 'symptom-remains' | 'new-failure' | 'helped' | 'not-better';

/**
 * Judges a repair whose verification failed. Every sample counts, not only the last: a second fault can hide the
 * evidence that the first one was repaired, and a rollback would then bring the first one back.
 */
export function judgeFailedRepair(repair: RepairFacts, samples: readonly VerificationSample[]): RepairOutcome {
  const last = samples.at(-1);
  if (last?.needsFurtherStep && !last.hasHarmedOthers && !hasNewFailureElsewhere(repair, last)) return 'helped';
  const removed = samples.filter(showsCauseGone);
  const hasHelped = removed.some(({ healthy, hasImproved }) => !repair.hasProbe || healthy === 'yes' || hasImproved);
  if (listNewViolations(repair.before, samples).length === 0) {
    const hasCauseReturned = last?.causeGone === 'no' && !last.isProbeClear;
    if (hasHelped && !hasCauseReturned) return 'helped';
    if (!repair.isTyped) return 'not-better';
    return last && showsCauseGone(last) ? 'symptom-remains' : 'ineffective';
  }
  if (removed.length === 0) return 'harmful';
  if (repair.isFinal) return 'new-failure';
  if (last?.hasHarmedOthers) return 'harmful';
  // The cause was gone, so the repair is to blame only for a failure that began with it.
  const isOld = (fingerprint: string) => repair.before.includes(fingerprint);
  const hasBrokenNode = repair.hasRestarted && samples.every((sample) => hasNewFailureOnTarget(repair, sample));
  if (hasBrokenNode) return 'harmful';
  const isSymptomUnchanged = !hasHelped && samples.every(({ broken }) => broken.some(isOld));
  if (!isSymptomUnchanged) return 'new-failure';
  if (samples.every((sample) => listNewViolations(repair.before, [sample]).length > 0)) return 'harmful';
  // A node that stays down through a restart fails more checks as time passes. That is still the same fault.
  return repair.hasRestarted && repair.isTyped ? 'ineffective' : 'new-failure';
}

const showsCauseGone = ({ causeGone, isProbeClear }: VerificationSample): boolean =>
  causeGone === 'yes' || isProbeClear === true;

const hasNewFailureOnTarget = ({ before, target }: RepairFacts, sample: VerificationSample): boolean =>
  listNewViolations(before, [sample]).some((one) => one.endsWith(`:${target}`));

const hasNewFailureElsewhere = ({ before, target }: RepairFacts, sample: VerificationSample): boolean =>
  listNewViolations(before, [sample]).some((one) => !one.endsWith(`:${target}`));

const SAMPLES_TO_FAIL = 3;
/** One exit may be a start that was already under way when the repair ran. */
const EXITS_TO_FAIL = 2;

/**
 * Checks whether waiting for the deadline is pointless: the repair needs a further step, the repaired node's process
 * has exited, or the cause is gone and the ticket has a different failure to investigate.
 */
export function isFailureSettled(
  repair: RepairFacts,
  samples: readonly VerificationSample[],
  ticket: Pick<Ticket, 'violations' | 'symptomLog'>,
): boolean {
  const last = samples.at(-1);
  if (last?.healthy !== 'no') return false;
  if (samples.slice(-SAMPLES_TO_FAIL).filter((one) => one.needsFurtherStep).length === SAMPLES_TO_FAIL) return true;
  const wasHealthy = samples.some(({ healthy }) => healthy === 'yes');
  // A process that was already down before the repair may still be started by its service manager.
  const hasExitedSince = (sample: VerificationSample) =>
    sample.exit !== undefined && (sample.exit.isNewStart || wasHealthy || hasNewFailureOnTarget(repair, sample));
  if (hasExitedSince(last) && samples.filter(hasExitedSince).length >= EXITS_TO_FAIL) return true;
  // Checks fail for a while after a restart, so a new failure then proves nothing until the service has been healthy.
  const reported = wasHealthy ? ticket.violations : mayBeRestarting(repair) ? [] : (ticket.symptomLog?.unhandled ?? []);
  const fresh = listNewViolations(repair.before, samples);
  return (
    reported.some(({ fingerprint }) => fresh.includes(fingerprint)) &&
    judgeFailedRepair(repair, samples) === 'new-failure'
  );
}

const mayBeRestarting = ({ isTyped, hasRestarted }: RepairFacts): boolean => hasRestarted || !isTyped;

/**
 * Checks whether the probe has shown the fault for so long after the plan that waiting is pointless. A probe that asks a
 * program can lag, so it gets a full window in which its output must not change and no check may recover.
 */
export function isProbeSettled(
  { isProbeDirect, hasRestarted }: RepairFacts,
  samples: readonly VerificationSample[],
  { sampleMs, windowMs }: Pick<VerificationRule, 'sampleMs' | 'windowMs'>,
): boolean {
  const last = samples.at(-1);
  const isStill = ({ probeFault, hasImproved }: VerificationSample) =>
    !hasRestarted &&
    !hasImproved &&
    !probeFault?.isWarmingUp &&
    probeFault?.outputSha256 === last?.probeFault?.outputSha256;
  const counts = (sample: VerificationSample) => sample.probeFault && (isProbeDirect || isStill(sample));
  const row = samples.slice(samples.findLastIndex((sample) => !counts(sample)) + 1);
  if (!last || !row[0] || row.length < SAMPLES_TO_FAIL) return false;
  return msBetween(row[0].at, last.at) >= (isProbeDirect ? (SAMPLES_TO_FAIL - 1) * sampleMs : windowMs);
}

/** A check that is its own cause stands in for a probe. Waiting is pointless once it has not moved for half the deadline. */
export function isCheckSettled(
  check: string,
  samples: readonly VerificationSample[],
  { deadlineMs }: Pick<VerificationRule, 'deadlineMs'>,
): boolean {
  const last = samples.at(-1);
  const isStill = ({ causeGone, broken, reason }: VerificationSample) =>
    causeGone === 'no' && broken.includes(check) && reason === last?.reason;
  const first = samples[samples.findLastIndex((sample) => !isStill(sample)) + 1];
  return first !== undefined && last !== undefined && msBetween(first.at, last.at) >= deadlineMs / 2;
}
