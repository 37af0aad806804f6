import { describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { planRequest, type Request } from '../../pd/forwarding.js';
import { buildMembers } from '../../pd/members.js';
import { Pauses } from '../../pd/pauses.js';
import { RegionCache } from '../../pd/regions.js';
import { json, jsonV2 } from '../../pd/responses/response.js';
import { NO_SCHEDULE } from '../../pd/schedule/schedule-view.js';
import { EMPTY_STATE } from '../../pd/state.js';
import { StoreHeartbeats } from '../../pd/stores.js';
import type { PdView } from '../../pd/view.js';

const [self, other] = buildMembers([
  { name: 'pd-0', peerUrl: 'http://127.0.0.1:1', clientUrl: 'http://127.0.0.1:2' },
  { name: 'pd-1', peerUrl: 'http://127.0.0.1:3', clientUrl: 'http://127.0.0.1:4' },
]) as [PdView['self'], PdView['self']];

const follower: PdView = {
  nowNs: 0n,
  times: PROFILES.real.cluster,
  self,
  members: [self, other],
  raft: { isLeader: false, leader: null, term: 1, commitIndex: 1, appliedIndex: 1, leaderChanges: 1 },
  leader: other,
  isLeader: false,
  state: EMPTY_STATE,
  knownClusterVersion: '0.0.0',
  heartbeats: new StoreHeartbeats(),
  regions: new RegionCache(),
  pauses: new Pauses(),
  schedule: NO_SCHEDULE,
  tsoMs: 0,
  regionHeartbeats: new Map(),
  process: { startedAt: 0, cpuSeconds: 0, residentBytes: 0, dataDir: '' },
  reachable: new Set(),
};
const leaderless: PdView = { ...follower, leader: null };

function get(path: string, headers: Request['headers'] = {}): Request {
  return { method: 'GET', path, query: new URLSearchParams(), headers };
}

describe('a member that is not the leader', () => {
  it.each(['/pd/api/v1/members', '/pd/api/v1/stores', '/pd/api/v1/nosuch', '/pd/health', '/pd/ping'])(
    'forwards %s to the leader that it knows',
    (path) => expect(planRequest(follower, 'started', get(path))).toEqual({ kind: 'forward', to: other }),
  );

  it.each([
    '/pd/api/v1/status',
    '/pd/api/v1/health',
    '/pd/api/v1/ping',
    '/pd/api/v2/ready',
    '/metrics',
    '/health',
    '/nosuch',
  ])('serves %s locally', (path) => expect(planRequest(leaderless, 'started', get(path)).kind).toBe('serve'));

  it('waits for a leader if it knows none, but fails immediately in the v2 API', () => {
    expect(planRequest(leaderless, 'started', get('/pd/api/v1/stores'))).toEqual({ kind: 'wait-for-leader' });
    expect(planRequest(leaderless, 'started', get('/pd/api/v2/keyspaces'))).toEqual({
      kind: 'answer',
      answer: jsonV2('[PD:server:ErrLeaderNil]leader is nil', 503),
    });
  });

  it('refuses to forward twice', () => {
    const planned = planRequest(follower, 'started', get('/pd/api/v1/stores', { 'pd-redirector': 'pd-9' }));
    expect(planned).toMatchObject({
      kind: 'answer',
      answer: { status: 500, body: '[PD:apiutil:ErrRedirectToNotLeader]redirect to not leader\n' },
    });
  });

  it('serves a request locally if the caller allows follower handling', () => {
    expect(
      planRequest(follower, 'started', get('/pd/api/v1/leader', { 'pd-allow-follower-handle': 'true' })).kind,
    ).toBe('serve');
  });

  it('needs the leader for its config', () => {
    expect(planRequest(follower, 'started', get('/pd/api/v1/config'))).toEqual({ kind: 'ask-config', from: other });
    expect(planRequest(leaderless, 'started', get('/pd/api/v1/config'))).toEqual({
      kind: 'answer',
      answer: json('[PD:server:ErrLeaderNil]leader is nil', 500),
    });
  });

  it('responds "server not started" until it has the group state, except on local endpoints', () => {
    expect(planRequest(follower, 'starting', get('/pd/api/v1/leader'))).toMatchObject({
      answer: { status: 500, body: '[PD:server:ErrServerNotStarted]server not started\n' },
    });
    expect(planRequest(follower, 'starting', get('/pd/api/v1/health')).kind).toBe('serve');
  });
});
