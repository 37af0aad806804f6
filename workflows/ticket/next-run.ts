import { allHandlersFinished, CancellationScope, condition, continueAsNew, workflowInfo } from '@temporalio/workflow';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import { toStoredTicket } from '../../src/domain/stored-keys.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import type { Bookmark, RunMemory } from '../../src/domain/ticket/run-memory.js';
import type { TicketInput } from '../contract.js';
import { archiveTicket, ignoreActivityFailure } from './archive.js';
import type { TicketRun } from './run.js';
import { getSignedRun } from './signed-run.js';

/**
 * After a restart, a worker replays a run's whole history before the ticket answers, at about 1 ms for each event. This
 * leaves room for work that has to end in its run, such as a turn or a plan's steps.
 */
const MAX_HISTORY_EVENTS = 800;
/** How much longer a run gets before it tries again, if it could not be archived. */
const POSTPONED_EVENTS = 100;
const MAX_ARCHIVE_WRITES = 3;

/**
 * Notes whether the history has become long. Do not call this from a `condition`: a rejected update also runs those,
 * with a length that no replay sees.
 */
export function measureHistory(run: TicketRun): void {
  const { historyLength, continueAsNewSuggested } = workflowInfo();
  const isLong = historyLength >= (run.history.postponedTo ?? MAX_HISTORY_EVENTS) && !isInquiry(run.ticket.id);
  run.history.isLong = isLong || continueAsNewSuggested;
}

/** False while a message, a query or a page is being handled, which would be lost or repeated if the run ended. */
export const isNextRunDue = (run: TicketRun): boolean =>
  run.history.isLong && run.stopRequest === null && run.queries.length === 0 && !run.isOnDuty && !hasOpenAnswer(run);

/** An answer that a change of phase has overtaken stays in the inbox until the next approval request. */
function hasOpenAnswer({ inbox, ticket: { phase } }: TicketRun): boolean {
  const { decision, amendment } = inbox ?? {};
  if (phase === 'awaiting-approval') return Boolean(decision ?? amendment);
  return Boolean(phase === 'proposing' ? amendment : amendment?.isOwnPlan);
}

export function checkNextRun(run: TicketRun): boolean {
  measureHistory(run);
  return isNextRunDue(run);
}

/**
 * Archives this workflow run, and ends it with Temporal's continue-as-new. It returns only if that has to wait, and the
 * caller then carries on. A run that cannot be archived ends all the same once the server suggests it.
 *
 * @param waitingSince - The start of a wait that does not count against the ticket's time limit.
 */
export async function startNextRun(run: TicketRun, bookmark: Bookmark, waitingSince?: Instant): Promise<void> {
  const isArchived = await archiveRun(run);
  if (!allHandlersFinished()) await condition(() => allHandlersFinished() || !isNextRunDue(run));
  if (!isNextRunDue(run)) return;
  const { historyLength, continueAsNewSuggested } = workflowInfo();
  if (!isArchived && !continueAsNewSuggested) {
    run.history.postponedTo = historyLength + POSTPONED_EVENTS;
    return measureHistory(run);
  }
  const waitedMs = run.ticket.waitedMs + msBetween(waitingSince ?? run.now(), run.now());
  const ticket = toStoredTicket({ ...run.ticket, waitedMs });
  const next: TicketInput = { ...run.input, carried: { v: 1, ticket, memory: buildMemory(run, bookmark) } };
  run.history.isEnding = true;
  await continueAsNew(next);
}

/** Archives again if the ticket changed meanwhile, because a replay of the archived history would miss that change. */
async function archiveRun(run: TicketRun): Promise<boolean> {
  run.history.isEnding = true;
  try {
    for (let writes = 1; ; writes += 1) {
      const before = run.ticket;
      if (!(await tryArchive(run))) return false;
      if (run.ticket === before || writes === MAX_ARCHIVE_WRITES) return true;
    }
  } finally {
    run.history.isEnding = false;
  }
}

/** Makes one attempt, which a person's answer interrupts, so that a lost store does not hold up the ticket. */
async function tryArchive(run: TicketRun): Promise<boolean> {
  const scope = new CancellationScope();
  let hasEnded = false;
  const archived = scope
    .run(() => archiveTicket(run, { retry: { maximumAttempts: 1 } }))
    .catch(ignoreActivityFailure)
    .finally(() => {
      hasEnded = true;
    });
  await condition(() => hasEnded || !isNextRunDue(run));
  scope.cancel();
  return (await archived) !== undefined;
}

const buildMemory = (run: TicketRun, bookmark: Bookmark): RunMemory => ({
  signedRun: getSignedRun(run),
  bookmark,
  isHinted: run.inbox?.hinted === true,
  startedSteps: run.startedSteps,
  atGate: run.atGate,
  gateNews: [...run.gateNews],
  presence: run.presence,
  recalledFor: run.recalledFor,
  expected: run.expected,
  announcedLead: run.announcedLead,
});
