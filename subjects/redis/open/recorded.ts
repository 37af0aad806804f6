import type { OpenSubject } from '../../../src/subject/type.js';
import { createServicesManager } from '../processes.js';
import type { RedisState } from '../state.js';
import { defineRedis, REDIS } from '../subject.js';
import { buildEndpointMap, listNodeAddresses } from './names.js';

/** Opens a recorded Redis state as if it were a live deployment, for `medic whatif`. */
export function openRecorded(state: RedisState): OpenSubject<RedisState> {
  const { units } = state;
  const silent = { status: null, body: '', failure: 'live queries are disabled in a what-if run', node: null };
  return {
    subject: units
      ? defineRedis(
          REDIS.name,
          createServicesManager(() => units),
        )
      : REDIS,
    observer: { observe: async () => state, http: async () => silent, close: async () => {} },
    hosts: new Map(),
    endpoints: () => buildEndpointMap(listNodeAddresses(state)),
  };
}
