import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import type { HostView } from '../../shared/host-diagnostics/view.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { PD_MEMBERS, STORES } from '../diagnosis/nodes.js';
import { MIN_FREE_VOLUME_RATIO, PROGRAMS } from '../processes.js';
import { buildStoreQuery, getPdStoreId } from '../services.js';
import { getFreeRatio, getMinFreeRatio } from '../state/free-space.js';
import { findPdMember, findPdStore, findStore, getTimings } from '../state/lookup.js';
import type { TikvState } from '../state.js';

export const HOST_VIEW: HostView<TikvState> = {
  find(state, node) {
    const status = STORES.find(state, node) ?? PD_MEMBERS.find(state, node);
    const port = findStore(state, node)?.clientPort;
    return status && port?.known && port.value.kind !== 'open' ? { ...status, contact: 'silent' } : status;
  },
  checkServing: (state, node) => (findPdMember(state, node) ? PD_MEMBERS : STORES).checkServing(state, node),
  programs: PROGRAMS,
  network: {
    explains: ['store-failing'],
    lookalikes: ['link-loss', 'peer-link-loss', 'link-slow', 'cpu-starved', 'grpc-paused'],
    getTimeoutMs: (state) => getTimings(state).disconnectedMs,
  },
  disk: {
    explains: ['full-disk'],
    advice: 'Adding a store also frees space. Never delete SST files or Raft logs.',
    minFreeRatio: MIN_FREE_VOLUME_RATIO,
    rulesOutData: true,
    reported: { listQueries: (state, store) => [buildStoreQuery(getPdStoreId(state, store))], hasSpace },
  },
};

function hasSpace(state: TikvState, name: Target): CheckVerdict {
  const store = findPdStore(state, name);
  const ratio = store && getFreeRatio(store);
  if (!store || ratio === null) return unknown(`PD does not report how much disk space is free on ${name}`);
  const message = `${name} has ${store.available} of ${store.capacity} free`;
  return ratio >= getMinFreeRatio(state) ? yes(message) : no(message);
}
