import damerauLevenshtein from 'damerau-levenshtein';
import { isInert } from '../compare/hunks.js';
import { type KeyChange, listValues } from './key-changes.js';

/**
 * Groups the changes that can only be reverted together. Reverting half of a rename or a move would delete the setting,
 * and an error names only the first of several keys that were deleted at once.
 */
export function groupChanges(changes: readonly KeyChange[], healthyText: string): readonly (readonly KeyChange[])[] {
  const described = changes.map((change) => ({
    change,
    lost: listNamedValues(change, 'healthy'),
    gained: listNamedValues(change, 'current'),
  }));
  type Described = (typeof described)[number];
  const leadsTo = (from: Described, to: Described) =>
    isMove(from.lost, to.gained) ||
    isReplacement(from.change, to.change) ||
    isRename(from.change, to.change) ||
    isOneCut(from.change, to.change, healthyText);
  let groups: (readonly Described[])[] = [];
  for (const one of described) {
    const joined = groups.filter((group) => group.some((other) => leadsTo(one, other) || leadsTo(other, one)));
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), one]];
  }
  return groups.map((group) => group.map(({ change }) => change));
}

/** Lists the values that appeared or vanished, each with the last part of its key. An edited value did neither. */
function listNamedValues(change: KeyChange, side: 'healthy' | 'current'): ReadonlySet<string> {
  const values = change.healthy?.kind === change.current?.kind ? [] : listValues(change, side);
  return new Set(values.map(([path, value]) => `${path.split('.').at(-1)} ${value}`));
}

function isMove(lost: ReadonlySet<string>, gained: ReadonlySet<string>): boolean {
  const [fewer, more] = lost.size < gained.size ? [lost, gained] : [gained, lost];
  return fewer.size > 0 && [...fewer].every((value) => more.has(value));
}

/** Checks whether a key was removed and added again in another form, as when a TOML table becomes a string. */
function isReplacement(from: KeyChange, to: KeyChange): boolean {
  const isNested = `${from.path}.`.startsWith(`${to.path}.`) || `${to.path}.`.startsWith(`${from.path}.`);
  return (
    !from.current && !to.healthy && from.parents === to.parents && isNested && from.healthy?.kind !== to.current?.kind
  );
}

const MAX_COMPARED_NAME = 60;

/** A removed and an added key count as a rename if two of their name, value and position are alike. */
function isRename(from: KeyChange, to: KeyChange): boolean {
  const [{ healthy: old, parents }, { current: now }] = [from, to];
  if (!old?.name || !now || from.current || to.healthy || parents !== to.parents) return false;
  const { similarity } = damerauLevenshtein(old.name.slice(-MAX_COMPARED_NAME), now.name.slice(-MAX_COMPARED_NAME));
  const isInPlace = parents.healthy.children.indexOf(old) === parents.current.children.indexOf(now);
  return [similarity > 0.6, old.value === now.value, isInPlace].filter(Boolean).length >= 2;
}

/** Checks whether two removed settings followed each other in the healthy file. */
function isOneCut(first: KeyChange, second: KeyChange, text: string): boolean {
  const [end, start] = [first.healthy?.entry?.end, second.healthy?.entry?.start];
  if (first.current || second.current || end === undefined || start === undefined || start < end) return false;
  return text.slice(end, start).replace(',', '').split('\n').every(isInert);
}
