import { MedicError } from '../../src/domain/errors.js';
import type { Inquiry } from '../ask/inquiry.js';

/** The name is optional if there is only one service. Throws `MEDIC_SUBJECT_UNKNOWN` if none matches. */
export function resolveSubject(
  { subjectContexts }: Pick<Inquiry, 'subjectContexts'>,
  subject: string | undefined,
  text = '',
): string {
  const names = [...subjectContexts.keys()];
  const words = text.toLowerCase().split(/[^\p{L}\p{N}-]+/u);
  const selectedName = subject ?? (names.length === 1 ? names[0] : names.find((name) => words.includes(name)));
  if (selectedName !== undefined && subjectContexts.has(selectedName)) return selectedName;
  const why =
    subject === undefined
      ? 'Medic manages more than one service, and none was specified'
      : `there is no service named ${subject}`;
  throw new MedicError('MEDIC_SUBJECT_UNKNOWN', why, `Specify one of ${names.join(', ')}.`);
}
