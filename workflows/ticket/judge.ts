import { patched, uuid4 } from '@temporalio/workflow';
import { canBeMet } from '../../src/domain/approval/approval.js';
import { whatChanged } from '../../src/domain/approval/changes.js';
import { upstreamMissing } from '../../src/domain/approval/judgement.js';
import { basisChanges, hasCard, type Proposal } from '../../src/domain/approval/proposal.js';
import { canonical } from '../../src/domain/canonical.js';
import { explainRepeatedRepair } from '../../src/domain/diagnosis/memory.js';
import { proposalId } from '../../src/domain/ids.js';
import { caseSections } from '../../src/domain/render/card.js';
import { inMarkdown } from '../../src/domain/text/markdown.js';
import type { Pending } from '../../src/domain/ticket/ticket.js';
import type { PolicyEvaluation } from '../activity-contract.js';
import { selectPolicyActivities } from '../activity-options.js';
import { checkActLimit } from './act-limit.js';
import { settleAmendment } from './amend.js';
import { escalate } from './escalate.js';
import type { Inbox } from './messages.js';
import { dropProposal, noteProposal } from './pending.js';
import type { TicketRun } from './run.js';
import { letTimePass } from './wait.js';

/** Three refusals of policy in one ticket, and a person looks at it. */
const MAX_REFUSALS = 3;

/** Rules on the pending proposal with current policy and fresh facts, and moves accordingly. */
export async function evaluateProposal(run: TicketRun, inbox: Inbox): Promise<void> {
  const { pending } = run.ticket;
  if (!pending) return run.move('notFounded', 'nothing is proposed');
  const ruled = await settled(run, inbox, pending);
  if (!ruled) return;
  const judged = reuseApprovalRequest(pending, ruled);
  const first = pending.ruling === null;
  run.change({
    pending: {
      ...{ ...pending, ...judged, proposal: named(pending, judged) },
      ...{ expiresAt: null, approvedBy: null, approvals: [], changes: listChanges(pending, judged) },
    },
    brokenBefore: run.ticket.firstActAt ? run.ticket.brokenBefore : judged.broken,
  });
  noteProposal(run, { ruling: judged.ruling.kind });
  if (first) run.happen({ type: 'proposed', proposal: judged.proposal });
  const overLimit = findOverLimit(run, judged);
  const missing = [...listUpstreamObjections(run, judged), ...overLimit];
  if (settleAmendment(run, inbox, { judged, missing })) return recordPolicyDecision(run, judged);
  if (overLimit.length > 0 && run.ticket.spent.acts >= run.ticket.limits.acts) {
    dropProposal(run, { end: 'not-run', note: overLimit.join() });
    return escalate(run, `#${pending.proposal.number} cannot run: ${overLimit.join()}`);
  }
  if (missing.length > 0) return sendBack(run, missing);
  recordPolicyDecision(run, judged);
  const words = `${judged.ruling.kind}: ${judged.ruling.reason}`;
  switch (judged.ruling.kind) {
    case 'read':
    case 'pre-approved':
      return run.move('permitted', words);
    case 'needs-approval':
      return run.move('needsPerson', words);
    case 'unproven':
      if (judged.need && canBeMet(judged.need)) return run.move('needsPerson', words);
      dropProposal(run, { end: 'refused', note: words });
      return escalate(run, `#${pending.proposal.number} cannot be decided on: ${judged.ruling.reason}`);
    case 'forbidden':
      return forbid(run, words);
  }
}

/** Nobody is asked to approve a plan that the limit of acts would stop. */
function findOverLimit(run: TicketRun, { ruling, proposal }: PolicyEvaluation): readonly string[] {
  const why = ruling.kind === 'forbidden' ? null : checkActLimit(run, proposal.steps);
  return why !== null && patched('act-limit-before-approval') ? [why] : [];
}

/** Judged in another run, it was reset since: whatever was answered to it before names an id that is no more. */
const named = (pending: Pending, { proposal, run }: PolicyEvaluation): Proposal =>
  pending.run === undefined || pending.run === run ? proposal : { ...proposal, id: proposalId(uuid4()) };

/** So often it is decided again on what could not be proven: an election or a missed answer is over by then. */
const MORE_TRIES = 3;

/** Within the time that a proof looks at the service, before anybody is asked; `null`: a person wants something else meanwhile. */
async function settled(run: TicketRun, inbox: Inbox, pending: Pending): Promise<PolicyEvaluation | null> {
  let ruled = await decide(run, pending);
  const isNew = pending.ruling === null;
  for (let tries = 0; isNew && tries < MORE_TRIES && ruled.ruling.kind === 'unproven'; tries += 1) {
    if (!patched('unproven-is-decided-again')) break;
    const forMs = run.times.proof.windowMs / MORE_TRIES;
    await letTimePass(run, inbox, { why: `not to be decided on yet: ${ruled.ruling.reason}`, forMs });
    if (run.wish) return null;
    ruled = await decide(run, pending);
  }
  return ruled;
}

function decide({ ticket: state, place }: TicketRun, { proposal: pending, drafts }: Pending): Promise<PolicyEvaluation> {
  const { steps: _, ...proposal } = pending;
  const { id: ticket, agent, phase } = state;
  const why = caseSections({ ...state, proposal });
  const askFirst = explainRepeatedRepair(state.memory, {
    cause: proposal.cause,
    actions: drafts.map((draft) => (draft.kind === 'action' ? draft.action : null)),
  });
  return selectPolicyActivities(drafts).judge.executeWithOptions(
    { summary: `policy decision on #${proposal.number}: ${inMarkdown(proposal.title)}` },
    [{ ticket, ...place, agent, phase, proposal, drafts, why, ...(askFirst !== null && { askFirst }) }],
  );
}

/**
 * Where nothing got worse it is the question that was asked before, with the facts of then: so an answer to a card that somebody
 * has before them still counts.
 */
function reuseApprovalRequest({ proposal, ruling, steps, basis, basisHash, margin = '', run }: Pending, now: PolicyEvaluation): PolicyEvaluation {
  const isSame = hasCard(basis) && run === now.run && canonical(steps) === canonical(now.steps);
  if (!isSame || !ruling || !steps || basisChanges(basis, now.basis).length > 0) return now;
  return { ...now, proposal, ruling, steps, basis, basisHash, margin };
}

function recordPolicyDecision(run: TicketRun, { proposal, ruling, steps, basisHash, margin }: PolicyEvaluation): void {
  run.happen({ type: 'ruled', proposal: proposal.number, ruling, steps, basisHash, margin });
}

/** Of a plan that was ruled on before: what is different now; `undefined`: it is new. */
function listChanges({ ruling, basis, changes: told = [] }: Pending, judged: PolicyEvaluation): readonly string[] | undefined {
  if (!ruling) return undefined;
  return whatChanged({ before: { ruling, basis }, now: judged, told });
}

/** What policy forbids is refused as such; anything else must first be founded. */
export function listUpstreamObjections(run: TicketRun, { ruling, proposal, upstream = [] }: PolicyEvaluation): readonly string[] {
  if (ruling.kind === 'forbidden') return [];
  const { board, evidence } = run.ticket;
  return upstreamMissing({ upstream, cause: proposal.cause, board, evidence });
}

function sendBack(run: TicketRun, missing: readonly string[]): void {
  const words = missing.join('; ');
  run.happen({ type: 'returned', missing });
  dropProposal(run, { end: 'returned', note: words });
  run.object('proposal', ...missing);
  run.move('notFounded', words);
}

async function forbid(run: TicketRun, words: string): Promise<void> {
  const number = run.ticket.pending?.proposal.number;
  dropProposal(run, { end: 'refused', note: words });
  run.object('proposal', `#${number} ${words}`);
  const refused = run.ticket.proposals.filter((p) => p.end === 'refused' && p.by === undefined).length;
  if (refused >= MAX_REFUSALS) return escalate(run, `policy refused ${refused} proposals, the last: ${words}`);
  run.move('refused', words);
}
