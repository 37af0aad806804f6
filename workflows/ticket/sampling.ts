import { condition } from '@temporalio/workflow';
import { isAboutRisk } from '../../src/domain/dispatch/cause-groups.js';
import { hasComeBack } from '../../src/domain/episodes/episodes.js';
import { msBetween } from '../../src/domain/ids.js';
import { listUnclearedAlerts } from '../../src/domain/ticket/alerts.js';
import { isRetryDue } from '../../src/domain/ticket/retry.js';
import { SERVICE_RESTORED } from '../../src/domain/ticket/status.js';
import { listAllViolations } from '../../src/domain/ticket/ticket.js';
import {
  type AwaitedRecovery,
  evaluateVerification,
  planNextSample,
  type VerificationResult,
  type VerificationRule,
  type VerificationSample,
} from '../../src/domain/ticket/verification.js';
import { createSymptomNotifier } from './new-symptoms.js';
import { checkNextRun, startNextRun } from './next-run.js';
import type { TicketRun } from './run.js';

interface VerificationClock {
  elapsedMs(): number;
  /** Counts at most `mostMs`, because the work takes longer only during an outage of Medic itself. */
  measure<T>(mostMs: number, work: () => Promise<T>): Promise<T>;
}

/**
 * Creates a clock that counts only the time during which samples could be taken. Otherwise a worker or server outage,
 * or a sleeping machine, could use up the verification deadline and leave a repair unverified.
 */
function createVerificationClock(run: TicketRun, elapsedMs = 0): VerificationClock {
  let countedMs = elapsedMs;
  return {
    elapsedMs: () => countedMs,
    async measure(maxMs, work) {
      const began = run.now();
      const result = await work();
      countedMs += Math.min(maxMs, msBetween(began, run.now()));
      return result;
    },
  };
}

interface SamplingOptions extends Pick<VerificationRule, 'isCauseOptional'> {
  /** Checks whether the samples so far show a failure that waiting for the deadline would not change. */
  readonly hasFailed: (samples: readonly VerificationSample[]) => boolean;
  /** Checks the service's health once, to verify a repair. `number` counts these checks, starting at 1. */
  readonly takeSample: (number: number, awaits?: AwaitedRecovery) => Promise<VerificationSample>;
}

export interface SampledVerification {
  readonly result: VerificationResult;
  readonly reason: string;
  readonly causeGone: boolean | 'unknown';
  readonly samples: readonly VerificationSample[];
  readonly isEarly?: true;
  /** Set if the samples were healthy, but the result is unknown because an alert has not cleared. */
  readonly blockedBy?: 'alert';
}

/** A sample takes longer only if Medic itself is down, which must not use up the verification deadline. */
const MAX_SAMPLE_MS = 20_000;

/** Samples until the result is decided. Returns `null` if interrupted by `medic retry` or a stop request. */
export async function collectSamples(
  run: TicketRun,
  { takeSample, hasFailed, ...options }: SamplingOptions,
): Promise<SampledVerification | null> {
  const resumed = run.takeBookmark().sampling;
  const since = resumed?.since ?? run.now();
  const samples = [...(resumed?.samples ?? [])];
  const notified = new Set(resumed?.notified);
  const clock = createVerificationClock(run, resumed?.elapsedMs);
  const given = { ...run.times.proof, ...options };
  const notifyOfNewSymptoms = createSymptomNotifier(run, notified);
  const isInterrupted = () => run.stopRequest !== null || isRetryDue(run.ticket);
  let awaits: AwaitedRecovery | undefined;
  while (!isInterrupted()) {
    const sample = await clock.measure(MAX_SAMPLE_MS, () => takeSample(samples.length + 1, awaits));
    samples.push(sample);
    const rule = hasComeBack(run.ticket) ? { ...given, byEvidence: undefined } : given;
    const { result, reason, inRow, needed, isEarly } = evaluateVerification(samples, rule, clock.elapsedMs());
    run.recordEvent({ type: 'sampled', sample, inRow, needed });
    if (sample.evidence) updateRestored(run, sample, inRow);
    const doing = run.ticket.restoredAt ? `${SERVICE_RESTORED}, verifying` : 'verifying';
    run.publishStatus(`${doing}: ${inRow} of ${needed} consecutive healthy samples`);
    if (sample.healthy === 'no') await notifyOfNewSymptoms('filed');
    const causeGone = sample.causeGone === 'unknown' ? 'unknown' : sample.causeGone === 'yes';
    if (result !== 'open') return { result, reason, causeGone, samples, isEarly };
    if (hasFailed(samples)) return { result: 'unhealthy', reason, causeGone, samples };
    const wait = planNextSample(samples, rule, clock.elapsedMs());
    awaits = typeof wait === 'number' ? undefined : wait;
    const summary = `${inRow} of ${needed} healthy samples so far; waiting for the next`;
    if (typeof wait === 'number') await clock.measure(wait, () => condition(isInterrupted, wait, { summary }));
    if (checkNextRun(run))
      await startNextRun(run, { sampling: { since, samples, elapsedMs: clock.elapsedMs(), notified: [...notified] } });
  }
  return null;
}

/** The service is not restored while an alert fires. Under a mere risk, it never stopped working. */
function updateRestored(run: TicketRun, sample: VerificationSample, inRow: number): void {
  const { ticket } = run;
  const wasImpaired = !ticket.agentRun && !isAboutRisk(listAllViolations(ticket));
  if (!wasImpaired || inRow === 0 || listUnclearedAlerts(ticket).length > 0)
    return run.updateState({ restoredAt: undefined });
  if (ticket.restoredAt) return;
  run.updateState({ restoredAt: sample.at });
  run.recordEvent({ type: 'restored', since: sample.at });
}
