import { condition, patched } from '@temporalio/workflow';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { confirmCause } from '../../src/domain/diagnosis/hypotheses.js';
import type { PastProposal } from '../../src/domain/diagnosis/reasoner-input.js';
import { msBetween } from '../../src/domain/ids.js';
import { getCheckScope, listTicketTargets } from '../../src/domain/ticket/ticket-scope.js';
import {
  evaluateVerification,
  listNewViolations,
  type VerificationSample,
  type VerificationState,
} from '../../src/domain/ticket/verification.js';
import type { QueryActivities } from '../activity-contract.js';
import { queryActivities } from '../activity-options.js';
import { escalate } from './escalate.js';
import { createSymptomNotifier } from './new-symptoms.js';
import type { TicketRun } from './run.js';
import { createVerificationClock } from './verification-clock.js';

/**
 * Verifies a repair from repeated samples, without the reasoner. The ticket resolves only after the required number of
 * consecutive healthy samples with the cause gone. The repair is rolled back if there are new violations at the end.
 * Typed changes are also rolled back if their probe shows that they did not help. An unknown result is escalated.
 */
export async function verify(run: TicketRun): Promise<void> {
  const started = run.ticket.lastActAt ?? run.now();
  const samples: VerificationSample[] = [];
  const clock = createVerificationClock(run);
  const rule = { ...run.times.proof, letsRowEnd: patched('a-row-of-a-proof-ends') };
  const notifyOfNewSymptoms = createSymptomNotifier(run);
  let state: VerificationState = { result: 'open', inRow: 0, reason: 'no verification sample has been taken yet' };
  const probe = getProbeBeingVerified(run);
  let lastProbed: Evidence | undefined;
  while (state.result === 'open' && !run.wish) {
    const { probed, ...sample } = await clock.measure(MAX_SAMPLE_MS, () => takeSample(run, samples.length + 1, probe));
    lastProbed = probed;
    samples.push(sample);
    state = evaluateVerification(samples, rule, clock.elapsedMs());
    run.recordEvent({ type: 'sampled', sample, inRow: state.inRow, needed: run.times.proof.samples });
    run.publishStatus(`verifying: ${state.inRow} of ${run.times.proof.samples} consecutive healthy samples`);
    if (sample.healthy === 'no') await notifyOfNewSymptoms('filed');
    if (state.result === 'open') await clock.measure(run.times.proof.sampleMs, () => waitForNextSample(run));
  }
  if (lastProbed) run.addEvidence('the probe, after the repair', [lastProbed]);
  if (state.result !== 'open')
    await applyVerificationResult(run, state, { samples, overMs: msBetween(started, run.now()) });
}

/** Maximum duration of one sample while a worker is running. */
const MAX_SAMPLE_MS = 20_000;

const waitForNextSample = (run: TicketRun): Promise<boolean> =>
  condition(() => run.wish !== null, run.times.proof.sampleMs, { summary: 'waiting for the next verification sample' });

type SampleInput = Parameters<QueryActivities['sample']>[0];

function takeSample(run: TicketRun, number: number, probe: SampleInput['probe']) {
  const cause = getCauseBeingVerified(run);
  const { id, lastActAt, openedAt, brokenBefore, failingBeforePlan } = run.ticket;
  const concern = {
    targets: [...new Set([...listTicketTargets(run.ticket), cause.target])],
    before: brokenBefore,
    ...getCheckScope(run.ticket),
  };
  return queryActivities.sample.executeWithOptions({ summary: `verification sample ${number}` }, [
    {
      ticket: id,
      ...run.place,
      cause,
      since: lastActAt ?? openedAt,
      concern,
      ...(probe && { probe, failingBeforePlan }),
    },
  ]);
}

const getLastRepair = (run: TicketRun): PastProposal | undefined =>
  run.ticket.proposals.findLast(({ end }) => end === 'ran');

/**
 * Returns the last repair's probe, which is a read-only query that shows whether the cause is still present. All
 * samples share one evidence ID, because only the last result is kept.
 */
function getProbeBeingVerified(run: TicketRun): SampleInput['probe'] {
  const probe = getLastRepair(run)?.probe;
  return probe && { ...probe, id: run.allocateEvidenceId() };
}

/** Returns the cause of the last proposal that ran. */
function getCauseBeingVerified(run: TicketRun): { class: string; target: string } {
  return getLastRepair(run)?.cause ?? { class: 'other', target: run.ticket.subject };
}

async function applyVerificationResult(
  run: TicketRun,
  { result, reason }: VerificationState,
  { samples, overMs }: { readonly samples: readonly VerificationSample[]; readonly overMs: number },
): Promise<void> {
  if (result === 'open') return;
  const gone = samples.at(-1)?.causeGone ?? 'unknown';
  const causeGone = gone === 'unknown' ? gone : gone === 'yes';
  run.updateState({ proof: { result, causeGone, at: run.now() } });
  run.recordEvent({ type: 'proof', result, reason, overMs });
  if (result !== 'healthy') {
    const repair = getLastRepair(run);
    const proposals = run.ticket.proposals.map((past) => (past === repair ? { ...past, verification: reason } : past));
    run.updateState({ proposals });
  }
  switch (result) {
    case 'healthy':
      confirm(run, reason);
      return run.transition('proven', reason);
    case 'unknown':
      return escalate(run, `the repair could not be verified: ${reason}`);
    case 'unhealthy':
      return handleFailedVerification(run, reason, samples);
  }
}

/**
 * Marks the cause as confirmed. Samples are not stored as evidence, so this cites the ticket's latest evidence together
 * with the verification result.
 */
function confirm(run: TicketRun, reason: string): void {
  const cause = getCauseBeingVerified(run);
  const evidence = run.ticket.evidence.slice(-1).map(({ id }) => id);
  run.updateState({ board: confirmCause(run.ticket.board, cause, { evidence, because: `verification: ${reason}` }) });
  const confirmed = run.ticket.board.find((h) => formatCause(h.cause) === formatCause(cause));
  if (confirmed) run.recordEvent({ type: 'confirmed', hypothesis: confirmed.id, cause, evidence: confirmed.for });
}

function handleFailedVerification(run: TicketRun, reason: string, samples: readonly VerificationSample[]): void {
  const worse = listNewViolations(run.ticket.brokenBefore, samples);
  if (worse.length > 0)
    return run.transition('worse', `health checks that started failing after the repair: ${worse.join(', ')}`);
  const last = samples.at(-1);
  const hasHelped = last?.causeGone === 'yes' && last.hasImproved;
  const message = hasHelped
    ? `the repair fixed the cause and stays in place, but some health checks still fail: ${reason}`
    : `the repair did not help: ${reason}`;
  if (getLastRepair(run)?.changes && !hasHelped) return run.transition('ineffective', message);
  run.recordObjection('proposal', message);
  run.transition('notBetter', reason);
}
