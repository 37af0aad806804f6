import * as z from 'zod';
import { MedicError } from '../domain/errors.js';
import { parseTicketId, type TicketId } from '../domain/ids.js';
import { cleanRating, type Rating, VERDICTS } from '../domain/ticket/rating.js';

/** The text is cleaned again, because a rating can come from a file that someone else exported. */
export const RatingRecord = z
  .object({
    ticket: z.custom<TicketId>((id) => typeof id === 'string' && parseTicketId(id) !== null),
    openedAt: z.string(),
    diagnosis: z.object({ cause: z.string().nullable(), claim: z.string() }),
    verdict: z.enum(VERDICTS),
    correction: z.string().optional(),
    by: z.string(),
    at: z.iso.datetime(),
  })
  .transform((rating) => cleanRating(rating, { known: [] }));

export function parseRating(path: string, text: string): Rating {
  try {
    return RatingRecord.parse(JSON.parse(text));
  } catch {
    throw new MedicError('MEDIC_ARCHIVE_UNREADABLE', `${path}: the file is not a rating`, 'Rate the ticket again.');
  }
}
