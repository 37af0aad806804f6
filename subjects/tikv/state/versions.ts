/**
 * Do these versions of one cluster show an upgrade that is not finished? Patches of PD and TiKV may differ for good; within one of
 * them, or by more than a patch, they may not.
 *
 * @param versions - each one once, `v8.5.5` or `8.5.5`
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
