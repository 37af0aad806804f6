import { instant } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import type { RedisState, Sentinel, Server, ServerInfo } from '../../../subjects/redis/state.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';

const AT = instant(Date.parse('2026-12-24T10:00:00Z'));
const READING_META = { at: AT, source: 'test' };
const secondsAgo = (seconds: number) => instant(Date.parse(AT) - seconds * 1_000);

export const RUNNING: ProcessStatus = {
  state: 'running',
  stoppedByRequest: false,
  pid: 7,
  startedAt: secondsAgo(600),
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts: 1,
};
export const DIED: ProcessStatus = {
  ...RUNNING,
  state: 'exited',
  pid: null,
  finishedAt: secondsAgo(60),
  exitCode: 137,
  signal: 'SIGKILL',
};

const COUNTS = {
  evictedKeys: 0,
  rejectedClients: 0,
  refused: { OOM: 0, MISCONF: 0, NOREPLICAS: 0, READONLY: 0 },
  fullSyncs: 0,
};

const buildServerInfo = (role: ServerInfo['role']): ServerInfo => ({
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
  const info = buildServerInfo(name === 'redis-0' ? 'primary' : 'replica');
  return {
    name,
    address: name,
    set: 'redis-0',
    reach: known({ kind: 'answers', ms: 1, usualMs: 1 }, READING_META),
    info: known(info, READING_META),
    before: info,
    recent: COUNTS,
    settings: known({ save: '' }, READING_META),
    changes: [],
    witness: known(RUNNING, READING_META),
    ...more,
  };
};

/** Builds a server that died `seconds` ago. */
export const deadServer = (name: 'redis-0' | 'redis-1', seconds: number): Server =>
  server(name, {
    reach: known({ kind: 'silent', why: 'connection refused', since: secondsAgo(seconds) }, READING_META),
    info: gap('connection refused', READING_META),
    witness: known(DIED, READING_META),
  });

/** A Sentinel that considers a primary down after 5 s. */
export const sentinel: Sentinel = {
  name: 'sentinel-0',
  address: 'sentinel-0',
  reach: known({ kind: 'answers', ms: 1, usualMs: 1 }, READING_META),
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
    READING_META,
  ),
  witness: known(RUNNING, READING_META),
};

export const buildRedisState = (servers: readonly Server[], sentinels: readonly Sentinel[] = []): RedisState => ({
  at: AT,
  profile: 'real',
  servers,
  sentinels,
  cluster: null,
});
