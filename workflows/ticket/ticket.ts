import {
  ActivityFailure,
  allHandlersFinished,
  CancellationScope,
  condition,
  isCancellation,
} from '@temporalio/workflow';
import { describeRecurrence } from '../../src/domain/diagnosis/memory.js';
import { toSymptomKey } from '../../src/domain/dispatch/dispatcher.js';
import { describeSkip, TOO_MANY_TICKETS } from '../../src/domain/episodes/response.js';
import { describeFinding } from '../../src/domain/fleet/presence.js';
import { buildOverview, formatSectionsAsText } from '../../src/domain/render/overview.js';
import { refreshHandoffSummary } from '../../src/domain/render/report.js';
import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import { resumeTicket } from '../../src/domain/stored-keys.js';
import { findEndedAlerts } from '../../src/domain/ticket/alerts.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import { describeManualFix, findLastHandover, hasRecoveredAfterRepair } from '../../src/domain/ticket/manual-fix.js';
import type { OpenPhase } from '../../src/domain/ticket/phases.js';
import { isRetryDue } from '../../src/domain/ticket/retry.js';
import { describeStatus } from '../../src/domain/ticket/status.js';
import { getTicketTarget, listAllViolations, openTicket } from '../../src/domain/ticket/ticket.js';
import { collectTodos } from '../../src/domain/ticket/todo.js';
import { formatManualRollback } from '../../src/domain/ticket/undo.js';
import { describeActivityFailure } from '../activity-options.js';
import type { TicketInput, TicketResult } from '../contract.js';
import { getDispatcherId, MESSAGES, type TicketClosed } from '../contract.js';
import { followOwner } from '../on-owner.js';
import { signalWorkflow } from '../signal-workflow.js';
import { AGENT_RUN_STAGES } from './agent-run.js';
import { awaitApproval } from './approve.js';
import { archiveTicket, archiveWhileWaiting } from './archive.js';
import { followEpisodes, lookAgain, testCause } from './episodes.js';
import { escalate, handOverReturn } from './escalate.js';
import { evaluateProposal } from './evaluate-policy.js';
import { escalateFailure } from './failed-work.js';
import { leaveGateIfDone, releaseTicketLease } from './gate.js';
import { checkLastingRecovery, hasMessage, tryAutoClose, waitOutGap, waitWhileEscalated } from './idle.js';
import type { Inbox } from './inbox.js';
import { createInquiryStages } from './inquiry.js';
import { canVerifyAgain } from './late-recovery.js';
import { merge } from './merge.js';
import { registerHandlers } from './messages.js';
import { mustReopen, reopen } from './new-symptoms.js';
import { checkNextRun, startNextRun } from './next-run.js';
import { notify } from './notify.js';
import { proposeOwnPlan } from './own-plan.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import { awaitSync } from './publish.js';
import { dropQueries } from './query.js';
import { draftTicketPostMortem, recallPastIncidents } from './recall.js';
import { getRecoveryCheckOrigin, startRecoveryCheck, verifyRecovery } from './recovery.js';
import { remediate } from './remediate.js';
import { applyRetry } from './retry.js';
import { type StopRequest, TicketRun } from './run.js';
import { looksFixedByHand, mayReturn } from './symptom-free.js';
import { assignToPerson, monitorWhileTaken } from './take.js';
import { runTurn } from './turn.js';
import { shouldStopUndo, undo } from './undo.js';
import { verify } from './verify.js';
import { waitWithinLimits } from './wait.js';
import { recordLead, waitForLead } from './wait-for-lead.js';

/** Every stage ends by changing the phase or because of an operator's stop request. */
const STAGES: Record<OpenPhase, (run: TicketRun, inbox: Inbox) => Promise<void>> = {
  filed: dispatch,
  investigating: investigate,
  proposing: evaluateProposal,
  'awaiting-approval': awaitApproval,
  remediating: remediate,
  verifying(run, inbox) {
    if (run.ticket.gitWait) return awaitSync(run, inbox);
    return getRecoveryCheckOrigin(run) ? verifyRecovery(run) : verify(run);
  },
  undoing: undo,
  escalated: waitAfterHandover,
};

export async function runTicket(input: TicketInput): Promise<TicketResult> {
  followOwner(input.filing.subject, input.admission.ownerQueue);
  const state = input.carried ? resumeTicket(input.carried.ticket) : openTicket(input.filing, input.admission);
  const run = new TicketRun(input.errand ? { ...state, agentRun: input.errand } : state, input);
  const stages = {
    ...STAGES,
    ...(input.errand && AGENT_RUN_STAGES),
    ...(input.inquiry && createInquiryStages(input.inquiry)),
  };
  const inbox = registerHandlers(run);
  if (input.carried) run.publishStatus(`continuing: ${describeWaitReason(run.ticket)}`);
  else recordTicketOpened(run, input);
  const stopFollowing = followEpisodes(run);
  for (let phase = run.openPhase; phase; phase = run.openPhase) {
    if (run.queries.length > 0 && !needsResults(run)) dropQueries(run);
    if (shouldStopNow(run.stopRequest, phase)) await handleStopRequest(run);
    else if (mustReopen(run.ticket)) await runStage(run, () => reopen(run, input.admission.limits));
    else if (isRetryDue(run.ticket)) applyRetry(run, input.admission.limits);
    else if (isRepairing(phase) && isPlaceOutdated(run)) await runStage(run, () => updatePlace(run));
    else await runStage(run, () => stages[phase](run, inbox));
    await leaveGateIfDone(run);
    if (canEndRun(run) && checkNextRun(run)) await runStage(run, () => startNextRun(run, run.bookmark));
  }
  stopFollowing();
  dropQueries(run);
  const result = await CancellationScope.nonCancellable(() => finish(run));
  await condition(allHandlersFinished);
  return result;
}

/** A new run must not delay an approval request or a step. Those phases start one only once they have to wait. */
const canEndRun = ({ ticket }: TicketRun): boolean =>
  ['investigating', 'proposing', 'verifying', 'escalated'].includes(ticket.phase);

/** A plan may be sent back, so slow queries go on until the policy has accepted it. */
const needsResults = ({ ticket }: TicketRun): boolean =>
  ['investigating', 'proposing'].includes(ticket.phase) &&
  !ticket.retryRequest &&
  !ticket.incident?.lead &&
  !mustReopen(ticket);

/** In the other phases, the ticket asks the gate for its place before it reasons, notifies or waits. */
const isRepairing = (phase: OpenPhase): boolean => phase === 'remediating' || phase === 'verifying';

function handOverUninvestigated(run: TicketRun): Promise<void> {
  const { episodes } = run.ticket;
  if (episodes) run.updateState({ episodes: { ...episodes, skipped: TOO_MANY_TICKETS } });
  return escalate(run, describeSkip(TOO_MANY_TICKETS));
}

/** Remediation handles stop requests itself. During a rollback, only requests that stop it are handled. */
const shouldStopNow = (stopRequest: StopRequest | null, phase: OpenPhase): boolean =>
  phase === 'undoing' ? shouldStopUndo(stopRequest) : stopRequest !== null && phase !== 'remediating';

function recordTicketOpened(run: TicketRun, { filing }: TicketInput): void {
  run.recordEvent({
    type: 'filed',
    ticket: filing.id,
    violations: filing.violations,
    recurrenceOf: filing.recurrenceOf,
  });
  run.storeViolationPayloads(filing.violations);
  run.publishStatus('filed');
}

/** Runs one stage in a scope that an abort, or cancellation of the workflow itself, can interrupt. */
async function runStage(run: TicketRun, stage: () => Promise<void>): Promise<void> {
  const scope = new CancellationScope();
  run.interrupt = () => scope.cancel();
  try {
    await scope.run(stage);
  } catch (error) {
    await handleStageFailure(run, error);
  } finally {
    run.interrupt = () => {};
    run.isReasoning = false;
  }
}

/** A cancellation is an abort or a retry, and a permanent activity failure escalates. Any other error is a bug. */
async function handleStageFailure(run: TicketRun, error: unknown): Promise<void> {
  if (isCancellation(error)) {
    if (!run.stopRequest && run.ticket.retryRequest && !CancellationScope.current().consideredCancelled) return;
    run.stopRequest ??= { kind: 'abort', by: 'temporal', reason: 'the workflow was cancelled' };
    return CancellationScope.nonCancellable(() => handleStopRequest(run));
  }
  if (!(error instanceof ActivityFailure) || run.openPhase === 'escalated') throw error;
  await escalateFailure(
    run,
    `the Temporal activity ${error.activityType} failed permanently`,
    describeActivityFailure(error),
  );
}

/**
 * Handles an abort, close or takeover. After an abort, none of Medic's commands may keep running and no lease is held.
 * If an abort requests a rollback, this function starts the rollback and is called again once it is complete.
 */
async function handleStopRequest(run: TicketRun): Promise<void> {
  const stopRequest = run.stopRequest;
  if (!stopRequest || !run.openPhase) return;
  if (stopRequest.kind === 'merge') return merge(run, stopRequest);
  if (stopRequest.kind === 'take') return assignToPerson(run, stopRequest);
  if (run.ticket.firstActAt) await releaseTicketLease(run);
  const stopText = `${stopRequest.kind} by ${stopRequest.by}: ${stopRequest.reason}`;
  if (stopRequest.undo && run.ticket.applied.length > 0 && run.openPhase !== 'undoing')
    return run.transition('interrupted', stopText);
  run.transition(stopRequest.kind === 'abort' ? 'aborted' : 'closedByPerson', stopText);
}

async function dispatch(run: TicketRun, inbox: Inbox): Promise<void> {
  const { returned } = run.ticket;
  if (returned) return handOverReturn(run, returned);
  await recallPastIncidents(run);
  if (isPlaceOutdated(run)) await updatePlace(run);
  const cause = recordLead(run);
  const { ticket: filed } = run;
  const text = [
    ...(cause ? [cause] : []),
    ...(filed.memory?.recurring ?? []).map(describeRecurrence),
    filed.symptom,
  ].join('. ');
  await notify(run, 'announce the new ticket', { kind: 'filed', text });
  if (filed.flapping && !filed.incident) return handOverUninvestigated(run);
  run.transition('dispatched', filed.symptom);
  const { beginAfterMs: forMs } = run.times;
  if (forMs)
    await waitWithinLimits(run, inbox, {
      why: 'many tickets were opened at once, so Medic is staggering the investigations',
      forMs,
    });
}

async function investigate(run: TicketRun, inbox: Inbox): Promise<void> {
  const isHinted = inbox.hinted;
  inbox.hinted = false;
  if (looksFixedByHand(run)) return startRecoveryCheck(run);
  if (mayReturn(run)) await testCause(run);
  if (run.ticket.episodes && (await waitOutGap(run, inbox))) return;
  const hasRecovered = () => hasRecoveredAfterRepair(run.ticket) && !mayReturn(run) && !canVerifyAgain(run);
  if (hasRecovered() && !isHinted && !hasMessage(run, inbox)) return checkLastingRecovery(run, inbox, hasRecovered);
  if (await tryAutoClose(run, inbox)) return;
  if (run.ticket.incident) {
    if (await waitForLead(run, inbox)) return;
    // This is decided only now, because an effect needs no person however often it occurs.
    if (run.ticket.flapping && !findLastHandover(run.ticket)) return handOverUninvestigated(run);
  }
  if (run.stopRequest || run.ticket.retryRequest) return;
  const { episodes, violations } = run.ticket;
  if (episodes && mustReopen(run.ticket)) return;
  await (episodes?.isUnchecked && violations.length > 0 ? lookAgain(run) : runTurn(run, inbox));
}

/** Handles the escalated phase. Waits for an operator to take the ticket, or for its owner to finish. */
function waitAfterHandover(run: TicketRun, inbox: Inbox): Promise<void> {
  const { taken } = run.ticket;
  const { amendment } = inbox;
  if (amendment?.isOwnPlan && !amendment.isProposed) return proposeOwnPlan(run, inbox, amendment);
  return archiveWhileWaiting(run, (isArchived) =>
    taken
      ? monitorWhileTaken(run, inbox, taken)
      : waitWhileEscalated(run, inbox, { remind: () => sendReminder(run), isArchived }),
  );
}

async function sendReminder(run: TicketRun): Promise<void> {
  run.recordEvent({ type: 'reminded', waitingFor: 'a person' });
  const text = run.ticket.agentRun ? (run.ticket.brief ?? run.ticket.symptom) : refreshHandoffSummary(run.ticket);
  await notify(run, 'remind people that the ticket needs them', { kind: 'reminder', text });
}

async function finish(run: TicketRun): Promise<TicketResult> {
  const todos = collectTodos(run.ticket);
  if (todos.length > 0) run.updateState({ todos });
  const { ticket } = run;
  const stopRequest = run.stopRequest;
  run.recordEvent({
    type: 'closed',
    phase: ticket.phase,
    by: stopRequest?.by ?? ticket.fixedBy?.by ?? 'medic',
    note: buildClosingNote(run),
  });
  run.publishStatus(`closed: ${ticket.phase}`);
  const closed: TicketClosed = {
    ticket: ticket.id,
    phase: ticket.phase,
    at: run.now(),
    fingerprints: listAllViolations(ticket).map((v) => v.fingerprint),
    target: getTicketTarget(ticket),
    standing: ticket.episodes && ticket.violations.map(toSymptomKey),
    endedAlerts: findEndedAlerts(ticket),
    ...(ticket.duplicateOf && { duplicateOf: ticket.duplicateOf, finding: describeFinding(ticket) }),
    ...(ticket.incident?.lead && { wasEffect: true }),
  };
  // Only incidents need these steps. Skip them if the ticket tracks an agent's task, such as verifying a deploy.
  if (!ticket.agentRun && !isInquiry(ticket.id)) {
    await signalWorkflow(getDispatcherId(ticket.subject), MESSAGES.closed, closed);
    await draftTicketPostMortem(run);
  }
  const report = await archiveTicket(run);
  run.recordEvent({ type: 'archived', report });
  const status = describeStatus(ticket);
  const outcome = ticket.fixedBy ? `${status}, ${describeManualFix(ticket.fixedBy)}` : status;
  const sections = buildOverview(run.ticket);
  // Receivers cut a long text at its end.
  const first = sections.filter(([, , role]) => role?.id === 'todo');
  const text = [outcome, '', ...formatSectionsAsText([...new Set([...first, ...sections])])].join('\n');
  if (!ticket.agentRun?.askedBy) await notify(run, `announce the outcome: ${ticket.phase}`, { kind: 'closed', text });
  return { ticket: ticket.id, phase: ticket.phase, proof: run.ticket.proof, report };
}

/** Builds the closing note. After an abort, it lists the steps that are still in effect. */
function buildClosingNote({ stopRequest, ticket }: TicketRun): string {
  const rest = ticket.phase === 'aborted' ? formatManualRollback(ticket.applied) : '';
  return [stopRequest?.reason ?? '', rest && `some steps are still in effect; to roll back: ${rest}`]
    .filter((part) => part !== '')
    .join('; ');
}
