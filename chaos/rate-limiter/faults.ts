import { none } from '../none.js';
import type { Fault } from '../protocol.js';
import { badDeploy } from './bad_deploy.js';
import { clientFlood, keysWithoutExpiry, slowScript } from './external-client-faults.js';
import { limiterKill, limiterPause, redisKill, redisPause } from './process-faults.js';
import { cacheBroken, clockOff, wrongLimit } from './service-faults.js';
import { redisMaxmemory, redisReadonly } from './setting-faults.js';

/** Faults for the rate limiter lab. The demo uses the first one. */
export const FAULTS: readonly Fault[] = [
  limiterKill as Fault,
  limiterPause as Fault,
  redisKill as Fault,
  redisPause as Fault,
  redisReadonly as Fault,
  redisMaxmemory as Fault,
  cacheBroken as Fault,
  wrongLimit as Fault,
  badDeploy as Fault,
  clockOff as Fault,
  slowScript as Fault,
  keysWithoutExpiry as Fault,
  clientFlood as Fault,
  none as Fault,
];
