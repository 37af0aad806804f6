import { createHash } from 'node:crypto';
import { MASK, redact } from '../../domain/text/redact.js';

const SECRET_NAME = String.raw`[\w.-]{0,60}(?:pass(?:word|wd|phrase)?|secret|(?<!cluster)[_-]token|(?:master|primary)auth|auth-pass|[_-]key)`;
/**
 * Matches a file path given for a key, secret or token, which needs no redaction. Passwords are excluded, because a
 * password may start with a slash.
 */
const KEY_FILE = String.raw`(?<=(?:key|secret|token)[\s=:,"']{1,20})\/[\w.-]+\/`;
const VARIABLE = String.raw`\$\{\w+\}["',;\]]*\s*$`;
const HARMLESS_VALUE = String.raw`["']?(?:${KEY_FILE}|${VARIABLE}|https?:|\[redacted\]|(?:yes|no|on|off|true|false|\d{1,3})?["',;]*\s*$)`;

/** Secrets in configuration syntax that general redaction does not recognise, such as `NAME VALUE`. */
const SECRET_VALUES = [
  new RegExp(
    String.raw`((?:^[\s#;]{0,40}|--|\b(?:export|sentinel) |Environment=["']?| (?=\w{1,60}=))(?!\w{0,30}(?:proxy_|by)pass)${SECRET_NAME}(?:["']?(?:\s{0,8}[=:]\s{0,8}|\s{1,8})|["'],\s{0,8}))(?![\s=:]|${HARMLESS_VALUE}).+`,
    'i',
  ),
  /^([\s#]{0,40}user \S{1,100} (?:\S{1,100} ){0,20}?)[>#]\S.*/,
];

/**
 * Separates redacted text from a 16-bit hash of the original. The hash is long enough to reveal a change, but too short
 * to identify the secret.
 */
const DIGEST_SEPARATOR = '\0';

const withDigest = (redacted: string, original: string): string =>
  redacted === original
    ? original
    : `${redacted}${DIGEST_SEPARATOR}${createHash('sha256').update(original).digest('hex').slice(0, 4)}`;

/** Removes the short hash that is appended to a redacted line or value. */
export const withoutDigest = (text: string): string => text.split(DIGEST_SEPARATOR, 1)[0] ?? '';

/** Checks whether a stored, redacted line has the hash of `original`. */
export const isRedactionOf = (stored: string, original: string): boolean =>
  withDigest(withoutDigest(stored), original) === stored;

/** Checks whether a stored line is exactly the line on the host. */
export const isVerbatim = (line: string): boolean => !line.includes(DIGEST_SEPARATOR) && !line.includes('\uFFFD');

const maskSecretValues = (line: string): string =>
  SECRET_VALUES.reduce((text, pattern) => text.replace(pattern, `$1${MASK}`), line);

/** Redacts a message, which may quote a line of configuration. */
export const redactMessage = (text: string, known: readonly string[]): string =>
  redact(text, { known })
    .text.split('\n')
    .map((line) => {
      const [, prefix = '', rest = line] = /^([^']{0,200}')(.*)$/.exec(line) ?? [];
      return maskSecretValues(prefix + maskSecretValues(rest));
    })
    .join('\n');

/** Redacts a file line by line. Returns `null` if a secret spans several lines. */
export function redactLines(text: string, known: readonly string[]): readonly string[] | null {
  const split = (whole: string) => (whole === '' ? [] : whole.replace(/\n$/, '').split('\n'));
  const [original, redacted] = [split(text), split(redact(text, { known }).text)];
  if (original.length !== redacted.length) return null;
  return redacted.map((line, at) => withDigest(maskSecretValues(line), original[at] ?? ''));
}

/** Redacts the value of a setting or property, taking its name into account. */
export function redactValue(name: string, value: string, known: readonly string[]): string {
  // Skip the expensive redaction if the value is short and plain, as most setting values are.
  const isShortAndPlain = /^[\w.-]{0,7}$/.test(value) && !/pass|pwd|secret|token|key|auth|credential/i.test(name);
  if (isShortAndPlain || /^(\d{0,3}|true|false)$/.test(value)) return value;
  const prefix = `${name.replace(/[^\w.-]/g, '-').slice(-60)}=`;
  const redacted = maskSecretValues(redact(prefix + value, { known }).text);
  return withDigest(redacted.startsWith(prefix) ? redacted.slice(prefix.length) : MASK, value);
}
