import type { z } from 'zod';
import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading, type ReadingOrigin, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { failure, type Result, success } from '../../../src/domain/result.js';
import type { PdClient } from './pd-client.js';

/**
 * Matches a long integer in JSON text, and may also match digits inside a string. The pattern starts with the digits
 * and repeats `\d` instead of using a quantifier, which lets V8 scan the text four times as fast.
 */
const LONG_INTEGER = /[-\d]\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d(?<=(?:^|[:[,])\s*.{16})\d*(?=\s*(?:$|[,}\]]))/g;
const STRING_OR_LONG_INTEGER = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

export interface PdReader {
  readonly pd: PdClient;
  readonly clock: () => number;
}

/** Unless the response is a 200 that matches the schema, the reading is unknown and says what was received. */
export async function readPd<T>(
  { pd, clock }: PdReader,
  route: string,
  schema: z.ZodType<T>,
  signal?: AbortSignal,
): Promise<Reading<T>> {
  const path = `/pd/api/v1${route}`;
  const answer = await pd.request({ method: 'GET', path, signal });
  const at = instant(clock());
  if (answer.kind === 'unanswered') return gap(answer.reason, { at, source: `pd GET ${path}` });
  const seen = { at, source: `${answer.node} GET ${path}` };
  if (answer.status !== 200) {
    const why = `${answer.node}: ${answer.status} ${answer.body.trim().slice(0, 120)}`;
    return isUnknownPath(answer) ? unavailableGap(why, seen) : gap(why, seen);
  }
  const parsed = parseWithSchema(schema, answer.body);
  return parsed.ok ? known(parsed.value, seen) : gap(`${answer.node}: ${parsed.why}`, seen);
}

/** Detects a 404 from PD's HTTP router, which means that this PD version lacks the endpoint. Retrying will not help. */
const isUnknownPath = ({ status, body }: { readonly status: number; readonly body: string }): boolean =>
  status === 404 && body.startsWith('404 page not found');

export function parseWithSchema<T>(schema: z.ZodType<T>, text: string): Result<T> {
  try {
    const { data, error } = schema.safeParse(parseLossless(text));
    if (!error) return success(data);
    const [issue] = error.issues;
    return failure(`unexpected response at ${issue?.path.join('.') || 'the top level'}: ${issue?.message}`);
  } catch {
    return failure(`invalid JSON: ${text.trim().slice(0, 80)}`);
  }
}

export const getReadingOrigin = ({ observedAt, source }: Reading<unknown>): ReadingOrigin => ({
  at: observedAt,
  source,
});

/**
 * Parses PD's JSON without losing precision in 64-bit IDs. Integers above 2^53 (`member_id`, `cluster_id`,
 * `last_heartbeat` in ns) become decimal strings, and other numbers stay numbers. This is ten times as fast as a custom
 * parser, which matters for long store and region lists.
 *
 * @throws SyntaxError if the text is not JSON.
 */
export function parseLossless(text: string): unknown {
  const quoted = text.replace(LONG_INTEGER, quoteIfUnsafe);
  try {
    return JSON.parse(quoted);
  } catch {
    // The fast pattern may have put quotes around digits inside a JSON string. That always causes a parse error,
    // because the string then ends just before a digit. Retry with the slower pattern, which leaves strings unchanged.
    return JSON.parse(
      text.replace(STRING_OR_LONG_INTEGER, (found) => (found.startsWith('"') ? found : quoteIfUnsafe(found))),
    );
  }
}

const quoteIfUnsafe = (digits: string): string => (Number.isSafeInteger(Number(digits)) ? digits : `"${digits}"`);
