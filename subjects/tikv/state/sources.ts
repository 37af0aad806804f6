import type { MissingSource } from '../../../src/subject/sources.js';
import { listIfMissing, listIfMissingOnNodes } from '../../shared/verdicts/missing-sources.js';
import type { TikvState } from '../state.js';

/** Lists the monitoring data sources, such as PD, that returned nothing. The most important come first. */
export function listMissingTikvSources({ health }: TikvState): readonly MissingSource[] {
  const { leadership, pd, stores, regions, scheduling, probe } = health;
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
    ...listIfMissing('a client probe', probe),
  ];
}
