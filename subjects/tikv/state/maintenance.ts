import type { Target } from '../../../src/domain/ids.js';
import type { TikvState } from '../state.js';
import { getAgeMs } from './lookup.js';
import { hasMixedVersions } from './versions.js';

const EVICT_LEADER_SCHEDULER = 'evict-leader-scheduler';

/** Maximum time that TiUP waits for leaders to leave a store (`--transfer-timeout`) before restarting it. */
const MAX_EVICTION_MS = 15 * 60_000;

/**
 * Returns the store whose leaders are being evicted for a planned restart. TiUP and the Kubernetes operator evict one
 * store at a time during an upgrade or reload. Callers should ignore only the symptoms that an eviction causes.
 *
 * @returns `null` if there is no eviction, several stores are evicted, or the eviction has lasted so long that it was
 *   probably left behind by mistake.
 */
export function findStoreBeingRestarted(state: TikvState): Target | null {
  const { scheduling, trends, stores } = state.health;
  const [id, ...others] = (scheduling.held.known && scheduling.held.value[EVICT_LEADER_SCHEDULER]) || [];
  const since = id === undefined ? undefined : trends.heldSince?.[id];
  if (others.length > 0 || since === undefined || getAgeMs(state, since) > MAX_EVICTION_MS) return null;
  return stores.find(({ pd }) => pd.known && pd.value?.id === id)?.name ?? null;
}

/**
 * Returns the versions of the stores and the PD leader if they differ because an upgrade is in progress or has stalled.
 */
export function describeMixedVersions({ health: { leadership, stores } }: TikvState): readonly string[] {
  const pd = normalizeVersions([leadership.known ? leadership.value.version : undefined]);
  const ofStores = normalizeVersions(stores.map((store) => (store.pd.known ? store.pd.value?.version : undefined)));
  return hasMixedVersions({ pd, stores: ofStores }) ? normalizeVersions([...pd, ...ofStores]).sort() : [];
}

const normalizeVersions = (reported: readonly (string | undefined)[]): string[] => [
  ...new Set(reported.flatMap((version) => (version ? [version.replace(/^v/, '')] : []))),
];

/** Schedulers that BR and TiDB Lightning pause together during a restore or import, and resume afterwards. */
const PAUSED_BY_IMPORTS = ['balance-leader-scheduler', 'balance-region-scheduler', 'balance-hot-region-scheduler'];

export const isLikelyImporting = ({ health: { scheduling } }: TikvState): boolean => {
  const { paused } = scheduling;
  return paused.known && PAUSED_BY_IMPORTS.every((name) => paused.value.includes(name));
};

export const IMPORT_PAUSE_NOTE = 'which is typical of a running BR restore or TiDB Lightning import';
