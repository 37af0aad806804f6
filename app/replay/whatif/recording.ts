import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import type { ActionRecord } from '../../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../../src/domain/errors.js';
import { instant, ticketWorkflowId } from '../../../src/domain/ids.js';
import type { Archive, ArchivedTicket } from '../../../src/evidence/archive.js';
import { inferSubjectType } from '../../../subjects/registry.js';
import type { ActionInput, ReasonerActivities } from '../../../workflows/activity-contract.js';
import type { TicketInput } from '../../../workflows/contract.js';
import { loadEarlierHistories, parseHistory } from '../../client/history.js';
import { getActivityResult, hasRun, listRecordedActivities, type RecordedActivity } from './recorded-activities.js';
import { decodePayload, parseRecordedRun, type RecordedRun, wasRedirected } from './recorded-run.js';

export interface Recording {
  /** Oldest first. A ticket that waits for a long time has several runs, because of Continue-As-New. */
  readonly scripts: readonly RecordedRun[];
  readonly facts: readonly RecordedActivity[];
  readonly input: TicketInput;
}

export interface RecordingSource {
  /** JSON text of the last run's history. */
  readonly history: string;
  /** Histories of the earlier runs, oldest first. */
  readonly earlier?: readonly string[];
  readonly workflowId: string;
  /** Name of the source, for error messages. */
  readonly source: string;
}

/** Returns the type of service that a ticket is about. The service's name may differ from its type. */
export const getServiceType = ({ admission, filing }: TicketInput): string =>
  admission.type ?? inferSubjectType(filing.subject).name;

/** Throws `MEDIC_HISTORY_UNREADABLE` if a history is unreadable or belongs to another workflow type. */
export function readRecording({ history, earlier = [], workflowId, source }: RecordingSource): Recording {
  const scripts = [...earlier, history].map((text) => ({
    ...parseRecordedRun(parseHistory(text, source), source),
    workflowId,
  }));
  const input = decodePayload<TicketInput>(scripts[0]?.input[0]);
  if (!input?.filing)
    throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: the history does not belong to a ticket`);
  return { scripts, facts: listRecordedActivities(scripts), input };
}

/** Returns `null` if the ticket was archived without a history. */
export async function loadArchivedRecording(
  { ticket: { id: ticket }, history }: Pick<ArchivedTicket, 'ticket' | 'history'>,
  archive: Pick<Archive, 'getRunHistory'>,
): Promise<Recording | null> {
  if (history === null) return null;
  const earlier = await loadEarlierHistories({ ticket, history, archive });
  return readRecording({ history, earlier, workflowId: ticketWorkflowId(ticket), source: ticket });
}

/** `thought` is the response, or `null` if the request failed or the recording ends before it finished. */
export interface RecordedReasonerCall {
  readonly input: Parameters<ReasonerActivities['think']>[0];
  readonly thought: ReasonerResult | null;
}

export const listReasonerCalls = ({ facts }: Recording): RecordedReasonerCall[] =>
  facts
    .filter(({ name, outcome }) => name === 'think' && !wasRedirected(outcome))
    .map((activity) => ({
      input: activity.input as RecordedReasonerCall['input'],
      thought: getActivityResult<ReasonerResult>(activity) ?? null,
    }));

/** Returns a name such as `claude` or `rules`, or `null` if no step was recorded. */
export const getLastReasonerName = (recording: Recording): string | null =>
  listReasonerCalls(recording).findLast(({ thought }) => thought)?.thought?.reasoner ?? null;

/** Lists the actions that the ticket ran, for counting against pre-approval rate limits. */
export const listExecutedActions = ({ facts }: Recording): ActionRecord[] =>
  facts
    .filter((fact) => fact.name === 'act' && hasRun(fact))
    .flatMap(({ input, askedAt, id, run }) => {
      const { plan, followers = [] } = input as ActionInput;
      return [plan, ...followers].map(({ action, target }) => ({
        key: `${run}.${id}`,
        action: action ?? 'call',
        target,
        at: instant(askedAt),
      }));
    });
