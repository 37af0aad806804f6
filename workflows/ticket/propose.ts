import { patched, uuid4 } from '@temporalio/workflow';
import { whatIsMissing } from '../../src/domain/approval/judgement.js';
import type { Proposal, ProposalDraft } from '../../src/domain/approval/proposal.js';
import { causeName } from '../../src/domain/diagnosis/cause.js';
import type { PastProposal } from '../../src/domain/diagnosis/digest.js';
import { noteFailedProposal } from '../../src/domain/diagnosis/progress.js';
import { hypothesisId, proposalId } from '../../src/domain/ids.js';
import { inMarkdown } from '../../src/domain/text/markdown.js';
import { selectPolicyActivities, orFailure } from '../activity-options.js';
import { listUpstreamObjections } from './judge.js';
import type { TicketRun } from './run.js';

/** A draft that is not well founded goes back with all that speaks against it; a founded one gets a number and a fresh id. */
export async function draftProposal(run: TicketRun, draft: ProposalDraft): Promise<void> {
  run.move('proposed', draft.title);
  const { ticket } = run;
  const missing = whatIsMissing(draft, ticket);
  if (missing.length > 0) return returnDraft(run, draft, { missing, also: await alsoAgainst(run, draft) });
  const proposal = numbered(run, draft);
  const { number } = proposal;
  const past: PastProposal = { number, title: draft.title, cause: draft.cause, ruling: null, end: null, note: '' };
  run.change({
    proposals: [...ticket.proposals, past],
    pending: {
      proposal,
      drafts: draft.steps,
      ruling: null,
      basis: [],
      basisHash: '',
      rate: null,
      expiresAt: null,
      approvedBy: null,
      rejudged: 0,
    },
  });
}

function numbered(run: TicketRun, draft: ProposalDraft): Proposal {
  const { ticket } = run;
  const { title, cause, evidence, test, alternative, effect, risk } = draft;
  const { id: hypothesis } = ticket.board.find((h) => causeName(h.cause) === causeName(cause)) ?? {
    id: hypothesisId(0),
  };
  return {
    ...{ id: proposalId(uuid4()), number: ticket.proposals.length + 1, at: run.now(), turn: ticket.turn },
    ...{ title, hypothesis, cause, evidence, test, alternative, effect, risk, steps: [] },
  };
}

interface Returned {
  readonly missing: readonly string[];
  /** May hold ages and counts, so it does not tell a repeat. */
  readonly also: readonly string[];
}

function returnDraft(run: TicketRun, draft: ProposalDraft, { missing, also }: Returned): void {
  const all = [...missing, ...also];
  run.happen({ type: 'returned', missing: all });
  run.object('proposal', ...all);
  run.account(noteFailedProposal(run.ticket.progress, draft, missing.join('; ')));
  run.move('notFounded', all.join('; '));
}

/** What would be said of its steps once it is founded: better now than after another turn. */
async function alsoAgainst(run: TicketRun, draft: ProposalDraft): Promise<readonly string[]> {
  if (draft.steps.length === 0 || !patched('all-objections-at-once')) return [];
  const { id: ticket, agent, phase } = run.ticket;
  const proposal = numbered(run, draft);
  const judged = await orFailure(
    selectPolicyActivities(draft.steps).judge.executeWithOptions(
      { summary: `what else speaks against: ${inMarkdown(proposal.title)}` },
      [{ ticket, ...run.place, agent, phase, proposal, drafts: draft.steps }],
    ),
  );
  if (typeof judged === 'string') return [];
  const { kind, reason } = judged.ruling;
  return kind === 'forbidden' ? [`${kind}: ${reason}`] : listUpstreamObjections(run, judged);
}
