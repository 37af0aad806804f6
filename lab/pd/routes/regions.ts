import {
  CHECK_CLASS_PREDICATES,
  type CheckClass,
  handleGetRegionCheck,
  handleGetRegionHistogram,
} from '../answers/region-checks.js';
import {
  handleGetKeyspaceRegions,
  handleGetRangeHoles,
  handleGetRegionByKey,
  handleGetRegionSiblings,
  handleGetTopRegions,
  handleScanRegions,
} from '../answers/region-lists.js';
import {
  handleGetRegion,
  handleGetRegionCount,
  handleGetRegionStats,
  handleGetRegions,
  handleGetStoreRegions,
} from '../answers/regions.js';
import { clusterRoute, type Route, V1 } from '../route.js';

const CLASSES = Object.keys(CHECK_CLASS_PREDICATES).join('|');

/** Read-only routes for regions. */
export const REGION_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/regions`, (view) => handleGetRegions(view)),
  clusterRoute(`${V1}/regions/count`, (view) => handleGetRegionCount(view)),
  clusterRoute(`${V1}/region/id/([^/]+)`, (view, _ask, [id = '']) => handleGetRegion(view, id)),
  clusterRoute(`${V1}/region/key/([^/]+)`, (view, _ask, [key = '']) => handleGetRegionByKey(view, key)),
  clusterRoute(`${V1}/regions/key`, (view, ask) => handleScanRegions(view, ask.query)),
  clusterRoute(`${V1}/regions/store/([^/]+)`, (view, ask, [id = '']) => handleGetStoreRegions(view, id, ask.query)),
  clusterRoute(`${V1}/regions/keyspace/id/([^/]+)`, (view, _ask, [id = '']) => handleGetKeyspaceRegions(view, id)),
  clusterRoute(`${V1}/regions/sibling/([^/]+)`, (view, _ask, [id = '']) => handleGetRegionSiblings(view, id)),
  clusterRoute(`${V1}/regions/range-holes`, (view) => handleGetRangeHoles(view)),
  clusterRoute(`${V1}/regions/(writeflow|readflow|size|keys|confver|version)`, (view, ask, [by = '']) =>
    handleGetTopRegions(view, { by, query: ask.query }),
  ),
  clusterRoute(`${V1}/regions/check/(${CLASSES})`, (view, _ask, [name]) =>
    handleGetRegionCheck(view, name as CheckClass),
  ),
  clusterRoute(`${V1}/regions/check/hist-(size|keys)`, (view, ask, [of]) =>
    handleGetRegionHistogram(view, { of: of === 'size' ? 'size' : 'keys', query: ask.query }),
  ),
  clusterRoute(`${V1}/stats/region`, (view, ask) => handleGetRegionStats(view, ask.query)),
];
