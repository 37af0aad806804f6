import type { MissingSource } from '../../../src/subject/protocol.js';
import { missingOnNodes, missingSource } from '../../shared/verdicts/missing-sources.js';
import type { TikvState } from '../picture.js';

/** Lists the sources of a TiKV cluster that gave no data, the most important first. */
export function listMissingTikvSources({ vitals }: TikvState): readonly MissingSource[] {
  const { leadership, pd, stores, regions, scheduling, probe } = vitals;
  const fromPd = leadership.known
    ? [
        ...missingSource("PD's store list", ...stores.map((store) => store.pd)),
        ...missingSource("PD's region count", regions.total),
        ...missingSource("PD's region health", regions.pendingPeer, regions.downPeer),
        ...missingSource("PD's scheduler settings", scheduling.schedulers, scheduling.paused, scheduling.limits),
      ]
    : missingSource('the PD API', leadership);
  return [
    ...fromPd,
    ...missingOnNodes('the client port', pd, ({ reach }) => reach),
    ...missingOnNodes('the status port', stores, ({ reach }) => reach),
    ...missingOnNodes('the gRPC port', stores, ({ clientPort }) => clientPort),
    ...missingSource('a client probe', probe),
  ];
}
