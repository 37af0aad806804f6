/**
 * Metric families that the simulator does not serve. They measure PD's scheduling, its Go runtime or etcd internals.
 */
const UNSERVED_FAMILIES = new Set(
  [
    'etcd_mvcc_db_total_size_in_bytes etcd_mvcc_db_total_size_in_use_in_bytes etcd_server_health_failures',
    'etcd_server_health_success etcd_server_proposals_failed_total etcd_server_proposals_pending go_goroutines',
    'pd_checker_event_count pd_checker_region_list pd_cluster_region_event pd_hbstream_region_message',
    'pd_hotcache_status pd_hotspot_status pd_region_syncer_status pd_rule_manager_status pd_schedule_operator_limit',
    'pd_schedule_operators_count pd_schedule_scatter_operators_count pd_scheduler_event_count',
    'pd_server_cluster_state_cpu_usage pd_service_maxprocs pd_tso_events process_open_fds',
  ]
    .join(' ')
    .split(' '),
);

/**
 * Metric families whose values depend only on the cluster state that the test sets up. For other families, only names,
 * types and labels are compared.
 */
const DETERMINISTIC_FAMILIES = new Set(
  [
    'etcd_server_has_leader etcd_server_is_leader pd_cluster_health_status pd_cluster_id pd_cluster_status',
    'pd_cluster_store_limit pd_config_status pd_regions_status pd_scheduler_status pd_scheduler_store_status',
    'pd_scheduling_allowance_status pd_server_etcd_client pd_tso_role',
  ]
    .join(' ')
    .split(' '),
);

/**
 * Matches the metric samples that only a PD with real stores exports: store traffic, CPU and disk, slow trends,
 * witnesses and sync round trips.
 */
const NOT_SERVED_SAMPLES =
  /type="(store_(cpu|disk|read|write|regions|slow_trend)\w*|witness\w*|global_tso_sync_rtt|keyspace-idAlloc)"/;
const NOT_SERVED_SETTINGS =
  /type="(affinity-schedule-limit|enable-[\w-]+|hot-region-cache-hits-threshold|max-affinity-merge-region-size|region-(max|split)-(keys|size)|offline-peer-region-count|oversized-region-count|undersized-region-count|witness-leader-region-count)"/;

/**
 * Lists the differences between `actual` and `recorded` in metric families, types and labels. Values are compared only
 * for `DETERMINISTIC_FAMILIES`.
 */
export function diffMetrics(recorded: string, actual: string): string[] {
  const [left, right] = [parseMetricFamilies(recorded), parseMetricFamilies(actual)];
  const unknown = [...right.keys()].filter((name) => !left.has(name)).map((name) => `${name}: a real PD has none`);
  const missing = [...left.keys()]
    .filter((name) => !right.has(name) && !UNSERVED_FAMILIES.has(name))
    .map((name) => `${name}: missing`);
  const shared = [...left.keys()].filter((name) => right.has(name));
  return [
    ...unknown,
    ...missing,
    ...shared.flatMap((name) => diffMetricFamily(name, left.get(name)!, right.get(name)!)),
  ];
}

interface MetricFamily {
  readonly head: readonly string[];
  readonly samples: ReadonlyMap<string, number>;
}

interface MutableMetricFamily {
  readonly head: string[];
  readonly samples: Map<string, number>;
}

function diffMetricFamily(name: string, recorded: MetricFamily, actual: MetricFamily): string[] {
  const head = recorded.head.join('\n') === actual.head.join('\n') ? [] : [`${name}: ${actual.head.join(' / ')}`];
  const series = [...recorded.samples].filter(
    ([key]) => !NOT_SERVED_SAMPLES.test(key) && !NOT_SERVED_SETTINGS.test(key),
  );
  const unexpectedSamples = [...actual.samples.keys()]
    .filter((key) => !recorded.samples.has(key))
    .map((key) => `${key}: a real PD has none`);
  const wrong = series.flatMap(([key, value]) => {
    const got = actual.samples.get(key);
    if (got === undefined) return [`${key}: missing`];
    const equal = Math.abs(got - value) <= Math.abs(value) * 1e-3;
    return !DETERMINISTIC_FAMILIES.has(name) || equal ? [] : [`${key}: recorded ${value}, got ${got}`];
  });
  return [...head, ...unexpectedSamples, ...wrong];
}

function parseMetricFamilies(text: string): Map<string, MetricFamily> {
  const families = new Map<string, MutableMetricFamily>();
  for (const line of text.split('\n').filter((each) => each !== '')) {
    const name = line.startsWith('#') ? line.split(' ')[2]! : line.split(/[{ ]/)[0]!;
    const family: MutableMetricFamily = families.get(name) ?? { head: [], samples: new Map() };
    families.set(name, family);
    const space = line.lastIndexOf(' ');
    if (line.startsWith('#')) family.head.push(line);
    else family.samples.set(line.slice(0, space), Number(line.slice(space + 1)));
  }
  return families;
}
