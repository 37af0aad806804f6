import { gzipSync } from 'node:zlib';

/*
 * Generates the status port responses of a healthy TiKV v8.5 store. The responses are as large as a real store's: 700
 * kB of metrics and 22 kB of configuration. Each metric that a built-in check reads has as many series as on a real
 * store.
 */

interface StoreResponse {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | string;
}

const GIB = 2 ** 30;
const METRICS_BYTES = 700_000;
const SETTINGS = 800;
/** Interval at which the metric counters advance. All stores serve the same metrics response. */
const REFRESH_MS = 15_000;

let metrics = { atMs: 0, body: Buffer.alloc(0) as Buffer };

export function getStoreResponse(path: string, id: number): StoreResponse {
  if (path === '/config') return { headers: {}, body: renderConfig(id) };
  if (path !== '/metrics') return { headers: {}, body: '' };
  if (Date.now() - metrics.atMs >= REFRESH_MS)
    metrics = { atMs: Date.now(), body: gzipSync(renderMetrics(Math.floor(process.uptime()))) };
  return { headers: { 'content-encoding': 'gzip' }, body: metrics.body };
}

const times = <T>(count: number, build: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => build(index));

const family = (name: string, labelSets: readonly string[], value: number): string[] =>
  labelSets.map((labels) => `${name}${labels && `{${labels}}`} ${value}`);

const histogram = (name: string, labelSets: readonly string[], count: number): string[] =>
  labelSets.flatMap((labels) =>
    [...times(26, (power) => 0.00001 * 2 ** power), '+Inf'].map(
      (bound, index) =>
        `${name}_bucket{${labels && `${labels},`}le="${bound}"} ${Math.floor(count * Math.min(1, (index + 1) / 12))}`,
    ),
  );

const types = (count: number, ...names: string[]): string[] =>
  times(count, (index) => `type="${names[index] ?? `kind_${index}`}"`);

const COLUMN_FAMILIES = ['default', 'lock', 'raft', 'write'].map((cf) => `cf="${cf}",db="kv"`);
const POOLS = { raftstore_1_: 2, apply_: 2, sched_worker_po: 8, unified_read_po: 12, grpc_server_: 5, other_: 140 };

function renderMetrics(seconds: number): string {
  const events = seconds * 1_000;
  const threads = Object.entries(POOLS).flatMap(([pool, size], at) =>
    times(size, (index) => `name="${pool}${pool.endsWith('_') ? index : ''}",tid="${1_000 * at + index}"`),
  );
  const levels = COLUMN_FAMILIES.flatMap((cf) => times(7, (level) => `${cf},level="${level}"`));
  const waits = ['select', 'index', 'analyze_table', 'analyze_index'].flatMap((request) =>
    types(3, 'all', 'schedule', 'snapshot').map((type) => `req="${request}",${type}`),
  );
  const lines = [
    ...family('process_resident_memory_bytes', [''], 38 * GIB),
    ...family('tikv_server_memory_quota_bytes', [''], 64 * GIB),
    ...family('tikv_server_cpu_cores_quota', [''], 16),
    ...family('tikv_scheduler_discard_ratio', [''], 0),
    ...family('tikv_resolved_ts_min_resolved_ts_gap_millis', [''], 20_000),
    ...family('tikv_gcworker_autogc_safe_point', [''], (Date.now() - 600_000) * 2 ** 18),
    ...family('tikv_engine_pending_compaction_bytes', COLUMN_FAMILIES, GIB),
    ...family('tikv_engine_num_immutable_mem_table', COLUMN_FAMILIES, 0),
    ...family('tikv_engine_num_files_at_level', levels, 4),
    ...family('tikv_engine_write_stall', types(6), 0),
    ...family('tikv_engine_write_stall_reason', types(6), 0),
    ...family('tikv_raftstore_snapshot_traffic_total', types(2, 'sending', 'receiving'), 0),
    ...family('tikv_thread_cpu_seconds_total', threads, seconds / 4),
    ...histogram('tikv_raftstore_append_log_duration_seconds', [''], events),
    ...histogram('tikv_raftstore_apply_log_duration_seconds', [''], events),
    ...histogram('tikv_raftstore_log_lag', [''], events),
    ...histogram('tikv_storage_engine_async_request_duration_seconds', types(5, 'write', 'snapshot'), events),
    ...histogram('tikv_scheduler_latch_wait_duration_seconds', types(12), events),
    ...histogram('tikv_coprocessor_request_wait_seconds', waits, events),
  ];
  let text = `${lines.join('\n')}\n`;
  for (let index = 0; text.length < METRICS_BYTES; index++) {
    const name = `tikv_raftstore_other_${index}_duration_seconds`;
    text += `# TYPE ${name} histogram\n${histogram(name, types(2), events + 7_919 * index).join('\n')}\n`;
  }
  return text;
}

function renderConfig(id: number): string {
  const compacting = { 'disable-auto-compactions': false };
  return JSON.stringify({
    'memory-usage-limit': '48GiB',
    'memory-usage-high-water': 0.9,
    server: { addr: `store-${id}:20160`, 'grpc-concurrency': 5 },
    readpool: { unified: { 'max-thread-count': 12 } },
    raftstore: { 'store-pool-size': 2, 'apply-pool-size': 2 },
    storage: {
      'scheduler-worker-pool-size': 8,
      'flow-control': {
        'soft-pending-compaction-bytes-limit': '192GiB',
        'l0-files-threshold': 20,
        'memtables-threshold': 5,
      },
    },
    rocksdb: { defaultcf: compacting, writecf: compacting, lockcf: compacting },
    ...Object.fromEntries(
      times(SETTINGS / 40, (section) => [
        `section-${section}`,
        Object.fromEntries(times(40, (index) => [`some-setting-${index}`, `${index}MiB`])),
      ]),
    ),
  });
}
