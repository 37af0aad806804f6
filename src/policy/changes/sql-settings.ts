/** Builds a test of a whole name from patterns that are separated by white space. */
const named = (patterns: string): RegExp => new RegExp(`^(?:${patterns.trim().split(/\s+/).join('|')})$`);

/** These decide who may connect, or which changes a replica applies. */
const GUARDED =
  /^(all|role|port|listen_addresses|server_id)$|password|conninfo|ssl|tls|secur|auth|privileges|encrypt|skip_|gtid|exec_mode|\breplicate_|replication_role|^recovery_target|^wsrep_(?!desync)|^group_replication|bind_address|^unix_socket|^(krb|gss|scram)_|audit|proxy|trust/;

/** These run code, overwrite a file or risk the data, so they may only be reset. */
const RESET_ONLY =
  /command$|librar|^init_|provider|(file|filename|file_name|dir|directory|directories|path)$|debug|^ignore_|^allow_|zero_damaged|^fsync$|full_page_writes|_checks$/;

/** Backups, replicas or crash recovery rely on these. Their defaults may be weaker than their present values. */
const RECOVERY =
  /^(archive|recovery|synchronous|sync|primary|rpl|relay_log|log_bin|sql_log)_|(^|_)wal(_|$)|binlog|expire_logs|replication_slot|doublewrite|checksum|flush_(log|method)|fast_shutdown|force_recovery|data_sync|corrupt|type_conversions|^log_(slave|replica)_updates$/;

/** No value of these refuses a client or keeps the server from starting. */
const TUNING = named(`
  (random|seq)_page_cost cpu_\\w+_cost effective_(cache_size|io_concurrency) default_statistics_target jit plan_cache_mode
  max_parallel_\\w+ (auto)?vacuum_(vacuum_)?cost_\\w+ autovacuum_(naptime|(vacuum|analyze)_\\w*(threshold|scale_factor))
  checkpoint_(timeout|completion_target|warning) bgwriter_\\w+ wal_compression hot_standby_feedback track_io_timing
  log_(min_duration_statement|autovacuum_min_duration|lock_waits|checkpoints|temp_files|rotation_age|rotation_size)
  slow_query_log long_query_time log_queries_not_using_indexes innodb_(io_capacity(_max)?|print_all_deadlocks|stats_\\w+)
  (thread|host)_cache_size table_(open|definition)_cache max_binlog_size`);

type ValueTest = (value: string) => boolean;

const [KB, MB, GB] = [2 ** 10, 2 ** 20, 2 ** 30];
const UNITS = new Map(Object.entries({ kb: KB, mb: MB, gb: GB, ms: 1, s: 1e3, min: 6e4, h: 3.6e6, d: 8.64e7 }));

/** The bounds are in bytes or milliseconds if the setting takes units. `scale` is the unit of a bare number. */
const between =
  (least: number, most = Number.POSITIVE_INFINITY, scale = 1): ValueTest =>
  (value) => {
    // PostgreSQL reads a number with a leading zero as octal.
    const [, product, unit] = /^([1-9]\d*(?: ?\* ?\d+)*) ?([a-z]*)$/.exec(value) ?? [];
    const size = unit ? (UNITS.get(unit) ?? Number.NaN) : scale;
    const amount = product?.split('*').reduce((total, factor) => total * Number(factor), size);
    return amount !== undefined && amount >= least && amount <= most;
  };

const ON = ['on', 'true', 'yes', '1'];
const OFF = ['off', 'false', 'no', '0'];

/** The shortest history of binary logs that a routine statement may leave. */
export const MIN_LOG_DAYS = 3;

/** Settings, each followed by the values with which it is routine. */
const ROUTINE_VALUES: readonly (readonly [RegExp, ...(string | ValueTest)[]])[] = [
  [TUNING, () => true],
  [
    named('autovacuum track_counts fsync full_page_writes enable_\\w+(scan|join) enable_(nestloop|sort|hashagg)'),
    'default',
    ...ON,
  ],
  [named('default_transaction_read_only general_log log_duration'), 'default', ...OFF],
  [named('log_statement'), 'default', 'none', 'ddl'],
  // Without a command, PostgreSQL keeps its WAL until it has one again.
  [named('archive_command'), 'default'],
  [named('sync_binlog innodb_flush_log_at_trx_commit'), '1'],
  [named('recovery_min_apply_delay'), 'default', '0'],
  [named('max_slot_wal_keep_size temp_file_limit'), 'default', '-1'],
  [named('expire_logs_days'), '0', between(MIN_LOG_DAYS)],
  [named('binlog_expire_logs_seconds'), '0', between(MIN_LOG_DAYS * 86_400)],
  [named('max_connections'), between(100, 10_000)],
  [named('max_user_connections'), 'default', '0', between(100)],
  [named('max_connect_errors'), 'default', between(100)],
  [named('max_prepared_stmt_count'), 'default', between(16_382)],
  [named('max_allowed_packet tmp_table_size max_heap_table_size'), 'default', between(16 * MB, GB)],
  [named('work_mem'), 'default', between(MB, GB, KB)],
  [named('(maintenance|autovacuum)_work_mem'), 'default', between(MB, 4 * GB, KB)],
  [named('max_wal_size'), 'default', between(GB, 64 * GB, MB)],
  [
    named('(statement|lock|transaction|idle_session|idle_in_transaction_session)_timeout max_execution_time'),
    'default',
    '0',
    between(5_000),
  ],
  [named('max_standby_(streaming|archive)_delay'), 'default', between(5_000)],
  [named('max_statement_time'), 'default', '0', between(5)],
  [named('(wait|interactive|connect|net_read|net_write|(innodb_)?lock_wait)_timeout'), 'default', between(10)],
];

/**
 * Says what a change of one setting of PostgreSQL, MySQL or MariaDB does. `null` leaves it to a person.
 *
 * @param value - In lower case and without quotes. It is `default` for a reset.
 */
export function recogniseSetting(name: string, value: string): 'routine' | 'unknown' | null {
  if (GUARDED.test(name)) return null;
  const [, ...accepted] = ROUTINE_VALUES.find(([names]) => names.test(name)) ?? [];
  if (accepted.some((one) => (typeof one === 'string' ? one === value : one(value)))) return 'routine';
  return RECOVERY.test(name) || (value !== 'default' && RESET_ONLY.test(name)) ? null : 'unknown';
}
