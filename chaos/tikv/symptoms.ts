import type { Symptoms } from '../protocol.js';

const DOWN = ['store-reachable', 'store-up', 'store-serves'];
const HINDERED = [...DOWN, 'clients-served', 'peers-fast', 'answers-quick', 'store-not-slow', 'leaders-fast'];

export const SYMPTOMS: Symptoms = {
  'process-dead': { there: DOWN },
  'process-frozen': { there: DOWN },
  'crash-loop': { there: DOWN },
  'disk-full': { there: ['store-has-space'] },
  'pd-member-dead': { there: ['pd-members'] },
  'pd-quorum-lost': { anywhere: ['pd-quorum', 'pd-leader'] },
  'store-offline': { there: ['store-up'], anywhere: ['orders-as-shipped'] },
  'scheduling-stopped': { anywhere: ['orders-as-shipped'] },
  'foreign-scheduler': { anywhere: ['leaders-spread', 'orders-as-shipped'] },
  // A broken link affects both of its ends.
  'packet-filter': { there: HINDERED, anywhere: ['peers-fast', 'regions-no-pending-peer'] },
  'slow-queue': { there: HINDERED },
  'link-flapping': { there: HINDERED },
  'cpu-starved': { there: HINDERED },
};
