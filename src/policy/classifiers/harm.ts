import { recogniseSql } from '../changes/sql-statement.js';
import type { Word } from '../classifier.js';
import { containsForm } from '../commands/match.js';
import { type CommandTable, REFUSING_CLASSES, type RefusingClass } from '../commands/table.js';
import { resolveRelativePath } from '../readers/reader.js';
import type { FlatArgv } from '../shell/walk.js';
import { literal } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';
import { getPathAccess } from './restricted-paths.js';

const DATA = 'can destroy or rewrite data';
const CREDENTIALS = 'changes accounts or credentials';
const PRIVILEGE = 'widens privileges, or removes a protection';

const HARMS: Readonly<Record<RefusingClass, string>> = {
  destructive: DATA,
  changesCredentials: CREDENTIALS,
  widensPrivilege: PRIVILEGE,
};

/**
 * Says why a free-form step is a person's job: it destroys or rewrites data, changes credentials, or widens privilege.
 * This recognises the usual ways to do so. A command that it does not know still needs two approvers.
 *
 * @param commandLine - The whole line, because a pipe or a here-document can give a client its statements.
 */
export function findHarm(
  commands: readonly FlatArgv[],
  commandLine: string,
  table: CommandTable | undefined,
): string | null {
  for (const argv of commands) {
    const harm = (table && findListedHarm(argv, table)) ?? findFileHarm(argv) ?? findSqlHarm(argv, commandLine);
    if (harm) return `${getProgramName(argv.words) || 'the command'} ${harm}`;
  }
  return null;
}

const listArguments = ({ words }: FlatArgv): readonly string[] => words.slice(1).map(({ text }) => text);

/** A program is refused in any folder, whereas it is allowed only in a trusted one. */
function findListedHarm(argv: FlatArgv, table: CommandTable): string | null {
  const args = listArguments(argv);
  const names = new Set([getProgramName(argv.words), argv.words[0]?.text ?? '']);
  const known = [...names].flatMap((name) => table(name)).filter(({ forms }) => !containsForm(forms.unless, args));
  const found = REFUSING_CLASSES.find((name) => known.some(({ forms }) => containsForm(forms[name], args)));
  return found ? HARMS[found] : null;
}

const DELETING_PROGRAM = /^(rm|unlink|shred|truncate)$/;
/** Where data is kept by convention, and how it is named. Declared data directories have their own guard. */
const DATA_PATH =
  /^\/(data|srv|mnt|home|backups?|var\/(lib|backups|spool|opt|www))|\/(data|backups?|pg_(wal|xlog))(\/|$)|\.(sql|dump|bak|rdb|aof|db|sqlite3?|ibd)(\.\w+)?$/;
/** What a program makes again, or keeps only for diagnosis. */
const DISPOSABLE_PATH =
  /\/(logs?|te?mp|\.?cache|crash|coredump|apt|dpkg|run)(\/|$)|\.(log|pid|lock|sock|tmp|hprof)([.*-][^/]*)?$|\/(core|lock)(\.[^/]*)?$/i;
const PRIVILEGE_PATH = /^\/etc\/(sudoers|pam\.d\/|polkit-1\/|group$)/;

/** A typed change may not touch these either. Devices and kernel settings are closed to queries for other reasons. */
const holdsCredentials = (path: string): boolean =>
  path === '/etc/passwd' || (!/^\/(dev|proc|sys)\//.test(path) && getPathAccess(literal(path)) === 'secret');

function findFileHarm(argv: FlatArgv): string | null {
  const program = getProgramName(argv.words);
  const toPath = (word: Word) => resolveRelativePath(word, argv.folder).text;
  const operands = argv.words.slice(1).filter(({ text }) => !text.startsWith('-'));
  const paths = operands.map(toPath);
  const editsInPlace = program === 'sed' && listArguments(argv).some((text) => /^(-[a-zA-Z]*i|--in-place)/.test(text));
  const written = [
    ...argv.writes,
    ...(/^(tee|mv)$/.test(program) || DELETING_PROGRAM.test(program) || editsInPlace ? paths : []),
    ...(/^(cp|install)$/.test(program) ? paths.slice(-1) : []),
  ];
  if (written.some((path) => PRIVILEGE_PATH.test(path))) return PRIVILEGE;
  if (written.some(holdsCredentials)) return CREDENTIALS;
  const isFind = program === 'find' && listArguments(argv).some((text) => /^(-delete|(\S*\/)?rm)$/.test(text));
  if (!isFind && !DELETING_PROGRAM.test(program)) return null;
  // The names that `find` looks for say as much about the files as its folder does.
  const deleted = isFind ? paths.slice(0, 1).map((folder) => [folder, ...listNamePatterns(argv)].join('/')) : paths;
  return deleted.some((path) => DATA_PATH.test(path) && !DISPOSABLE_PATH.test(path)) ? DATA : null;
}

const listNamePatterns = (argv: FlatArgv): readonly string[] =>
  listArguments(argv).filter((_, at, all) => /^-i?name$/.test(all[at - 1] ?? ''));

const SQL_CLIENT = /(^|-)psql$|^(mysql|mariadb|mysqlsh|sqlite3|clickhouse(-client)?|cqlsh|cockroach|sqlcmd)$/;
const SCRIPT_OPTION = /^(-f|--file|--queries-file)(=|$)|^(\\i|source |\.read )/;

const DATA_STATEMENT =
  /^(drop (?!index)|truncate|delete|update|insert|replace|merge|load |call |do |purge |reset (master|slave|replica|binary)|\\?copy .* from|with .*\b(delete|update|insert)\b|alter table .*\b(drop|delete|update|type|modify|truncate|discard)\b|select .*\b(pg_drop_replication_slot|lo_unlink|setval|drop_chunks)\b|set global sql_(slave|replica)_skip_counter)/;
const CREDENTIAL_STATEMENT = /^((create|alter|drop|rename) (user|role)|set password|\\password)\b/;
const PRIVILEGE_STATEMENT = /^(grant|revoke|reassign owned|alter default privileges|alter .* owner to)\b/;

/** Checks whether a command is a database client that may take its statements from a pipe or a here-document. */
export function readsStatementsFromInput(argv: FlatArgv): boolean {
  const program = getProgramName(argv.words);
  // `psql -e` only echoes, and `mysql -c` only keeps comments.
  const short = program.endsWith('psql') ? /^-[a-zA-Z]*c$/ : /^-[a-zA-Z]*e$/;
  const givesStatement = (text: string) => short.test(text) || /^--(command|execute|query)/.test(text);
  return SQL_CLIENT.test(program) && !listArguments(argv).some(givesStatement);
}

function findSqlHarm(argv: FlatArgv, commandLine: string): string | null {
  if (!SQL_CLIENT.test(getProgramName(argv.words))) return null;
  const given = listArguments(argv);
  const isPiped = /\b(z?cat|[gb]unzip2?|[xg]z(cat|ip)?|zstd(cat)?|pv|pg_dump(all)?|mysqldump|curl)\b[^|]*\|/.test(
    commandLine,
  );
  if (argv.reads.length > 0 || isPiped || given.some((text) => SCRIPT_OPTION.test(text)))
    return 'runs statements that Medic cannot see, which may rewrite data';
  const inline = given.map((text) => text.replace(/^(--\w+=|-[ce](?=\S))/, ''));
  // Standard input comes from elsewhere in the line, where a statement follows a quote or a line break.
  const texts = readsStatementsFromInput(argv) ? [...inline, ...commandLine.split(/[\s=]["']|\n/)] : inline;
  const statements = texts.flatMap((text) => text.replace(/\/\*.*?\*\//gs, ' ').split(';'));
  return statements.map((one) => findStatementHarm(one.trim().replace(/\s+/g, ' '))).find(Boolean) ?? null;
}

/** What the console accepts, such as an account's limits, is harmless here too. */
function findStatementHarm(statement: string): string | null {
  const text = statement.toLowerCase();
  if (recogniseSql(statement) || recogniseSql(statement.replace(/["'](\s.*)?$/, ''))) return null;
  if (CREDENTIAL_STATEMENT.test(text)) return CREDENTIALS;
  if (PRIVILEGE_STATEMENT.test(text)) return PRIVILEGE;
  return DATA_STATEMENT.test(text) ? DATA : null;
}
