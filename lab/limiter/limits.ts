import type { Limit } from './tenants.js';

/** Contents of `limits.json`, with limits by key. An entry such as `name:*` applies to all keys with that prefix. */
export interface Limits {
  readonly default: Limit;
  readonly keys: Readonly<Record<string, Limit>>;
}

/** Returns a key's own limit, falling back to the limit for its prefix (`name:*`) and then the default. */
export const getLimit = ({ keys, default: usual }: Limits, key: string): Limit =>
  keys[key] ?? keys[`${key.split(':', 1)[0]}:*`] ?? usual;

/** A changed limit. Values have the form `10/1000ms`, or `-` if the key has no limit of its own. */
export interface LimitChange {
  readonly key: string;
  readonly was: string;
  readonly now: string;
}

export function diffLimits(was: Limits, now: Limits): readonly LimitChange[] {
  const all = (limits: Limits): Readonly<Record<string, Limit>> => ({ default: limits.default, ...limits.keys });
  const [before, after] = [all(was), all(now)];
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  const changes = keys.map((key) => ({ key, was: formatLimit(before[key]), now: formatLimit(after[key]) }));
  return changes.filter((change) => change.was !== change.now);
}

/** Returns a copy of the limits with one key's limit replaced. Throws if `text` is not a valid limit. */
export function withLimit({ default: usual, keys }: Limits, key: string, text: string): Limits {
  const { [key]: _, ...others } = keys;
  return { default: usual, keys: text === '-' ? others : { ...others, [key]: parseLimit(text) } };
}

const formatLimit = (limit: Limit | undefined): string => (limit ? `${limit.limit}/${limit.windowMs}ms` : '-');

function parseLimit(text: string): Limit {
  const [, limit, windowMs] = /^(\d{1,9})\/([1-9]\d{0,8})ms$/.exec(text) ?? [];
  if (limit === undefined) throw new Error(`${text} is not a valid limit; use the format 10/1000ms`);
  return { limit: Number(limit), windowMs: Number(windowMs) };
}

/**
 * Parses the contents of `limits.json`.
 *
 * @throws Error describing the problem if the contents are invalid.
 */
export function parseLimits(text: string): Limits {
  const limits = JSON.parse(text) as Partial<Limits>;
  const all = [limits.default, ...Object.values(limits.keys ?? {})];
  const isFine = (limit: Limit | undefined) => Number.isInteger(limit?.limit) && Number(limit?.windowMs) > 0;
  if (!limits.keys || !all.every(isFine))
    throw new Error('limits.json needs `default` and `keys`, each {limit, windowMs}');
  return limits as Limits;
}
