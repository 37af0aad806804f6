import { resolveFilePaths } from '../../config/file-paths.js';
import { OWN_HOST } from '../../host/own-host.js';
import { PLACEHOLDER } from '../../playbooks/fill.js';
import { ConsoleSchema, type ConsoleSettings } from '../console/schema.js';
import { type CheckSet, FREE_SQL, type Mistake, type Query } from '../definition.js';
import { QuerySchema, SqlSchema, type SqlSettings } from '../queries/schema.js';
import { compileVariant } from './compile-source.js';
import {
  collectMistakes,
  type Entry,
  type LoadContext,
  parseEntry,
  rejectEntry,
  requireKnown,
  selectEntry,
  validatePlaceholders,
} from './entry.js';
import type { Entries } from './files.js';

const KINDS = ['command', 'http', 'sql'] as const;

/** A ticket's query must end before its activity times out. */
const MAX_TIMEOUT_MS = 10_000;

/** Matches the text before a placeholder that would choose the program or the server. */
const STRUCTURAL_POSITION = {
  command: /(^|[;&|(`\n]|\bsudo( -\w)*)[\s'"]*$/,
  http: /^[^/]*(\/\/[^/]*)?$/,
  sql: /^\s*$/,
};

const MAX_QUERIES = 50;

export function compileQueries(
  declared: Entries['declared'],
  context: LoadContext,
  mistakes: Mistake[],
): Pick<CheckSet, 'queries' | 'sql' | 'console'> {
  const sql = collectMistakes(mistakes, () => declared.sql && compileSql(declared.sql, context));
  const queries = new Map<string, Query>();
  for (const [name, entry] of declared.queries)
    collectMistakes(mistakes, () => {
      if (queries.size === MAX_QUERIES) rejectEntry(entry, [], `A service can have at most ${MAX_QUERIES} queries.`);
      queries.set(name, compileQuery(name, entry, { ...context, sql }));
    });
  const console = collectMistakes(mistakes, () => declared.console && compileConsole(declared.console, context));
  return { queries, sql, console };
}

function compileQuery(name: string, entry: Entry, context: LoadContext): Query {
  if (!/^[a-zA-Z][\w-]{0,39}$/.test(name) || name === FREE_SQL)
    rejectEntry(entry, [], `\`${name}\` cannot name a query. Use letters, digits, \`-\` and \`_\`, but not \`sql\`.`);
  const parsed = resolveFilePaths(parseEntry(entry, QuerySchema), entry.file).value;
  const { description, parameters = {}, ...settings } = parsed;
  const [kind, other] = KINDS.filter((one) => one in settings);
  if (!kind || other) rejectEntry(entry, other ? [other] : [], `A query needs exactly one of ${KINDS.join(', ')}.`);
  const { scope = 'node', timeout: timeoutMs, [kind]: template = '' } = settings;
  if ((timeoutMs ?? 0) > MAX_TIMEOUT_MS) rejectEntry(entry, ['timeout'], '`timeout` must be at most `10s`.');
  const taken = Object.keys(parameters).find((one) => ['node', 'role', ...context.placeholders].includes(one));
  if (taken) rejectEntry(entry, ['parameters', taken], `\`${taken}\` is already a placeholder. Choose another name.`);
  for (const { 1: one = '', index } of template.matchAll(PLACEHOLDER))
    if (Object.hasOwn(parameters, one) && STRUCTURAL_POSITION[kind].test(template.slice(0, index)))
      rejectEntry(entry, [kind], 'A parameter cannot choose the program, the server or the statement.', index);
  // Declaring a command as a query vouches for it, as `readOnly` does for a source.
  const vouched = kind === 'command' ? { ...settings, readOnly: true } : settings;
  const variant = compileVariant(entry, vouched, context, Object.keys(parameters));
  return { name, description, parameters, scope, timeoutMs, variants: [variant] };
}

function compileConsole(entry: Entry, { placeholders }: LoadContext): ConsoleSettings {
  const settings = parseEntry(entry, ConsoleSchema);
  const { command, read } = settings;
  const known = ['node', 'role', ...placeholders];
  validatePlaceholders(entry, 'command', command, known);
  if (read?.command) validatePlaceholders(selectEntry(entry, ['read']), 'command', read.command, known);
  return settings;
}

function compileSql(entry: Entry, { hosts, placeholders }: LoadContext): SqlSettings {
  const settings = parseEntry(entry, SqlSchema);
  const { command, on, free } = settings;
  const known = ['node', 'role', ...placeholders];
  if (on !== undefined && hosts) requireKnown(entry, ['on'], on, "one of the service's hosts", [...hosts, OWN_HOST]);
  validatePlaceholders(entry, 'command', command, known);
  if (free) validatePlaceholders(selectEntry(entry, ['free']), 'command', free.command, known);
  return settings;
}
