/**
 * Checks whether a cluster's versions indicate an unfinished upgrade. PD and TiKV may permanently run different patch
 * versions. Any difference among the PD members or among the stores counts, as does a different minor version.
 *
 * @param versions - Distinct versions, such as `v8.5.5` or `8.5.5`.
 */
export function hasMixedVersions({
  pd,
  stores,
}: {
  readonly pd: readonly string[];
  readonly stores: readonly string[];
}): boolean {
  const minors = new Set([...pd, ...stores].map((version) => /^v?(\d+\.\d+)/.exec(version)?.[1] ?? version));
  return pd.length > 1 || stores.length > 1 || minors.size > 1;
}
