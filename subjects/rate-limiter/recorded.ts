import type { OpenSubject } from '../../src/subject/type.js';
import { buildEndpointMap, listNodeAddresses } from '../redis/open/names.js';
import { openRecording } from '../shared/open-subject.js';
import type { LimiterState } from './state.js';
import { RATE_LIMITER } from './subject.js';
export const openRecorded = (state: LimiterState): OpenSubject<LimiterState> =>
  openRecording(RATE_LIMITER, state, {
    ...Object.fromEntries(state.nodes.map(({ address }) => [address, 'limiter'])),
    ...buildEndpointMap(listNodeAddresses(state.redis)),
  });
