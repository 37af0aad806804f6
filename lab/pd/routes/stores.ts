import {
  removeStoreLabel,
  setAllStoreLimits,
  setStoreLabels,
  setStoreLimit,
  setStoreWeight,
} from '../changes/store-settings.js';
import { removeStore, removeTombstones, setStoreState } from '../changes/store-state.js';
import { handleGetHotRegions, handleGetHotStores, handleGetHotspotBuckets } from '../responses/hotspot.js';
import { handleGetLimitScene, handleGetStoreLimits } from '../responses/store-limits.js';
import { handleGetLabels, handleGetStoresByLabel, handleGetStoresByState } from '../responses/store-lists.js';
import { handleGetStoreProgress } from '../responses/store-progress.js';
import { handleGetStore, handleGetStores } from '../responses/stores.js';
import { handleGetTrend } from '../responses/trend.js';
import { clusterRoute, clusterWriteRoute, type Route, V1 } from '../route.js';

/** Routes for reading stores and changing them manually. */
export const STORE_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/stores`, (view, request) => handleGetStores(view, request.query)),
  clusterRoute(`${V1}/stores/check`, (view, request) => handleGetStoresByState(view, request.query)),
  clusterRoute(`${V1}/stores/progress`, (view, request) => handleGetStoreProgress(view, request.query)),
  clusterRoute(`${V1}/stores/limit`, (view) => handleGetStoreLimits(view)),
  clusterRoute(`${V1}/stores/limit/scene`, () => handleGetLimitScene()),
  clusterRoute(`${V1}/store/([^/]+)`, (view, _request, [id = '']) => handleGetStore(view, id)),
  clusterWriteRoute('DELETE', `${V1}/store/([^/]+)`, (view, request, [id = '']) =>
    removeStore(view, id, request.query.has('force') ? 'by-force' : 'orderly'),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/state`, (view, request, [id = '']) =>
    setStoreState(view, id, request.query.get('state') ?? ''),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/label`, (view, request, [id = '']) =>
    setStoreLabels(view, id, request),
  ),
  clusterWriteRoute('DELETE', `${V1}/store/([^/]+)/label`, (view, request, [id = '']) =>
    removeStoreLabel(view, id, request),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/weight`, (view, request, [id = '']) =>
    setStoreWeight(view, id, request),
  ),
  clusterWriteRoute('POST', `${V1}/store/([^/]+)/limit`, (view, request, [id = '']) =>
    setStoreLimit(view, id, request),
  ),
  clusterWriteRoute('POST', `${V1}/stores/limit`, (view, request) => setAllStoreLimits(view, request)),
  clusterWriteRoute('DELETE', `${V1}/stores/remove-tombstone`, (view) => removeTombstones(view)),
  clusterRoute(`${V1}/labels`, (view) => handleGetLabels(view)),
  clusterRoute(`${V1}/labels/stores`, (view, request) => handleGetStoresByLabel(view, request.query)),
  clusterRoute(`${V1}/trend`, (view) => handleGetTrend(view)),
  clusterRoute(`${V1}/hotspot/regions/(read|write)`, (view, request, [kind]) =>
    handleGetHotRegions(view, { kind: kind === 'read' ? 'read' : 'write', query: request.query }),
  ),
  { ...clusterRoute(`${V1}/hotspot/stores`, (view) => handleGetHotStores(view)), need: 'nothing' },
  clusterRoute(`${V1}/hotspot/buckets`, () => handleGetHotspotBuckets()),
];
