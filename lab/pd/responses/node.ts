import { BUILD } from '../build.js';
import type { PdView } from '../view.js';
import { json, jsonV2, type PdResponse, plainError, text } from './response.js';

/** Handles `GET /status`. Returns the build and the start time. */
export function handleGetStatus(view: PdView): PdResponse {
  return json({
    build_ts: BUILD.builtAt,
    version: BUILD.version,
    git_hash: BUILD.gitHash,
    start_timestamp: Math.floor(view.process.startedAt),
  });
}

/** Handles `GET /version`. Leaves the build time and Git hash empty; `GET /status` reports them. */
export function handleGetVersion(): PdResponse {
  return json({ version: BUILD.version, build_time: '', hash: '', branch: '' });
}

/** Handles `GET /pd/api/v2/ready`. A leader is ready once it has loaded its regions. Followers are always ready. */
export function handleGetReady(view: PdView, options: { readonly verbose: boolean }): PdResponse {
  const loaded = !view.isLeader || view.state.bootstrappedAtNs !== null;
  const answer = jsonV2({ region_loaded: loaded }, loaded ? 200 : 500);
  return options.verbose ? answer : { status: answer.status, body: '' };
}

/** Handles etcd's `/version`. */
export function handleGetEtcdVersion(): PdResponse {
  return {
    status: 200,
    contentType: 'application/json',
    body: JSON.stringify({ etcdserver: BUILD.etcdServer, etcdcluster: BUILD.etcdCluster }),
  };
}

/** etcd's `/health` response after a successful linearizable read. */
export const ETCD_HEALTHY = text(JSON.stringify({ health: 'true', reason: '' }));

/** etcd's `/health` response when there is no Raft leader. */
export const ETCD_NO_LEADER: PdResponse = plainError(
  503,
  JSON.stringify({ health: 'false', reason: 'RAFT NO LEADER' }),
);

/** etcd's `/livez` and `/readyz` response. */
export const ETCD_OK = plainError(200, 'ok');

/** Response to `/dashboard/` from a build without the dashboard. */
export const DASHBOARD = text('Dashboard is not built.\n');
