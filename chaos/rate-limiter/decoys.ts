import type { Decoys } from '../lab.js';

export const DECOYS: Decoys = {
  alike: [
    ['limiter_kill', 'limiter_pause'],
    ['redis_kill', 'redis_pause', 'slow_script'],
    ['redis_readonly', 'redis_maxmemory'],
    ['cache_broken', 'slow_script'],
    ['bad_deploy', 'clock_off'],
  ],
  passing: ['client_flood'],
};
