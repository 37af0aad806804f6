import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { buildMembers } from '../../pd/members.js';
import { Pauses } from '../../pd/pauses.js';
import { RegionCache } from '../../pd/regions.js';
import type { RouteOutcome, RouteRequest } from '../../pd/route.js';
import { findRoute, serveLocally } from '../../pd/routes.js';
import { applyCommand, type Command, EMPTY_STATE, type PdState } from '../../pd/state.js';
import { StoreHeartbeats } from '../../pd/stores.js';
import type { PdView } from '../../pd/view.js';
import { buildRegionReport, buildStoreMeta } from './samples.js';

const MEMBERS = buildMembers(
  ['pd-0', 'pd-1', 'pd-2'].map((name, index) => ({
    name,
    peerUrl: `http://127.0.0.1:${index + 1}`,
    clientUrl: `http://127.0.0.1:${index + 11}`,
  })),
);

/** Returns the state of a cluster with `stores` serving stores. */
export function buildClusterState(stores: number): PdState {
  const region = { id: 2, startKey: '', endKey: '', epoch: { confVer: 1, version: 1 }, peers: [] };
  const metas = Array.from({ length: stores }, (_, index) => buildStoreMeta({ id: index + 1, nodeState: 'Serving' }));
  const commands: Command[] = [
    { kind: 'bootstrap', store: metas[0]!, region, atNs: '1000000000' },
    ...metas.map((store): Command => ({ kind: 'put-store', store })),
  ];
  return commands.reduce((state, command) => applyCommand(state, command).state, EMPTY_STATE);
}

/**
 * Returns the PD leader's view of a cluster built by `buildClusterState`, with one region on the first three stores.
 */
export function buildLeaderView(known: Partial<PdView> = {}): PdView {
  const [self] = MEMBERS;
  const regions = new RegionCache();
  regions.accept(buildRegionReport({ id: 2, range: ['', ''], version: 1 }));
  return {
    nowNs: 5_000_000_000n,
    times: PROFILES.real.cluster,
    self: self!,
    members: MEMBERS,
    raft: { isLeader: true, leader: self!, term: 1, commitIndex: 1, appliedIndex: 1, leaderChanges: 1 },
    leader: self!,
    isLeader: true,
    state: buildClusterState(4),
    knownClusterVersion: '0.0.0',
    heartbeats: new StoreHeartbeats(),
    regions,
    pauses: new Pauses(),
    schedule: { prepared: true, operators: [], records: [] },
    tsoMs: 0,
    regionHeartbeats: new Map(),
    process: { startedAt: 0, cpuSeconds: 0, residentBytes: 0, dataDir: '' },
    reachable: new Set(),
    ...known,
  };
}

/** Routes a request for a path under `/pd/api/v1` to the PD leader's handler, and returns the outcome. */
export function routeRequest(view: PdView, request: string, body?: unknown): RouteOutcome {
  const [method = '', path = ''] = request.split(' ');
  const url = new URL(`/pd/api/v1${path}`, 'http://pd');
  const routeInput: RouteRequest = {
    method,
    path: url.pathname,
    query: url.searchParams,
    body: body === undefined ? '' : typeof body === 'string' ? body : JSON.stringify(body),
  };
  return serveLocally(view, findRoute(routeInput), routeInput);
}
