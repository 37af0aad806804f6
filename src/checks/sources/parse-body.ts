import { parseInfoFields } from '../../domain/text/redis-info.js';
import { parseNumber } from '../expression/value.js';
import type { SourceEntry } from '../schema.js';
import { parsePrometheusText } from './prometheus-text.js';
import type { SourceResponse } from './reading.js';

export interface SourceNeeds {
  /** The metrics to keep, or `null` for all. */
  readonly fields: ReadonlySet<string> | null;
  readonly needsText: boolean;
}

export const EVERYTHING: SourceNeeds = { fields: null, needsText: true };

export interface RawResponse {
  readonly body: string;
  /** The HTTP status or the exit code. */
  readonly status?: number;
  readonly problem?: string;
}

type Format = NonNullable<SourceEntry['format']>;

/** Parses a source's response. The body of an error response is usable only if it is a JSON object. */
export function parseBody({ body, status, problem }: RawResponse, format: Format, needs: SourceNeeds): SourceResponse {
  const response = { kind: 'response', status, bytes: body.length, text: needs.needsText ? body : undefined } as const;
  try {
    if (problem === undefined) return { value: parseFormat(body, format, needs), ...response };
    const value = parseJsonOrText(body);
    return { ...response, problem, value: format === 'auto' && typeof value === 'object' ? value : undefined };
  } catch (error) {
    return { ...response, value: undefined, problem: (error as Error).message };
  }
}

function parseFormat(body: string, format: Format, { fields }: SourceNeeds): unknown {
  if (format === 'prometheus') return parsePrometheusText(body.replace(/^\ufeff/, ''), fields);
  return format === 'info' ? parseInfo(body) : parseJsonOrText(body);
}

function parseJsonOrText(body: string): unknown {
  const text = body.trim();
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Parses lines like `name:value`. A value like `keys=3,expires=0` becomes a mapping. */
function parseInfo(body: string): Record<string, unknown> {
  const fields = [...parseInfoFields(body)];
  if (fields.length === 0) throw new Error('the response has no lines like `name:value`');
  return Object.fromEntries(fields.map(([name, value]) => [name.trim(), parseInfoValue(value.trim())]));
}

function parseInfoValue(value: string): unknown {
  if (!/^[\w.-]+=/.test(value)) return toScalar(value);
  const pairs = value.split(',').map((part) => part.split('='));
  return Object.fromEntries(pairs.map(([name = '', ...rest]) => [name, toScalar(rest.join('='))]));
}

/** Text over 20 characters is kept, because it may be an all-digit ID that would lose precision. */
const toScalar = (text: string): string | number => (text.length > 20 ? text : (parseNumber(text) ?? text));
