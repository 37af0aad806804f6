import { type HealthReport, type NodeObservation, toGauge } from '../../../src/subject/health-report.js';
import { findPod, isPlaceholder, isScaledToZero, listPods, listWorkloads } from './lookup.js';
import type { PodHealth, WithPods } from './state.js';

const OBSERVATIONS: Readonly<Record<PodHealth['kind'], NodeObservation>> = {
  ready: { condition: 'up' },
  starting: { condition: 'down', label: 'Starting' },
  'crash-loop': { condition: 'down', label: 'Crashing' },
  'out-of-memory': { condition: 'down', label: 'OOM killed' },
  image: { condition: 'down', label: 'No image' },
  unschedulable: { condition: 'down', label: 'Unschedulable' },
  stuck: { condition: 'down', label: 'Stuck' },
  ended: { condition: 'down', label: 'Ended' },
  'not-ready': { condition: 'failing', label: 'Not ready' },
};

export const PODS_HEALTH: HealthReport<WithPods> = {
  observeNode(state, name) {
    const pod = findPod(state, name)?.pod;
    if (!pod || isPlaceholder(pod)) return null;
    const { health, nodes } = pod;
    const isStale = 'isStale' in health && health.isStale;
    const seen = isStale ? ({ condition: 'unreachable' } as const) : OBSERVATIONS[health.kind];
    return nodes.length === 0 ? { ...seen, role: 'pod' } : seen;
  },
  findOutage(state) {
    if (isScaledToZero(state)) return { nodes: [], reason: 'the service is scaled to 0', isCertain: true };
    const services = listWorkloads(state).flatMap((workload) => workload.services ?? []);
    const isCutOff = services.length > 0 && services.every(({ problem }) => problem);
    // Clients may also reach the pods directly.
    return isCutOff ? { nodes: [], reason: 'no Service leads to the pods', isCertain: false } : null;
  },
  nouns: { pod: 'pod' },
  listGauges(state) {
    const containers = listPods(state).flatMap(({ pod }) => pod.containers);
    const restarts = containers.length > 0 ? containers.reduce((sum, one) => sum + one.restarts, 0) : null;
    return toGauge({ title: 'Container restarts', unit: '', checks: 'any' }, restarts);
  },
};
