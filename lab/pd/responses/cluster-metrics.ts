import { buildGaugeByType, type MetricFamily, type Sample } from '../metrics-text.js';
import type { NodeState, StoreMeta } from '../model.js';
import { computeRegionScore } from '../region-score.js';
import { getHeartbeatTimeouts, getMaxReplicas, getSectionSettings } from '../settings.js';
import { getStoreStateName } from '../stores.js';
import { computeStoreTotals } from '../totals.js';
import type { PdView } from '../view.js';
import { CHECK_CLASS_PREDICATES, type CheckClass } from './region-checks.js';
import { listRunningSchedulers } from './schedulers.js';
import { getStoreLimits } from './store-limits.js';

/**
 * How long a store must miss heartbeats to count in the `store_unhealth_count` metric, as a multiple of the disconnect
 * timeout. PD hard-codes 10 minutes, which is 30 times its 20-second timeout.
 */
const UNHEALTHY_TIMEOUT_FACTOR = 30;
/** Free-space ratio below which a store counts as low on space. Matches PD's `low-space-ratio` of 0.8. */
const LOW_SPACE_FREE_RATIO = 0.2;
const SLOW_SCORE = 80;

/**
 * Returns the metric families for stores, regions, settings and schedulers. A follower exports only
 * `pd_scheduling_allowance_status` and the region gauges, and its region gauges are 0.
 */
export function buildClusterMetrics(view: PdView): MetricFamily[] {
  const serves = view.isLeader && view.state.bootstrappedAtNs !== null;
  if (!serves) return [buildRegionStatusMetric(() => 0), buildAllowanceMetric(view)];
  const stores = Object.values(view.state.stores);
  return [
    buildRegionStatusMetric(
      (name) => view.regions.all().filter((report) => CHECK_CLASS_PREDICATES[name](report, view.state)).length,
    ),
    buildAllowanceMetric(view),
    {
      name: 'pd_cluster_status',
      type: 'gauge',
      help: 'Status of the cluster.',
      samples: stores.flatMap((store) => buildClusterStatusSamples(view, store)),
    },
    {
      name: 'pd_scheduler_store_status',
      type: 'gauge',
      help: 'Store status for schedule',
      samples: stores.flatMap((store) => buildStoreStatusSamples(view, store)),
    },
    buildStoreLimitMetric(view),
    buildRegionHeartbeatMetric(view, stores),
    buildConfigStatusMetric(view),
    buildSchedulerStatusMetric(view),
    {
      name: 'pd_cluster_health_status',
      type: 'gauge',
      help: 'Status of the cluster.',
      samples: view.members.map(({ name }) => ({ labels: { name }, value: Number(view.reachable.has(name)) })),
    },
  ];
}

function buildRegionStatusMetric(count: (name: CheckClass) => number): MetricFamily {
  return buildGaugeByType('pd_regions_status', 'Status of the regions.', {
    'down-peer-region-count': count('down-peer'),
    'empty-region-count': count('empty-region'),
    'miss-peer-region-count': count('miss-peer'),
    'pending-peer-region-count': count('pending-peer'),
    'extra-peer-region-count': count('extra-peer'),
    'learner-peer-region-count': count('learner-peer'),
  });
}

function buildAllowanceMetric(view: PdView): MetricFamily {
  return {
    name: 'pd_scheduling_allowance_status',
    type: 'gauge',
    help: 'Status of the scheduling allowance.',
    samples: [
      {
        labels: { kind: 'halt-scheduling' },
        value: Number(getSectionSettings(view, 'schedule')['halt-scheduling'] === 'true'),
      },
    ],
  };
}

function buildClusterStatusSamples(view: PdView, store: StoreMeta): Sample[] {
  const silentNs = view.nowNs - view.heartbeats.lastHeartbeatNs(store);
  const name = getStoreStateName(store, getHeartbeatTimeouts(view), silentNs);
  const stats = view.heartbeats.stats(store.id);
  const totals = computeStoreTotals(view.regions, store.id);
  const unhealthyNs = BigInt(view.times.disconnectedMs * UNHEALTHY_TIMEOUT_FACTOR) * 1_000_000n;
  const lives = (state: NodeState) => Number(store.nodeState === state);
  const values: Record<string, number> = {
    leader_count: totals.leaderCount,
    learner_count: totals.learnerCount,
    region_count: totals.regionCount,
    storage_capacity: stats?.capacity ?? 0,
    storage_size: stats?.usedSize ?? 0,
    store_disconnected_count: Number(name === 'Disconnected'),
    store_down_count: Number(name === 'Down'),
    store_low_space_count: Number(stats !== undefined && stats.available < stats.capacity * LOW_SPACE_FREE_RATIO),
    store_offline_count: Number(name === 'Offline'),
    store_preparing_count: lives('Preparing'),
    store_removed_count: lives('Removed'),
    store_removing_count: lives('Removing'),
    store_serving_count: lives('Serving'),
    store_slow_count: Number((stats?.slowScore ?? 0) >= SLOW_SCORE),
    store_tombstone_count: Number(name === 'Tombstone'),
    store_unhealth_count: Number(store.state === 'Up' && silentNs > unhealthyNs),
    store_up_count: Number(name === 'Up'),
  };
  return Object.entries(values).map(([type, value]) => ({
    labels: { engine: 'tikv', store: String(store.id), type },
    value,
  }));
}

function buildStoreStatusSamples(view: PdView, store: StoreMeta): Sample[] {
  const stats = view.heartbeats.stats(store.id);
  const totals = computeStoreTotals(view.regions, store.id);
  const [capacity, available] = [stats?.capacity ?? 0, stats?.available ?? 0];
  const values: Record<string, number> = {
    leader_count: totals.leaderCount,
    leader_score: totals.leaderCount,
    leader_size: totals.leaderSize,
    learner_count: totals.learnerCount,
    region_count: totals.regionCount,
    region_score: computeRegionScore({ capacity, available, regionSize: totals.regionSize }),
    region_size: totals.regionSize,
    store_available: available,
    store_capacity: capacity,
    store_used: stats?.usedSize ?? 0,
  };
  return Object.entries(values).map(([type, value]) => ({
    labels: { address: store.address, store: String(store.id), type },
    value,
  }));
}

function buildStoreLimitMetric(view: PdView): MetricFamily {
  return {
    name: 'pd_cluster_store_limit',
    type: 'gauge',
    help: 'Status of the store limit.',
    samples: Object.entries(getStoreLimits(view)).flatMap(([store, limit]) =>
      Object.entries(limit).map(([type, value]) => ({ labels: { store, type }, value })),
    ),
  };
}

function buildRegionHeartbeatMetric(view: PdView, stores: readonly StoreMeta[]): MetricFamily {
  return {
    name: 'pd_scheduler_region_heartbeat',
    type: 'counter',
    help: 'Counter of region heartbeat.',
    samples: stores.flatMap(({ id, address }) => {
      const count = view.regionHeartbeats.get(id);
      if (count === undefined) return [];
      const values = { bind: count.bound, ok: count.accepted, recv: count.received };
      return Object.entries(values).map(([status, value]) => ({
        labels: { address, status, store: String(id), type: 'report' },
        value,
      }));
    }),
  };
}

/** Settings that PD exports as numeric metrics. */
const EXPORTED_SETTINGS = [
  'high-space-ratio',
  'hot-region-schedule-limit',
  'leader-schedule-limit',
  'low-space-ratio',
  'max-merge-region-keys',
  'max-merge-region-size',
  'max-pending-peer-count',
  'max-snapshot-count',
  'merge-schedule-limit',
  'region-schedule-limit',
  'replica-schedule-limit',
  'tolerant-size-ratio',
];

function buildConfigStatusMetric(view: PdView): MetricFamily {
  const schedule = getSectionSettings(view, 'schedule');
  const shown = Object.fromEntries(EXPORTED_SETTINGS.map((name) => [name, Number(schedule[name])]));
  const values = { ...shown, 'max-replicas': getMaxReplicas(view.state) };
  return buildGaugeByType('pd_config_status', 'Status of the scheduling configurations.', values);
}

function buildSchedulerStatusMetric(view: PdView): MetricFamily {
  return {
    name: 'pd_scheduler_status',
    type: 'gauge',
    help: 'Status of the scheduler.',
    samples: listRunningSchedulers(view).map((kind) => ({ labels: { kind, type: 'allow' }, value: 1 })),
  };
}
