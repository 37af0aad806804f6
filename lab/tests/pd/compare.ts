/**
 * How a field in the simulator's response is compared with the same field in a real PD's response.
 *
 * - `type`: the types must match.
 * - `keys`: the objects must have the same keys.
 * - `near`: the numbers must be within 0.1%.
 * - `absent`: the simulator must omit the field.
 * - `free`: the field is not compared.
 */
export type MatchRule = 'type' | 'keys' | 'near' | 'absent' | 'free';

/** Matching rules by field name, at any depth. All other fields must be equal. */
export type MatchRules = Readonly<Record<string, MatchRule>>;

/** Returns one line per difference between `actual` and `recorded`, or an empty list if they match. */
export function diffValues(recorded: unknown, actual: unknown, slack: MatchRules, path = ''): string[] {
  const field = path.split('.').at(-1) ?? '';
  if (slack[field] === 'type')
    return getTypeName(recorded) === getTypeName(actual) ? [] : [formatDifference(path, recorded, actual)];
  if (slack[field] === 'keys')
    return formatKeys(recorded) === formatKeys(actual) ? [] : [formatDifference(path, recorded, actual)];
  if (slack[field] === 'near') return isNear(recorded, actual) ? [] : [formatDifference(path, recorded, actual)];
  if (Array.isArray(recorded) && Array.isArray(actual)) return diffLists(recorded, actual, slack, path);
  if (isObject(recorded) && isObject(actual)) return diffObjects(recorded, actual, slack, path);
  return Object.is(recorded, actual) ? [] : [formatDifference(path, recorded, actual)];
}

function diffObjects(
  recorded: Record<string, unknown>,
  actual: Record<string, unknown>,
  slack: MatchRules,
  path: string,
): string[] {
  const keys = new Set([...Object.keys(recorded), ...Object.keys(actual)]);
  return [...keys].flatMap((key) => {
    const here = `${path}.${key}`;
    if (slack[key] === 'free') return [];
    if (slack[key] === 'absent') return key in actual ? [formatDifference(here, 'nothing', actual[key])] : [];
    if (key in recorded !== key in actual) return [formatDifference(here, recorded[key], actual[key])];
    return diffValues(recorded[key], actual[key], slack, here);
  });
}

/** Returns the name of a value's type. Integers above 2^53 are parsed as `bigint`, but are reported as numbers. */
function getTypeName(value: unknown): string {
  return typeof value === 'bigint' ? 'number' : typeof value;
}

function formatKeys(value: unknown): string {
  return isObject(value) ? Object.keys(value).sort().join() : getTypeName(value);
}

/** Compares two lists after sorting them, because PD lists stores, regions and schedulers in no fixed order. */
function diffLists(recorded: unknown[], actual: unknown[], slack: MatchRules, path: string): string[] {
  if (recorded.length !== actual.length) return [formatDifference(`${path}.length`, recorded.length, actual.length)];
  const [left, right] = [recorded.toSorted(compareBySortKey), actual.toSorted(compareBySortKey)];
  return left.flatMap((item, index) => diffValues(item, right[index], slack, `${path}[${index}]`));
}

function compareBySortKey(a: unknown, b: unknown): number {
  const [left, right] = [getSortKey(a), getSortKey(b)];
  return left < right ? -1 : left > right ? 1 : 0;
}

/**
 * Returns the sort key of a list item. For a store, the key comes from the nested `store.id` field. PD members get an
 * empty key, so they keep their original order.
 */
function getSortKey(item: unknown): string {
  if (!isObject(item)) return String(item);
  const { id, key, value } = isObject(item.store) ? item.store : item;
  if (key !== undefined && value !== undefined) return `${key}=${value}`;
  return id === undefined ? '' : String(id).padStart(10, '0');
}

function isNear(recorded: unknown, actual: unknown): boolean {
  if (typeof recorded !== 'number' || typeof actual !== 'number') return false;
  return Math.abs(recorded - actual) <= Math.abs(recorded) * 1e-3;
}

function formatDifference(path: string, recorded: unknown, actual: unknown): string {
  return `${path || 'body'}: recorded ${formatValue(recorded)}, got ${formatValue(actual)}`;
}

function formatValue(value: unknown): string {
  return typeof value === 'bigint'
    ? `${value}n`
    : (JSON.stringify(value, (_key, each) => (typeof each === 'bigint' ? `${each}n` : each)) ?? 'nothing');
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
