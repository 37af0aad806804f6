import { defaultPayloadConverter } from '@temporalio/common';
import type { ReasonerResult } from '../../src/domain/diagnosis/next-step.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { Archive } from '../../src/evidence/archive.js';
import type { RecordedReasonerResult } from '../../src/reasoner/recorded.js';
import type { ReasonerActivities } from '../../workflows/activity-contract.js';
import { type History, loadEarlierHistories, parseHistory } from '../client/history.js';

type ReasoningActivityInput = Parameters<ReasonerActivities['think']>[0];

/** A recorded decision of the model or the rules, with the input that it was based on. */
export interface RecordedTurn extends RecordedReasonerResult {
  readonly digest: ReasoningActivityInput['digest'];
}

/**
 * Loads every decision that the model or the rules made in an archived ticket, so that the decisions can be replayed.
 * Throws `MEDIC_TICKET_UNKNOWN`.
 */
export async function loadArchivedTurns(
  archive: Pick<Archive, 'load' | 'getRunHistory'>,
  text: string,
): Promise<RecordedTurn[]> {
  const ticket = text as TicketId;
  const { history } = (await archive.load(ticket)) ?? {};
  if (history) {
    const runs = [...(await loadEarlierHistories({ ticket, history, archive })), history];
    return runs.flatMap((run) => extractRecordedTurns(parseHistory(run, ticket)));
  }
  throw new MedicError('MEDIC_TICKET_UNKNOWN', `the history of ${ticket} is not in the archive`);
}

/** Extracts from a ticket's history what the model or the built-in rules decided in each investigation round. */
export function extractRecordedTurns(history: History): RecordedTurn[] {
  const events = history.events ?? [];
  const digests = new Map(
    events.flatMap((event) => {
      const scheduled = event.activityTaskScheduledEventAttributes;
      const [input] = scheduled?.input?.payloads ?? [];
      if (scheduled?.activityType?.name !== 'think' || !input) return [];
      return [
        [String(event.eventId), defaultPayloadConverter.fromPayload<ReasoningActivityInput>(input).digest] as const,
      ];
    }),
  );
  return events.flatMap((event) => {
    const completed = event.activityTaskCompletedEventAttributes;
    const reasonerInput = digests.get(String(completed?.scheduledEventId));
    const [result] = completed?.result?.payloads ?? [];
    return reasonerInput === undefined || !result
      ? []
      : [
          {
            turn: reasonerInput.turn,
            digest: reasonerInput,
            thought: defaultPayloadConverter.fromPayload<ReasonerResult>(result),
          },
        ];
  });
}
