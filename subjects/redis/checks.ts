import type { HealthCheck } from '../../src/subject/health-check.js';
import { acceptsWritesCheck, evictionCheck, persistenceCheck } from './checks/data.js';
import { buildModeCheck } from './checks/failure-modes/failure-mode.js';
import { FAILURE_MODES } from './checks/failure-modes.js';
import { acceptsClientsCheck, hasPrimaryCheck, latencyCheck, respondsCheck } from './checks/nodes.js';
import { fullSyncLoopCheck, replicationCheck } from './checks/replication.js';
import { slotsCoveredCheck } from './checks/slots.js';
import type { RedisState } from './state.js';

/**
 * Health checks of the Redis servers themselves. Services that depend on Redis, such as the rate limiter, reuse them.
 */
export const SERVER_HEALTH_CHECKS: readonly HealthCheck<RedisState>[] = [
  respondsCheck,
  hasPrimaryCheck,
  slotsCoveredCheck,
  acceptsWritesCheck,
  acceptsClientsCheck,
  replicationCheck,
  fullSyncLoopCheck,
  evictionCheck,
  persistenceCheck,
  latencyCheck,
];

/** Health checks for any Redis topology. */
export const REDIS_HEALTH_CHECKS = [...SERVER_HEALTH_CHECKS, ...FAILURE_MODES.map(buildModeCheck)];
