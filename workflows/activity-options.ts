import { ActivityCancellationType, ActivityFailure, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { StepDraft } from '../src/domain/approval/proposal.js';
import type {
  ActionActivities,
  AuthoriseActivities,
  BookkeepingActivities,
  BudgetActivities,
  DeliverActivities,
  ExamineActivities,
  MeasureActivities,
  MemoryActivities,
  PlaybookActivities,
  PolicyActivities,
  QueryActivities,
  ReasonerActivities,
  TrialActivities,
  WatchActivities,
} from './activity-contract.js';

/**
 * Activities by their failure contract; the only place that sets their time-outs and retries. The server's own default
 * is to retry for ever.
 */

/** Configuration and bookkeeping: short, harmless to repeat, and nothing goes on without them. */
export const bookkeepingActivities = proxyActivities<BookkeepingActivities>({
  startToCloseTimeout: '20s',
  retry: { initialInterval: '500ms', maximumInterval: '10s' },
});

/** Whose answer counts: the person waits for it, and so does the ticket. */
export const authoriseActivities = proxyActivities<AuthoriseActivities>({
  startToCloseTimeout: '10s',
  retry: { initialInterval: '200ms', maximumInterval: '5s' },
});

/** What people know, in files of theirs: it helps, and nothing waits for it long. */
export const memoryActivities = proxyActivities<MemoryActivities>({
  startToCloseTimeout: '10s',
  retry: { initialInterval: '500ms', maximumInterval: '2s', maximumAttempts: 3 },
});

/** Telling people of the budget: retried for a while, and then again after a pause, so that money is never held up. */
export const budgetActivities = proxyActivities<BudgetActivities>({
  startToCloseTimeout: '20s',
  scheduleToCloseTimeout: '2m',
  retry: { initialInterval: '500ms', maximumInterval: '10s' },
});

/** To systems of others: tried for a day, seldom at the end. Nothing waits for it. */
export const deliveryActivities = proxyActivities<DeliverActivities>({
  startToCloseTimeout: '40s',
  scheduleToCloseTimeout: '24h',
  retry: { initialInterval: '1s', maximumInterval: '5m' },
});

/**
 * About a minute of failures. Tries are counted, not time: a time limit would run out while no worker or no server runs, or
 * the machine sleeps, and a ticket would then be a person's because of an outage of Medic's own. A worker that dies in the
 * middle is noticed by its beats, rather than by the longest that a try may take.
 */
const READ_ACTIVITY_OPTIONS = {
  startToCloseTimeout: '20s',
  heartbeatTimeout: '5s',
  retry: { initialInterval: '500ms', maximumInterval: '5s', maximumAttempts: 15 },
} as const;

/** Read-only. What cannot be had by then is itself an answer. */
export const queryActivities = proxyActivities<QueryActivities>(READ_ACTIVITY_OPTIONS);

/** The same of the team's own monitoring. */
export const measureActivities = proxyActivities<MeasureActivities>(READ_ACTIVITY_OPTIONS);

/** What could be run, before anything is proposed. */
export const playbookActivities = proxyActivities<PlaybookActivities>(READ_ACTIVITY_OPTIONS);

/** Thousands of files take a while. */
export const examineActivities = proxyActivities<ExamineActivities>({
  ...READ_ACTIVITY_OPTIONS,
  startToCloseTimeout: '5m',
});

/** Harmless to repeat, too. What can be tried without a change is tried on its host, which takes longer than a look. */
export const policyActivities = proxyActivities<PolicyActivities>({
  ...READ_ACTIVITY_OPTIONS,
  startToCloseTimeout: '1m',
});

/** The same with a patch in it, whose test runs meanwhile. */
const patchPolicyActivities = proxyActivities<PolicyActivities>({
  ...READ_ACTIVITY_OPTIONS,
  startToCloseTimeout: '10m',
});

export const selectPolicyActivities = (drafts: readonly StepDraft[]): typeof policyActivities =>
  drafts.some(({ kind }) => kind === 'patch') ? patchPolicyActivities : policyActivities;

/**
 * A model may take minutes, and up to twelve calls of it make one thought; an outage becomes a state of the ticket, not
 * an endless retry.
 */
export const reasonerActivities = proxyActivities<ReasonerActivities>({
  startToCloseTimeout: '30m',
  heartbeatTimeout: '10s',
  retry: { initialInterval: '2s', maximumInterval: '1m', maximumAttempts: 6 },
});

/** Room for looking and judging before, and for killing the command's process group after, its own deadline. */
const ACTION_MARGIN_MS = 30_000;

/**
 * Mutating: one attempt, ever. The heartbeat time-out is also the latency of an abort (temporal-verified: a cancel is
 * delivered with a heartbeat's answer). The default cancellation type would let the workflow go on while the command
 * still runs.
 */
export const createActionActivities = (timeoutMs: number) =>
  proxyActivities<ActionActivities>({
    startToCloseTimeout: timeoutMs + ACTION_MARGIN_MS,
    heartbeatTimeout: '4s',
    cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED,
    retry: { maximumAttempts: 1 },
  });

/** Runs for as long as the patrol does; a dead worker is noticed within seconds. */
export const createWatchActivities = (taskQueue: string, heartbeatMs = 5_000) =>
  proxyActivities<WatchActivities>({
    taskQueue,
    startToCloseTimeout: '1h',
    heartbeatTimeout: heartbeatMs,
    retry: { initialInterval: '500ms', maximumInterval: '2s' },
  });

/** Begun anew, on a new service, when whoever ran it died; a trial that kills its runner each time is given up. */
export const trialActivities = proxyActivities<TrialActivities>({
  startToCloseTimeout: '2h',
  heartbeatTimeout: '20s',
  retry: { initialInterval: '1s', maximumInterval: '10s', maximumAttempts: 5 },
});

/** The result, or the words of why an activity failed for good. Cancellation passes through. */
export async function catchActivityFailure<T>(promise: Promise<T>): Promise<T | string> {
  try {
    return await promise;
  } catch (error) {
    if (isCancellation(error) || !(error instanceof ActivityFailure)) throw error;
    return error.cause?.message ?? error.message;
  }
}
