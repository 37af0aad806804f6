import pTimeout from 'p-timeout';
import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import type { TestReads, UnreachedStores } from '../state.js';
import { type RoundOptions, readRound, type StoreAccess } from './round.js';
import { createRegionSample, type SampledRegion, type SampleSource } from './sample.js';

export const MAX_REGIONS_PER_ROUND = 60;
const MAX_EXAMPLES = 3;
/** An older round does not stand in for one that is still under way. */
const MAX_FALLBACK_AGE_MS = 15_000;

export interface TestReadsRequest extends Omit<RoundOptions, 'access' | 'clock'> {
  /** `null` while PD cannot be read, or belongs to another cluster. */
  readonly source: SampleSource | null;
  /** A round that began this recently is used again: `whileServed` if it found nothing wrong. */
  readonly reuseMs: { readonly whileServed: number; readonly otherwise: number };
  /** How long to wait for a new round. After that, the last one is returned with its own time. */
  readonly waitMs: number;
}

/** Tests what a client would get. Create one for each cluster, and keep it across membership changes. */
export interface TestReader {
  read(request: TestReadsRequest): Promise<Reading<TestReads>>;
  /** The IDs of the stores that have ever answered. Store them, or a restart turns an outage into a coverage gap. */
  listReachedStores(): readonly string[];
}

export function createTestReader(clock: () => number, reachedBefore: readonly string[] = []): TestReader {
  const access: StoreAccess = { reached: new Set(reachedBefore), silent: new Map() };
  const sample = createRegionSample(clock);
  let last: { readonly startedAtMs: number; readonly reading: Reading<TestReads> } | null = null;
  let running: Promise<Reading<TestReads>> | null = null;

  async function runRound(request: TestReadsRequest): Promise<Reading<TestReads>> {
    const { source, targets } = request;
    const isAnyOpen = [...targets.values()].some(({ whyClosed }) => !whyClosed);
    if (source && isAnyOpen) await sample.refresh(source);
    const due = selectDueRegions(sample.regions(), access);
    const routes = due.map(({ route }) => route);
    for (const [index, read] of (await readRound(routes, { ...request, access, clock })).entries()) {
      const region = due[index] as SampledRegion;
      [region.last, region.readAtMs] = [read, clock()];
      if (read.kind === 'served') [region.route, region.failingSinceMs] = [read.route, undefined];
      if (read.kind === 'failed') region.failingSinceMs ??= clock();
    }
    const origin = { at: instant(clock()), source: 'test reads' };
    const reads = summarize(sample.regions(), due, { access, targets });
    if (reads.served + (reads.failed?.regions ?? 0) > 0) return known(reads, origin);
    const noSample = isAnyOpen ? sample.whyEmpty() : "no store's client port is reachable";
    const why = (reads.lost ?? reads.neverReached)?.why ?? (due.length > 0 ? "PD's routes are outdated" : noSample);
    const isCoverageGap = access.reached.size === 0 || (reads.neverReached !== undefined && !reads.lost);
    return isCoverageGap
      ? unavailableGap(`Medic has never reached the stores that lead the regions (${why})`, origin)
      : gap(`Medic no longer reaches the leader of any sampled region (${why})`, origin);
  }

  function startRound(request: TestReadsRequest): Promise<Reading<TestReads>> {
    const startedAtMs = clock();
    return runRound(request)
      .then((reading) => {
        last = { startedAtMs, reading };
        return reading;
      })
      .finally(() => {
        running = null;
      });
  }

  return {
    listReachedStores: () => [...access.reached].sort(),
    async read(request) {
      const { reuseMs, waitMs } = request;
      const before = last;
      const ageMs = clock() - (before?.startedAtMs ?? Number.NEGATIVE_INFINITY);
      const isServed = before?.reading.known && !before.reading.value.failed && !before.reading.value.lost;
      if (before && ageMs < (isServed ? reuseMs.whileServed : reuseMs.otherwise)) return before.reading;
      running ??= startRound(request);
      if (!before || ageMs > MAX_FALLBACK_AGE_MS) return running;
      return pTimeout(running, { milliseconds: waitMs, fallback: () => before.reading });
    },
  };
}

/** Up to half of a round goes to regions that were not served, and the rest to those that have waited longest. */
function selectDueRegions(regions: readonly SampledRegion[], { reached }: StoreAccess): readonly SampledRegion[] {
  const byAge = regions.toSorted((a, b) => a.readAtMs - b.readAtMs);
  const unserved = byAge.filter(
    ({ last }) =>
      last?.kind === 'failed' || (last?.kind === 'unreached' && last.storeIds.some((id) => reached.has(id))),
  );
  return [...new Set([...unserved.slice(0, MAX_REGIONS_PER_ROUND / 2), ...byAge])].slice(0, MAX_REGIONS_PER_ROUND);
}

/** A success counts only in its own round. A failure counts until the region is read again. */
function summarize(
  regions: readonly SampledRegion[],
  round: readonly SampledRegion[],
  { access, targets }: Pick<RoundOptions, 'access' | 'targets'>,
): TestReads {
  const getName = (id: string) => targets.get(id)?.name ?? `store-${id}`;
  const servedBy = round.flatMap(({ last }) => (last?.kind === 'served' ? last.route.leader.storeId : []));
  const silent = [...new Set(regions.flatMap(({ last }) => (last?.kind === 'unreached' ? last.storeIds : [])))];
  function describeSilent(wasReached: boolean): UnreachedStores | undefined {
    const ids = silent.filter((id) => access.reached.has(id) === wasReached);
    const stores = ids.map(getName);
    return ids[0] ? { stores, why: `${stores[0]}: ${access.silent.get(ids[0])?.why ?? 'no answer'}` } : undefined;
  }
  return {
    served: servedBy.length,
    servingStores: new Set(servedBy).size,
    failed: summarizeFailures(regions, getName),
    lost: describeSilent(true),
    neverReached: describeSilent(false),
  };
}

/** A route that the stores doubt counts only once PD has confirmed it, because regions move and merge all the time. */
function summarizeFailures(
  regions: readonly SampledRegion[],
  getName: (storeId: string) => string,
): TestReads['failed'] {
  const failures = regions
    .flatMap(({ route, last, readAtMs, failingSinceMs = readAtMs, listedAtMs }) =>
      last?.kind === 'failed' && (!last.isRouteDoubted || listedAtMs > failingSinceMs)
        ? { id: route.regionId, error: last.error, storeId: last.storeId, forMs: readAtMs - failingSinceMs }
        : [],
    )
    .sort((a, b) => b.forMs - a.forMs);
  if (!failures[0]) return undefined;
  const errors: Record<string, number> = {};
  for (const { error } of failures) errors[error] = (errors[error] ?? 0) + 1;
  const examples = failures.slice(0, MAX_EXAMPLES).map(({ id }) => id);
  const [storeId, ...others] = new Set(failures.map((failure) => failure.storeId));
  const store = storeId && others.length === 0 ? getName(storeId) : undefined;
  return { regions: failures.length, longestMs: failures[0].forMs, errors, examples, store };
}
