import { handleGetHotRegions, handleGetHotStores, handleGetHotspotBuckets } from '../answers/hotspot.js';
import { handleGetLimitScene, handleGetStoreLimits } from '../answers/store-limits.js';
import { handleGetLabels, handleGetStoresByLabel, handleGetStoresByState } from '../answers/store-lists.js';
import { handleGetStoreProgress } from '../answers/store-progress.js';
import { handleGetStore, handleGetStores } from '../answers/stores.js';
import { handleGetTrend } from '../answers/trend.js';
import {
  removeStoreLabel,
  setAllStoreLimits,
  setStoreLabels,
  setStoreLimit,
  setStoreWeight,
} from '../changes/store-settings.js';
import { removeStore, removeTombstones, setStoreState } from '../changes/store-state.js';
import { clusterRoute, clusterWriteRoute, type Route, V1 } from '../route.js';

/** Routes for reading stores and changing them manually. */
export const STORE_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/stores`, (view, ask) => handleGetStores(view, ask.query)),
  clusterRoute(`${V1}/stores/check`, (view, ask) => handleGetStoresByState(view, ask.query)),
  clusterRoute(`${V1}/stores/progress`, (view, ask) => handleGetStoreProgress(view, ask.query)),
  clusterRoute(`${V1}/stores/limit`, (view) => handleGetStoreLimits(view)),
  clusterRoute(`${V1}/stores/limit/scene`, () => handleGetLimitScene()),
  clusterRoute(`${V1}/store/([^/]+)`, (view, _ask, [id = '']) => handleGetStore(view, id)),
  clusterWriteRoute('DELETE', `${V1}/store/([^/]+)`, (view, ask, [id = '']) =>
    removeStore(view, id, ask.query.has('force') ? 'by-force' : 'orderly'),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/state`, (view, ask, [id = '']) =>
    setStoreState(view, id, ask.query.get('state') ?? ''),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/label`, (view, ask, [id = '']) => setStoreLabels(view, id, ask)),
  clusterWriteRoute('DELETE', `${V1}/store/([^/]+)/label`, (view, ask, [id = '']) => removeStoreLabel(view, id, ask)),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/weight`, (view, ask, [id = '']) => setStoreWeight(view, id, ask)),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/limit`, (view, ask, [id = '']) => setStoreLimit(view, id, ask)),
  clusterWriteRoute('POST', `${V1}/stores/limit`, (view, ask) => setAllStoreLimits(view, ask)),
  clusterWriteRoute('DELETE', `${V1}/stores/remove-tombstone`, (view) => removeTombstones(view)),
  clusterRoute(`${V1}/labels`, (view) => handleGetLabels(view)),
  clusterRoute(`${V1}/labels/stores`, (view, ask) => handleGetStoresByLabel(view, ask.query)),
  clusterRoute(`${V1}/trend`, (view) => handleGetTrend(view)),
  clusterRoute(`${V1}/hotspot/regions/(read|write)`, (view, ask, [kind]) =>
    handleGetHotRegions(view, { kind: kind === 'read' ? 'read' : 'write', query: ask.query }),
  ),
  { ...clusterRoute(`${V1}/hotspot/stores`, (view) => handleGetHotStores(view)), need: 'nothing' },
  clusterRoute(`${V1}/hotspot/buckets`, () => handleGetHotspotBuckets()),
];
