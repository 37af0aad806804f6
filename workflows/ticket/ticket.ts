import {
  ActivityFailure,
  allHandlersFinished,
  CancellationScope,
  condition,
  continueAsNew,
  isCancellation,
  patched,
} from '@temporalio/workflow';
import { describeRecurrence } from '../../src/domain/diagnosis/memory.js';
import { refreshBrief } from '../../src/domain/render/report.js';
import { waitsFor } from '../../src/domain/render/waits-for.js';
import type { OpenPhase } from '../../src/domain/ticket/phases.js';
import { openTicket, resumeTicket } from '../../src/domain/ticket/ticket.js';
import { bookkeepingActivities } from '../activity-options.js';
import type { TicketInput, TicketResult } from '../contract.js';
import { awaitAnswer } from './approve.js';
import { archivedMeanwhile } from './archive.js';
import { AGENT_RUN_STAGES } from './errand.js';
import { escalate } from './escalate.js';
import { finish } from './finish.js';
import { evaluateProposal } from './judge.js';
import { type Inbox, listen } from './messages.js';
import { mustReopen, reopen } from './new-symptoms.js';
import { archivedForNext, mayGoOn } from './next-run.js';
import { recall } from './recall.js';
import { release, remediate } from './remediate.js';
import { awaitPerson, closedByItself } from './rest.js';
import { TicketRun, type StopRequest } from './run.js';
import { giveTo, whileTaken } from './take.js';
import { turn } from './turn.js';
import { stopsUndo, undo } from './undo.js';
import { verify } from './verify.js';
import { letTimePass } from './wait.js';

/** What happens in each open phase; every stage ends by moving the ticket or because a person wishes an end. */
const STAGES: Record<OpenPhase, (run: TicketRun, inbox: Inbox) => Promise<void>> = {
  filed: dispatch,
  investigating: investigate,
  proposing: evaluateProposal,
  'awaiting-approval': awaitAnswer,
  remediating: remediate,
  verifying: verify,
  undoing: undo,
  escalated: handedOver,
};

/** One incident, from its filing to its end. */
export async function ticket(input: TicketInput): Promise<TicketResult> {
  const state = input.carried ? resumeTicket(input.carried.ticket) : openTicket(input.filing, input.admission);
  const run = new TicketRun(input.errand ? { ...state, errand: input.errand } : state, input.times);
  const stages = input.errand ? { ...STAGES, ...AGENT_RUN_STAGES } : STAGES;
  const inbox = listen(run);
  if (!input.carried) recordTicketOpened(run, input);
  else if (patched('shown-in-each-run')) run.show(`goes on: ${waitsFor(run.ticket)}`);
  for (let phase = run.openPhase; phase; phase = run.openPhase) {
    if (isDue(run.wish, phase)) await fulfil(run);
    else if (mustReopen(run.ticket)) await carryOutStage(run, () => reopen(run, input.admission.limits));
    else await carryOutStage(run, () => stages[phase](run, inbox));
    if (mayGoOn(run, inbox)) await carryOn(run, inbox, input);
  }
  const result = await CancellationScope.nonCancellable(() => finish(run));
  await condition(allHandlersFinished);
  return result;
}

/** A plan that runs ends by itself for a wish; an undo does so for one that stops it. */
const isDue = (wish: StopRequest | null, phase: OpenPhase): boolean =>
  phase === 'undoing' ? stopsUndo(wish) : wish !== null && phase !== 'remediating';

function recordTicketOpened(run: TicketRun, { filing }: TicketInput): void {
  run.happen({ type: 'filed', ticket: filing.id, violations: filing.violations, recurrenceOf: filing.recurrenceOf });
  run.takeKept(filing.violations);
  run.show('filed');
}

/** Runs one stage so that an abort, or a cancellation of the workflow itself, stops what it is doing. */
async function carryOutStage(run: TicketRun, stage: () => Promise<void>): Promise<void> {
  const scope = new CancellationScope();
  run.interrupt = () => scope.cancel();
  try {
    await scope.run(stage);
  } catch (error) {
    await afterFailure(run, error);
  } finally {
    run.interrupt = () => {};
  }
}

/** A cancellation is an abort; an activity that failed for good is a person's; anything else is a bug and is thrown. */
async function afterFailure(run: TicketRun, error: unknown): Promise<void> {
  if (isCancellation(error)) {
    run.wish ??= { kind: 'abort', by: 'temporal', reason: 'the workflow was cancelled' };
    return CancellationScope.nonCancellable(() => fulfil(run));
  }
  if (!(error instanceof ActivityFailure) || run.openPhase === 'escalated') throw error;
  await escalate(run, `${error.activityType} failed for good: ${error.cause?.message ?? error.message}`);
}

/**
 * Carries out an abort, a close or a take. After an abort nothing of ours may run on and no lease is kept; one that wants what was
 * done to be taken back comes here again when it is.
 */
async function fulfil(run: TicketRun): Promise<void> {
  const wish = run.wish;
  if (!wish || !run.openPhase) return;
  if (wish.kind === 'take') return giveTo(run, wish);
  if (run.ticket.firstActAt) await release(run);
  const words = `${wish.kind} by ${wish.by}: ${wish.reason}`;
  if (wish.undo && run.ticket.applied.length > 0 && run.openPhase !== 'undoing') return run.move('interrupted', words);
  run.move(wish.kind === 'abort' ? 'aborted' : 'closedByPerson', words);
}

async function dispatch(run: TicketRun, inbox: Inbox): Promise<void> {
  await recall(run);
  const { ticket: filed } = run;
  const text = [...(filed.memory?.recurring ?? []).map(describeRecurrence), filed.symptom].join('. ');
  await bookkeepingActivities.notify.executeWithOptions({ summary: 'filed' }, [
    { ticket: filed.id, kind: 'filed', text, severity: filed.severity },
  ]);
  if (filed.flapping) return escalate(run, 'this target had too many tickets within the hour: a person has to look');
  run.move('dispatched', filed.symptom);
  const { beginAfterMs: forMs } = run.times;
  if (forMs) await letTimePass(run, inbox, { why: 'many tickets were filed at once and begin in turn', forMs });
}

async function investigate(run: TicketRun, inbox: Inbox): Promise<void> {
  inbox.hinted = false;
  if (await closedByItself(run, inbox)) return;
  if (!run.wish) await turn(run, inbox);
}

/** Of a person: to be taken, or taken. */
function handedOver(run: TicketRun, inbox: Inbox): Promise<void> {
  const { taken } = run.ticket;
  return archivedMeanwhile(run, () =>
    taken ? whileTaken(run, inbox, taken) : awaitPerson(run, inbox, () => remind(run)),
  );
}

async function remind(run: TicketRun): Promise<void> {
  run.happen({ type: 'reminded', waitingFor: 'a person' });
  await bookkeepingActivities.notify.executeWithOptions({ summary: 'reminder' }, [
    {
      ticket: run.ticket.id,
      kind: 'reminder',
      text: run.ticket.errand ? (run.ticket.brief ?? run.ticket.symptom) : refreshBrief(run.ticket),
      severity: run.ticket.severity,
    },
  ]);
}

/** Between two steps, with everything that is remembered. */
async function carryOn(run: TicketRun, inbox: Inbox, input: TicketInput): Promise<void> {
  if (!(await archivedForNext(run, inbox))) return;
  await condition(allHandlersFinished);
  await continueAsNew<typeof ticket>({ ...input, carried: { v: 1, ticket: run.ticket } });
}
