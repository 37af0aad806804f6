import { MedicError } from '../domain/errors.js';
import type { TicketId } from '../domain/ids.js';

/** An archive record that a listing had to leave out. `error` is `MEDIC_ARCHIVE_UNREADABLE`, and names the file. */
export interface UnreadableRecord {
  readonly ticket: TicketId;
  readonly error: MedicError;
}

export type OnUnreadable = (record: UnreadableRecord) => void;

export const isUnreadableRecord = (error: unknown): error is MedicError =>
  error instanceof MedicError && error.code === 'MEDIC_ARCHIVE_UNREADABLE';

/** A `catch` handler. Without `onUnreadable` it rethrows, so that no record is left out unnoticed. */
export const skipUnreadable =
  (ticket: TicketId, onUnreadable: OnUnreadable | undefined) =>
  (error: unknown): null => {
    if (!onUnreadable || !isUnreadableRecord(error)) throw error;
    onUnreadable({ ticket, error });
    return null;
  };
