import { diffArrays } from 'diff';
import { contains, type Setting } from './setting.js';

export interface Version {
  readonly text: string;
  readonly root: Setting;
}

export interface KeyChange {
  /** Such as `server.port` or `upstreams[2].host`. */
  readonly path: string;
  readonly healthy: Setting | null;
  readonly current: Setting | null;
  readonly parents: Parents;
}

interface Parents {
  readonly healthy: Setting;
  readonly current: Setting;
  /** Maps each healthy child that still exists to its current version. */
  readonly matches: ReadonlyMap<Setting, Setting>;
}

/** Lists that need more insertions and deletions than this are not aligned. */
const MAX_EDIT_LENGTH = 200;
/** How far to look ahead in a list for the edited version of an item. */
const MAX_CANDIDATES = 10;

/** Lists the settings that differ. The order of keys is ignored, but not that of list items or of a repeated key. */
export const listKeyChanges = (healthy: Version, current: Version): readonly KeyChange[] =>
  compareChildren(healthy.root, current.root, null, healthy.text);

/** @param path - `null` at the root of the file. */
function compareChildren(healthy: Setting, current: Setting, path: string | null, healthyText: string): KeyChange[] {
  const matches = new Map<Setting, Setting>();
  const parents = { healthy, current, matches };
  const [before, after] = [groupByName(healthy), groupByName(current)];
  return [...new Set([...after.keys(), ...before.keys()])].flatMap((name) => {
    const pairs = align(before.get(name) ?? [], after.get(name) ?? []);
    return pairs.flatMap(([old, now], at) => {
      if (old && now) matches.set(old, now);
      // A YAML file is a list of documents, and usually has only one.
      const index = path === null && pairs.length === 1 ? '' : `[${at}]`;
      const ownPath = current.kind === 'list' ? `${path ?? ''}${index}` : joinPath(path ?? '', name);
      return compareSetting({ path: ownPath, healthy: old, current: now, parents }, healthyText);
    });
  });
}

const joinPath = (path: string, name: string): string => (path && name ? `${path}.${name}` : path || name);

function groupByName({ children }: Setting): ReadonlyMap<string, readonly Setting[]> {
  const groups = new Map<string, Setting[]>();
  for (const child of children) if (!groups.get(child.name)?.push(child)) groups.set(child.name, [child]);
  return groups;
}

function compareSetting(change: KeyChange, healthyText: string): readonly KeyChange[] {
  const { path, healthy, current } = change;
  if (healthy && current) {
    // A change to an anchor's value is reported at the anchor, not at each of its aliases.
    if (healthy.value === current.value || (healthy.alias && healthy.alias === current.alias)) return [];
    if (healthy.kind === current.kind && !healthy.alias && !current.alias && hasParts(healthy, healthyText))
      return compareChildren(healthy, current, path, healthyText);
    if (healthy.body && current.body) return [change];
  }
  return [
    ...listBlocks(healthy, path).map(([path, healthy]) => ({ ...change, path, healthy, current: null })),
    ...listBlocks(current, path).map(([path, current]) => ({ ...change, path, healthy: null, current })),
  ];
}

/** A list of plain values on one line, such as `["--port", "80"]`, is a single value. */
const hasParts = ({ kind, children, body }: Setting, text: string): boolean =>
  kind === 'table' ||
  (kind === 'list' &&
    (children.some((child) => child.kind !== 'scalar') || text.slice(body?.start, body?.end).includes('\n')));

/** Splits a table that is spread over the file, such as `[a.b]` and `[a.c]`, into parts that are each in one place. */
function listBlocks(setting: Setting | null, path: string): readonly (readonly [string, Setting])[] {
  if (!setting || setting.body) return setting ? [[path, setting]] : [];
  const isInside = ({ entry, children }: Setting): boolean =>
    entry ? contains(setting.entry, entry) : children.every(isInside);
  return [
    ...(setting.entry ? [[path, { ...setting, children: setting.children.filter(isInside) }] as const] : []),
    ...setting.children.flatMap((child) => (isInside(child) ? [] : listBlocks(child, joinPath(path, child.name)))),
  ];
}

type Pair = readonly [healthy: Setting | null, current: Setting | null];

/** Pairs the items of a list, or the occurrences of one key. An item that moved is left unpaired on both sides. */
function align(healthy: readonly Setting[], current: readonly Setting[]): readonly Pair[] {
  if (healthy.length <= 1 && current.length <= 1) return [[healthy[0] ?? null, current[0] ?? null]];
  const [before, after] = [healthy.map(({ value }) => value), current.map(({ value }) => value)];
  const parts = diffArrays(before, after, { maxEditLength: MAX_EDIT_LENGTH });
  if (!parts) return [...healthy.map((old): Pair => [old, null]), ...current.map((now): Pair => [null, now])];
  const [olds, news] = [[...healthy], [...current]];
  const pairs: Pair[] = [];
  const values = { before: new Set(before), after: new Set(after) };
  let [removed, added]: [Setting[], Setting[]] = [[], []];
  const flush = () => {
    pairs.push(...pairEdited(removed, added, values));
    [removed, added] = [[], []];
  };
  for (const part of parts) {
    if (part.removed) removed.push(...olds.splice(0, part.count));
    else if (part.added) added.push(...news.splice(0, part.count));
    else {
      flush();
      const kept = news.splice(0, part.count);
      for (const [at, old] of olds.splice(0, part.count).entries()) pairs.push([old, kept[at] ?? null]);
    }
  }
  flush();
  return pairs;
}

/** Pairs each removed item with the most similar of the items that took its place, keeping their order. */
function pairEdited(
  removed: readonly Setting[],
  added: readonly Setting[],
  { before, after }: { readonly before: ReadonlySet<string>; readonly after: ReadonlySet<string> },
): readonly Pair[] {
  const [edited, rewritten] = [
    removed.filter(({ value }) => !after.has(value)).slice(0, MAX_CANDIDATES),
    added.filter(({ value }) => !before.has(value)).slice(0, MAX_CANDIDATES),
  ];
  const [best] = edited
    .flatMap((old) => rewritten.map((now) => ({ old, now, likeness: measureLikeness(old, now) })))
    .toSorted((a, b) => b.likeness - a.likeness);
  if (!best) return [...removed.map((old): Pair => [old, null]), ...added.map((now): Pair => [null, now])];
  const [oldAt, nowAt] = [removed.indexOf(best.old), added.indexOf(best.now)];
  return [
    ...pairEdited(removed.slice(0, oldAt), added.slice(0, nowAt), { before, after }),
    [best.old, best.now],
    ...pairEdited(removed.slice(oldAt + 1), added.slice(nowAt + 1), { before, after }),
  ];
}

/** Counts the children that two collections share, or the characters with which two plain values both start. */
function measureLikeness(a: Setting, b: Setting): number {
  if (a.kind !== b.kind) return -1;
  if (a.kind === 'scalar') return [...a.value, ''].findIndex((character, at) => character !== b.value[at]);
  const known = new Set(a.children.map(({ name, value }) => `${name} ${value}`));
  return b.children.filter(({ name, value }) => known.has(`${name} ${value}`)).length;
}

/** Lists the plain values in one side of a change, each with its path. List indexes are left out, since they shift. */
export function listValues(change: KeyChange, side: 'healthy' | 'current'): readonly (readonly [string, string])[] {
  const list = (setting: Setting, path: string): readonly (readonly [string, string])[] =>
    setting.children.length === 0 || setting.alias
      ? [[path, setting.value]]
      : setting.children.flatMap((child) => list(child, joinPath(path, child.name)));
  const setting = change[side];
  return setting ? list(setting, change.path.replace(/\[\d+\]/g, '').replace(/^\./, '')) : [];
}

/** Describes what changes do, in a form that depends neither on their order nor on the layout of the file. */
export const identifyChanges = (changes: readonly KeyChange[]): string =>
  changes
    .flatMap((change) =>
      (['healthy', 'current'] as const).flatMap((side) =>
        listValues(change, side).map((value) => JSON.stringify([side, value])),
      ),
    )
    .sort()
    .join();
