import { type ChangeLogState, listChangesEvidence } from '../../src/domain/change-log/ticket-changes.js';
import { updateHypotheses } from '../../src/domain/diagnosis/hypotheses.js';
import type { NextStep, ReasonerResult } from '../../src/domain/diagnosis/next-step.js';
import { filterActiveObjections, listUntrustedObjections } from '../../src/domain/diagnosis/objection.js';
import { getStuckReason, trackClusterState } from '../../src/domain/diagnosis/progress.js';
import type { OtherTicket, ReasonerInput } from '../../src/domain/diagnosis/reasoner-input.js';
import { listKnowledgeEvidence, listRunbookQueries } from '../../src/domain/diagnosis/runbook.js';
import { msBetween } from '../../src/domain/ids.js';
import { isAlert, keepStarts, withoutDetails } from '../../src/domain/monitor/violation.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { canHintHelp } from '../../src/domain/render/next-commands.js';
import { formatConclusion } from '../../src/domain/render/workflow-details.js';
import { toStoredInput } from '../../src/domain/stored-keys.js';
import { isAwaitingAlerts } from '../../src/domain/ticket/alerts.js';
import { describeReachedLimit, getRemainingLimits } from '../../src/domain/ticket/limits.js';
import { mayBeFixedByHand } from '../../src/domain/ticket/manual-fix.js';
import { listPassing } from '../../src/domain/ticket/passing.js';
import { hasUnexplainedSymptoms, markHandled } from '../../src/domain/ticket/reopening.js';
import { listHints } from '../../src/domain/ticket/responses.js';
import { listCurrentEvidence, listCurrentProposals } from '../../src/domain/ticket/retry.js';
import { getExpectedCause } from '../../src/domain/ticket/ticket.js';
import { getCheckScope, listTicketTargets } from '../../src/domain/ticket/ticket-scope.js';
import { listKnownTodos, noteTodos } from '../../src/domain/ticket/todo.js';
import type { StateObservation } from '../activity-contract.js';
import {
  type ActivityResult,
  catchActivityFailure,
  type FailedActivity,
  queryActivities,
  reasonerActivities,
} from '../activity-options.js';
import { readChanges } from './changes.js';
import { checkHandover } from './check-handover.js';
import { conclude } from './conclude.js';
import { escalate } from './escalate.js';
import { escalateFailure } from './failed-work.js';
import type { Inbox } from './inbox.js';
import { runInitialQueries } from './initial-queries.js';
import { noteUnknownChecks } from './inquiry.js';
import { canVerifyAgain, verifyAgain } from './late-recovery.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import { draftProposal } from './propose.js';
import { collectResults, finishQueries, runQueries } from './query.js';
import { recallNewRunbooks } from './recall.js';
import { startRecoveryCheck } from './recovery.js';
import { askAboutRestart, recordRestart } from './restart.js';
import type { TicketRun } from './run.js';
import { startTurn } from './start-turn.js';
import { runWaitStep } from './wait.js';

/**
 * Runs one turn: observe, reason, act. A turn starts with the cheap `openTurn` activity, which gives Temporal a point
 * to reset the workflow to. Resetting to that point repeats this turn but keeps the previous turn's decision. The
 * cluster state is always collected after that point, so a reset or replay never acts on stale facts.
 */
export async function runTurn(run: TicketRun, inbox: Inbox): Promise<void> {
  updateSpentWallTime(run);
  const end = getEndReason(run);
  if (end) return giveUp(run, end);
  const { number, openedBy, others } = await startTurn(run);
  const observed = await observeState(run, { number, openedBy });
  if (!observed.ok) return giveUp(run, 'the cluster state could not be read', observed);
  const observation = observed.value;
  if (isHealthy(run, observation) && mayBeFixedByHand(run.ticket, run.now())) return startRecoveryCheck(run);
  if (observation.broken.length === 0 && !isAwaitingAlerts(run.ticket) && canVerifyAgain(run)) return verifyAgain(run);
  await runInitialQueries(run, observation.firstLooks ?? [], observation);
  // A model reads the related tickets, of whose changes the gate sends no news.
  const needsRelated = run.ticket.incident !== undefined && canHintHelp(run.ticket);
  if (needsRelated || isPlaceOutdated(run)) await updatePlace(run);
  if (run.ticket.incident?.lead) return;
  if (run.ticket.memory?.isSearchable) await recallNewRunbooks(run);
  const runbooks = listRunbookQueries(run.ticket.memory?.runbooks ?? [], listCurrentEvidence(run.ticket));
  if (runbooks.length > 0) await runInitialQueries(run, runbooks, observation);
  // The first queries log what they find, so the log is read after them.
  const changeLog = observation.asksEarly && run.ticket.changes ? await readChanges(run, 'model') : undefined;
  collectResults(run);
  if (run.ticket.retryRequest) return;
  const seen: TurnObservation = { observation, others, changeLog };
  // Mark any advice sent with `medic ticket hint` as handled, because the model or the rules are about to read it. A new hint
  // withdraws the pending proposal, so an unmarked hint would withdraw the very proposal that it led to.
  inbox.hinted = false;
  if (run.ticket.hypotheses.length === 0)
    run.updateState({ symptomLog: markHandled(run.ticket, [...run.ticket.violations, ...observation.broken]) });
  // The rules get no changes, so they need not wait for them. Their handover or plan shows them to people.
  const reading =
    !observation.asksEarly && run.ticket.changes && run.ticket.hypotheses.length === 0 && readChanges(run);
  run.isReasoning = true;
  const reasoning = callReasoner(run, number, seen);
  const reasonerResult = reading ? (await Promise.all([reasoning, reading]))[0] : await reasoning;
  run.isReasoning = false;
  if (!reasonerResult.ok) return giveUp(run, 'the diagnosis failed', reasonerResult);
  applyReasonerResult(run, reasonerResult.value);
  if (await isOvertaken(run, reasonerResult.value.nextStep)) return;
  // If someone has run `medic retry` in the meantime, skip the step that was just chosen. The retry discards the
  // evidence on which that step is based.
  if (run.ticket.retryRequest) return;
  await runNextStep(run, inbox, reasonerResult.value, seen);
}

/** A plan goes on whatever has happened meanwhile. Any other answer yields to another ticket's diagnosis, or to a symptom that it has not seen. */
async function isOvertaken(run: TicketRun, { kind }: NextStep): Promise<boolean> {
  if (kind === 'propose') return false;
  if (isPlaceOutdated(run)) await updatePlace(run);
  const isIncomplete = kind === 'escalate' && hasUnexplainedSymptoms(run.ticket);
  return isIncomplete || run.ticket.incident?.lead !== undefined;
}

/** Says why there can be no further turn, or returns `null`. */
const getEndReason = ({ ticket }: TicketRun): string | null =>
  describeReachedLimit(ticket.limits, ticket.spent) ?? getStuckReason(ticket.progress);

async function giveUp(run: TicketRun, reason: string, failed?: FailedActivity): Promise<void> {
  if (run.queries.length > 0) {
    await finishQueries(run);
    if (run.stopRequest || run.ticket.retryRequest) return;
  }
  return failed ? escalateFailure(run, reason, failed) : escalate(run, reason);
}

/**
 * Checks whether the fresh cluster state is healthy. That state shows a recovery sooner than the monitor does, but says
 * nothing about external alerts, so a ticket with an active alert never counts as healthy.
 */
const isHealthy = ({ ticket }: TicketRun, { broken, unknown }: StateObservation): boolean =>
  broken.length + unknown.length === 0 && !ticket.violations.some(isAlert);

export function updateSpentWallTime(run: TicketRun): void {
  const wallMs = msBetween(run.ticket.openedAt, run.now()) - run.ticket.waitedMs;
  run.updateState({ spent: { ...run.ticket.spent, wallMs } });
}

/**
 * Collects the cluster state and detects a Temporal workflow reset. A reset keeps the recorded result of the `openTurn`
 * activity but repeats this query in a new run, so the two activities report different run IDs. To keep replay
 * deterministic, only run IDs from recorded activity results may be compared.
 */
async function observeState(
  run: TicketRun,
  { number, openedBy }: { number: number; openedBy: string },
): Promise<ActivityResult<StateObservation>> {
  const id = run.allocateEvidenceId();
  const expects = getExpectedCause(run.ticket);
  const alerts = run.ticket.violations.filter(isAlert).map(withoutDetails);
  const result = await catchActivityFailure(
    queryActivities.lookAtPicture.executeWithOptions(
      { summary: run.describeTurnRow(`read the cluster state (${id})`) },
      [
        {
          ticket: run.ticket.id,
          id,
          about: listTicketTargets(run.ticket),
          ...getCheckScope(run.ticket),
          ...(expects !== null && { expects }),
          ...(alerts.length > 0 && { alerts }),
          ...(number === 1 && { isFirstTurn: true }),
          ...askAboutRestart(run),
        },
      ],
    ),
  );
  if (!result.ok) return result;
  const seen = result.value;
  if (seen.run !== undefined && seen.run !== openedBy) run.recordEvent({ type: 'reset', turn: number, run: seen.run });
  recordRestart(run, seen.restart);
  run.updateState({ evidence: [...run.ticket.evidence, seen.evidence] });
  const { lines, clients, impact } = seen;
  run.recordEvent({ type: 'picture', evidence: id, lines, ...(clients && { clients }), ...(impact && { impact }) });
  const { broken, unknown } = seen;
  run.recordProgress(trackClusterState(run.ticket.progress, { broken: broken.map((v) => v.fingerprint), unknown }));
  return result;
}

async function callReasoner(
  run: TicketRun,
  number: number,
  seen: TurnObservation,
): Promise<ActivityResult<ReasonerResult>> {
  return catchActivityFailure(
    reasonerActivities.think.executeWithOptions({ summary: `turn ${number}: weigh the evidence` }, [
      { digest: toStoredInput(buildReasonerInput(run, seen)), pictureSha: seen.observation.evidence.sha256 },
    ]),
  );
}

function buildReasonerInput(run: TicketRun, { observation, others, changeLog }: TurnObservation): ReasonerInput {
  const { ticket } = run;
  const seen = new Map(ticket.violations.map((one) => [one.fingerprint, one]));
  for (const one of keepStarts(observation.broken, ticket.violations)) seen.set(one.fingerprint, one);
  const expects = getExpectedCause(ticket);
  const { retry, episodes } = ticket;
  const passing = listPassing(ticket, observation);
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    environment: ticket.environment,
    turn: ticket.turn,
    at: run.now(),
    violations: [...seen.values()],
    ...(passing.length > 0 && { passing }),
    cleared: ticket.cleared,
    ...(ticket.symptomLog?.reopenedAt && { reopenedAt: ticket.symptomLog.reopenedAt }),
    ...(retry && {
      retry: {
        by: retry.by,
        note: retry.note,
        at: retry.at,
        turns: retry.turns,
        earlier: ticket.proposals.slice(0, retry.proposals),
      },
    }),
    episode: episodes?.earlier.length
      ? { errorsFrom: episodes.investigation.errorsFrom, earlier: episodes.earlier }
      : undefined,
    picture: {
      evidence: observation.evidence.id,
      lines: [...observation.lines, ...noteUnknownChecks(run, observation)],
    },
    expected: observation.expected,
    ...(observation.neighbours && { neighbours: observation.neighbours }),
    others,
    ...(run.related.length > 0 && { related: run.related }),
    ...(ticket.memory && { memory: ticket.memory }),
    todos: listKnownTodos(ticket),
    ...(changeLog && { changeLog }),
    ...(expects !== null && { expects }),
    hypotheses: ticket.hypotheses,
    evidence: listCurrentEvidence(ticket),
    ...(run.queries.length > 0 && { running: run.queries.map(({ id, call }) => ({ id, call })) }),
    proposals: listCurrentProposals(ticket),
    refusals: ticket.objections?.map(({ words }) => words) ?? ticket.refusals,
    untrustedRefusals: ticket.objections && listUntrustedObjections(ticket.objections),
    sentBack: ticket.refusals.length,
    hints: listHints(ticket),
    left: getRemainingLimits(ticket.limits, ticket.spent),
    agent: ticket.agent,
    transcript: ticket.transcript,
  };
}

export function applyReasonerResult(run: TicketRun, reasonerResult: ReasonerResult): void {
  const { ticket } = run;
  const known = new Set(listCurrentEvidence(ticket).map((e) => e.id));
  const { usage, nextStep } = reasonerResult;
  const { hypotheses, refused } = updateHypotheses(ticket.hypotheses, reasonerResult.hypotheses, {
    turn: ticket.turn,
    known,
    documents: listKnowledgeEvidence(ticket.evidence),
    leads: listChangesEvidence(ticket.evidence),
  });
  run.updateState({
    ...noteTodos(ticket, nextStep, run.now()),
    transcript: reasonerResult.transcript ?? ticket.transcript,
    hypotheses,
    objections: filterActiveObjections(ticket.objections ?? [], reasonerResult.nextStep),
    spent: {
      ...ticket.spent,
      tokens: ticket.spent.tokens + usage.inputTokens + usage.outputTokens,
      usd: ticket.spent.usd + usage.usd,
    },
  });
  run.recordEvent({
    type: 'thought',
    reasoner: reasonerResult.reasoner,
    model: reasonerResult.model,
    board: run.ticket.hypotheses,
    next: describeNextStep(reasonerResult.nextStep),
    usd: usage.usd,
    ...(reasonerResult.notes && reasonerResult.notes.length > 0 ? { notes: reasonerResult.notes } : {}),
    ...(reasonerResult.promptVersion ? { prompt: reasonerResult.promptVersion } : {}),
    ...(reasonerResult.isFallback && { isFallback: true }),
    ...('runbook' in nextStep && { runbook: nextStep.runbook }),
  });
  if (refused.length > 0) run.rejectStep('hypothesis', ...refused);
  run.publishStatus(describeNextStep(reasonerResult.nextStep));
  run.conclusion = formatConclusion(run.ticket, reasonerResult.nextStep);
}

function describeNextStep(step: NextStep): string {
  switch (step.kind) {
    case 'look':
      return `${formatCountWithNoun(step.calls.length, 'query')}: ${step.why}`;
    case 'wait':
      return `wait ${Math.round(step.forMs / 1000)} s: ${step.why}`;
    case 'propose':
      return `propose: ${step.proposal.title}`;
    case 'ask':
      return `ask a person: ${step.question}`;
    case 'conclude':
      return `conclude ${step.conclusion}: ${step.why}`;
    case 'escalate':
      return `hand off to a person: ${step.why}`;
  }
}

/** The model has asked for these results, and a further call to it takes longer than this. */
const REQUESTED_GRACE_MS = 5_000;

async function runNextStep(
  run: TicketRun,
  inbox: Inbox,
  { nextStep: step, model }: ReasonerResult,
  seen: TurnObservation,
): Promise<void> {
  if (run.queries.length > 0 && step.kind !== 'look' && step.kind !== 'propose' && (await postponeStep(run, step)))
    return;
  switch (step.kind) {
    case 'look':
      return runQueries(
        run,
        step.calls,
        step.why,
        model && seen.observation.asksEarly ? REQUESTED_GRACE_MS : undefined,
      );
    case 'wait':
      return runWaitStep(run, inbox, step);
    case 'propose':
      return draftProposal(run, step.proposal, { isByModel: Boolean(model) });
    case 'ask':
      return escalate(run, `Medic has a question for an operator: ${step.question}`);
    case 'conclude':
      return conclude(run, step, seen);
    case 'escalate':
      return escalate(run, step.why, await checkHandover(run, step));
  }
}

/**
 * A ticket is not handed over or closed until its reasoner has seen every result.
 *
 * @returns `false` for a handover that must be taken after all, because no turn is left in which to repeat its advice.
 */
async function postponeStep(run: TicketRun, step: NextStep): Promise<boolean> {
  const ids = run.queries.map(({ id }) => id).join(', ');
  const words = `your last step was not taken, because ${ids} had not arrived. Decide again with the results`;
  // This is no refusal, so it does not count as one. An objection about a hypothesis lasts for one turn.
  const objections = [...(run.ticket.objections ?? []), { about: 'hypothesis', words, quotesOutput: false } as const];
  if (step.kind !== 'wait') run.updateState({ objections });
  run.publishStatus(`waiting for the results of ${ids}`);
  await finishQueries(run);
  if ((step.kind !== 'escalate' && step.kind !== 'ask') || run.stopRequest || run.ticket.retryRequest) return true;
  updateSpentWallTime(run);
  if (getEndReason(run) === null) return true;
  run.updateState({ objections: run.ticket.objections?.filter((one) => one.words !== words) });
  return false;
}

/** The cluster state and the service's other open tickets, collected before each call to the model or the rules. */
interface TurnObservation {
  readonly observation: StateObservation;
  readonly others: readonly OtherTicket[];
  readonly changeLog?: ChangeLogState;
}
