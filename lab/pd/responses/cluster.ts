import { formatGoTime } from '../go-format.js';
import { getMaxReplicas } from '../settings.js';
import type { PdView } from '../view.js';
import { json, jsonV2, type PdResponse } from './response.js';

/** Go's zero time, used for a cluster that has not been bootstrapped. */
const GO_ZERO_TIME = '0001-01-01T00:00:00Z';

/** `GET /cluster` */
export function handleGetCluster({ state }: PdView): PdResponse {
  return json({ id: BigInt(state.clusterId ?? '0'), max_peer_count: getMaxReplicas(state) });
}

/**
 * Handles `GET /cluster/status`. The cluster is initialized once its first region has split or has all its replicas.
 */
export function handleGetClusterStatus(view: PdView): PdResponse {
  const { bootstrappedAtNs } = view.state;
  return json({
    raft_bootstrap_time: bootstrappedAtNs === null ? GO_ZERO_TIME : formatGoTime(BigInt(bootstrappedAtNs)),
    is_initialized: bootstrappedAtNs !== null && isInitialized(view),
    replication_status: '',
  });
}

/** `GET /replication_mode/status` */
export function handleGetReplicationMode(): PdResponse {
  return json({ mode: 'majority', 'dr-auto-sync': { label_key: '', state: '', acid_consistent: false } });
}

/**
 * Handles `GET /min-resolved-ts[?scope=cluster]`. Always returns 0, because the lab's stores report no resolved
 * timestamp.
 */
export function handleGetMinResolvedTs({ state }: PdView, query: URLSearchParams): PdResponse {
  const scope = query.get('scope') ?? '';
  const ids = scope === 'cluster' ? Object.keys(state.stores) : scope.split(',').filter((id) => id !== '');
  return json({
    is_real_time: true,
    min_resolved_ts: 0,
    persist_interval: '1s',
    stores_min_resolved_ts: scope === '' ? null : Object.fromEntries(ids.map((id) => [id, 0])),
  });
}

/** Handles `GET /gc/safepoint`. In the simulator, no service has a garbage collection safe point. */
export function handleGetGcSafePoint(): PdResponse {
  return json({ service_gc_safe_points: [], gc_safe_point: 0 });
}

/** Handles `GET /pd/api/v2/keyspaces`. Lists only the default keyspace that PD creates. */
export function handleGetKeyspaces(view: PdView): PdResponse {
  return jsonV2({ keyspaces: [buildDefaultKeyspace(view)], next_page_token: '' });
}

/** `GET /pd/api/v2/keyspaces/{name}` */
export function handleGetKeyspace(view: PdView, name: string): PdResponse {
  return name === 'DEFAULT' ? jsonV2(buildDefaultKeyspace(view)) : jsonV2('keyspace does not exist', 500);
}

/** `GET /pd/api/v2/affinity-groups` */
export function handleGetAffinityGroups(): PdResponse {
  return jsonV2({ affinity_groups: {} });
}

/** `GET /service-middleware/config` */
export const SERVICE_MIDDLEWARE = json({
  audit: { 'enable-audit': 'true' },
  'rate-limit': { 'enable-rate-limit': 'true', 'limiter-config': {} },
  'grpc-rate-limit': { 'enable-grpc-rate-limit': 'true', 'grpc-limiter-config': {} },
});

/** `GET /admin/unsafe/remove-failed-stores/show` */
export const NO_RECOVERY = json([{ info: 'No on-going recovery.' }]);

/** `GET /admin/cluster/markers/snapshot-recovering` */
export const NOT_RECOVERING = json({ marked: false });

/** Response to `GET /pd/api/v2/tso/keyspace-groups` from a PD that serves timestamps itself. */
export const NO_KEYSPACE_GROUPS = jsonV2('keyspace group manager is not initialized', 500);

/** Response to `GET /pd/api/v2/ms/members/{service}` from a single-process PD. */
export const NO_MICRO_SERVICES = jsonV2('not support micro service', 404);

function isInitialized({ regions, state }: PdView): boolean {
  const [first] = regions.all();
  const voters = first?.region.peers.filter(({ role }) => role === 'Voter').length ?? 0;
  return regions.size > 1 || voters >= getMaxReplicas(state);
}

function buildDefaultKeyspace({ state }: PdView): object {
  const bornAt = Number(BigInt(state.bootstrappedAtNs ?? '0') / 1_000_000_000n);
  return { id: 0, name: 'DEFAULT', state: 'ENABLED', created_at: bornAt, state_changed_at: bornAt };
}
