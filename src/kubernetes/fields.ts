import { isDeepStrictEqual } from 'node:util';

/*
 * A field path reads `spec.template.spec.containers[web].image`. Brackets hold a list item's mount path, name or
 * index, or a key that is not a plain word, as in `data[redis.conf]`.
 */

export interface FieldChange {
  readonly path: string;
  /** `undefined` if the field is not set. */
  readonly before: unknown;
  readonly after: unknown;
}

type Fields = Readonly<Record<string, unknown>>;

const FIELD_PATH = /^[\w-]+(\.[\w-]+|\[[^\]]+\])*$/;

/** Returns `null` if `path` is not a field path. */
export const parseFieldPath = (path: string): readonly string[] | null =>
  FIELD_PATH.test(path) ? [...path.matchAll(/\[([^\]]+)\]|[\w-]+/g)].map(([word, key]) => key ?? word) : null;

export const isMap = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const getItemKey = (item: unknown): unknown => (isMap(item) ? (item.mountPath ?? item.name) : undefined);

function findIndex(list: readonly unknown[], key: string): number {
  const named = list.findIndex((item) => getItemKey(item) === key);
  return named < 0 && /^\d+$/.test(key) && Number(key) < list.length ? Number(key) : named;
}

export function getChild(parent: unknown, key: string): unknown {
  if (Array.isArray(parent)) return parent[findIndex(parent, key)];
  return isMap(parent) && Object.hasOwn(parent, key) ? (parent[key] ?? undefined) : undefined;
}

/** Returns `undefined` if the field is not set. */
export const getField = (object: unknown, path: string): unknown => parseFieldPath(path)?.reduce(getChild, object);

/** Returns a copy with the field set, or removed if `value` is `undefined`. Throws if `path` is not a field path. */
export function setField<T>(object: T, path: string, value: unknown): T {
  const keys = parseFieldPath(path);
  if (!keys) throw new RangeError(`${path} is not a field path`);
  return value === undefined && getField(object, path) === undefined ? object : (setChild(object, keys, value) as T);
}

/** The lists of named items that an object may lack altogether. */
const NAMED_LISTS = ['env', 'ports', 'volumes', 'volumeMounts', 'initContainers', 'imagePullSecrets', 'httpHeaders'];

function setChild(parent: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  if (Array.isArray(parent)) {
    const at = findIndex(parent, key);
    const item = setChild(parent[at] ?? { [key.startsWith('/') ? 'mountPath' : 'name']: key }, rest, value);
    return at < 0 ? [...parent, item] : parent.toSpliced(at, 1, ...(item === undefined ? [] : [item]));
  }
  const child = setChild(getChild(parent, key) ?? (NAMED_LISTS.includes(key) ? [] : {}), rest, value);
  const fields = Object.entries({ ...(isMap(parent) && parent), [key]: child });
  return Object.fromEntries(fields.filter(([, one]) => one !== undefined));
}

/** Lists the fields that differ. A list of plain values, or of unnamed items whose number changed, is one field. */
export function diffFields(before: unknown, after: unknown, path = ''): readonly FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  const keys = listChildKeys(before, after, path);
  if (!keys) return [{ path, before, after }];
  return keys.flatMap((key) => {
    const isWord = !Array.isArray(before ?? after) && /^[\w-]+$/.test(key);
    const child = isWord ? `${path}${path && '.'}${key}` : `${path}[${key}]`;
    return diffFields(getChild(before, key), getChild(after, key), child);
  });
}

/** Kubernetes drops these maps when their last key is removed. */
const OPEN_MAP = /(^|\.)(metadata|labels|annotations|data|binaryData|limits|requests|nodeSelector)$/;

function listChildKeys(before: unknown, after: unknown, path: string): readonly string[] | null {
  const sides = [before, after].filter((one) => one !== undefined);
  if (sides.every(isMap))
    return sides.length === 2 || OPEN_MAP.test(path) ? [...new Set(sides.flatMap(Object.keys))] : null;
  if (!sides.every(Array.isArray) || !sides.flat().every(isMap)) return null;
  if (sides.length < 2 && !NAMED_LISTS.some((name) => path.endsWith(`.${name}`))) return null;
  const names = sides.map((list) => list.map(getItemKey));
  const isName = (name: unknown): name is string => typeof name === 'string' && /^(?!\d+$)[^\]]+$/.test(name);
  if (names.every((list) => list.every(isName) && new Set(list).size === list.length))
    return [...new Set(names.flat().filter(isName))];
  return sides[0]?.length === sides[1]?.length ? Object.keys(sides[0] ?? []) : null;
}
