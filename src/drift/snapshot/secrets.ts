import { createHash } from 'node:crypto';
import { redact, redactNamed } from '../../domain/text/redact.js';
import { type FileText, redactFile } from '../../policy/secret-files.js';

/** Shows that a value has changed. Without the key, a guess at the value cannot be tested. */
export type KeyedHash = (text: string) => string;

/**
 * Separates redacted text from the digest of the original, which reveals a change and is never shown.
 *
 * A digest is `LONG/SHORT`. `LONG` is the keyed hash of the original. Releases up to 0.6.0 stored 16 bits of a plain hash,
 * which is enough to guess a weak password. `SHORT` is the keyed hash of those bits, so that such a digest can be given
 * the key without the original, and still be compared. It then has no `LONG`. A Compose file's has no `SHORT`.
 */
export const DIGEST_SEPARATOR = '\0';

const PLAIN_DIGEST = /^[\da-f]{4}$/;

const addKey = (digest: string, hash: KeyedHash | undefined): string =>
  hash && PLAIN_DIGEST.test(digest) ? `/${hash(`digest ${digest}`).slice(0, 8)}` : digest;

/**
 * Returns the digest of a line or value as it is on the host, whether or not it has been redacted since.
 *
 * @param hash - Without it, as when the store cannot be reached, a new digest is the plain one.
 */
export function getDigest(text: string, hash?: KeyedHash): string {
  const [, stored] = text.split(DIGEST_SEPARATOR);
  if (stored !== undefined) return addKey(stored, hash);
  return (hash?.(text) ?? '') + addKey(createHash('sha256').update(text).digest('hex').slice(0, 4), hash);
}

/** Two digests can be the same only if they have one of these in common. */
export const listDigestParts = (digest: string): readonly string[] => digest.split('/').filter(Boolean);

export function isSameDigest(a: string, b: string): boolean {
  const [[longA, shortA], [longB, shortB]] = [a.split('/'), b.split('/')];
  return longA && longB ? longA === longB : shortA === shortB;
}

/** Checks whether a stored line was masked without the key, as every release up to 0.6.0 did. */
export const hasOldDigest = (text: string): boolean =>
  /^(?:[\da-f]{4}$|\/)/.test(text.split(DIGEST_SEPARATOR)[1] ?? '');

export const withoutDigest = (text: string): string => text.split(DIGEST_SEPARATOR, 1)[0] ?? '';

/** Adds the digest of the original to a line or value, if redaction has changed it now or earlier. */
export const withDigest = (redacted: string, original: string, hash?: KeyedHash): string =>
  redacted === original ? original : `${redacted}${DIGEST_SEPARATOR}${getDigest(original, hash)}`;

export const isRedactionOf = (stored: string, original: string, hash?: KeyedHash): boolean =>
  stored === withoutDigest(stored)
    ? stored === original
    : isSameDigest(getDigest(stored, hash), getDigest(original, hash));

export const joinLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Checks whether a stored line is exactly the line on the host. */
export const isVerbatim = (line: string): boolean => !line.includes(DIGEST_SEPARATOR) && !line.includes('\uFFFD');

/**
 * Redacts a file, and adds a digest to each line that has a secret. Lines that already have a digest keep it. Returns
 * `null` if the file holds a private key, which is masked as a whole, or if the rule for secret files withholds `file`.
 */
export function redactLines(
  text: string,
  known: readonly string[],
  file?: Omit<FileText, 'text'>,
  hash?: KeyedHash,
): readonly string[] | null {
  const original = text.replace(/\n$/, '').split('\n');
  const plain = original.map(withoutDigest).join('\n');
  const redactText = (one: string) => redact(one, { known }).text;
  const redacted = (file ? redactFile({ ...file, text: plain }, redactText) : redactText(plain))?.split('\n');
  if (!redacted) return null;
  if (text === '') return [];
  return original.length === redacted.length
    ? redacted.map((line, at) => withDigest(line, original[at] ?? '', hash))
    : null;
}

/** Redacts the value of a setting or property, taking its name into account, and adds a digest if it is a secret. */
export const redactValue = (name: string, value: string, known: readonly string[], hash?: KeyedHash): string =>
  withDigest(redactNamed(name, withoutDigest(value), known), value, hash);
