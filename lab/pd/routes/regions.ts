import {
  CHECK_CLASS_PREDICATES,
  type CheckClass,
  handleGetRegionCheck,
  handleGetRegionHistogram,
} from '../responses/region-checks.js';
import {
  handleGetKeyspaceRegions,
  handleGetRangeHoles,
  handleGetRegionByKey,
  handleGetRegionSiblings,
  handleGetTopRegions,
  handleScanRegions,
} from '../responses/region-lists.js';
import {
  handleGetRegion,
  handleGetRegionCount,
  handleGetRegionStats,
  handleGetRegions,
  handleGetStoreRegions,
} from '../responses/regions.js';
import { clusterRoute, type Route, V1 } from '../route.js';

const CLASSES = Object.keys(CHECK_CLASS_PREDICATES).join('|');

/** Read-only routes for regions. */
export const REGION_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/regions`, (view) => handleGetRegions(view)),
  clusterRoute(`${V1}/regions/count`, (view) => handleGetRegionCount(view)),
  clusterRoute(`${V1}/region/id/([^/]+)`, (view, _request, [id = '']) => handleGetRegion(view, id)),
  clusterRoute(`${V1}/region/key/([^/]+)`, (view, _request, [key = '']) => handleGetRegionByKey(view, key)),
  clusterRoute(`${V1}/regions/key`, (view, request) => handleScanRegions(view, request.query)),
  clusterRoute(`${V1}/regions/store/([^/]+)`, (view, request, [id = '']) =>
    handleGetStoreRegions(view, id, request.query),
  ),
  clusterRoute(`${V1}/regions/keyspace/id/([^/]+)`, (view, _request, [id = '']) => handleGetKeyspaceRegions(view, id)),
  clusterRoute(`${V1}/regions/sibling/([^/]+)`, (view, _request, [id = '']) => handleGetRegionSiblings(view, id)),
  clusterRoute(`${V1}/regions/range-holes`, (view) => handleGetRangeHoles(view)),
  clusterRoute(`${V1}/regions/(writeflow|readflow|size|keys|confver|version)`, (view, request, [by = '']) =>
    handleGetTopRegions(view, { by, query: request.query }),
  ),
  clusterRoute(`${V1}/regions/check/(${CLASSES})`, (view, _request, [name]) =>
    handleGetRegionCheck(view, name as CheckClass),
  ),
  clusterRoute(`${V1}/regions/check/hist-(size|keys)`, (view, request, [of]) =>
    handleGetRegionHistogram(view, { of: of === 'size' ? 'size' : 'keys', query: request.query }),
  ),
  clusterRoute(`${V1}/stats/region`, (view, request) => handleGetRegionStats(view, request.query)),
];
