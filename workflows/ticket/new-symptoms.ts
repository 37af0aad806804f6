import { getSupportedHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { type Separation, toSymptomKey } from '../../src/domain/dispatch/dispatcher.js';
import { isLeftToPerson } from '../../src/domain/episodes/reopen.js';
import {
  beginInvestigation,
  describeSkip,
  findConclusion,
  findRateLimit,
  hasOutlivedRepair,
  skipInvestigation,
} from '../../src/domain/episodes/response.js';
import type { Episodes } from '../../src/domain/episodes/state.js';
import { formatNames } from '../../src/domain/monitor/self-monitor.js';
import { formatViolationName, mergeViolations, type Violation } from '../../src/domain/monitor/violation.js';
import { refreshHandoffSummary } from '../../src/domain/render/report.js';
import { describeComparison } from '../../src/domain/summary/episodes.js';
import type { Limits } from '../../src/domain/ticket/limits.js';
import type { NoticeKind } from '../../src/domain/ticket/notification.js';
import {
  discardDiagnosis,
  getNewSymptoms,
  hasNewSymptoms,
  isHandled,
  listWorseSymptoms,
  markHandled,
  withoutSymptoms,
} from '../../src/domain/ticket/reopening.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { getDispatcherId, MESSAGES } from '../contract.js';
import { signalWorkflow } from '../signal-workflow.js';
import { ATTRIBUTES } from '../ticket-start.js';
import { escalate, handOverReturn } from './escalate.js';
import { notify } from './notify.js';
import { dropProposal } from './pending.js';
import { recallPastIncidents } from './recall.js';
import type { TicketRun } from './run.js';

/** Checks whether a ticket has new symptoms and is at a point where its diagnosis can be discarded. */
export function mustReopen(ticket: Ticket): boolean {
  if (!hasNewSymptoms(ticket)) return false;
  const { phase, hypotheses, episodes } = ticket;
  return (
    phase === 'escalated' ||
    phase === 'awaiting-approval' ||
    (phase === 'investigating' && (hypotheses.length > 0 || episodes?.due !== undefined))
  );
}

/**
 * Responds to a new or worse symptom, or to what fresh evidence has shown about a known one. If an operator has taken
 * over the ticket or a limit has been reached, Medic must not investigate, so it only notifies.
 */
export async function reopen(run: TicketRun, allowance: Limits): Promise<void> {
  // A wait that a new symptom has ended begins afresh, whichever run it began in.
  run.bookmark = {};
  const { episodes } = run.ticket;
  if (episodes?.due) return respondToEvidence(run, episodes, allowance);
  if (keepsConclusion(run.ticket)) return separateSymptoms(run);
  const change = describeNewSymptoms(run.ticket);
  await startOver(run, { change: `a ${change}`, limit: episodes && findRateLimit(run.ticket, run.now()) }, allowance);
}

/** A plan outlasts a new symptom. So does a handover of a change that came back, or one that names what its cause explains. */
function keepsConclusion(ticket: Ticket): boolean {
  if (ticket.pending) return true;
  if (ticket.phase !== 'escalated') return false;
  const { explains = [], isSymptom } = getSupportedHypothesis(ticket.hypotheses) ?? {};
  const isFurther = !ticket.taken && getNewSymptoms(ticket).every((one) => !isHandled(ticket, one));
  return isLeftToPerson(ticket) || (explains.length > 0 && !isSymptom && isFurther);
}

/**
 * Has the dispatcher give the symptoms that nobody has explained a ticket of their own. They are then investigated at
 * once, and this ticket's plan stays as it is.
 */
export async function separateSymptoms(run: TicketRun): Promise<void> {
  const { id: ticket, subject, violations } = run.ticket;
  const roots = getNewSymptoms(run.ticket).map(({ fingerprint }) => fingerprint);
  const moved = violations.filter(
    (one) => roots.includes(one.fingerprint) || (roots.includes(one.causedBy ?? '') && !isHandled(run.ticket, one)),
  );
  const separation: Separation = { ticket, fingerprints: moved.map(({ fingerprint }) => fingerprint) };
  const isTaken = moved.length > 0 && (await signalWorkflow(getDispatcherId(subject), MESSAGES.separate, separation));
  if (isTaken) {
    run.updateState(withoutSymptoms(run.ticket, moved));
    const text = `The diagnosis does not explain ${formatNames(moved.map(formatViolationName))}, so another ticket investigates that.`;
    run.recordEvent({ type: 'related', text });
    return run.publishSymptoms();
  }
  const change = describeNewSymptoms(run.ticket);
  run.updateState({ symptomLog: markHandled(run.ticket, []) });
  if (moved.length > 0) await announce(run, 'escalated', `has a ${change}`);
}

async function respondToEvidence(run: TicketRun, episodes: Episodes, allowance: Limits): Promise<void> {
  const { due, comparison } = episodes;
  const change = `fresh evidence: ${comparison ? describeComparison(comparison) : 'the symptom is back'}`;
  if (due?.kind !== 'hand-over')
    return startOver(run, { change, limit: due?.kind === 'skip' ? due.limit : undefined }, allowance);
  run.updateState({ episodes: { ...episodes, due: undefined } });
  if (run.ticket.phase === 'escalated') run.transition('reopened', change);
  if (due.returned) return handOverReturn(run, due.returned);
  const earlier = findConclusion(run.ticket);
  const reason = hasOutlivedRepair(run.ticket)
    ? 'the same fault came back after its repair'
    : 'the same fault keeps coming back';
  await escalate(run, earlier?.reason ?? reason, earlier);
}

interface Restart {
  /** What is new, as a noun phrase. */
  readonly change: string;
  /** Why it must not be investigated. */
  readonly limit?: string;
}

async function startOver(run: TicketRun, { change, limit }: Restart, allowance: Limits): Promise<void> {
  const { taken, flapping, turn, pending, episodes } = run.ticket;
  const trigger = episodes?.due ? 'fresh evidence' : 'a new symptom';
  if (pending) dropProposal(run, { end: 'expired', note: `the proposal was withdrawn because of ${trigger}` });
  if (limit) run.updateState(skipInvestigation(run.ticket, limit, run.now(), allowance));
  else run.updateState((episodes ? beginInvestigation : discardDiagnosis)(run.ticket, run.now(), allowance));
  run.publishAttributes([{ key: ATTRIBUTES.cause, value: null }]);
  if (taken || (!episodes && flapping && turn === 0)) {
    run.updateState({ brief: refreshHandoffSummary(run.ticket) });
    run.publishStatus(change);
    const owner = taken
      ? `${taken.by} has taken over this ticket`
      : 'Too many tickets were opened for this node recently';
    return announce(run, 'escalated', `has ${change}\n\n${owner}, so Medic does not investigate or act.`);
  }
  run.updateState({ brief: null });
  run.transition('reopened', change);
  if (limit) return escalate(run, describeSkip(limit));
  await announce(run, 'filed', `was reopened because of ${change}`);
  await recallPastIncidents(run);
}

/**
 * Creates a function that sends a notification if new symptoms have appeared since it was last called. Use it during
 * waits that new symptoms cannot interrupt, such as waiting for permission to start a step. The investigation restarts
 * after the wait, unless the ticket is resolved.
 */
export function createSymptomNotifier(
  run: TicketRun,
  notified = new Set<string>(),
): (kind: NoticeKind) => Promise<void> {
  return async (kind) => {
    const keys = listNews(run.ticket).map(toSymptomKey);
    if (keys.every((key) => notified.has(key))) return;
    for (const key of keys) notified.add(key);
    await announce(run, kind, `has a ${describeNewSymptoms(run.ticket)}`);
  };
}

const listNews = (ticket: Ticket): readonly Violation[] =>
  mergeViolations(getNewSymptoms(ticket), listWorseSymptoms(ticket));

function describeNewSymptoms(ticket: Ticket): string {
  const messages = listNews(ticket).map(({ message }) => message);
  return `new or worse symptom (severity is now ${ticket.severity}): ${messages.join('; ')}`;
}

const announce = (run: TicketRun, kind: NoticeKind, text: string) =>
  notify(run, 'announce a new or worse symptom', { kind, text: `${run.ticket.id} ${text}` });
