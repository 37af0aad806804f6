import { instant } from '../../../src/domain/ids.js';
import { known } from '../../../src/domain/monitor/reading.js';
import type { LimiterNode, LimiterState, NodeStatus, Tenant } from '../../../subjects/rate-limiter/state.js';
import type { RedisState, Server, ServerInfo } from '../../../subjects/redis/state.js';
import type { ProcessStatus } from '../../../subjects/shared/processes/status.js';

export const AT = instant(Date.parse('2026-12-24T10:00:00.000Z'));
const READING_META = { at: AT, source: 'test' };

export const RUNNING: ProcessStatus = {
  state: 'running',
  stoppedByRequest: false,
  pid: 7,
  startedAt: AT,
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts: 1,
};
export const DIED: ProcessStatus = { ...RUNNING, state: 'exited', pid: null, finishedAt: AT, exitCode: 137 };

const NODE_STATUS: NodeStatus = {
  revision: '0123456789abcdef',
  clockAheadMs: 3,
  lately: { allowed: 20, refused: 80, failed: 0, redisCalls: 22 },
  cache: { entries: 2, capacity: 64 },
  changedLimits: [],
};

/** Builds a responsive node. `statusOverrides` overrides fields of its status. */
export const node = (name: string, statusOverrides: Partial<NodeStatus> = {}): LimiterNode => ({
  name,
  address: `127.0.0.1:${name.at(-1)}`,
  isSpare: false,
  status: known({ ...NODE_STATUS, ...statusOverrides }, READING_META),
  witness: known(RUNNING, READING_META),
});

export const unresponsiveNode = (name: string, status: ProcessStatus): LimiterNode => ({
  ...node(name),
  status: known({ silent: 'connection refused' }, READING_META),
  witness: known(status, READING_META),
});

export const tenant = (key: string, troubles: Partial<Tenant> = {}): Tenant => ({
  key,
  calls: 10,
  failed: 0,
  over: 0,
  wronglyRefused: 0,
  ...troubles,
});

export const buildClientStats = (tenants: readonly Tenant[], p95Ms = 40): Pick<LimiterState, 'clients'> => ({
  clients: known({ tenants, p95Ms }, READING_META),
});

const INFO: ServerInfo = {
  software: 'redis',
  version: '7.2.11',
  runId: 'a',
  role: 'primary',
  isLoading: false,
  keys: 9,
  expiring: 9,
  primary: null,
  replicas: [],
  memory: { usedBytes: 1e6, maxBytes: 64e6, policy: 'noeviction' },
  clients: { connected: 9, max: 200 },
  persistence: { isAofOn: false, isRdbFailing: false, isAofFailing: false },
  counts: {
    evictedKeys: 0,
    rejectedClients: 0,
    fullSyncs: 1,
    refused: { OOM: 0, MISCONF: 0, NOREPLICAS: 0, READONLY: 0 },
  },
  goodReplicas: null,
};

export const server = (name: string, info: Partial<ServerInfo> = {}): Server => ({
  name,
  address: `127.0.0.1:637${name.at(-1)}`,
  set: 'redis-0',
  before: null,
  changes: [],
  reach: known({ kind: 'answers', ms: 1, usualMs: 1 }, READING_META),
  info: known({ ...INFO, ...info }, READING_META),
  recent: { ...INFO.counts, fullSyncs: 0 },
  settings: known({}, READING_META),
  witness: known(RUNNING, READING_META),
});

export const redis = (changes: Partial<RedisState> = {}): RedisState => ({
  at: AT,
  profile: 'fast',
  servers: [server('redis-0')],
  sentinels: [],
  cluster: null,
  ...changes,
});

/** Builds a healthy cluster state with `changes` applied. */
export const buildLimiterState = (changes: Partial<LimiterState> = {}): LimiterState => ({
  at: AT,
  profile: 'fast',
  redis: redis(),
  nodes: [
    ...['limiter-0', 'limiter-1', 'limiter-2'].map((name) => node(name)),
    { ...unresponsiveNode('limiter-3', { ...DIED, starts: 0, exitCode: null }), isSpare: true },
  ],
  ...buildClientStats([tenant('acme'), tenant('scraper')]),
  ...changes,
});
