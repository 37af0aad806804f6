import type { OpenSubject } from '../../../src/subject/type.js';
import type { LimiterState } from '../state.js';
import { RATE_LIMITER } from '../subject.js';

/** Opens a recorded rate limiter state as if it were a live service, for `medic whatif`. */
export function openRecorded(state: LimiterState): OpenSubject<LimiterState> {
  const silent = { status: null, body: '', failure: 'live queries are disabled in a what-if run', node: null };
  const { nodes, redis } = state;
  const addresses = [...redis.servers, ...redis.sentinels].map(({ address }) => [address, 'redis']);
  return {
    subject: RATE_LIMITER,
    observer: { observe: async () => state, http: async () => silent, close: async () => {} },
    hosts: new Map(),
    endpoints: () => Object.fromEntries([...nodes.map(({ address }) => [address, 'limiter']), ...addresses]),
  };
}
