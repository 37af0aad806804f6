import type { KnownType } from '../../src/subject/type.js';
import { WATCH_TIMINGS } from './profiles.js';
import type { LimiterState } from './state.js';

/** The service type for the rate limiter in `lab/limiter`. */
export const RATE_LIMITER_TYPE: KnownType = {
  name: 'rate-limiter',
  title: 'Rate limiter',
  watch: WATCH_TIMINGS,
  describe: async () => (await import('./subject.js')).RATE_LIMITER,
  openRecorded: async (state) => (await import('./open/recorded.js')).openRecorded(state as LimiterState),
};
