import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import { instant } from '../../../src/domain/ids.js';
import { factOf, gap, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { Regions, Scheduling } from '../picture.js';
import { type PdReader, readPd } from './pd-readings.js';
import { type PdRegions, type PdStoreEntry, type PdStores, regionsSchema } from './pd-schemas.js';
import { listRegions } from './region-pages.js';

/** Regions that were listed, and why the others need not be; absent: there are none. */
export interface HeldRegions {
  readonly list: PdRegions;
  readonly others?:
    | { readonly kind: 'at-full-strength'; readonly count: number; readonly voters: number }
    /** By its id. */
    | { readonly kind: 'elsewhere'; readonly store: string };
}

export interface HeldLook {
  readonly reader: PdReader;
  /** Of PD's leader; `null`: it did not tell. */
  readonly version: string | null;
  readonly stores: Reading<PdStores>;
  readonly regions: Regions;
  readonly scheduling: Scheduling;
  readonly signal?: AbortSignal;
}

/** So many regions are listed whatever state the stores are in. */
const LISTED = 5_000;
const LISTED_WITHIN_MS = 3_000;
/**
 * PD has no pages of what a check finds, nor of one store. It writes and we read 10,000 regions, 5 MB, in 0.3 s: with so many a
 * ruling still takes less than a second.
 */
const MOST_IN_ONE_ANSWER = 20_000;

/**
 * Who holds what, as far as a ruling needs it. A large cluster is not listed: while every store that votes is Up, counts prove all
 * regions but those with a peer amiss. Beside one that is not they do so while nothing else is amiss, then its own regions decide;
 * beside two nothing is taken away.
 */
export async function lookAtHeld(look: HeldLook): Promise<Reading<HeldRegions>> {
  const { reader, version, stores, regions, signal } = look;
  const { total } = regions;
  if (!total.known) return total;
  if (!stores.known) return stores;
  if (total.value <= LISTED) {
    const all = await listRegions({ reader, version, withinMs: LISTED_WITHIN_MS, signal });
    return mapReading(all, (list) => ({ list }));
  }
  const down = stores.value.stores.filter(
    ({ store }) => votes(store) && !['Up', 'Tombstone'].includes(store.state_name),
  );
  const [lost, ...further] = down;
  if (!lost) return allButAmiss(look, stores.value);
  if (further.length === 0)
    return isAllThatIsAmiss(lost, look, stores.value) ? atFullStrength(look) : regionsOf(lost, look);
  const seen = { at: total.observedAt, source: total.source };
  return gap(`${NOT_AVAILABLE}${down.length} stores are not Up, among ${total.value} regions`, seen);
}

const votes = ({ labels }: PdStoreEntry['store']): boolean =>
  !(labels ?? []).some(({ key, value }) => key === 'engine' && value.startsWith('tiflash'));

/**
 * Does every region have all its copies, each of them current, but for those on the store that is not Up? PD counts those as amiss
 * only after ten minutes; until then no list is needed.
 */
function isAllThatIsAmiss({ store: lost }: PdStoreEntry, { regions }: HeldLook, { stores }: PdStores): boolean {
  const isNone = (count: Reading<number>) => factOf(count) === 0;
  const isCurrent = stores.every(({ store, status }) => store.id === lost.id || status.pending_peer_count === 0);
  return isCurrent && isNone(regions.downPeer) && isNone(regions.missingPeer);
}

/** All but those that are listed. */
function atFullStrength(
  { regions: { total }, scheduling }: HeldLook,
  list: readonly PdRegions['regions'][number][] = [],
): Reading<HeldRegions> {
  const voters = scheduling.copies && factOf(scheduling.copies)?.fewestVoters;
  const why = 'regions are too many to be listed, and how many copies each has is unknown';
  if (!voters) return gap(`${factOf(total)} ${why}`, { at: total.observedAt, source: total.source });
  return mapReading(total, (all) => ({
    list: { regions: [...list] },
    others: { kind: 'at-full-strength', count: all - list.length, voters },
  }));
}

/** What a check of PD finds, by the count that tells whether there is any. */
const CHECKS = { pendingPeer: 'pending-peer', downPeer: 'down-peer', missingPeer: 'miss-peer' } as const;

/** Those with a peer amiss are listed, and all others are at full strength. */
async function allButAmiss(look: HeldLook, { stores }: PdStores): Promise<Reading<HeldRegions>> {
  const { reader, regions, signal } = look;
  const { total } = regions;
  const amiss = new Map<string, PdRegions['regions'][number]>();
  for (const kind of ['pendingPeer', 'downPeer', 'missingPeer'] as const) {
    const found = regions[kind];
    if (!found.known) return found;
    if (found.value === 0) continue;
    // PD's list of the pending has those of replicas that move, too.
    const pending = stores.reduce((sum, { status }) => sum + status.pending_peer_count, 0);
    const length = Math.max(found.value, kind === 'pendingPeer' ? pending : 0);
    if (length > MOST_IN_ONE_ANSWER)
      return gap(`${NOT_AVAILABLE}${length} of ${factOf(total)} regions have a peer amiss: too many to be listed`, {
        at: total.observedAt,
        source: total.source,
      });
    const list = await readPd(reader, {
      path: `/pd/api/v1/regions/check/${CHECKS[kind]}`,
      schema: regionsSchema,
      signal,
    });
    if (!list.known) return list;
    for (const region of list.value.regions) amiss.set(region.id, region);
  }
  return atFullStrength(look, [...amiss.values()]);
}

/** Of the one store that is not Up: what takes it away touches no others. */
async function regionsOf({ store, status }: PdStoreEntry, { reader, signal }: HeldLook): Promise<Reading<HeldRegions>> {
  if (status.region_count > MOST_IN_ONE_ANSWER) {
    const why = `the ${status.region_count} regions of store ${store.id}, which is ${store.state_name}, are too many`;
    return gap(`${NOT_AVAILABLE}${why}`, { at: instant(reader.clock()), source: 'pd' });
  }
  const list = await readPd(reader, { path: `/pd/api/v1/regions/store/${store.id}`, schema: regionsSchema, signal });
  return mapReading(list, (found) => ({ list: found, others: { kind: 'elsewhere', store: store.id } }));
}
