import { instant } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import type { RedisState, Sentinel, Server, ServerInfo } from '../../../subjects/redis/state.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';

const AT = instant(Date.parse('2026-12-24T10:00:00Z'));
const seen = { at: AT, source: 'test' };
const ago = (seconds: number) => instant(Date.parse(AT) - seconds * 1_000);

export const RUNS: ProcessStatus = {
  state: 'running',
  stoppedByRequest: false,
  pid: 7,
  startedAt: ago(600),
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts: 1,
};
export const DIED: ProcessStatus = {
  ...RUNS,
  state: 'exited',
  pid: null,
  finishedAt: ago(60),
  exitCode: 137,
  signal: 'SIGKILL',
};

const COUNTS = {
  evictedKeys: 0,
  rejectedClients: 0,
  refused: { OOM: 0, MISCONF: 0, NOREPLICAS: 0, READONLY: 0 },
  fullSyncs: 0,
};

const infoOf = (role: ServerInfo['role']): ServerInfo => ({
  software: 'redis',
  version: '7.2.11',
  runId: role,
  role,
  isLoading: false,
  keys: 12,
  goodReplicas: null,
  primary: role === 'replica' ? { address: 'redis-0', isUp: true, isSyncing: false, silentS: 0, offset: 100 } : null,
  replicas: [],
  memory: { usedBytes: 1_000, maxBytes: 0, policy: 'noeviction' },
  clients: { connected: 3, max: 10_000 },
  persistence: { isAofOn: false, isRdbFailing: false, isAofFailing: false },
  counts: COUNTS,
});

/** Builds a healthy server without persistence. `redis-0` is the primary of `redis-1`. */
export const server = (name: 'redis-0' | 'redis-1', more: Partial<Server> = {}): Server => {
  const info = infoOf(name === 'redis-0' ? 'primary' : 'replica');
  return {
    name,
    address: name,
    set: 'redis-0',
    reach: known({ kind: 'answers', ms: 1, usualMs: 1 }, seen),
    info: known(info, seen),
    before: info,
    lately: COUNTS,
    settings: known({ save: '' }, seen),
    changes: [],
    witness: known(RUNS, seen),
    ...more,
  };
};

/** Builds a server that died `seconds` ago. */
export const dead = (name: 'redis-0' | 'redis-1', seconds: number): Server =>
  server(name, {
    reach: known({ kind: 'silent', why: 'connection refused', since: ago(seconds) }, seen),
    info: gap('connection refused', seen),
    witness: known(DIED, seen),
  });

/** A Sentinel that considers a primary down after 5 s. */
export const sentinel: Sentinel = {
  name: 'sentinel-0',
  address: 'sentinel-0',
  reach: known({ kind: 'answers', ms: 1, usualMs: 1 }, seen),
  watched: known(
    [
      {
        name: 'cache',
        set: 'redis-0',
        primary: 'redis-0',
        flags: ['master'],
        quorum: 1,
        others: 0,
        replicas: 1,
        downAfterMs: 5_000,
        failoverTimeoutMs: 60_000,
      },
    ],
    seen,
  ),
  witness: known(RUNS, seen),
};

export const picture = (servers: readonly Server[], sentinels: readonly Sentinel[] = []): RedisState => ({
  at: AT,
  profile: 'real',
  servers,
  sentinels,
  cluster: null,
});
