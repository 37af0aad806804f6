type VersionParts = readonly [number, number, number];

/**
 * Parses a version as PD does, with three parts and an optional `v`. An empty string counts as 1.0.0.
 *
 * @returns `null` if the text is invalid.
 */
export function parseVersion(text: string): VersionParts | null {
  if (text === '') return [1, 0, 0];
  const parts = /^v?(\d+)\.(\d+)\.(\d+)(?:[-+].*)?$/.exec(text);
  return parts === null ? null : [Number(parts[1]), Number(parts[2]), Number(parts[3])];
}

/** Returns the lowest valid version without its `v` prefix, or `undefined` if there is none. */
export function findLowestVersion(versions: readonly string[]): string | undefined {
  return sortVersions(versions)[0]?.join('.');
}

/** Checks whether a store may join. The store's major.minor version must be at least the cluster's. */
export function isCompatible(store: string, cluster: string): boolean {
  const [storeParts, clusterParts] = [parseVersion(store), parseVersion(cluster)];
  if (storeParts === null || clusterParts === null) return false;
  return compareVersions([storeParts[0], storeParts[1], 0], [clusterParts[0], clusterParts[1], 0]) >= 0;
}

function sortVersions(versions: readonly string[]): VersionParts[] {
  return versions
    .map(parseVersion)
    .filter((version) => version !== null)
    .sort(compareVersions);
}

function compareVersions(a: VersionParts, b: VersionParts): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}
