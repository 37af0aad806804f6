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
  if (selectedName !== undefined && names.includes(selectedName)) return selectedName;
  if (names.length === 0)
    throw new MedicError(
      'MEDIC_SUBJECT_UNKNOWN',
      'medic.yaml declares no service',
      'Use `medic investigate` for a host or an alert, or compare a unit with `--service host.NAME`.',
    );
  const why =
    subject === undefined
      ? 'Medic manages more than one service, and none was specified'
      : `there is no service named ${subject}`;
  throw new MedicError('MEDIC_SUBJECT_UNKNOWN', why, `Specify one of ${names.join(', ')}.`);
}
