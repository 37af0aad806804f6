import { formatCountWithNoun, formatFirst } from '../domain/render/format-values.js';
import type { Result } from '../domain/result.js';
import type { Audience } from '../domain/text/file-shapes.js';
import { dependsOnAudience, getAudience, hasSecretName, type Redact, redactFile } from '../policy/secret-files.js';
import { type Capture, capture, LIMITS, type NamedText, PRINT_MODES, toBatches } from './filtered-read-scripts.js';

export interface Reader {
  readonly redact: Redact;
  /** Runs a command that prints records. Long text belongs in `definitions`, which has no size limit. */
  readonly fetch: (command: string, definitions?: string) => Promise<Result<readonly Capture[]>>;
}

export interface MaskedText extends NamedText {
  /** True if a filter may not see the file on the host, because it holds a secret or is withheld. */
  readonly isChanged: boolean;
  readonly isLarge: boolean;
  readonly isWithheld?: true;
  /** Set if redaction changed the text. It must not be shown. */
  readonly original?: string;
}

/** The exit code with which a host withholds a file. See `read/scripts/files.sh`. */
const WITHHELD_CODE = 126;

/** Standard error comes first in the output, so a flood of it would push out the answer. */
const MAX_ERROR_CHARS = 16_384;

type RawText = Omit<Capture, 'index' | 'role'>;

/** Redacts files by the modes that the host has printed. One whose mode is not there counts as restricted. */
export function maskByModes(files: readonly RawText[], modes: Capture | undefined, redact: Redact): MaskedText[] {
  const lines = String(modes?.text ?? '').matchAll(/^(\d+) (.+)$/gm);
  const open = new Set(Array.from(lines).flatMap(([, mode, name]) => (getAudience(mode) === 'everyone' ? name : [])));
  return files.map((file) => mask(file, redact, open.has(file.name) ? 'everyone' : 'restricted'));
}

/**
 * Asks the host who may read the files, and redacts them.
 *
 * @param wrappers - What the files were read through, such as `sudo -n` or `docker exec db`.
 */
export async function maskFiles(files: readonly RawText[], wrappers: string, reader: Reader): Promise<MaskedText[]> {
  const names = files.flatMap(({ name, text }) => (text?.length && dependsOnAudience(name) ? name : []));
  if (names.length === 0) return maskByModes(files, undefined, reader.redact);
  const batches = toBatches(names).map((batch) => `"$@" ${PRINT_MODES} ${batch}`);
  const command = capture('modes', `medic_modes ${wrappers}`, LIMITS.pickableBytes);
  const fetched = await reader.fetch(command, `medic_modes() {\n${batches.join('\n')}\n}`);
  return maskByModes(files, fetched.ok ? fetched.value[0] : undefined, reader.redact);
}

/** Redacts a capture. A secret file, which a glob or a link can reach, is withheld altogether. */
export function mask(
  { name, text, errors, code }: RawText,
  redact: Redact,
  audience: Audience = 'restricted',
): MaskedText {
  const before = text?.toString() ?? '';
  const after = name === '' ? redact(before) : redactFile({ path: name, text: before, audience }, redact);
  if (after === null || (name !== '' && (hasSecretName(name) || code === WITHHELD_CODE))) {
    const refusal = errors.includes(' was not read: ') ? redact(errors) : describeCredentialFiles([name]);
    return { name, text: Buffer.alloc(0), errors: refusal, code: 1, isChanged: true, isLarge: false, isWithheld: true };
  }
  const isChanged = after !== before;
  // Unchanged text keeps its bytes, because it may not be UTF-8.
  const kept = text === null || isChanged ? Buffer.from(after) : text;
  return {
    name,
    text: kept,
    errors: limitErrors(redact(errors)),
    code,
    isChanged,
    isLarge: text === null,
    ...(isChanged && { original: before }),
  };
}

/** Marks the hidden lines of the second of two files that the first does not have, so that `diff` shows them. */
export function markChangedLines(first: MaskedText, second: MaskedText): MaskedText {
  const [shown, original] = [String(second.text).split('\n'), second.original?.split('\n')];
  if (shown.length !== original?.length) return second;
  const [known, alike] = [first.original ?? first.text, first.text].map((text) => new Set(String(text).split('\n')));
  const lines = shown.map((line, at) =>
    alike?.has(line) && !known?.has(original[at] ?? '') ? line.replace(/(?=\r?$)/, '  (changed)') : line,
  );
  return { ...second, text: Buffer.from(lines.join('\n')) };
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
