import type { HealthCheck } from '../../src/subject/health-check.js';
import {
  acceptsWritesCheck,
  evictionCheck,
  fullSyncLoopCheck,
  persistenceCheck,
  replicationCheck,
} from './checks/data.js';
import { acceptsClientsCheck, hasPrimaryCheck, latencyCheck, respondsCheck } from './checks/nodes.js';
import { slotsCoveredCheck } from './checks/slots.js';
import type { RedisState } from './state.js';

/** Health checks for any Redis topology. */
export const REDIS_HEALTH_CHECKS: readonly HealthCheck<RedisState>[] = [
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
