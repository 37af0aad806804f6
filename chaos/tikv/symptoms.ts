import type { Symptoms } from '../protocol.js';

const STORE_DOWN_CHECKS = ['store-reachable', 'store-up', 'store-serves'];
const STORE_DEGRADED_CHECKS = [
  ...STORE_DOWN_CHECKS,
  'clients-served',
  'peers-fast',
  'answers-quick',
  'store-not-slow',
  'leaders-fast',
];

export const SYMPTOMS: Symptoms = {
  'process-dead': { there: STORE_DOWN_CHECKS },
  'process-frozen': { there: STORE_DOWN_CHECKS },
  'crash-loop': { there: STORE_DOWN_CHECKS },
  'disk-full': { there: ['store-has-space'] },
  'pd-member-dead': { there: ['pd-members'] },
  'pd-quorum-lost': { anywhere: ['pd-quorum', 'pd-leader'] },
  'store-offline': { there: ['store-up'], anywhere: ['orders-as-shipped'] },
  'scheduling-stopped': { anywhere: ['orders-as-shipped'] },
  'foreign-scheduler': { anywhere: ['leaders-spread', 'orders-as-shipped'] },
  // A broken link affects both of its ends.
  'packet-filter': { there: STORE_DEGRADED_CHECKS, anywhere: ['peers-fast', 'regions-no-pending-peer'] },
  'slow-queue': { there: STORE_DEGRADED_CHECKS },
  'link-flapping': { there: STORE_DEGRADED_CHECKS },
  'cpu-starved': { there: STORE_DEGRADED_CHECKS },
};
