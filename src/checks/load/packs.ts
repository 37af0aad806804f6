import { isMapping } from '../expression/value.js';
import { type Entry, withValue } from './entry.js';

export type PackParams = Readonly<Record<string, unknown>>;

/** Where a service's pack keeps its checks. */
export interface PackFiles {
  /** The pack's folder, after those of the packs that it extends. */
  readonly folders: readonly string[];
  readonly params: PackParams;
  /** Set if the service did not ask for the pack, which recognised its unit. */
  readonly isDetected: boolean;
  readonly omitsRepairs: boolean;
}

const PARAM = /\{\{\s*pack\.(\w+)\s*\}\}/g;

export const listPackParams = (text: string): string[] => [...text.matchAll(PARAM)].map(([, name = '']) => name);

/**
 * Copies data with each `{{pack.NAME}}` replaced. A text that is only a placeholder takes the parameter's type,
 * and its key is left out if the parameter is `null`.
 */
export function fillPackParams<T>(data: T, params: PackParams): T {
  if (Array.isArray(data)) return data.map((item) => fillPackParams(item, params)) as T;
  if (isMapping(data))
    return Object.fromEntries(
      Object.entries(data).flatMap(([key, item]) => {
        const filled = fillPackParams(item, params);
        return filled === null && item !== null ? [] : [[key, filled]];
      }),
    ) as T;
  if (typeof data !== 'string') return data;
  const find = (whole: string, name = '') => (Object.hasOwn(params, name) ? params[name] : whole);
  const [first] = data.matchAll(PARAM);
  if (first?.[0] === data) return find(data, first[1]) as T;
  return data.replace(PARAM, (whole, name: string) => String(find(whole, name) ?? '')) as T;
}

/** Fills in one of a pack's files, and drops its check's repair if the service may not have it. */
export function fillPackFile(data: unknown, { params, omitsRepairs }: PackFiles): unknown {
  const dropsRepair = omitsRepairs && isMapping(data) && 'repair' in data;
  return fillPackParams(dropsRepair ? { ...data, repair: undefined } : data, params);
}

interface Layer {
  readonly sources: readonly { readonly name: string; readonly entry: Entry }[];
  readonly checks: readonly { readonly entry: Entry }[];
}

const read = ({ yaml: { value } }: Entry): Readonly<Record<string, unknown>> => (isMapping(value) ? value : {});

const SOURCE_OPTIONS = ['every', 'timeout', 'roles', 'token', 'user', 'password', 'tlsConfig'];

/**
 * Lays a service's entries, or those of an extending pack, over a pack's.
 *
 * - A source replaces the pack's source of that name, and the pack's checks then read it. If it has only options, such
 *   as credentials, they are added to the pack's source.
 * - A check replaces the pack's check that has its ID. In a detected pack, it also replaces one that has its condition.
 */
export function overlayEntries(pack: Layer, own: Layer) {
  const sources = new Map(pack.sources.map(({ name, entry }) => [name, entry]));
  const added = own.sources.map(({ name, entry }) => {
    const base = sources.get(name);
    sources.delete(name);
    const isOptions = Object.keys(read(entry)).every((key) => SOURCE_OPTIONS.includes(key));
    if (!base || !isOptions) return { name, entry };
    return { name, entry: { ...withValue(entry, { ...read(base), ...read(entry) }), pack: base.pack } };
  });
  const getCondition = (entry: Entry) => String(read(entry).when).replace(/\s+/g, '');
  const defined = own.checks.map(({ entry }) => entry).filter((entry) => read(entry).when !== undefined);
  const ids = new Set(defined.map((entry) => read(entry).id));
  const conditions = new Set(defined.map(getCondition));
  const isReplaced = (entry: Entry) =>
    ids.has(read(entry).id) || (entry.pack === 'detected' && conditions.has(getCondition(entry)));
  return {
    sources: [...[...sources].map(([name, entry]) => ({ name, entry })), ...added],
    checks: [...pack.checks.filter(({ entry }) => !isReplaced(entry)), ...own.checks],
  };
}
