import type { OpenSubject } from '../../../src/subject/type.js';
import { createFleetRedis } from '../fleet.js';
import type { RedisState } from '../picture.js';
import { REDIS } from '../subject.js';
import { listNodeAddresses, buildEndpointMap } from './names.js';

/** Opens a Redis subject backed by a single recorded cluster state. */
export function openRecorded(picture: RedisState): OpenSubject<RedisState> {
  const { units } = picture;
  const silent = { status: null, body: '', failure: 'nothing is asked in a what-if', node: null };
  return {
    subject: units ? createFleetRedis({ name: REDIS.name, units: () => units }) : REDIS,
    eyes: { observe: async () => picture, http: async () => silent, close: async () => {} },
    hosts: new Map(),
    endpoints: () => buildEndpointMap(listNodeAddresses(picture)),
  };
}
