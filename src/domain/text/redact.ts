import { RULES } from './redaction-rules.js';

/** The replacement text for a secret. */
export const MASK = '[redacted]';

/** Minimum length for masking a secret by value. Shorter values would match ordinary words and numbers. */
export const MIN_SECRET_LENGTH = 8;

/**
 * Maximum number of redaction passes. Several passes may be needed, because masking one secret can make another
 * recognisable. Real text stays far below this limit.
 */
const MAX_ROUNDS = 12;

export interface Redacted {
  readonly text: string;
  /** Number of masked occurrences. */
  readonly redactions: number;
}

/**
 * Masks secrets in text bound for a model, workflow history, a log or the screen.
 *
 * First masks the `known` values, including their base64, URL-encoded and JSON-escaped forms. Values shorter than
 * `MIN_SECRET_LENGTH` are ignored. Then masks anything that looks like a secret.
 *
 * The function is pure and idempotent, because it repeats until nothing more is found. If secrets are still being found
 * after `MAX_ROUNDS` passes, the whole text is masked.
 */
export function redact(text: string, { known }: { readonly known: readonly string[] }): Redacted {
  const values = listAllEncodings(known);
  let redactions = 0;
  let current = text;
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const next = redactOnce(current, values);
    if (next.redactions === 0) return { text: current, redactions };
    redactions += next.redactions;
    current = next.text;
  }
  return { text: MASK, redactions };
}

function redactOnce(text: string, values: readonly string[]): Redacted {
  const known = maskValues(text, values);
  const formed = maskPatterns(known.text);
  return { text: formed.text, redactions: known.redactions + formed.redactions };
}

function maskValues(text: string, values: readonly string[]): Redacted {
  let redactions = 0;
  let current = text;
  for (const value of values) {
    const parts = current.split(value);
    redactions += parts.length - 1;
    current = parts.join(MASK);
  }
  return { text: current, redactions };
}

function maskPatterns(text: string): Redacted {
  let redactions = 0;
  let current = text;
  for (const { hint, pattern } of RULES) {
    if (hint && !hint.test(current)) continue;
    current = current.replace(pattern, (whole: string, before: string, secret: string) => {
      if (secret === MASK) return whole;
      redactions++;
      return `${before}${MASK}${whole.slice(before.length + secret.length)}`;
    });
  }
  return { text: current, redactions };
}

/**
 * Returns each known secret in plain and encoded forms. The longest come first, so that a secret that contains a
 * shorter one is masked in full.
 */
function listAllEncodings(known: readonly string[]): string[] {
  const all = known.filter((value) => value.length >= MIN_SECRET_LENGTH).flatMap(listEncodings);
  return [...new Set(all)].filter((value) => !MASK.includes(value)).sort((a, b) => b.length - a.length);
}

function listEncodings(value: string): string[] {
  const bytes = Buffer.from(value);
  const base64 = bytes.toString('base64').replace(/=+$/, '');
  return [value, base64, encodeURIComponent(bytes.toString()), JSON.stringify(value).slice(1, -1)];
}
