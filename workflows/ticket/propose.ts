import { uuid4 } from '@temporalio/workflow';
import { type DraftReview, listMissingJustification, reviewDraft } from '../../src/domain/approval/justification.js';
import type { Proposal, ProposalDraft } from '../../src/domain/approval/proposal.js';
import type { Cause } from '../../src/domain/diagnosis/cause.js';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { chooseCause } from '../../src/domain/diagnosis/hypotheses.js';
import type { Probe } from '../../src/domain/diagnosis/probe.js';
import { describeProbeCheck, listProbeDoubts, listProbeObjections } from '../../src/domain/diagnosis/probe-check.js';
import { trackFailedProposal } from '../../src/domain/diagnosis/progress.js';
import { describeCall } from '../../src/domain/diagnosis/query.js';
import type { PastProposal } from '../../src/domain/diagnosis/reasoner-input.js';
import { hypothesisId, proposalId } from '../../src/domain/ids.js';
import { escapeMarkdown, formatInlineCode } from '../../src/domain/text/markdown.js';
import { listCurrentEvidence } from '../../src/domain/ticket/retry.js';
import { numberTodoNotes } from '../../src/domain/ticket/todo.js';
import { catchActivityFailure, queryActivities, selectPolicyActivities } from '../activity-options.js';
import { listUpstreamObjections } from './evaluate-policy.js';
import { createPendingProposal } from './pending.js';
import type { TicketRun } from './run.js';

/** A draft goes back to the model or the rules with all the objections to it. A model's draft keeps its doubts. */
export async function draftProposal(run: TicketRun, draft: ProposalDraft, { isByModel = false } = {}): Promise<void> {
  run.transition('proposed', draft.title);
  const probed = draft.probe && (await checkProbe(run, draft.probe, draft.cause));
  const { ticket } = run;
  const hypotheses = isByModel ? chooseCause(ticket.hypotheses, draft.cause) : ticket.hypotheses;
  const grounds = { ...ticket, hypotheses, evidence: listCurrentEvidence(ticket) };
  const review: DraftReview = isByModel
    ? reviewDraft(draft, grounds)
    : { objections: listMissingJustification(draft, grounds), doubts: [], checked: draft };
  const doubts = [...review.doubts, ...(probed?.doubts ?? [])];
  const missing = [...review.objections, ...(probed?.objections ?? []), ...(isByModel ? [] : doubts)];
  if (missing.length > 0)
    return returnDraft(run, draft, { missing, also: await listStepObjections(run, draft, isByModel) });
  const proposal = {
    ...buildNumberedProposal(run, review.checked),
    ...(probed && { probeResult: probed.result }),
    ...(doubts.length > 0 && { doubts }),
  };
  run.updateState({
    hypotheses,
    proposals: [...ticket.proposals, buildProposalRecord(proposal.number, draft)],
    todoNotes: numberTodoNotes(ticket, proposal.number),
    pending: createPendingProposal(proposal, draft.steps),
  });
}

function buildProposalRecord(number: number, { title, cause, probe, playbook, steps }: ProposalDraft): PastProposal {
  return {
    number,
    title,
    cause,
    ruling: null,
    end: null,
    note: '',
    ...(probe && recordProbe(probe, steps)),
    ...(playbook && { playbook }),
  };
}

/** A plan of typed changes is rolled back unless its probe shows that it helped. */
export function recordProbe(probe: Probe, steps: ProposalDraft['steps']): Pick<PastProposal, 'probe' | 'changes'> {
  const changes = steps.filter((step) => step.kind === 'change');
  return { probe, ...(changes.length === steps.length && { changes }) };
}

function buildNumberedProposal(run: TicketRun, draft: ProposalDraft): Proposal {
  const { ticket } = run;
  const { title, cause, evidence, test, alternative, probe, effect, risk } = draft;
  const { id: hypothesis } = ticket.hypotheses.find((h) => formatCause(h.cause) === formatCause(cause)) ?? {
    id: hypothesisId(0),
  };
  return {
    id: proposalId(uuid4()),
    number: ticket.proposals.length + 1,
    at: run.now(),
    turn: ticket.turn,
    title,
    hypothesis,
    cause,
    evidence,
    test,
    alternative,
    ...(probe && { probe }),
    effect,
    risk,
    steps: [],
  };
}

interface DraftObjections {
  readonly missing: readonly string[];
  /** Policy objections to the steps. Their times and counts vary, so they are not used to detect a repeat. */
  readonly also: readonly string[];
}

function returnDraft(run: TicketRun, draft: ProposalDraft, { missing, also }: DraftObjections): void {
  const all = [...missing, ...also];
  run.recordEvent({ type: 'returned', missing: all });
  run.recordObjection('proposal', ...all);
  run.recordProgress(trackFailedProposal(run.ticket.progress, draft, missing.join('; ')));
  run.transition('notFounded', all.join('; '));
}

/** Reporting policy objections together with the lack of evidence saves an investigation round. */
async function listStepObjections(
  run: TicketRun,
  draft: ProposalDraft,
  allowsDoubts: boolean,
): Promise<readonly string[]> {
  if (draft.steps.length === 0) return [];
  const { id: ticket, agent, phase } = run.ticket;
  const proposal = buildNumberedProposal(run, draft);
  const evaluation = await catchActivityFailure(
    selectPolicyActivities(draft.steps).judge.executeWithOptions(
      { summary: run.describeRow(`check for other policy objections: ${escapeMarkdown(proposal.title)}`) },
      [{ ticket, ...run.place, agent, phase, proposal, drafts: draft.steps }],
    ),
  );
  if (!evaluation.ok) return [];
  const { kind, reason } = evaluation.value.ruling;
  if (kind === 'forbidden') return [`${kind}: ${reason}`];
  return allowsDoubts && kind !== 'pre-approved' ? [] : listUpstreamObjections(run, evaluation.value);
}

interface ProbeOutcome {
  /** Reasons why the probe (a query that tests for the suspected cause) does not justify the proposed repair. */
  readonly objections: readonly string[];
  readonly doubts?: readonly string[];
  /** The result of testing for the suspected cause, as shown to the approver. Omitted if there are objections. */
  readonly result?: string;
}

/** The probe runs on the target and on a healthy peer, and both results are stored as evidence. */
export async function checkProbe(run: TicketRun, probe: Probe, { target, service }: Cause): Promise<ProbeOutcome> {
  const ids = [run.allocateEvidenceId(), run.allocateEvidenceId()] as const;
  const checked = await catchActivityFailure(
    queryActivities.checkProbe.executeWithOptions(
      { summary: run.describeRow(`test the cause (${ids[0]}): ${formatInlineCode(describeCall(probe.call))}`) },
      [{ ticket: run.ticket.id, probe, target, ...(service && { service }), ids }],
    ),
  );
  if (!checked.ok) return { objections: [`the probe could not be run: ${checked.why}`] };
  const check = checked.value;
  const evidence = [check.own.evidence, ...(check.peer.run ? [check.peer.run.evidence] : [])];
  run.addEvidence('probe for the fault before the repair', evidence);
  const objections = listProbeObjections(probe, check);
  return objections.length > 0
    ? { objections }
    : { objections, doubts: listProbeDoubts(check), result: describeProbeCheck(check) };
}
