import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { MissingSource } from '../../../src/subject/sources.js';
import { listIfMissing, listIfMissingOnNodes } from '../../shared/verdicts/missing-sources.js';
import type { TikvState, UnreachedStores } from '../state.js';

/** Lists the monitoring data sources, such as PD, that returned nothing. The most important come first. */
export function listMissingTikvSources({ health }: TikvState): readonly MissingSource[] {
  const { leadership, pd, stores, regions, scheduling, reads, probe } = health;
  const fromPd = leadership.known
    ? [
        ...listIfMissing("PD's store list", ...stores.map((store) => store.pd)),
        ...listIfMissing("PD's region count", regions.total),
        ...listIfMissing("PD's region health", regions.pendingPeer, regions.downPeer),
        ...listIfMissing("PD's scheduler settings", scheduling.schedulers, scheduling.paused, scheduling.limits),
      ]
    : listIfMissing('the PD API', leadership);
  return [
    ...fromPd,
    ...listIfMissingOnNodes('the client port', pd, ({ reach }) => reach),
    ...listIfMissingOnNodes('the status port', stores, ({ reach }) => reach),
    ...listIfMissingOnNodes('the gRPC port', stores, ({ clientPort }) => clientPort),
    ...listIfMissing('test reads', reads),
    ...listUnreadStores(reads && getValueOrNull(reads)?.lost, false),
    ...listUnreadStores(reads && getValueOrNull(reads)?.neverReached, true),
    ...listIfMissing('a client probe', probe),
  ];
}

function listUnreadStores(unreached: UnreachedStores | undefined, unavailable: boolean): MissingSource[] {
  if (!unreached) return [];
  const { stores, why } = unreached;
  return [
    { name: `test reads on ${stores.length > 1 ? `${stores.length} stores` : stores[0]}`, reason: why, unavailable },
  ];
}
