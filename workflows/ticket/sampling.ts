import { condition, patched } from '@temporalio/workflow';
import { isRetryDue } from '../../src/domain/ticket/retry.js';
import {
  evaluateVerification,
  type VerificationResult,
  type VerificationRule,
  type VerificationSample,
} from '../../src/domain/ticket/verification.js';
import { createSymptomNotifier } from './new-symptoms.js';
import type { TicketRun } from './run.js';
import { createVerificationClock } from './verification-clock.js';

interface SamplingOptions extends Pick<VerificationRule, 'isCauseOptional' | 'endsAtFirstFailure'> {
  /** Takes one verification sample. `number` is the sample's sequence number, starting at 1. */
  readonly takeSample: (number: number) => Promise<VerificationSample>;
}

export interface SampledVerification {
  readonly result: VerificationResult;
  readonly reason: string;
  readonly causeGone: boolean | 'unknown';
  readonly samples: readonly VerificationSample[];
}

/**
 * Maximum time that one sample counts towards the verification deadline. A sample takes longer than this only during an
 * outage of Medic itself.
 */
const MAX_SAMPLE_MS = 20_000;

/**
 * Takes samples until there are enough to decide whether verification passes. Returns `null` if a stop request or a
 * retry interrupts sampling.
 */
export async function collectSamples(
  run: TicketRun,
  { takeSample, ...options }: SamplingOptions,
): Promise<SampledVerification | null> {
  const samples: VerificationSample[] = [];
  const clock = createVerificationClock(run);
  const rule = { ...run.times.proof, ...options, letsRowEnd: patched('a-row-of-a-proof-ends') };
  const notifyOfNewSymptoms = createSymptomNotifier(run);
  const isInterrupted = () => run.stopRequest !== null || isRetryDue(run.ticket);
  while (!isInterrupted()) {
    const sample = await clock.measure(MAX_SAMPLE_MS, () => takeSample(samples.length + 1));
    samples.push(sample);
    const { result, reason, inRow } = evaluateVerification(samples, rule, clock.elapsedMs());
    run.recordEvent({ type: 'sampled', sample, inRow, needed: rule.samples });
    run.publishStatus(`verifying: ${inRow} of ${rule.samples} consecutive healthy samples`);
    if (sample.healthy === 'no') await notifyOfNewSymptoms('filed');
    const causeGone = sample.causeGone === 'unknown' ? 'unknown' : sample.causeGone === 'yes';
    if (result !== 'open') return { result, reason, causeGone, samples };
    await clock.measure(rule.sampleMs, () =>
      condition(isInterrupted, rule.sampleMs, { summary: 'waiting for the next verification sample' }),
    );
  }
  return null;
}
