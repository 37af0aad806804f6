import type { ReasonerResult } from '../../src/domain/diagnosis/next-step.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { Archive } from '../../src/evidence/archive.js';
import type { RecordedReasonerResult } from '../../src/reasoner/recorded.js';
import type { ReasonerActivities } from '../../workflows/activity-contract.js';
import { type History, loadEarlierHistories, parseHistory } from '../client/history.js';
import { decodePayload } from './whatif/recorded-run.js';

type ReasoningActivityInput = Parameters<ReasonerActivities['think']>[0];

/** A recorded decision of the model or the rules, with the input that it was based on. */
export interface RecordedTurn extends RecordedReasonerResult {
  readonly digest: ReasoningActivityInput['digest'];
}

/** Throws `MEDIC_TICKET_UNKNOWN`. */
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

export function extractRecordedTurns(history: History): RecordedTurn[] {
  const events = history.events ?? [];
  const digests = new Map(
    events.flatMap((event) => {
      const scheduled = event.activityTaskScheduledEventAttributes;
      if (scheduled?.activityType?.name !== 'think') return [];
      const input = decodePayload<ReasoningActivityInput>(scheduled.input?.payloads?.[0]);
      return input ? [[String(event.eventId), input.digest] as const] : [];
    }),
  );
  return events.flatMap((event) => {
    const completed = event.activityTaskCompletedEventAttributes;
    const digest = digests.get(String(completed?.scheduledEventId));
    const thought = digest && decodePayload<ReasonerResult>(completed?.result?.payloads?.[0]);
    return digest && thought ? [{ turn: digest.turn, digest, thought }] : [];
  });
}
