import { type Approval, describeRequiredApprovers } from '../../src/domain/approval/approval.js';
import type { Proposal } from '../../src/domain/approval/proposal.js';
import { isCauseShown } from '../../src/domain/episodes/known-fault.js';
import { isFlapping } from '../../src/domain/episodes/response.js';
import { type Instant, instant, msBetween } from '../../src/domain/ids.js';
import { buildOverview, formatSectionsAsText } from '../../src/domain/render/overview.js';
import { formatPlanTitle } from '../../src/domain/render/proposal-lines.js';
import { getHeadline } from '../../src/domain/summary/diagnosis.js';
import { summariseStep } from '../../src/domain/summary/repair.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { MAX_NOTE_LENGTH } from '../../src/domain/ticket/interventions.js';
import { hasUnexplainedSymptoms } from '../../src/domain/ticket/reopening.js';
import { judgePlan, type PlanVerdict, WITHDRAWALS } from '../../src/domain/ticket/standing-plan.js';
import type { PendingProposal, Ticket } from '../../src/domain/ticket/ticket.js';
import { amendPending } from './amend.js';
import { authoriseAmendment } from './authorise-amendment.js';
import { authoriseDecision, formatApprovers, getDecisionDetails } from './authorise-decision.js';
import { escalate } from './escalate.js';
import { hasMessage } from './idle.js';
import type { Inbox } from './inbox.js';
import { separateSymptoms } from './new-symptoms.js';
import { notify } from './notify.js';
import { dropProposal, updateProposalRecord } from './pending.js';
import type { TicketRun } from './run.js';
import { waitForPerson } from './wait-for-person.js';

/**
 * Waits for an operator's decision, with reminders, until the proposal expires. A timeout never counts as approval.
 * Running `medic ticket hint` or `medic retry` withdraws the proposal and resumes the investigation.
 */
export async function awaitApproval(run: TicketRun, inbox: Inbox): Promise<void> {
  const { pending } = run.ticket;
  if (!pending) return run.transition('expired', 'no proposal is pending');
  const started = run.now();
  const openUntil = run.bookmark.person ? pending.expiresAt : null;
  const expiresAt = openUntil ?? instant(Date.parse(started) + run.times.expireMs);
  const { number } = pending.proposal;
  const question = formatApprovalRequest(run.ticket, pending);
  if (!openUntil) await requestApproval(run, inbox, { pending, question, expiresAt });
  let hasLeft = false;
  const isResumed = () => pending.stoppedBy !== undefined && run.gateNews.has('resumed');
  await waitForPerson(run, {
    what: `a decision on #${number}`,
    expiresAt,
    isWoken: () =>
      hasResponse(inbox) ||
      hasMessage(run, inbox) ||
      judge(run, inbox) !== 'stands' ||
      hasUnexplainedSymptoms(run.ticket) ||
      isResumed(),
    shouldKeepWaiting: async () => {
      if (!hasResponse(inbox) && hasUnexplainedSymptoms(run.ticket) && judge(run, inbox) === 'stands') {
        await separateSymptoms(run);
        return true;
      }
      const had = run.ticket.pending?.approvals ?? [];
      const end = inbox.amendment ? await authoriseAmendment(run, inbox) : await authoriseDecision(run, inbox);
      hasLeft = end === 'left';
      const alone = findNewApprovalAlone(run.ticket, had);
      if (alone) await announceApprovalAlone(run, pending.proposal, alone);
      if (end === 'waiting') await notifyNextApprover(run, had.length);
      return end === 'waiting';
    },
    remind: async () => {
      run.recordEvent({ type: 'reminded', waitingFor: 'a decision' });
      await notifyPerson(run, 'reminder', `still waiting for a decision; the approval request expires at ${expiresAt}`);
    },
    notice: { kind: 'needs-you', text: question },
  });
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  if (run.stopRequest || hasLeft) return;
  if (hasResponse(inbox)) return handleResponse(run, inbox);
  const verdict = judge(run, inbox, msBetween(run.now(), expiresAt) <= 0);
  // The main loop withdraws these two, as it starts the next investigation.
  if (verdict === 'retried' || verdict === 'cause-gone') return;
  if (verdict !== 'stands') return withdraw(run, pending, verdict);
  if (isResumed()) {
    run.updateState({ pending: { ...pending, stoppedBy: undefined } });
    return run.transition('basisChanged', 'unattended repairs are allowed again');
  }
}

function judge(run: TicketRun, { hinted: isHinted }: Inbox, isExpired = false): PlanVerdict {
  return judgePlan({ ticket: run.ticket, isHinted, isExpired, now: run.now() });
}

async function withdraw(
  run: TicketRun,
  { proposal }: PendingProposal,
  reason: keyof typeof WITHDRAWALS,
): Promise<void> {
  const why = WITHDRAWALS[reason];
  const comesAndGoes = isFlapping(run.ticket, run.now()) || isCauseShown(run.ticket);
  dropProposal(run, { end: 'expired', note: why });
  run.recordObjection('proposal', `#${proposal.number} expired: ${why}`);
  run.transition('expired', why);
  // Otherwise such a symptom would cost a new plan and a new request for as long as nobody answers.
  if (reason === 'expired' && comesAndGoes)
    await escalate(
      run,
      `nobody decided on #${proposal.number} ${proposal.title} in time, and the symptom comes and goes. A retry asks again`,
    );
}

interface ApprovalRequest {
  readonly pending: PendingProposal;
  readonly question: string;
  readonly expiresAt: Instant;
}

function requestApproval(
  run: TicketRun,
  inbox: Inbox,
  { pending, question, expiresAt }: ApprovalRequest,
): Promise<void> {
  const { number, title } = pending.proposal;
  inbox.ignored = 0;
  // An answer can arrive while a new symptom is compared with the diagnosis. It counts if the request has stayed open.
  const isRepeat = isRequestOpen(run.ticket);
  if (!isRepeat) {
    inbox.decision = null;
    inbox.amendment = null;
  }
  run.updateState({ pending: { ...pending, expiresAt } });
  const needs = pending.need && describeRequiredApprovers(pending.need);
  run.recordEvent({
    type: 'asked',
    proposal: number,
    question: `#${number} ${title}`,
    expiresAt,
    needs,
    ...getPendingChanges(pending),
  });
  run.publishStatus(`waiting for you: #${number} ${title}`);
  const isKnown = isRepeat && run.ticket.episodes?.told?.severity === run.ticket.severity;
  return notifyPerson(run, isKnown ? 'reminder' : 'needs-you', [question, '', ...formatOverview(run)].join('\n'));
}

/** Leaves out the cause and what has changed since the plan was last shown, because the approval request has them. */
const formatOverview = ({ ticket }: TicketRun): string[] =>
  formatSectionsAsText(buildOverview(ticket).filter(([, , role]) => role?.id !== 'changes' && role?.id !== 'cause'));

const isRequestOpen = ({ episodes, trail }: Ticket): boolean =>
  episodes !== undefined && trail.events.findLast(({ type }) => type === 'asked' || type === 'moved')?.type === 'asked';

const countApprovals = (pending: PendingProposal | null): number => pending?.approvals?.length ?? 0;

function findNewApprovalAlone({ pending }: Ticket, had: readonly Approval[]): Approval | undefined {
  return pending?.approvals?.find(({ by, alone }) => alone && !had.some((one) => one.alone && one.by === by));
}

function announceApprovalAlone(
  run: TicketRun,
  { number, title, steps }: Proposal,
  { by, note }: Approval,
): Promise<void> {
  const text = [
    `${run.ticket.id} plan #${number} was approved by ${by} alone: ${toOneLine(note, MAX_NOTE_LENGTH)}`,
    '',
    `Plan: ${toOneLine(title, MAX_NOTE_LENGTH)}`,
    ...steps.map((step, at) => `${at + 1}. ${toOneLine(summariseStep(step).text, MAX_NOTE_LENGTH)}`),
  ].join('\n');
  return notify(run, `tell the team that ${escapeMarkdown(by)} approved alone`, { kind: 'approved-alone', text });
}

async function notifyNextApprover(run: TicketRun, had: number): Promise<void> {
  const { pending } = run.ticket;
  if (!pending || countApprovals(pending) <= had) return;
  const { number, title } = pending.proposal;
  const count = `${countApprovals(pending)} of ${pending.need?.people}`;
  await notifyPerson(
    run,
    'needs-you',
    `#${number} ${title}: approved by ${formatApprovers(run)} (${count}); needs another approver`,
  );
}

const hasResponse = ({ decision, amendment }: Inbox): boolean => decision !== null || amendment !== null;

const getPendingChanges = ({ changes }: PendingProposal) => (changes && changes.length > 0 ? { changes } : {});

/** If approval is being requested again, the text lists the changes that made that necessary. */
function formatApprovalRequest(ticket: Ticket, { proposal, changes = [] }: PendingProposal): string {
  const question = `${getHeadline(ticket).replace(/\.$/, '')}. Plan #${proposal.number} ${formatPlanTitle(proposal)}`;
  if (changes.length === 0) return question;
  return [
    `${question}: approval requested again`,
    'Changes since the last request:',
    ...changes.map((line) => `- ${line}`),
  ].join('\n');
}

function handleResponse(run: TicketRun, inbox: Inbox): void {
  const { decision, amendment } = inbox;
  inbox.decision = null;
  const number = run.ticket.pending?.proposal.number ?? 0;
  if (decision) {
    const { answer, by, note } = decision;
    run.recordEvent({ type: 'decided', proposal: number, answer, by, note, ...getDecisionDetails(run, decision) });
    if (decision.answer === 'approve') return markApproved(run, formatApprovers(run) || by);
    updateProposalRecord(run, { deniedBy: decision.by });
    dropProposal(run, { end: 'denied', note: decision.note });
    run.recordObjection('proposal', `#${number} was denied by ${decision.by}: ${decision.note}`);
    return run.transition('denied', `denied by ${decision.by}: ${decision.note}`);
  }
  if (amendment) amendPending(run, amendment);
}

function markApproved(run: TicketRun, by: string): void {
  const { pending } = run.ticket;
  if (pending) run.updateState({ pending: { ...pending, approvedBy: by } });
  run.transition('permitted', `approved by ${by}`);
}

const notifyPerson = (run: TicketRun, kind: 'needs-you' | 'reminder', text: string) =>
  notify(
    run,
    `${kind === 'reminder' ? 'remind the approvers' : 'ask for approval'}: ${escapeMarkdown(text.split('\n')[0] ?? '')}`,
    { kind, text },
  );
