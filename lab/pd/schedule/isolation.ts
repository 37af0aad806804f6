import type { ClusterSnapshot, StoreSnapshot } from './cluster-snapshot.js';

/**
 * Weight of each location label in the isolation score, relative to the label one level below it, such as zone relative
 * to rack (PD: `replicaBaseScore`).
 */
const REPLICA_BASE_SCORE = 100;

/** Returns the labels that define the topology, broadest first (PD: `location-labels`). */
export function getLocationLabels({ replication }: ClusterSnapshot): readonly string[] {
  return String(replication['location-labels'])
    .split(',')
    .map((label) => label.trim())
    .filter((label) => label !== '');
}

/**
 * Scores how isolated `store` is from `others` (PD: `core.DistinctScore`). A difference in a broad location label, such
 * as the zone, scores higher than a difference in a narrow label, such as the host.
 */
export function computeDistinctScore(
  labels: readonly string[],
  store: StoreSnapshot,
  others: readonly StoreSnapshot[],
): number {
  const levels = others
    .filter(({ id }) => id !== store.id)
    .map((other) => findFirstDifferentLabel(labels, store, other))
    .filter((level) => level !== -1);
  return levels.reduce((sum, level) => sum + REPLICA_BASE_SCORE ** (labels.length - level - 1), 0);
}

/** Scores how well the stores are spread across locations, such as zones and racks. Higher is better. */
export function computeIsolationScore(labels: readonly string[], stores: readonly StoreSnapshot[]): number {
  return stores.reduce((sum, store, index) => sum + computeDistinctScore(labels, store, stores.slice(0, index)), 0);
}

/**
 * Checks whether `store` would share a location with one of `others` at the required isolation level (PD:
 * `isolation-level`).
 */
export function breaksIsolation(
  store: StoreSnapshot,
  { survey, others }: { readonly survey: ClusterSnapshot; readonly others: readonly StoreSnapshot[] },
): boolean {
  const labels = getLocationLabels(survey);
  const level = labels.indexOf(String(survey.replication['isolation-level']));
  if (level === -1) return false;
  const getLocationKey = (each: StoreSnapshot) =>
    labels
      .slice(0, level + 1)
      .map((label) => getLabelValue(each, label))
      .join('/');
  return others.some((other) => other.id !== store.id && getLocationKey(other) === getLocationKey(store));
}

/**
 * Returns the index of the first label that differs, or -1 for the same location. An unset label does not count as
 * different.
 */
function findFirstDifferentLabel(labels: readonly string[], a: StoreSnapshot, b: StoreSnapshot): number {
  return labels.findIndex((label) => {
    const [left, right] = [getLabelValue(a, label), getLabelValue(b, label)];
    return left !== '' && right !== '' && left !== right;
  });
}

function getLabelValue({ meta }: StoreSnapshot, label: string): string {
  return meta.labels.find(({ key }) => key === label)?.value.toLowerCase() ?? '';
}
