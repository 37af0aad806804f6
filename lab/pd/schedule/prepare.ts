import type { RegionCache } from '../regions.js';
import { holesIn, reportedShare } from '../regions.js';

/**
 * Fraction of regions, overall and per store, that must have reported before PD starts scheduling (PD:
 * `collectFactor`).
 */
const PREPARED_SHARE = 0.8;

/**
 * Checks whether the PD leader knows enough about its regions to schedule. After `coldStartMs`, it schedules
 * regardless.
 *
 * A key range with no known region also counts as unreported. This happens in a new lab, where all regions exist from
 * the start and report one by one.
 */
export function knowsEnough(
  regions: RegionCache,
  { ledForMs, coldStartMs }: { readonly ledForMs: number; readonly coldStartMs: number },
): boolean {
  if (ledForMs >= coldStartMs) return true;
  return reportedShare(regions) >= PREPARED_SHARE && holesIn(regions).length === 0;
}
