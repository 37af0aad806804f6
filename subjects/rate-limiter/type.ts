import type { KnownType } from '../../src/subject/type.js';
import type { LimiterPicture } from './picture.js';
import { WATCH } from './profiles.js';

/** The rate limiter of `lab/limiter`, as the core knows it. */
export const RATE_LIMITER_TYPE: KnownType = {
  name: 'rate-limiter',
  title: 'Rate limiter',
  watch: WATCH,
  knowledge: async () => (await import('./subject.js')).RATE_LIMITER,
  openRecorded: async (picture) => (await import('./open/recorded.js')).openRecorded(picture as LimiterPicture),
};
