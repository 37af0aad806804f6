import {
  dropCachedRegion,
  NO_METRIC_STORAGE,
  removeFailedStores,
  removeSafePoint,
  resetTimestamp,
  setLogLevel,
} from '../changes/admin.js';
import {
  handleGetAffinityGroups,
  handleGetCluster,
  handleGetClusterStatus,
  handleGetGcSafePoint,
  handleGetKeyspace,
  handleGetKeyspaces,
  handleGetMinResolvedTs,
  handleGetReplicationMode,
  NO_KEYSPACE_GROUPS,
  NO_MICRO_SERVICES,
  NO_RECOVERY,
  NOT_RECOVERING,
  SERVICE_MIDDLEWARE,
} from '../responses/cluster.js';
import { clusterRoute, clusterWriteRoute, leaderRoute, leaderWriteRoute, type Route, V1, V2 } from '../route.js';

/** Cluster-wide routes. */
export const CLUSTER_ROUTES: readonly Route[] = [
  leaderRoute(`${V1}/cluster`, (view) => handleGetCluster(view)),
  leaderRoute(`${V1}/cluster/status`, (view) => handleGetClusterStatus(view)),
  clusterRoute(`${V1}/replication_mode/status`, () => handleGetReplicationMode()),
  clusterRoute(`${V1}/min-resolved-ts`, (view, request) => handleGetMinResolvedTs(view, request.query)),
  clusterRoute(`${V1}/min-resolved-ts/\\d+`, (view) => handleGetMinResolvedTs(view, new URLSearchParams())),
  leaderRoute(`${V1}/gc/safepoint`, () => handleGetGcSafePoint()),
  leaderWriteRoute('DELETE', `${V1}/gc/safepoint/[^/]+`, () => removeSafePoint()),
  leaderRoute(`${V1}/metric/query`, () => NO_METRIC_STORAGE),
  leaderRoute(`${V1}/service-middleware/config`, () => SERVICE_MIDDLEWARE),
  clusterRoute(`${V1}/admin/unsafe/remove-failed-stores/show`, () => NO_RECOVERY),
  { ...leaderWriteRoute('POST', `${V1}/admin/log`, (_view, request) => setLogLevel(request)), scope: 'own' },
  clusterWriteRoute('DELETE', `${V1}/admin/cache/region/([^/]+)`, (_view, _request, [id = '']) => dropCachedRegion(id)),
  clusterWriteRoute('POST', `${V1}/admin/unsafe/remove-failed-stores`, (view, request) =>
    removeFailedStores(view, request),
  ),
  leaderWriteRoute('POST', `${V1}/admin/reset-ts`, (view, request) => resetTimestamp(view, request)),
  leaderRoute(`${V1}/admin/cluster/markers/snapshot-recovering`, () => NOT_RECOVERING),
  clusterRoute(`${V2}/keyspaces`, (view) => handleGetKeyspaces(view)),
  clusterRoute(`${V2}/keyspaces/([^/]+)`, (view, _request, [name = '']) => handleGetKeyspace(view, name)),
  clusterRoute(`${V2}/affinity-groups`, () => handleGetAffinityGroups()),
  leaderRoute(`${V2}/tso/keyspace-groups`, () => NO_KEYSPACE_GROUPS),
  leaderRoute(`${V2}/ms/members/[^/]+`, () => NO_MICRO_SERVICES),
];
