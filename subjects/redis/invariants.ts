import type { HealthCheck } from '../../src/subject/protocol.js';
import { evictionCheck, persistenceCheck, replicationCheck, fullSyncLoopCheck, acceptsWritesCheck } from './invariants/data.js';
import { respondsCheck, latencyCheck, hasPrimaryCheck, acceptsClientsCheck } from './invariants/nodes.js';
import { slotsCoveredCheck } from './invariants/slots.js';
import type { RedisState } from './picture.js';

/** Health checks for any Redis topology. */
export const INVARIANTS: readonly HealthCheck<RedisState>[] = [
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
