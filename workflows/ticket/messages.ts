import { defineQuery, setHandler } from '@temporalio/workflow';
import type { Amendment } from '../../src/domain/approval/amendment.js';
import { validateAmendment } from '../../src/domain/approval/amendment.js';
import type { Hypothesis } from '../../src/domain/diagnosis/hypothesis.js';
import { resetIdleTurns } from '../../src/domain/diagnosis/progress.js';
import type { CurrentSymptoms } from '../../src/domain/dispatch/dispatcher.js';
import { countUnseenReturn, getEpisodes, noteSymptoms } from '../../src/domain/episodes/episodes.js';
import { noteUnseenGaps } from '../../src/domain/episodes/gaps.js';
import type { GateNews } from '../../src/domain/fleet/state.js';
import type { Instant } from '../../src/domain/ids.js';
import { mergeViolations } from '../../src/domain/monitor/violation.js';
import { type StoredTicket, toStoredTicket } from '../../src/domain/stored-keys.js';
import { compareSymptoms } from '../../src/domain/ticket/current-symptoms.js';
import { refreshSymptoms, triageSymptoms } from '../../src/domain/ticket/reopening.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { Retry } from '../contract.js';
import {
  type Decision,
  type Hint,
  MESSAGES,
  QUERIES,
  type StopSignal,
  type TicketStatus,
  type ViolationUpdate,
} from '../contract.js';
import { Handlers } from '../messages/handlers.js';
import * as payloads from '../messages/payloads.js';
import { handleAmendment, refuseUnlessAmendable } from './amend-update.js';
import { registerCardAnswers } from './card-answer.js';
import {
  checkProposalPending,
  createDecisionState,
  handleDecisionSignal,
  handleDecisionUpdate,
  type Refusal,
  recordIgnoredMessage,
  toApplicationFailure,
} from './decisions.js';
import type { Inbox } from './inbox.js';
import { requestMerge } from './merge.js';
import { measureHistory } from './next-run.js';
import { requestRetry } from './retry.js';
import type { StopRequest, TicketRun } from './run.js';
import { buildTicketStatus } from './status.js';

const statusQuery = defineQuery<TicketStatus>(QUERIES.status);
const hypothesesQuery = defineQuery<readonly Hypothesis[]>(QUERIES.board);
const ticketQuery = defineQuery<StoredTicket>(QUERIES.ticket);
const timelineQuery = defineQuery<readonly TimelineEvent[], [number?]>(QUERIES.trail);

/**
 * Registers the message handlers. Handlers only change state, and the main loop acts on it. They must be registered
 * before the first await, because messages that arrived early are handled immediately.
 */
export function registerHandlers(run: TicketRun): Inbox {
  const inbox: Inbox = {
    ...createDecisionState(),
    amendment: null,
    hinted: run.input.carried?.memory?.isHinted ?? false,
  };
  run.inbox = inbox;

  const arrived = (decision: Decision) => ({
    decision,
    getStaleReason: () => checkDecisionStale(run, inbox, decision),
  });
  const handlers = new Handlers({
    onRejected: (rejection) => recordIgnoredMessage(run, inbox, { type: 'stale', ...rejection }),
    onRecorded: () => measureHistory(run),
  });
  handlers.update(MESSAGES.decide, {
    shapes: [payloads.decision],
    help: {
      description:
        'Approve or deny the pending plan with a full decision object, such as the signed output of `medic approve --print`.',
      data: DECISION_FORM,
    },
    validate: (decision: Decision) => validateDecision(run, inbox, decision),
    handle: (decision) => handleDecisionUpdate(run, inbox, arrived(decision)),
  });
  handlers.signal<[Decision]>(MESSAGES.decide, {
    shapes: [payloads.decision],
    help: {
      description:
        'Approve or deny the pending plan, for tools that can only send signals. A decision that names any other plan is ignored as stale.',
      data: DECISION_FORM,
    },
    handle: (decision) => handleDecisionSignal(run, inbox, arrived(decision)),
  });
  handlers.update(MESSAGES.amend, {
    shapes: [(data) => validateAmendment(data)?.message ?? null],
    code: 'MEDIC_AMEND_SHAPE',
    help: {
      description:
        'Replace the steps of the pending plan, or send a plan for an escalated ticket. Policy evaluates the new steps from scratch.',
      data: 'an amendment, as in workflows/README.md#messages',
    },
    validate: (amendment: Amendment) => refuseUnlessAmendable(run, inbox, amendment),
    handle: (amendment) => handleAmendment(run, inbox, amendment),
  });
  registerCardAnswers(handlers, run, inbox, arrived);
  registerInterventions(handlers, run, inbox);
  handlers.signal<[ViolationUpdate]>(MESSAGES.sighting, {
    shapes: [payloads.sighting],
    handle: (violationUpdate) => handleViolationUpdate(run, violationUpdate),
  });
  handlers.signal<[Pick<GateNews, 'what'>]>(MESSAGES.gateNews, {
    shapes: [payloads.gateNews],
    handle: ({ what }) => void run.gateNews.add(what),
  });
  setHandler(statusQuery, () => buildTicketStatus(run), {
    description: 'Current phase, leading hypothesis, and what the ticket is waiting for.',
  });
  setHandler(hypothesesQuery, () => run.ticket.hypotheses, { description: 'All hypotheses with their evidence.' });
  setHandler(ticketQuery, () => toStoredTicket(run.ticket), { description: 'Full ticket state, for export.' });
  setHandler(timelineQuery, (after = 0) => run.ticket.trail.events.filter((event) => event.seq > after), {
    description: 'Timeline events. Pass a sequence number to get only later events.',
  });
  handlers.rejectOtherSignals();
  return inbox;
}

function registerInterventions(handlers: Handlers, run: TicketRun, inbox: Inbox): void {
  handlers.signal<[Hint]>(MESSAGES.hint, {
    shapes: [payloads.hint],
    help: { description: 'Give Medic a hint for its investigation.', data: '{"by":"NAME","text":"TEXT"}' },
    handle: (hint) => handleHint(run, inbox, hint),
  });
  handlers.signal<[Partial<Retry> | string | null]>(MESSAGES.retry, {
    shapes: [payloads.retry],
    help: {
      description: 'Fixed or changed something? Medic discards its evidence and investigates again.',
      data: '{"by":"NAME","text":"TEXT"}, or nothing',
    },
    handle: (retry) => requestRetry(run, inbox, retry),
  });
  const registerStop = (name: string, description: string, handle: (stop: StopSignal) => void) =>
    handlers.signal<[StopSignal]>(name, {
      shapes: [payloads.stop],
      help: { description, data: '{"by":"NAME","reason":"TEXT"}' },
      handle,
    });
  registerStop(MESSAGES.abort, 'Abort the ticket. A running step finishes first, unless `kill` is set.', (stop) =>
    handleAbort(run, stop),
  );
  registerStop(MESSAGES.close, 'Close the ticket without interrupting work that is in progress.', (stop) =>
    setStopRequest(run, { ...stop, kind: 'close' }),
  );
  registerStop(
    MESSAGES.take,
    'Hand the ticket to a person. A hint or a retry from the same person returns the ticket to Medic.',
    (stop) => handleTakeOver(run, inbox, stop),
  );
}

/** Checks only that the decision matches the pending proposal, not the sender's authority. */
function validateDecision(run: TicketRun, inbox: Inbox, decision: Decision): void {
  const reason = checkDecisionStale(run, inbox, decision);
  if (reason) throw toApplicationFailure(reason);
}

function checkDecisionStale(run: TicketRun, inbox: Inbox, decision: Decision): Refusal | null {
  if (inbox.amendment)
    return {
      code: 'MEDIC_DECIDE_STALE',
      message: 'an amendment to the plan is being evaluated; check the ticket and try again',
    };
  return checkProposalPending(run, decision);
}

const DECISION_FORM =
  '{proposal, answer: approve|deny, by, note, basisHash}, plus expiresAt and signature if signed. ' +
  '`basisHash` is a hash of the facts on which the plan is based. In the Temporal UI, run the `status` query on the Queries tab, and copy `pending.proposal.id` and `pending.basisHash`. ' +
  'If no signature is required, it is easier to send `approve` or `deny` with the approval code shown above the plan on the User Metadata tab';

/** Maximum hints per minute from one sender. Further hints are dropped, so that a loop cannot fill the history. */
const MAX_HINTS_PER_MINUTE = 5;

function handleHint(run: TicketRun, inbox: Inbox, hint: Hint): void {
  const at = run.now();
  const minuteAgo = Date.parse(at) - 60_000;
  const recent = run.ticket.hints.filter((h) => h.by === hint.by && Date.parse(h.at) > minuteAgo);
  if (recent.length >= MAX_HINTS_PER_MINUTE) return;
  const { hints, progress } = run.ticket;
  run.updateState({
    hints: [...hints, { by: hint.by, text: hint.text, at }].slice(-20),
    progress: resetIdleTurns(progress),
  });
  const { by, text, restartsFrom } = hint;
  run.recordEvent({ type: 'hint', by, text, ...(Number.isInteger(restartsFrom) && { restartsFrom }) });
  // If a person has taken over the ticket, their `medic ticket hint` returns control to Medic. A hint from anyone else is only
  // recorded.
  const owner = run.stopRequest?.kind === 'take' ? run.stopRequest : run.ticket.taken;
  if (!owner || owner.by === hint.by) inbox.hinted = true;
  if (run.ticket.explainedBy) run.updateState({ explainedBy: undefined });
}

function handleAbort(run: TicketRun, stopSignal: StopSignal): void {
  const kills = stopSignal.kill === true;
  setStopRequest(run, { ...stopSignal, kind: 'abort', kill: kills, ...(kills ? {} : { stopsPlan: true }) });
}

/** A hint or retry that was sent before the takeover must not count as handing the ticket back to Medic. */
function handleTakeOver(run: TicketRun, inbox: Inbox, { by, reason }: StopSignal): void {
  inbox.hinted = false;
  run.updateState({ retryRequest: undefined });
  setStopRequest(run, { kind: 'take', stopsPlan: true, by, reason });
}

/**
 * Records a stop request, unless one of equal or higher priority is pending. Only an abort with `kill` interrupts a
 * running command.
 */
function setStopRequest(run: TicketRun, stopRequest: StopRequest): void {
  if (run.stopRequest && getStopPriority(run.stopRequest) >= getStopPriority(stopRequest)) return;
  run.stopRequest = stopRequest;
  if (stopRequest.kind === 'close') return;
  const takesBack = stopRequest.undo && run.ticket.phase === 'undoing';
  if (stopRequest.kill || !(run.isActing || takesBack)) run.interrupt();
}

const getStopPriority = ({ kind, kill, undo }: StopRequest): number =>
  kind === 'abort' ? 4 + (kill ? 1 : 0) - (undo ? 1 : 0) : ['merge', 'take', 'close'].indexOf(kind);

function handleViolationUpdate(
  run: TicketRun,
  { at, added, cleared, refreshed, mergeInto, merged, current }: ViolationUpdate,
): void {
  if (current) return adoptSymptoms(run, current, at);
  if (mergeInto) return requestMerge(run, mergeInto);
  // The dispatcher gives these to another ticket, once it hears that this one has closed without them.
  if (!run.openPhase && run.ticket.episodes && added.length > 0) return;
  if (refreshed) {
    run.updateState({ episodes: noteUnseenGaps(run.ticket, refreshed) });
    const episodes = run.openPhase && countUnseenReturn(run.ticket, refreshed, at);
    if (episodes) run.updateState({ episodes });
    run.updateState(refreshSymptoms(run.ticket, refreshed));
    if (run.openPhase) run.publishSymptoms();
    return;
  }
  run.symptomChanges += 1;
  const gone = new Set(cleared.map((v) => v.fingerprint));
  const kept = run.ticket.violations.filter((v) => !gone.has(v.fingerprint));
  const isTriaged = run.openPhase !== null;
  // A ticket that began in an earlier version begins to count episodes once a symptom joins it after another has cleared.
  const mayReturn = isTriaged && added.length > 0 && run.ticket.cleared.length > 0 && !run.ticket.agentRun;
  if (!run.ticket.episodes && mayReturn) run.updateState({ episodes: getEpisodes(run.ticket) });
  run.updateState({
    ...(isTriaged && { episodes: noteSymptoms(run.ticket, { added, at }) }),
    ...(isTriaged && triageSymptoms(run.ticket, { added, cleared })),
    violations: mergeViolations(kept, added),
    cleared: [...run.ticket.cleared, ...cleared.map((violation) => ({ violation, at }))].slice(-50),
  });
  if (added.length > 0) run.recordEvent({ type: 'sighted', violations: added });
  if (merged) run.recordEvent({ type: 'related', text: `${merged.ticket} was merged in. It found: ${merged.finding}` });
  run.storeViolationPayloads(added);
  if (cleared.length > 0) run.recordEvent({ type: 'cleared', violations: cleared });
  if (isTriaged) run.publishSymptoms();
}

function adoptSymptoms(run: TicketRun, current: CurrentSymptoms, at: Instant): void {
  const { added, cleared, refreshed, mergeInto } = compareSymptoms(run.ticket.violations, current);
  if (added.length + cleared.length > 0) handleViolationUpdate(run, { at, added, cleared });
  if (refreshed.length > 0) handleViolationUpdate(run, { at, added: [], cleared: [], refreshed });
  if (mergeInto) requestMerge(run, mergeInto);
}
