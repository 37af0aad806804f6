import { type Gap, mapReading, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import { isVersionAtLeast } from '../state/versions.js';
import type { Regions, Scheduling } from '../state.js';
import { getReadingOrigin, type PdReader, readPd } from './pd-readings.js';
import { membersSchema, type PdMembers, type PdStores, regionsSchema, storesSchema } from './pd-schemas.js';
import type { PollingBudget } from './polling-budget.js';
import { countRegions } from './region-counts.js';
import { observeRegionListing, type RegionListing } from './region-listing.js';
import { createRegionTotals } from './region-totals.js';
import { createSchedulingQuery } from './scheduling.js';

/** Everything fetched from the PD leader in one poll. */
export interface PdObservation {
  readonly listed: Reading<PdMembers>;
  readonly stores: Reading<PdStores>;
  readonly regions: Regions;
  readonly scheduling: Scheduling;
  /** Region placement, or `null` if it was not requested. */
  readonly held: Reading<RegionListing> | null;
}

export interface PdQueryOptions {
  readonly reader: PdReader;
  readonly everyMs: number;
  readonly isSchedulingOutdated: () => boolean;
  readonly pollingBudget: PollingBudget | undefined;
  readonly endpointNames: readonly string[];
}

/** If polling is rate-limited, first checks that PD responds, to avoid adding load to a struggling PD. */
export function createPdQuery({ reader, everyMs, isSchedulingOutdated, pollingBudget, endpointNames }: PdQueryOptions) {
  const observeScheduling = createSchedulingQuery(reader, pollingBudget?.everyMs ?? everyMs, isSchedulingOutdated);
  const fetchRegionTotals = createRegionTotals({ reader, everyMs: pollingBudget?.everyMs ?? 0, endpointNames });
  const members = (signal?: AbortSignal) => readPd(reader, '/members', membersSchema, signal);
  const stores = (signal?: AbortSignal) => readPd(reader, '/stores', storesSchema, signal);

  async function observeConcurrently(tier: ObservationTier, signal?: AbortSignal): Promise<PdObservation> {
    const [listed, stored, regions, scheduling, all] = await Promise.all([
      members(signal),
      stores(signal),
      countRegions(reader, signal),
      observeScheduling(tier, signal),
      tier === 'placement' ? readPd(reader, '/regions', regionsSchema, signal) : null,
    ]);
    return { listed, stores: stored, regions, scheduling, held: all && mapReading(all, (list) => ({ list })) };
  }

  async function observeRateLimited(tier: ObservationTier, signal?: AbortSignal): Promise<PdObservation> {
    const listed = await members(signal);
    if (!listed.known) return buildUnreadableObservation(listed);
    const leader = listed.value.leader ?? null;
    const [counted, scheduling] = await Promise.all([
      fetchRegionTotals(tier, { leader: leader?.name ?? null, fetchStores: () => stores(signal) }, signal),
      observeScheduling(tier, signal),
    ]);
    const version = leader?.binary_version ?? null;
    const pdReadings = { listed, ...counted, scheduling: dropUnsupportedPaused(scheduling, version) };
    return {
      ...pdReadings,
      held: tier === 'placement' ? await observeRegionListing({ ...pdReadings, reader, version, signal }) : null,
    };
  }

  return pollingBudget ? observeRateLimited : observeConcurrently;
}

/** Before v4.0.8, PD ignores `?status=paused` and returns every scheduler. */
function dropUnsupportedPaused(scheduling: Scheduling, version: string | null): Scheduling {
  if (isVersionAtLeast(version, 4, 0, 8)) return scheduling;
  return {
    ...scheduling,
    paused: unavailableGap(
      `PD ${version} does not report which schedulers are paused`,
      getReadingOrigin(scheduling.paused),
    ),
  };
}

function buildUnreadableObservation(listed: Gap): PdObservation {
  return {
    listed,
    stores: listed,
    regions: { total: listed, withLeader: listed, pendingPeer: listed, downPeer: listed, missingPeer: listed },
    scheduling: { schedulers: listed, paused: listed, limits: listed, held: listed },
    held: listed,
  };
}
