import { MIN_LOG_DAYS, recogniseSetting } from './sql-settings.js';

/** Builds a test of a whole statement, in any case. */
export const matchWhole = (...patterns: readonly string[]): RegExp =>
  new RegExp(`^(?:${patterns.join('|') || '(?!)'})$`, 'i');

const NAME = "[\\w.@']+";
const NAMES = `${NAME}(?:, ${NAME})*`;
const VALUE = "[\\w.'*+-]+(?: \\* \\d+)*";

const REPLICATION = "(slave|replica|all slaves|all replicas)( '')?(,? (io|sql)_thread)*( for channel '')?";
const CHANGE_SOURCE = 'change (master|replication source) to (master|source)_';
const TABLE_OPTION =
  '(toast\\.)?(autovacuum_enabled = (true|on)|(autovacuum_(vacuum|analyze)_\\w+|fillfactor) = [\\d.]+)';
const AT_LEAST_5 = '([5-9]|[1-9]\\d+)';

/** The statements of PostgreSQL, MySQL and MariaDB that change no rows, grant nothing and lock no client out. */
const ROUTINE = matchWhole(
  'vacuum\\b(?!.*\\bfull\\b).*',
  `reindex( \\(verbose\\))? (index|table|schema|database) concurrently ${NAME}`,
  // MariaDB's `ANALYZE DELETE ...` runs the deletion.
  `analyze( verbose| \\([\\w, ]+\\))?( ${NAMES}( \\(${NAMES}\\))?)?`,
  `analyze( local| no_write_to_binlog)? tables? ${NAMES}`,
  'checkpoint',
  'flush( local)? ((binary |relay |error |slow |general |engine )?logs|hosts|status|privileges|user_resources)',
  'kill( hard| soft)?( connection| query( id)?)? \\d+',
  `start ${REPLICATION}`,
  `${CHANGE_SOURCE}(delay = 0|(connect_retry|heartbeat_period) = [1-9]\\d?)`,
  `alter table ${NAME} (set \\(${TABLE_OPTION}(, ${TABLE_OPTION})*\\)|reset \\(((toast\\.)?autovacuum_\\w+|fillfactor)\\))`,
  `alter sequence ${NAME}( no maxvalue| maxvalue 9223372036854775807| as bigint)+`,
  `alter (subscription ${NAME} enable|event ${NAME} disable)`,
  // No limit is 0 in MySQL, and -1 in PostgreSQL.
  `alter (user|role) ${NAME}( with)?( max_\\w+ 0| connection limit -1| (max_user_connections|connection limit) ${AT_LEAST_5})+`,
  `alter database ${NAME}( with)?( connection limit( =)? (-1|[1-9]\\d{2,})| allow_connections( =)? true)+`,
  `alter (user|role) ${NAME}( with)? password expire never`,
);

/** Unless they are routine, these can block or refuse clients, or hold up replication. */
const DISRUPTIVE = matchWhole(
  '(vacuum|reindex)\\b.*',
  `(optimize|check)( local| no_write_to_binlog)? tables? ${NAMES}`,
  'flush( local)? tables',
  `kill( hard| soft)?( connection| query)? user ${NAME}`,
  `stop ${REPLICATION}`,
  `${CHANGE_SOURCE}(delay|connect_retry|heartbeat_period) = \\d+`,
  'select pg_wal_replay_pause \\(\\)',
  `drop index( concurrently)?( if exists)? ${NAME}( on ${NAME})?`,
  `alter table ${NAME} (re)?set \\((?!.*security_)[\\w.,=' -]+\\)`,
  `alter sequence ${NAME}( as bigint| no maxvalue| maxvalue \\d+)+`,
  `alter (subscription|event) ${NAME} (enable|disable)`,
  `alter (user|role|database) ${NAME}( with)?( (max_\\w+|connection limit)( =)? -?\\d+| allow_connections( =)? true)+`,
  `alter (user|role) ${NAME}( with)? (password expire (default|interval \\d+ day)|valid until '')`,
);

/** The name of a log file, or a date, does not show how much history would be left. */
const PURGE_BY_AGE = matchWhole(
  'purge (?:binary|master) logs before (?:date_sub \\()?(?:now \\(\\)|curdate \\(\\)|current_date)(?:,| -) interval (\\d+) day\\)?',
);

/**
 * Moves a sequence ahead, by more than other sessions can draw between the two calls. `max(id)` would be exact, but a
 * superuser who reads an application's table or view may run that application's functions. The filter
 * skips a descending sequence, which would go back to IDs that it has already given out. The casts match the built-in
 * signatures exactly, for a console that does not limit `search_path` as the PostgreSQL pack does.
 */
const SKIP_IDS = matchWhole(
  'select setval ?\\(seqrelid::regclass, ?nextval ?\\(seqrelid::regclass\\) ?\\+ ?[1-9]\\d{3,6}\\) from pg_sequence ' +
    "where seqrelid ?= ?'[\\w.]+'::regclass::oid and seqincrement ?> ?0",
);

const SET_GLOBAL = matchWhole(`set (?:(?:global|persist) |@@(?:global|persist)\\.)([\\w.]+) = (${VALUE})`);
const ALTER = 'alter (?:system|(?:database|role|user) \\w+(?: in database \\w+)?)';
const ALTER_SET = matchWhole(`${ALTER} set ([\\w.]+) (?:=|to) (${VALUE}(?:, ${VALUE})*)`);
const ALTER_RESET = matchWhole(`${ALTER} reset ([\\w.]+)`);

/** The PostgreSQL pack's console limits `search_path` for these functions, so add a new one there too. */
const ADMIN_CALL = matchWhole(
  'select (?:\\w+, )*(?:count \\()?pg_(?:terminate_backend|cancel_backend|reload_conf|wal_replay_resume|switch_wal|rotate_logfile) ' +
    '\\([\\w, ]*\\)\\)?(?: from pg_(?:stat_activity|stat_replication|replication_slots|locks)(?: where (.*))?)?',
);
const FILTER_CALL = /^(and|or|not|in|any|now|age|floor|extract|coalesce|cardinality|pg_backend_pid|pg_blocking_pids)$/;

/**
 * Recognises an administrative SQL statement. Anything else may change data or weaken recovery, so it gets `null`.
 *
 * @param statement - It must have no backslash, because servers disagree on whether one escapes a quote.
 */
export function recogniseSql(statement: string): 'routine' | 'unknown' | null {
  const text = normalise(statement);
  // A comment or a dollar quote could hide where a string ends, and MySQL executes some comments.
  if (/["`#$&]|--|\/\*|[^ -~]/.test(text) || text.replaceAll("''", '').includes("'")) return null;
  const strings = [...statement.toLowerCase().matchAll(/'((?:[^']|'')*)'/g)].map(([, content = '']) => content);
  if (ROUTINE.test(text) || Number(PURGE_BY_AGE.exec(text)?.[1]) >= MIN_LOG_DAYS) return 'routine';
  if (SKIP_IDS.test(statement)) return 'unknown';
  const index = recogniseIndex(text);
  if (index) return index;
  if (isAdminCall(text)) return mayEndAllSessions(text, strings) ? 'unknown' : 'routine';
  if (DISRUPTIVE.test(text))
    return text.endsWith("valid until ''") && strings.at(-1) === 'infinity' ? 'routine' : 'unknown';
  const [, name, value = 'default'] = SET_GLOBAL.exec(text) ?? ALTER_SET.exec(text) ?? ALTER_RESET.exec(text) ?? [];
  // In quotes, `default` is a value like any other.
  if (!name || /["'`]default["'`]/i.test(statement)) return null;
  return recogniseSetting(name, value === "''" ? (strings[0] ?? '') : value);
}

/** These match a statement whose brackets have been emptied. */
const NEW_INDEX = matchWhole(
  `create( unique)? index( concurrently)?( if not exists)?( \\w+)? on( only)? ${NAME}( using \\w+)? \\(\\)` +
    '( include \\(\\))?( with \\(\\))?( where [^,]+|( (algorithm|lock) = \\w+)*)',
  `alter table ${NAME} add( unique)? (index|key)( if not exists)?( \\w+)? \\(\\)(, (algorithm|lock) = \\w+)*`,
);
const ONLINE_INDEX = /^(create index concurrently |alter table \S+ add (index|key) )/;
/** A cast or a division can fail on a later row, and so refuse its write. */
const MAY_REFUSE_WRITES = /::|\bcast \(|[/%]|\b(algorithm = copy|lock = (shared|exclusive))/;

/**
 * An index may have any expression or condition. The servers allow only functions without side effects there, and
 * PostgreSQL runs them as the table's owner.
 */
function recogniseIndex(text: string): 'routine' | 'unknown' | null {
  const outline = emptyBrackets(text);
  if (outline === null || !NEW_INDEX.test(outline)) return null;
  return ONLINE_INDEX.test(text) && !MAY_REFUSE_WRITES.test(text) ? 'routine' : 'unknown';
}

/** Returns `null` if the brackets do not match. */
function emptyBrackets(text: string): string | null {
  let [outline, depth] = ['', 0];
  for (const character of text) {
    if (character === ')') depth -= 1;
    if (depth < 0) return null;
    if (depth === 0) outline += character;
    if (character === '(') depth += 1;
  }
  return depth === 0 ? outline : null;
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

const AGE = "(interval )?'[1-9]\\d* ?(s|sec|second|min|minute|h|hour|day)s?'(::interval)?";
const SINCE = '(query_start|xact_start|state_change)';
const IDLE = "'idle[a-z _%]*'";

/** Conditions that single out sessions. A user, a database or an application may account for all of them. */
const NARROW_CONDITION = matchWhole(
  'pid (= \\d+|in \\([\\d, ]+\\)|= any \\(pg_blocking_pids \\(\\d+\\)\\))',
  `state ((=|i?like) ${IDLE}|in \\(${IDLE}(, ${IDLE})*\\))`,
  "query (=|i?like) '%?[a-z]{2}[^']+'",
  `${SINCE} ?<( =)? ?now \\(\\) ?- ?${AGE}`,
  `now \\(\\) ?- ?${SINCE} ?>( =)? ?${AGE}`,
);

function mayEndAllSessions(text: string, strings: readonly string[]): boolean {
  if (!/pg_(terminate|cancel)_backend \((?!\d+[,)])/.test(text)) return false;
  const [, filter = ''] = / from pg_stat_activity where (.*)/.exec(text) ?? [];
  // With these, or inside brackets, a condition between two `and`s need not hold for every row.
  if (/(?<![a-z_])(or|case|between)\b/.test(filter)) return true;
  const unread = strings.map((content) => content.replace(/[^\w %]/g, '_'));
  let depth = 0;
  return !filter.split(' and ').some((condition) => {
    const filled = condition.replaceAll("''", () => `'${unread.shift()}'`);
    depth += condition.split('(').length - condition.split(')').length;
    return depth === 0 && NARROW_CONDITION.test(filled);
  });
}
