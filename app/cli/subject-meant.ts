import { MedicError } from '../../src/domain/errors.js';
import type { Inquiry } from '../ask/inquiry.js';

export interface Meant {
  /** Absent: nobody said. */
  readonly subject?: string;
  /** It may name one. */
  readonly text?: string;
}

/** The service that is meant: the one that was named, or the only one. Throws `MEDIC_SUBJECT_UNKNOWN`, which names all of them. */
export function subjectMeant({ rooms }: Pick<Inquiry, 'rooms'>, { subject, text = '' }: Meant): string {
  const names = [...rooms.keys()];
  const words = text.toLowerCase().split(/[^\p{L}\p{N}-]+/u);
  const meant = subject ?? (names.length === 1 ? names[0] : names.find((name) => words.includes(name)));
  if (meant !== undefined && rooms.has(meant)) return meant;
  const why = subject === undefined ? 'several services are cared for' : `there is no ${subject}`;
  throw new MedicError('MEDIC_SUBJECT_UNKNOWN', why, `Name one of ${names.join(', ')}.`);
}
