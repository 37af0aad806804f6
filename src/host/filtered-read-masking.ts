import { formatCountWithNoun, formatFirst } from '../domain/render/format-values.js';
import { getQueryAccess } from '../policy/classifiers/restricted-paths.js';
import { literal } from '../policy/shell/words.js';
import type { Capture, NamedText } from './filtered-read-scripts.js';

export type Redact = (text: string) => string;

export interface MaskedText extends NamedText {
  /** True if a filter may not see the file on the host, because it holds a secret or is withheld. */
  readonly isChanged: boolean;
  readonly isLarge: boolean;
}

/** The exit code with which a host withholds a file. See `read/scripts/files.sh`. */
const WITHHELD_CODE = 126;

/** Standard error comes first in the output, so a flood of it would push out the answer. */
const MAX_ERROR_CHARS = 16_384;

export const isCredentialFile = (name: string): boolean =>
  getQueryAccess(literal(name.startsWith('/') ? name : `/${name}`)) === 'secret';

/** Redacts a capture. A restricted file, which a glob or a link can reach, is withheld altogether. */
export function mask({ name, text, errors, code }: Omit<Capture, 'index' | 'role'>, redact: Redact): MaskedText {
  if (name !== '' && (isCredentialFile(name) || code === WITHHELD_CODE)) {
    const refusal = errors.includes(' was not read: ') ? redact(errors) : describeCredentialFiles([name]);
    return { name, text: Buffer.alloc(0), errors: refusal, code: 1, isChanged: true, isLarge: false };
  }
  const before = text?.toString() ?? '';
  const after = redact(before);
  const isChanged = after !== before;
  // Unchanged text keeps its bytes, because it may not be UTF-8.
  const kept = text === null || isChanged ? Buffer.from(after) : text;
  return { name, text: kept, errors: limitErrors(redact(errors)), code, isChanged, isLarge: text === null };
}

function limitErrors(errors: string): string {
  if (errors.length <= MAX_ERROR_CHARS) return errors;
  const lines = errors.slice(errors.lastIndexOf('\n', MAX_ERROR_CHARS) + 1);
  const left = formatCountWithNoun(lines.trimEnd().split('\n').length, 'line');
  return `${errors.slice(0, -lines.length)}medic: the last ${left} of standard error were left out; put 2>&1 before the pipe to filter them\n`;
}

/** Redacts lines that were picked from a large text, where a private key may lack the markers around it. */
export const redactPickedLines =
  (redact: Redact): Redact =>
  (text) =>
    redact(text).replace(/(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{64,76}(?=\r?$)/gm, (run) =>
      /[A-Z]/.test(run) && /[a-z]/.test(run) && (run.match(/\//g)?.length ?? 0) < 6 ? '[redacted]' : run,
    );

const MAX_NAMED_FILES = 10;

/** Returns a line that says which files were left out and why, or nothing if there are none. */
export const describeUnread = (names: readonly string[], why: string): string =>
  names.length === 0
    ? ''
    : `medic: ${formatFirst(names.toSorted(), MAX_NAMED_FILES)} ${names.length === 1 ? 'was' : 'were'} not read: ${why}\n`;

export const describeCredentialFiles = (names: readonly string[]): string =>
  describeUnread(names, 'a file that may hold credentials needs an approved step');
