/** Builds a test of a whole statement, in any case. */
export const matchWhole = (...patterns: readonly string[]): RegExp =>
  new RegExp(`^(?:${patterns.join('|') || '(?!)'})$`, 'i');

const NAME = "[\\w.@']+";
const NAMES = `${NAME}(?:, ${NAME})*`;
const VALUE = "[\\w.'*+-]+(?: \\* \\d+)*";

/** The administrative statements of PostgreSQL, MySQL and MariaDB that change no rows and grant nothing. */
const ROUTINE = matchWhole(
  '(vacuum|reindex)\\b.*',
  // MariaDB's `ANALYZE DELETE ...` runs the deletion.
  `analyze( verbose| \\([\\w, ]+\\))?( ${NAMES}( \\(${NAMES}\\))?)?`,
  `(analyze|optimize|check)( local| no_write_to_binlog)? tables? ${NAMES}`,
  'checkpoint',
  'flush( local)? ((binary |relay |error |slow |general |engine )?logs|hosts|status|tables|privileges|user_resources)',
  `kill( hard| soft)?( connection| query( id)?)? (\\d+|user ${NAME})`,
  "start (slave|replica|all slaves|all replicas)( '')?(,? (io|sql)_thread)*( for channel '')?",
  'change (master|replication source) to (master|source)_(delay|connect_retry|heartbeat_period) = \\d+',
  "purge (binary|master) logs (to ''|before (''|now|curdate|current_date|date_sub|interval|day|hour|minute|[\\d (),-])+)",
  `create index( concurrently)?( if not exists)?( \\w+)? on ${NAME}( using \\w+)? \\([\\w, ]+\\)`,
  `alter table ${NAME} add (index|key)( \\w+)? \\([\\w, ]+\\)`,
  `alter table ${NAME} (re)?set \\([\\w.,=' -]+\\)`,
  `alter sequence ${NAME}( as bigint| no maxvalue| maxvalue \\d+)+`,
  `alter (subscription|event) ${NAME} (enable|disable)`,
  `alter (user|role|database) ${NAME}( with)?( (max_\\w+|connection limit)( =)? -?\\d+| allow_connections( =)? true)+`,
  `alter (user|role) ${NAME}( with)? (password expire (never|default|interval \\d+ day)|valid until '')`,
);

const DISRUPTIVE = matchWhole(
  "stop (slave|replica|all slaves|all replicas)( '')?(,? (io|sql)_thread)*( for channel '')?",
  "select pg_(wal_replay_pause \\(\\)|drop_replication_slot \\(''\\))",
);

const SETTING = matchWhole(
  `set (?:(?:global|persist) |@@(?:global|persist)\\.)([\\w.]+) = ${VALUE}`,
  `alter (?:system|(?:database|role|user) \\w+(?: in database \\w+)?) (?:set ([\\w.]+) (?:=|to) ${VALUE}(?:, ${VALUE})*|reset ([\\w.]+))`,
);

/** These settings decide who may log in, or which changes a replica applies. */
const GUARDED_SETTING =
  /^(all|role)$|password|conninfo|ssl|tls|secure|auth|privileges|encrypt|skip_|gtid|exec_mode|\breplicate_|replication_role|^recovery_target|^wsrep_(?!desync)|^group_replication/;
/** These run code, overwrite a file or risk the data, so they may only be reset. */
const RESET_ONLY_SETTING =
  /command$|librar|^init_|provider|(file|filename|file_name|dir|directory|directories)$|debug|^ignore_|^allow_|zero_damaged|^fsync$|full_page_writes|_checks$/;
const DISRUPTIVE_SETTING = /^((super_)?read_only|offline_mode|wsrep_desync)$/;

const ADMIN_CALL = matchWhole(
  'select (?:\\w+, )*(?:count \\()?pg_(?:terminate_backend|cancel_backend|reload_conf|wal_replay_resume|switch_wal|rotate_logfile) ' +
    '\\([\\w, ]*\\)\\)?(?: from pg_(?:stat_activity|stat_replication|replication_slots|locks)(?: where (.*))?)?',
);
const FILTER_CALL = /^(and|or|not|in|any|now|age|floor|extract|coalesce|cardinality|pg_backend_pid|pg_blocking_pids)$/;

/**
 * Recognises an administrative SQL statement. Anything else may change data, so it gets `null`.
 *
 * @param statement - It must have no backslash, because servers disagree on whether one escapes a quote.
 */
export function recogniseSql(statement: string): 'routine' | 'unknown' | null {
  const text = normalise(statement);
  // A comment or a dollar quote could hide where a string ends, and MySQL executes some comments.
  if (/["`#$&]|--|\/\*|[^ -~]/.test(text) || text.replaceAll("''", '').includes("'")) return null;
  if (ROUTINE.test(text) || isAdminCall(text)) return 'routine';
  if (DISRUPTIVE.test(text)) return 'unknown';
  const [, global, altered, reset] = SETTING.exec(text) ?? [];
  const name = global ?? altered ?? reset;
  if (!name || GUARDED_SETTING.test(name) || (!reset && RESET_ONLY_SETTING.test(name))) return null;
  return DISRUPTIVE_SETTING.test(name) ? 'unknown' : 'routine';
}

/** Empties strings, unquotes plain names, and evens out spaces. */
const normalise = (statement: string): string =>
  statement
    .replace(/'(?:[^']|'')*'|(["`])((?:[\w.%]|-(?!-))+)\1/g, (_, __, name?: string) =>
      name === undefined ? "''" : name.replace(/\W/g, '_'),
    )
    .toLowerCase()
    .replace(/ *= */g, ' = ')
    .replace(/ *, */g, ', ')
    .replace(/ *\( */g, ' (')
    .replace(/ +\)/g, ')')
    .replace(/ +/g, ' ');

/** PostgreSQL also reads `(value).name` as a call, so a filter may have no qualified name. */
function isAdminCall(text: string): boolean {
  const [call, filter = ''] = ADMIN_CALL.exec(text) ?? [];
  if (!call || /\.(?!\d)|\b(select|into|table|union|intersect|except)\b/.test(filter)) return false;
  return [...filter.matchAll(/(\w+) \(/g)].every(([, name = '']) => FILTER_CALL.test(name));
}
