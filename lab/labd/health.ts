import { setTimeout as sleep } from 'node:timers/promises';
import type { LabTopology } from './topology.js';

/** Health criteria and timeout. */
export interface HealthWaitOptions {
  readonly deadlineMs: number;
  /**
   * Required distribution of region leaders. With `spread`, every store must lead at least one region but fewer than
   * half of all regions, as in the initial layout. Use `anywhere` after a store was lost, because the initial layout is
   * not restored when the store returns.
   *
   * @default 'spread'
   */
  readonly leaders?: 'spread' | 'anywhere';
}

/**
 * Result of waiting for the cluster to become healthy, with descriptions of any conditions still unmet at the deadline.
 */
export type HealthWaitResult =
  | { readonly healthy: true; readonly tookMs: number }
  | { readonly healthy: false; readonly tookMs: number; readonly missing: readonly string[] };

/** Polls PD until the cluster is healthy or the deadline passes. */
export type HealthWait = (options: HealthWaitOptions) => Promise<HealthWaitResult>;

/**
 * Supplies the topology and the expected region count. Both are read on each poll, because ports can change when labd
 * restarts.
 */
export interface HealthSource {
  readonly topology: () => LabTopology;
  /** Returns the expected region count, or `null` to accept any. */
  readonly expectedRegionCount: () => number | null;
}

const POLL_INTERVAL_MS = 200;
const REQUEST_TIMEOUT_MS = 1_000;

/** Creates a function that waits for the given cluster to become healthy. */
export function createHealthWait({ topology, expectedRegionCount }: HealthSource): HealthWait {
  return async ({ deadlineMs, leaders = 'spread' }) => {
    const begun = performance.now();
    const tookMs = () => Math.round(performance.now() - begun);
    for (;;) {
      const missing = await listUnmetConditions({ topology: topology(), regions: expectedRegionCount(), leaders });
      if (missing.length === 0) return { healthy: true, tookMs: tookMs() };
      if (tookMs() >= deadlineMs) return { healthy: false, tookMs: tookMs(), missing };
      await sleep(POLL_INTERVAL_MS);
    }
  };
}

interface HealthCriteria {
  readonly topology: LabTopology;
  readonly regions: number | null;
  readonly leaders: 'spread' | 'anywhere';
}

async function listUnmetConditions({ topology, regions, leaders }: HealthCriteria): Promise<string[]> {
  const answers = await Promise.all(
    topology.pd.map(async ({ name, clientUrl }) => ({
      name,
      answer: await fetchJson(`${clientUrl}/pd/api/v1/health`),
    })),
  );
  const silent = answers
    .filter(({ answer }) => typeof answer === 'string')
    .map(({ name, answer }) => `${name}: ${answer}`);
  if (silent.length > 0) return silent;
  const url = `${topology.pd[0]?.clientUrl}/pd/api/v1`;
  const [members, stores, list] = await Promise.all([
    fetchJson(`${url}/health`),
    fetchJson(`${url}/stores`),
    fetchJson(`${url}/regions`),
  ]);
  return [
    ...checkMembers(members, topology.pd.length),
    ...checkStores(stores, topology.stores.length),
    ...checkRegions(list, regions),
    ...(leaders === 'spread' ? checkLeaderSpread(list, topology.stores.length) : []),
  ];
}

/** A member in PD's health response, with only the fields that the lab reads. */
interface Member {
  readonly name: string;
  readonly health: boolean;
}
interface StoreList {
  readonly stores?: readonly { readonly store: { readonly id: number; readonly state_name: string } }[];
}
interface Region {
  readonly id: number;
  readonly peers?: readonly unknown[];
  readonly leader?: { readonly store_id?: number };
  readonly pending_peers?: readonly unknown[];
  readonly down_peers?: readonly unknown[];
}
interface RegionList {
  readonly regions?: readonly Region[];
}

const VOTERS = 3;

function checkMembers(answer: unknown, want: number): string[] {
  if (typeof answer === 'string') return [answer];
  const healthy = (answer as readonly Member[]).filter(({ health }) => health);
  return healthy.length >= want ? [] : [`${healthy.length} of ${want} PDs healthy`];
}

function checkStores(answer: unknown, want: number): string[] {
  if (typeof answer === 'string') return [answer];
  const states = ((answer as StoreList).stores ?? []).map(({ store }) => store.state_name);
  const up = states.filter((state) => state === 'Up').length;
  return up === want ? [] : [`${up} of ${want} stores Up (${states.join(', ') || 'none known'})`];
}

function checkRegions(answer: unknown, want: number | null): string[] {
  if (typeof answer === 'string') return [answer];
  const regions = (answer as RegionList).regions ?? [];
  const lacks = {
    'without a leader': regions.filter((region) => getLeaderStoreId(region) === 0),
    [`without ${VOTERS} peers`]: regions.filter(({ peers }) => peers?.length !== VOTERS),
    'with a pending peer': regions.filter(({ pending_peers }) => (pending_peers ?? []).length > 0),
    'with a down peer': regions.filter(({ down_peers }) => (down_peers ?? []).length > 0),
  };
  return [
    ...(regions.length === (want ?? Math.max(1, regions.length)) ? [] : [`${regions.length} of ${want ?? 1} regions`]),
    ...Object.entries(lacks).flatMap(([what, which]) => (which.length > 0 ? [`${which.length} regions ${what}`] : [])),
  ];
}

function checkLeaderSpread(answer: unknown, stores: number): string[] {
  if (typeof answer === 'string') return [];
  const regions = (answer as RegionList).regions ?? [];
  const counts = new Map<number, number>();
  for (const store of regions.map(getLeaderStoreId)) counts.set(store, (counts.get(store) ?? 0) + 1);
  const maxCount = Math.max(0, ...counts.values());
  if (counts.size >= stores && maxCount * 2 < regions.length) return [];
  return [
    `leaders are not balanced across stores: ${[...counts].map(([store, count]) => `${count} on store ${store}`).join(', ') || 'none'}`,
  ];
}

function getLeaderStoreId({ leader }: Region): number {
  return leader?.store_id ?? 0;
}

/** Returns the JSON body of a successful response, or a description of the failure. */
async function fetchJson(url: string): Promise<unknown> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    return response.ok
      ? await response.json()
      : `${url} responded with ${response.status} ${(await response.text()).trim()}`;
  } catch (error) {
    return `${url} is not responding (${describeError(error)})`;
  }
}

function describeError(error: unknown): string {
  const { cause, message } = error as Error & { cause?: NodeJS.ErrnoException };
  return cause?.code ?? message;
}
