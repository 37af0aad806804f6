import { serializeCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId } from '../../../src/domain/ids.js';
import type { ActionInput, ActionOutcome } from '../../../workflows/activity-contract.js';
import {
  type ActivityOutcome,
  decodePayload,
  type RecordedRun,
  readActivityOutcome,
  wasRedirected,
} from './recorded-run.js';

export interface RecordedActivity {
  /** ID of the history event that scheduled the activity. It is unique only within one workflow run. */
  readonly id: number;
  readonly run: string;
  readonly name: string;
  readonly input: unknown;
  readonly turn: number;
  /** The actions run before this activity. Two results are comparable only if these are the same. */
  readonly world: ExecutedCalls;
  /** Time of the workflow task that scheduled the activity, in milliseconds since the epoch. */
  readonly askedAt: number;
  /** The activity's outcome, or `null` if the recording ends before it finished. */
  outcome: ActivityOutcome | null;
}

/** The commands and API calls that the ticket's actions have run so far, joined into one string. */
export type ExecutedCalls = string;

export const NO_EXECUTED_CALLS: ExecutedCalls = '';

/** Actions with an unknown outcome are included too, because they may have run. */
export const appendExecutedCall = (
  world: ExecutedCalls,
  { plan, followers = [] }: Pick<ActionInput, 'plan' | 'followers'>,
): ExecutedCalls => [world, ...[plan, ...followers].map(({ call }) => serializeCall(call))].join('\n');

/** Returns the activity's result, or `undefined` if it failed or did not finish. */
export const getActivityResult = <T>({ outcome }: Pick<RecordedActivity, 'outcome'>): T | undefined =>
  outcome?.kind === 'completed' ? decodePayload<T>(outcome.result) : undefined;

export const listCompleted = (facts: readonly RecordedActivity[], name: string): RecordedActivity[] =>
  facts.filter((fact) => fact.name === name && fact.outcome?.kind === 'completed');

export const getEvidenceId = ({ name, input }: Pick<RecordedActivity, 'name' | 'input'>): EvidenceId | null =>
  name === 'look' || name === 'lookAtPicture' ? (input as { id: EvidenceId }).id : null;

/** Lists every activity that a recorded ticket scheduled, in order, across all of its runs. */
export function listRecordedActivities(scripts: readonly RecordedRun[]): RecordedActivity[] {
  const all: RecordedActivity[] = [];
  let turn = 0;
  let world = NO_EXECUTED_CALLS;
  const tasks = scripts.flatMap(({ runId, tasks: own }) => own.map((task) => ({ ...task, run: runId })));
  for (const { wokenBy, asked, at, run } of tasks) {
    for (const outcome of wokenBy.map(readActivityOutcome)) {
      const activity = all.find((one) => one.run === run && one.id === outcome?.of);
      if (!outcome || !activity) continue;
      activity.outcome = outcome;
      if (activity.name === 'act' && hasRun(activity)) world = appendExecutedCall(world, activity.input as ActionInput);
    }
    for (const event of asked) {
      const scheduled = event.activityTaskScheduledEventAttributes;
      if (!scheduled) continue;
      const name = scheduled.activityType?.name ?? '';
      const input = decodePayload(scheduled.input?.payloads?.[0]);
      if (name === 'openTurn') turn = (input as { turn: number }).turn;
      all.push({ id: Number(event.eventId), run, name, input, turn, world, askedAt: at, outcome: null });
    }
  }
  return all;
}

/** Checks whether an action may have run. Only a refusal guarantees that it did not. */
export const hasRun = (activity: Pick<RecordedActivity, 'outcome'>): boolean =>
  !wasRedirected(activity.outcome) && getActivityResult<ActionOutcome>(activity)?.outcome !== 'refused';
