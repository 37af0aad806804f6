import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { FailureMode } from '../../src/subject/failure-mode.js';
import type { InnerService } from '../../src/subject/lift.js';
import type { RedisState } from '../redis/state.js';
import { REDIS } from '../redis/subject.js';
import { listRespondingNodes } from './state/lookup.js';
import type { LimiterState } from './state.js';

export type LimiterMode = FailureMode<LimiterState>;

export const COUNTER_STORE: InnerService<LimiterState, RedisState> = { service: REDIS, select: ({ redis }) => redis };

/** Asks each responding node for its status, which includes its clock, its cache and its recent decisions. */
export const listStatusQueries = (state: LimiterState): readonly HttpCall[] =>
  listRespondingNodes(state).map(({ name }) => ({
    kind: 'http',
    api: 'limiter',
    node: name,
    method: 'GET',
    path: '/status',
  }));

/** Describes the share of calls that reach Redis, for example `97% of calls go to Redis`. */
export function describeRedisLoad(state: LimiterState): string {
  const all = listRespondingNodes(state).map(({ nodeStatus }) => nodeStatus.lately);
  const calls = all.reduce((sum, { allowed, refused, failed }) => sum + allowed + refused + failed, 0);
  const redisCalls = all.reduce((sum, counters) => sum + counters.redisCalls, 0);
  return `${Math.min(100, Math.round((100 * redisCalls) / Math.max(1, calls)))}% of calls go to Redis`;
}
