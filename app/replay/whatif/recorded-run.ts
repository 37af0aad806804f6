import { defaultPayloadConverter } from '@temporalio/common';
import type { temporal } from '@temporalio/proto';
import { MedicError } from '../../../src/domain/errors.js';
import { NOT_OWNER } from '../../../workflows/contract.js';
import type { History } from '../../client/history.js';

export type HistoryEvent = NonNullable<History['events']>[number];
export type Payload = temporal.api.common.v1.IPayload;

/** Each task lists the events that woke the workflow and the commands that it issued. */
export interface RecordedRun {
  readonly workflowId: string;
  readonly runId: string;
  readonly input: readonly Payload[];
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  readonly tasks: readonly Task[];
}

/** A task that failed or timed out had no effect, so its events are merged into the next completed task. */
export interface Task {
  /** The current time as the workflow saw it, in milliseconds since the epoch. */
  readonly at: number;
  readonly historyLength: number;
  /** Whether Temporal suggested starting a new workflow run (Continue-As-New) because the history had grown long. */
  readonly continueAsNewSuggested: boolean;
  /** Events that woke the workflow, in history order. */
  readonly wokenBy: readonly HistoryEvent[];
  /** Updates that the workflow accepted in this task. */
  readonly updates: readonly AcceptedUpdate[];
  /** IDs of the Temporal versioning patches that the workflow first encountered in this task. */
  readonly patches: readonly string[];
  /** Activities, timers and signals to other workflows that the task requested, in order. */
  readonly asked: readonly HistoryEvent[];
}

export interface AcceptedUpdate {
  readonly id: string;
  readonly name: string;
  readonly args: readonly Payload[];
}

/** Converts a protobuf timestamp or duration to whole milliseconds, the unit that the workflow uses. */
export const protoTimeToMs = (time: { seconds?: unknown; nanos?: number | null } | null | undefined): number =>
  readSeconds(time?.seconds) * 1_000 + Math.floor((time?.nanos ?? 0) / 1e6);

/** A 64-bit integer loses its methods when copied out of the sandbox, so its halves are combined here. */
function readSeconds(seconds: unknown): number {
  if (typeof seconds !== 'object' || seconds === null) return Number(seconds ?? 0);
  const { low, high } = seconds as { low: number; high: number };
  return high * 2 ** 32 + (low >>> 0);
}

/** Decodes a payload, typically the first in a list. Returns `undefined` if there is none. */
export const decodePayload = <T>(payload: Payload | null | undefined): T | undefined =>
  payload ? defaultPayloadConverter.fromPayload<T>(payload) : undefined;

/** Throws `MEDIC_HISTORY_UNREADABLE` if the history does not begin with a start event. */
export function parseRecordedRun({ events }: History, source: string): RecordedRun {
  const all = events ?? [];
  const started = all[0]?.workflowExecutionStartedEventAttributes;
  if (!started || !all[0])
    throw new MedicError(
      'MEDIC_HISTORY_UNREADABLE',
      `${source}: the history does not begin with a workflow start event`,
    );
  return {
    workflowId: started.workflowId ?? '',
    runId: started.originalExecutionRunId ?? '',
    input: started.input?.payloads ?? [],
    startedAt: protoTimeToMs(all[0].eventTime),
    tasks: splitIntoTasks(all.slice(1)),
  };
}

function splitIntoTasks(events: readonly HistoryEvent[]): Task[] {
  // Convert the IDs once. Reading a 64-bit integer is slow, and a long history has thousands of events and tasks.
  const ids = events.map(({ eventId }) => Number(eventId ?? 0));
  const between = (after: number, before: number) =>
    events.filter((_, i) => (ids[i] ?? 0) > after && (ids[i] ?? 0) < before);
  const completed = events.flatMap((event, i) => {
    const { startedEventId } = event.workflowTaskCompletedEventAttributes ?? {};
    return startedEventId ? [{ start: Number(startedEventId), end: ids[i] ?? 0 }] : [];
  });
  return completed.flatMap(({ start, end }, i) => {
    const started = events[ids.indexOf(start)];
    if (!started) return [];
    const outcome = between(end, completed[i + 1]?.start ?? Number.POSITIVE_INFINITY);
    return [
      {
        at: protoTimeToMs(started.eventTime),
        historyLength: start,
        continueAsNewSuggested: started.workflowTaskStartedEventAttributes?.suggestContinueAsNew ?? false,
        wokenBy: between(completed[i - 1]?.start ?? 0, start).filter(isDeliveredToWorkflow),
        updates: outcome.flatMap(readAcceptedUpdates),
        patches: outcome.flatMap(readPatchIds),
        asked: outcome.filter(isCommandEvent),
      },
    ];
  });
}

/** All other events are bookkeeping or result from the workflow's own commands. */
const isDeliveredToWorkflow = (event: HistoryEvent): boolean =>
  readActivityOutcome(event) !== null ||
  Boolean(
    event.timerFiredEventAttributes ??
      event.workflowExecutionSignaledEventAttributes ??
      event.externalWorkflowExecutionSignaledEventAttributes ??
      event.signalExternalWorkflowExecutionFailedEventAttributes ??
      event.workflowExecutionCancelRequestedEventAttributes,
  );

const isCommandEvent = (event: HistoryEvent): boolean =>
  Boolean(
    event.activityTaskScheduledEventAttributes ??
      event.timerStartedEventAttributes ??
      event.signalExternalWorkflowExecutionInitiatedEventAttributes,
  );

function readAcceptedUpdates({
  workflowExecutionUpdateAcceptedEventAttributes: accepted,
}: HistoryEvent): AcceptedUpdate[] {
  const request = accepted?.acceptedRequest;
  const name = request?.input?.name;
  const id = request?.meta?.updateId;
  return name && id ? [{ id, name, args: request?.input?.args?.payloads ?? [] }] : [];
}

function readPatchIds({ markerRecordedEventAttributes: marker }: HistoryEvent): string[] {
  if (marker?.markerName !== 'core_patch') return [];
  const patch = decodePayload<{ id: string }>(marker.details?.['patch-data']?.payloads?.[0]);
  return patch ? [patch.id] : [];
}

/** The outcome of an activity. `of` is the ID of the event that scheduled it. */
export type ActivityOutcome =
  | { readonly kind: 'completed'; readonly of: number; readonly result: Payload | null }
  | { readonly kind: 'failed' | 'cancelled'; readonly of: number; readonly cause: temporal.api.failure.v1.IFailure };

/** Checks whether an attempt never began, and was sent to another worker instead (workflows/on-owner.ts). */
export const wasRedirected = (outcome: ActivityOutcome | null | undefined): boolean =>
  outcome?.kind === 'failed' &&
  (outcome.cause.applicationFailureInfo?.type === NOT_OWNER ||
    outcome.cause.timeoutFailureInfo?.timeoutType === TIMEOUT_TYPE_SCHEDULE_TO_START);

const TIMEOUT_TYPE_SCHEDULE_TO_START = 2;

export function readActivityOutcome(event: HistoryEvent): ActivityOutcome | null {
  const completed = event.activityTaskCompletedEventAttributes;
  if (completed)
    return {
      kind: 'completed',
      of: Number(completed.scheduledEventId),
      result: completed.result?.payloads?.[0] ?? null,
    };
  const failed = event.activityTaskFailedEventAttributes ?? event.activityTaskTimedOutEventAttributes;
  if (failed) return { kind: 'failed', of: Number(failed.scheduledEventId), cause: failed.failure ?? {} };
  const cancelled = event.activityTaskCanceledEventAttributes;
  return cancelled
    ? { kind: 'cancelled', of: Number(cancelled.scheduledEventId), cause: { canceledFailureInfo: {} } }
    : null;
}
