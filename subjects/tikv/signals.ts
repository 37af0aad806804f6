import type { MetricSignal } from '../../src/subject/failure-mode.js';
import type { CauseName } from './causes.js';

/**
 * Prometheus metrics and alerts that serve as evidence for each cause. The metrics come from the node exporters that
 * TiUP installs. The alerts are TiDB's defaults, and the metric thresholds are taken from them.
 */
export const METRIC_SIGNALS: readonly (MetricSignal & { readonly cause: CauseName })[] = [
  {
    cause: 'disk-slow',
    query: buildDiskLatencyQuery('write'),
    above: 16,
    label: "disk write latency on the store's host, in ms:",
    refutes: true,
    alerts: ['NODE_disk_write_latency_more_than_16ms', 'NODE_disk_read_latency_more_than_32ms'],
  },
  {
    cause: 'cpu-starved',
    query: '1 - min(avg by (instance) (rate(node_cpu_seconds_total{mode="idle",instance=~"{{host}}:.*"}[1m])))',
    above: 0.9,
    label: "CPU utilization of the store's host (0 to 1):",
    alerts: ['NODE_cpu_used_more_than_80%'],
  },
];

function buildDiskLatencyQuery(kind: 'write' | 'read'): string {
  const buildDiskRate = (what: string) => `rate(node_disk_${what}_total{instance=~"{{host}}:.*"}[1m])`;
  return `1000 * max(${buildDiskRate(`${kind}_time_seconds`)} / (${buildDiskRate(`${kind}s_completed`)} > 1))`;
}
