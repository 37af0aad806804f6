import { uuid4 } from '@temporalio/workflow';
import { hasEnoughApprovers } from '../../src/domain/approval/approval.js';
import { ASSISTANT_APPROVAL_REASON, requirePerson } from '../../src/domain/approval/assistant.js';
import { listPlanChanges } from '../../src/domain/approval/changes.js';
import { omitDisruptions } from '../../src/domain/approval/disruption.js';
import { listUnrefutedCauses, listUnrefutedUpstream } from '../../src/domain/approval/justification.js';
import {
  getPolicyActionName,
  hasCardFact,
  listChangedFacts,
  type Proposal,
} from '../../src/domain/approval/proposal.js';
import { listOtherServices } from '../../src/domain/approval/services.js';
import { toCanonicalJson } from '../../src/domain/canonical.js';
import { explainRepeatedRepair } from '../../src/domain/diagnosis/memory.js';
import { listAlertScopes } from '../../src/domain/dispatch/alert-scope.js';
import { isImplicitSubject, proposalId } from '../../src/domain/ids.js';
import { isAlert } from '../../src/domain/monitor/violation.js';
import { buildRationaleSections } from '../../src/domain/render/card.js';
import { fromStoredPlan, type Plan } from '../../src/domain/stored-keys.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { listLeftOut, queueSymptoms } from '../../src/domain/ticket/reopening.js';
import { listAppliedChanges } from '../../src/domain/ticket/rest-of-plan.js';
import { listCurrentProposals } from '../../src/domain/ticket/retry.js';
import { listAllViolations, type PendingProposal } from '../../src/domain/ticket/ticket.js';
import { replaceOrigins } from '../../src/domain/ticket/todo.js';
import type { PolicyEvaluation } from '../activity-contract.js';
import { selectPolicyActivities } from '../activity-options.js';
import { checkActionLimit } from './action-limit.js';
import { resolveAmendment } from './amend.js';
import { allowsDoubts, explainDoubts, listDoubtObjections, listNewDoubts } from './doubts.js';
import { escalate, returnToPerson } from './escalate.js';
import type { Inbox } from './inbox.js';
import { dropProposal, updateProposalRecord } from './pending.js';
import { askAboutRestart, recordRestart } from './restart.js';
import type { TicketRun } from './run.js';
import { getSignedRun } from './signed-run.js';
import { waitWithinLimits } from './wait.js';
import { mergePlan } from './wait-for-lead.js';

type Evaluation = Plan<PolicyEvaluation>;

const MAX_REFUSALS = 3;

export async function evaluateProposal(run: TicketRun, inbox: Inbox): Promise<void> {
  const { pending } = run.ticket;
  if (!pending) return run.transition('notFounded', 'no proposal is pending');
  const rawEvaluation = await evaluateWithRetries(run, inbox, pending);
  if (!rawEvaluation) return;
  const { problemsElsewhere = [], ...evaluation } = reuseApprovalRequest(pending, rawEvaluation);
  const first = pending.ruling === null;
  run.updateState({
    pending: {
      ...pending,
      ...evaluation,
      expectedChecks: evaluation.expectedChecks,
      proposal: getProposalForRun(pending, evaluation),
      expiresAt: null,
      approvedBy: null,
      approvals: [],
      changes: listChanges(pending, evaluation),
    },
    brokenBefore: listBrokenBefore(run, evaluation.broken, problemsElsewhere),
    ...(pending.proposal.probe && !pending.ran && { failingBeforePlan: evaluation.broken }),
  });
  updateProposalRecord(run, { ruling: evaluation.ruling.kind });
  if (first) run.recordEvent({ type: 'proposed', proposal: evaluation.proposal });
  const overLimit = findOverLimit(run, evaluation);
  const upstream = allowsDoubts(run) ? [] : listUpstreamObjections(run, evaluation);
  const missing = [...upstream, ...listDoubtObjections(evaluation), ...overLimit];
  if (resolveAmendment(run, inbox, { judged: evaluation, missing })) {
    recordPolicyDecision(run, evaluation);
    if (pending.isNewOwnPlan) returnToPerson(run);
    return;
  }
  if (overLimit.length > 0 && run.ticket.spent.acts >= run.ticket.limits.acts) {
    dropProposal(run, { end: 'not-run', note: overLimit.join() });
    return escalate(run, `#${pending.proposal.number} cannot run: ${overLimit.join()}`);
  }
  if (missing.length > 0) return returnToReasoner(run, evaluation, missing);
  recordPolicyDecision(run, evaluation);
  if (first && (await mergePlan(run))) return;
  const leftOut = first && evaluation.ruling.kind === 'needs-approval' ? listLeftOut(run.ticket) : [];
  if (leftOut.length > 0) run.updateState(queueSymptoms(run.ticket, leftOut));
  const decisionText = `${evaluation.ruling.kind}: ${evaluation.ruling.reason}`;
  switch (evaluation.ruling.kind) {
    case 'read':
    case 'pre-approved':
      return run.transition('permitted', decisionText);
    case 'needs-approval':
      if (
        evaluation.ruling.code !== 'MEDIC_POLICY_OBSERVE' ||
        !isImplicitSubject(run.ticket.subject) ||
        isInquiry(run.ticket.id)
      )
        return run.transition('needsPerson', decisionText);
      // The alert has paged someone already, and nobody could approve this plan.
      dropProposal(run, { end: 'refused', note: decisionText });
      return escalate(run, `#${pending.proposal.number} is only advice, because the autonomy is \`observe\``);
    case 'unproven':
      if (evaluation.need && hasEnoughApprovers(evaluation.need)) return run.transition('needsPerson', decisionText);
      dropProposal(run, { end: 'refused', note: decisionText });
      return escalate(
        run,
        `policy cannot verify that #${pending.proposal.number} is safe: ${evaluation.ruling.reason}`,
      );
    case 'forbidden':
      return rejectProposal(run, decisionText);
  }
}

/** A service's problems count as earlier ones until the ticket first acts on it, and again in a new investigation. */
function listBrokenBefore({ ticket }: TicketRun, failing: readonly string[], elsewhere: readonly string[]): string[] {
  // A plan may be judged in a gap of its own fault, whose return is then no new failure.
  const symptoms = failing.length > 0 ? [] : listAllViolations(ticket).filter((one) => !isAlert(one));
  const own = [...new Set([...failing, ...symptoms.map(({ fingerprint }) => fingerprint)])];
  const isNewInvestigation = (ticket.episodes?.restartedAt.at(-1) ?? '') > (ticket.lastActAt ?? '');
  const known = isNewInvestigation ? [...new Set([...ticket.brokenBefore, ...own])] : ticket.brokenBefore;
  const before = ticket.firstActAt ? known : own;
  const touched = listOtherServices(ticket.applied, ticket.subject);
  const isNew = (id: string) => !before.includes(id) && !touched.some((service) => id.startsWith(`${service}:`));
  return [...before, ...elsewhere.filter(isNew)];
}

/** Checks the action limit early, so that no operator is asked to approve a plan that the limit would stop. */
function findOverLimit(run: TicketRun, { ruling, proposal }: Evaluation): readonly string[] {
  const why = ruling.kind === 'forbidden' ? null : checkActionLimit(run, proposal.steps);
  return why === null ? [] : [why];
}

/** A Temporal reset changes the run ID. The proposal then gets a new ID, so that no old approval matches. */
const getProposalForRun = (pending: PendingProposal, { proposal, run }: Evaluation): Proposal =>
  pending.run === undefined || pending.run === run ? proposal : { ...proposal, id: proposalId(uuid4()) };

/** Together, the retries of an `unproven` plan wait out a leader election or one missed response. */
const MAX_RETRIES = 3;

/**
 * Gets the policy decision. If the policy cannot yet prove that the plan is safe (`unproven`), this waits and retries
 * up to `MAX_RETRIES` times before an operator is involved. Returns `null` if a stop request arrives in the meantime.
 */
async function evaluateWithRetries(run: TicketRun, inbox: Inbox, pending: PendingProposal): Promise<Evaluation | null> {
  let evaluation = await evaluateWithDoubts(run, pending);
  if (pending.ruling?.kind === 'unproven') return evaluation;
  for (let tries = 0; tries < MAX_RETRIES && evaluation.ruling.kind === 'unproven'; tries += 1) {
    const forMs = run.times.proof.windowMs / MAX_RETRIES;
    await waitWithinLimits(run, inbox, { why: `policy cannot decide yet: ${evaluation.ruling.reason}`, forMs });
    if (run.stopRequest) return null;
    evaluation = await evaluateWithDoubts(run, pending);
  }
  return evaluation;
}

/** A doubt that only the evaluation reveals changes the decision and the card's hash, so the plan is evaluated again. */
async function evaluateWithDoubts(run: TicketRun, pending: PendingProposal): Promise<Evaluation> {
  const evaluation = fromStoredPlan(await requestPolicyEvaluation(run, pending));
  const added = listNewDoubts(run, evaluation);
  if (added.length === 0) return evaluation;
  const proposal = { ...pending.proposal, doubts: [...(pending.proposal.doubts ?? []), ...added] };
  return fromStoredPlan(await requestPolicyEvaluation(run, { ...pending, proposal }));
}

async function requestPolicyEvaluation(
  run: TicketRun,
  { proposal: pending, drafts, stoppedBy, ran }: PendingProposal,
): Promise<PolicyEvaluation> {
  const { ticket: state, place } = run;
  const { steps: _, ...proposal } = pending;
  const { id: ticket, agent, phase } = state;
  const why = buildRationaleSections({ ...state, proposal });
  const approvalReason =
    (proposal.isAssistant && ASSISTANT_APPROVAL_REASON) ??
    stoppedBy ??
    explainDoubts(run, pending) ??
    explainRepeatedRepair(state.memory, {
      cause: proposal.cause,
      actions: drafts.map((draft) => (draft.kind === 'action' ? getPolicyActionName(draft.action) : null)),
    });
  const applied = listAppliedChanges(state, proposal.number);
  const appliedBefore = state.applied.flatMap(({ change }) => (change && !applied.includes(change) ? [change] : []));
  const { restart, origins, ...judged } = await selectPolicyActivities(drafts).judge.executeWithOptions(
    {
      summary: run.describeRow(`check plan #${proposal.number} against the policy: ${escapeMarkdown(proposal.title)}`),
    },
    [
      {
        ticket,
        ...place,
        agent,
        phase,
        proposal,
        drafts,
        why,
        ...(approvalReason !== null && { askFirst: approvalReason }),
        ...(Boolean(ran) && { isUnderway: true as const }),
        ...(applied.length > 0 && { applied }),
        ...(appliedBefore.length > 0 && { appliedBefore }),
        ...(isImplicitSubject(state.subject) && { alertScopes: listAlertScopes(listAllViolations(state)) }),
        ...askAboutRestart(run),
      },
    ],
  );
  recordRestart(run, restart);
  if (origins) run.updateState(replaceOrigins(run.ticket, origins));
  const evaluation = proposal.isAssistant ? { ...judged, ruling: requirePerson(judged.ruling) } : judged;
  return evaluation.run === undefined ? evaluation : { ...evaluation, run: getSignedRun(run, evaluation.run) };
}

/**
 * Keeps the earlier approval request if the steps are unchanged and none of the facts that policy checked got worse. An
 * operator who is already reading that request can then still approve it.
 */
function reuseApprovalRequest(
  { proposal, ruling, steps, approvalFacts, basisHash, margin = '', run }: PendingProposal,
  now: Evaluation,
): Evaluation {
  const hasSameSteps = toCanonicalJson(omitDisruptions(steps)) === toCanonicalJson(omitDisruptions(now.steps));
  const hasSameDoubts = proposal.doubts?.length === now.proposal.doubts?.length;
  const isSame = hasCardFact(approvalFacts) && run === now.run && hasSameSteps && hasSameDoubts;
  if (!isSame || !ruling || !steps || listChangedFacts(approvalFacts, now.approvalFacts).length > 0) return now;
  return { ...now, proposal, ruling, approvalFacts, basisHash, margin };
}

function recordPolicyDecision(run: TicketRun, { proposal, ruling, steps, basisHash, margin }: Evaluation): void {
  run.recordEvent({ type: 'ruled', proposal: proposal.number, ruling, steps, basisHash, margin });
}

/** Compares the policy decision and its facts with the last evaluation. Returns `undefined` for a plan that no one has seen. */
function listChanges(
  { ruling, approvalFacts, changes: reportedChanges = [], stoppedBy }: PendingProposal,
  evaluation: Evaluation,
): readonly string[] | undefined {
  if (!ruling || (stoppedBy && ruling.kind === 'pre-approved')) return undefined;
  return listPlanChanges({ before: { ruling, approvalFacts }, now: evaluation, reportedChanges });
}

/**
 * Returns an objection for each underlying cause that could also explain the symptoms and has not been refuted yet. The
 * plan may not run until all such causes are refuted. Returns an empty list if the policy forbids the plan, because the
 * plan is then refused anyway.
 */
export function listUpstreamObjections(
  run: TicketRun,
  { ruling, proposal, upstream = [] }: Pick<Evaluation, 'ruling' | 'proposal' | 'upstream'>,
): readonly string[] {
  if (ruling.kind === 'forbidden') return [];
  const { hypotheses, evidence, pending } = run.ticket;
  const objections = listUnrefutedUpstream({ upstream, cause: proposal.cause, hypotheses, evidence });
  // Ignore the objections if the plan is partly done and its next step needs approval, and let the approver decide. The
  // earlier steps may already have fixed the node, and dropping the plan would leave their changes unverified.
  const isUnderway = Boolean(pending?.ran) && pending?.proposal.id === proposal.id && ruling.kind === 'needs-approval';
  return isUnderway ? [] : objections;
}

function returnToReasoner(run: TicketRun, { proposal, upstream = [] }: Evaluation, missing: readonly string[]): void {
  const unrefuted = listUnrefutedCauses({ ...run.ticket, upstream, cause: proposal.cause });
  const missingText = missing.join('; ');
  run.recordEvent({ type: 'returned', missing });
  dropProposal(run, { end: 'returned', note: missingText, unrefuted });
  run.recordObjection('proposal', ...missing);
  run.transition('notFounded', missingText);
}

async function rejectProposal(run: TicketRun, message: string): Promise<void> {
  const number = run.ticket.pending?.proposal.number;
  dropProposal(run, { end: 'refused', note: message });
  run.recordObjection('proposal', `#${number} ${message}`);
  const refused = listCurrentProposals(run.ticket).filter((p) => p.end === 'refused' && p.by === undefined).length;
  if (refused >= MAX_REFUSALS)
    return escalate(run, `policy refused ${refused} proposals; the most recent refusal was ${message}`);
  run.transition('refused', message);
}
