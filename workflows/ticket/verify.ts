import { formatCause } from '../../src/domain/diagnosis/cause.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { confirmCause } from '../../src/domain/diagnosis/hypotheses.js';
import type { PastProposal } from '../../src/domain/diagnosis/reasoner-input.js';
import { msBetween } from '../../src/domain/ids.js';
import { getCheckScope, listTicketTargets } from '../../src/domain/ticket/ticket-scope.js';
import { listNewViolations, type VerificationSample } from '../../src/domain/ticket/verification.js';
import type { QueryActivities } from '../activity-contract.js';
import { queryActivities } from '../activity-options.js';
import { escalate } from './escalate.js';
import type { TicketRun } from './run.js';
import { collectSamples, type SampledVerification } from './sampling.js';

/**
 * Verifies a repair by sampling the service's health repeatedly. The ticket resolves only after the required number of
 * consecutive healthy samples with the cause gone. The repair is rolled back if new checks are failing at the end.
 * Structured changes, such as file edits, are also rolled back if the query that tests for the cause shows that they
 * did not help. If the result is unknown, the ticket is escalated.
 */
export async function verify(run: TicketRun): Promise<void> {
  const started = run.ticket.lastActAt ?? run.now();
  const probe = getProbeBeingVerified(run);
  let lastProbed: Evidence | undefined;
  const verification = await collectSamples(run, {
    // For a plan that a person wrote, do not require proof that the cause is gone, because Medic may have no way to
    // check that cause.
    isCauseOptional: getLastRepair(run)?.isOwnPlan,
    async takeSample(number) {
      const { probed, ...sample } = await takeSample(run, number, probe);
      lastProbed = probed;
      return sample;
    },
  });
  if (lastProbed) run.addEvidence('probe for the fault after the repair', [lastProbed]);
  if (verification) await applyVerificationResult(run, verification, msBetween(started, run.now()));
}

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
 * Returns the last repair's probe, which is a read-only query that shows whether the cause is still present. The probe
 * runs repeatedly during verification, but gets a single evidence ID because only its last result is kept.
 */
function getProbeBeingVerified(run: TicketRun): SampleInput['probe'] {
  const probe = getLastRepair(run)?.probe;
  return probe && { ...probe, id: run.allocateEvidenceId() };
}

/** Returns the diagnosed cause that the most recent repair was meant to fix. */
function getCauseBeingVerified(run: TicketRun): { class: string; target: string } {
  return getLastRepair(run)?.cause ?? { class: 'other', target: run.ticket.subject };
}

async function applyVerificationResult(
  run: TicketRun,
  { result, reason, causeGone, samples }: SampledVerification,
  overMs: number,
): Promise<void> {
  run.updateState({ proof: { result, causeGone, at: run.now() } });
  run.recordEvent({ type: 'proof', result, reason, overMs });
  if (result !== 'healthy') {
    const repair = getLastRepair(run);
    const proposals = run.ticket.proposals.map((past) => (past === repair ? { ...past, verification: reason } : past));
    run.updateState({ proposals });
  }
  switch (result) {
    case 'healthy':
      if (causeGone === true) confirm(run, reason);
      return run.transition('proven', reason);
    case 'unknown':
      return escalate(run, `the repair could not be verified: ${reason}`);
    case 'unhealthy':
      return handleFailedVerification(run, reason, samples);
  }
}

/**
 * Marks the cause as confirmed. The health readings taken to verify the repair are not stored as evidence, so this
 * cites the ticket's latest evidence together with the verification result.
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
