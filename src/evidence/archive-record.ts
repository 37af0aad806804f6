import * as z from 'zod';
import { MedicError } from '../domain/errors.js';
import type { Phase } from '../domain/ticket/phases.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import type { TrailEvent } from '../domain/ticket/trail.js';

/** The record on disk. `v` rises when a reader of the old form would misread the new one. */
const ArchiveRecord = z.object({
  v: z.literal(1),
  ticket: z.custom<Ticket>((value) => typeof (value as Ticket | null)?.id === 'string'),
  closedAt: z.string(),
  phase: z.custom<Phase>((value) => typeof value === 'string'),
  trail: z.custom<readonly TrailEvent[]>(Array.isArray),
  report: z.string(),
  /** gzip in base64: a history shrinks to about a tenth. */
  historyGz: z.string().nullable(),
  run: z.string().optional(),
});
export type ArchiveRecord = z.infer<typeof ArchiveRecord>;

/** Throws `MEDIC_ARCHIVE_UNREADABLE`, with the place that it was read from. */
export function parseRecord(path: string, text: string): ArchiveRecord {
  try {
    return ArchiveRecord.parse(JSON.parse(text));
  } catch (failure) {
    const why =
      failure instanceof z.ZodError
        ? `its \`${failure.issues[0]?.path.join('.')}\` is not as expected`
        : String(failure);
    throw new MedicError('MEDIC_ARCHIVE_UNREADABLE', `${path}: ${why}`);
  }
}
