/**
 * Checks whether a cluster's versions indicate an unfinished upgrade. Returns true if the PD members run different
 * versions, if the stores run different versions, or if PD and TiKV have different minor versions. It is normal for PD
 * and TiKV to run different patch versions permanently.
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
