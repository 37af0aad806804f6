import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { RuntimeSettings } from '../../subject/members.js';
import type { HttpResult } from '../../subject/observer.js';
import type { Fact } from './host-facts.js';
import { redactValue } from './secrets.js';

const MAX_SETTINGS = 2_000;
const MAX_DEPTH = 6;
const MAX_VALUE_LENGTH = 1_000;

/** Parses a service's runtime settings. Returns `null` if the response has none. */
export function parseSettings(
  { status, body }: HttpResult,
  { ignored }: RuntimeSettings,
  secrets: readonly string[],
): readonly Fact[] | null {
  const parsed = status === 200 ? parseJsonOrUndefined(body) : null;
  if (typeof parsed !== 'object' || parsed === null) return null;
  const pairs = Array.isArray(parsed)
    ? parsed.flatMap((name: unknown, at) => (at % 2 === 0 ? flatten(parsed[at + 1], [String(name)]) : []))
    : flatten(parsed, []);
  return pairs
    .filter(([name, value]) => !ignored?.test(name) && name.length + value.length <= MAX_VALUE_LENGTH)
    .slice(0, MAX_SETTINGS)
    .map(([name, value]) => ['setting', name, redactValue(name, value, secrets)]);
}

function flatten(value: unknown, path: readonly string[]): (readonly [string, string])[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || path.length >= MAX_DEPTH)
    return [[path.join('.'), typeof value === 'string' ? value : JSON.stringify(value ?? null)]];
  return Object.entries(value).flatMap(([name, inner]) => flatten(inner, [...path, name]));
}
