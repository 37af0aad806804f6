import type { StoreSight, Survey } from './survey.js';

/** Factor by which each label level outweighs the level below it (PD: `replicaBaseScore`). */
const BASE = 100;

/** Returns the labels that define the topology, broadest first (PD: `location-labels`). */
export function locationLabels({ replication }: Survey): readonly string[] {
  return String(replication['location-labels'])
    .split(',')
    .map((label) => label.trim())
    .filter((label) => label !== '');
}

/**
 * Scores how isolated `store` is from `others` (PD: `core.DistinctScore`). The broader the first differing label, the
 * higher the score.
 */
export function distance(labels: readonly string[], store: StoreSight, others: readonly StoreSight[]): number {
  const levels = others
    .filter(({ id }) => id !== store.id)
    .map((other) => firstDifference(labels, store, other))
    .filter((level) => level !== -1);
  return levels.reduce((sum, level) => sum + BASE ** (labels.length - level - 1), 0);
}

/** Scores how isolated the stores are from each other. */
export function spread(labels: readonly string[], stores: readonly StoreSight[]): number {
  return stores.reduce((sum, store, index) => sum + distance(labels, store, stores.slice(0, index)), 0);
}

/**
 * Checks whether `store` would share a location with one of `others` at the required isolation level (PD:
 * `isolation-level`).
 */
export function breaksIsolation(
  store: StoreSight,
  { survey, others }: { readonly survey: Survey; readonly others: readonly StoreSight[] },
): boolean {
  const labels = locationLabels(survey);
  const level = labels.indexOf(String(survey.replication['isolation-level']));
  if (level === -1) return false;
  const place = (each: StoreSight) =>
    labels
      .slice(0, level + 1)
      .map((label) => labelOf(each, label))
      .join('/');
  return others.some((other) => other.id !== store.id && place(other) === place(store));
}

/**
 * Returns the index of the first label that differs, or -1 for the same location. An unset label does not count as
 * different.
 */
function firstDifference(labels: readonly string[], a: StoreSight, b: StoreSight): number {
  return labels.findIndex((label) => {
    const [left, right] = [labelOf(a, label), labelOf(b, label)];
    return left !== '' && right !== '' && left !== right;
  });
}

function labelOf({ meta }: StoreSight, label: string): string {
  return meta.labels.find(({ key }) => key === label)?.value.toLowerCase() ?? '';
}
