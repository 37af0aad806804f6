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
import { decodePayload, parseRecordedRun, type RecordedRun } from './recorded-run.js';

/** A recorded ticket, parsed into runs and activities. */
export interface Recording {
  /**
   * The ticket's workflow runs, oldest first. A ticket that waits for a long time has several, because it uses
   * Temporal's Continue-As-New.
   */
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

/**
 * Parses the Temporal histories of a ticket's workflow runs, so that the ticket can be replayed.
 *
 * @throws `MEDIC_HISTORY_UNREADABLE` if a history is unreadable or belongs to another workflow type.
 */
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

/**
 * Loads and parses the Temporal histories of all of an archived ticket's workflow runs. Returns `null` if the ticket
 * was archived without a history.
 */
export async function loadArchivedRecording(
  { ticket: { id: ticket }, history }: Pick<ArchivedTicket, 'ticket' | 'history'>,
  archive: Pick<Archive, 'getRunHistory'>,
): Promise<Recording | null> {
  if (history === null) return null;
  const earlier = await loadEarlierHistories({ ticket, history, archive });
  return readRecording({ history, earlier, workflowId: ticketWorkflowId(ticket), source: ticket });
}

/**
 * A recorded request for an investigation's next step, sent to a model or to Medic's rule-based diagnosis. `thought` is
 * the response, or `null` if the request failed or the recording ends before it finished.
 */
export interface RecordedReasonerCall {
  readonly input: Parameters<ReasonerActivities['think']>[0];
  readonly thought: ReasonerResult | null;
}

export const listReasonerCalls = ({ facts }: Recording): RecordedReasonerCall[] =>
  facts
    .filter(({ name }) => name === 'think')
    .map((activity) => ({
      input: activity.input as RecordedReasonerCall['input'],
      thought: getActivityResult<ReasonerResult>(activity) ?? null,
    }));

/**
 * Returns the name of the backend that chose the last recorded investigation step, such as `claude` or `rules`. Returns
 * `null` if no step was recorded.
 */
export const getLastReasonerName = (recording: Recording): string | null =>
  listReasonerCalls(recording).findLast(({ thought }) => thought)?.thought?.reasoner ?? null;

/** Lists the actions that the ticket ran, for counting against pre-approval rate limits. */
export const listExecutedActions = ({ facts }: Recording): ActionRecord[] =>
  facts
    .filter((fact) => fact.name === 'act' && hasRun(fact))
    .map(({ input, askedAt, id, run }) => {
      const { plan } = input as ActionInput;
      return { key: `${run}.${id}`, action: plan.action ?? 'call', target: plan.target, at: instant(askedAt) };
    });
