import type { HealthCheck } from '../../src/subject/protocol.js';
import { keepsKeys, persists, replicates, syncsOnce, takesWrites } from './invariants/data.js';
import { answers, answersQuick, hasPrimary, takesClients } from './invariants/nodes.js';
import { slotsCovered } from './invariants/slots.js';
import type { RedisState } from './picture.js';

/** Health checks for any Redis topology. */
export const INVARIANTS: readonly HealthCheck<RedisState>[] = [
  answers,
  hasPrimary,
  slotsCovered,
  takesWrites,
  takesClients,
  replicates,
  syncsOnce,
  keepsKeys,
  persists,
  answersQuick,
];
