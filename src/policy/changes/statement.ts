import { checkText } from '../shell/text.js';
import { forbid, type Refusal, reject } from './refusal.js';
import { matchWhole, recogniseSql } from './sql-statement.js';

/** What a service says about the statements of its console. Each list has patterns for a whole statement. */
export interface StatementRules {
  readonly language: 'sql' | 'commands';
  readonly allow?: readonly string[];
  /** If set, the other statements in `allow` have an unknown effect. */
  readonly routine?: readonly string[];
  readonly stops?: readonly string[];
  readonly refuse?: readonly string[];
}

/** Like a free-form command, a statement of `unknown` effect is assumed to take its node out of service. */
export type StatementEffect = 'routine' | 'stops' | 'unknown';

/** Clients run these themselves, instead of sending them to the server. */
const CLIENT_COMMAND = /^(?![a-z])|^(system|source|shell|pager|tee|edit|delimiter|connect|use|prompt)\b/i;

/** Words with which consoles delete or replace data, handle credentials or run code. */
const GUARDED_WORD =
  /(?<![a-z])(del|rm|unlink|put|txn|reset|acl|auth|user|role|ssl|exec|debug|module|dir|dbfilename|replicaof|slaveof)(?![a-z])|delete|remove|drop|truncate|flush|purge|destroy|wipe|restore|grant|revoke|passw|requirepass|masterauth|secret|eval|script|^(insert|update|set \S+ \S+$)| --?[a-z]/i;

/** Words with which consoles give up history or durability, or change who can connect. */
const WEAKENING_WORD =
  /(?<![a-z])(nosave|compact(ion)?|forget|bind|listen|tls|x?trim)(?![a-z])|appendonly|fsync|protected-mode|retention|unixsocket|maxmemory-policy|min-(replicas|slaves)|disable.?backup|clear.?snapshot|\bset\b.* (save|port)\b/i;

export const trimStatement = (statement: string): string => statement.trim().replace(/ *;$/, '');

export const matchesAny = (statement: string, patterns: readonly string[] = []): boolean =>
  matchWhole(...patterns).test(statement.replace(/ +/g, ' '));

/** Refuses text that a client could read as anything but one statement for its server. */
export function checkStatementText(statement: string): Refusal | null {
  if (/[;\n\t]|<</.test(statement)) return reject('give one statement at a time, on one line and without `;` or `<<`');
  if (statement.includes('\\') || CLIENT_COMMAND.test(statement))
    return reject("a statement must begin with a word, and cannot use a backslash or the client's own commands");
  return checkText(statement);
}

/** Says what a trimmed statement does to its node, or why Medic may not run it. */
export function classifyStatement(
  statement: string,
  rules: StatementRules,
): { readonly effect: StatementEffect } | Refusal {
  const malformed = checkStatementText(statement);
  if (malformed) return malformed;
  if (matchesAny(statement, rules.refuse)) return forbid("the service's `console.refuse` lists this statement");
  const effect = findEffect(statement, rules);
  return effect
    ? { effect }
    : forbid(
        "the statement could change data, credentials or code, weaken recovery or expose the server, and the service's `console.allow` does not list it",
      );
}

function findEffect(
  statement: string,
  { language, allow, routine = allow, stops = [] }: StatementRules,
): StatementEffect | null {
  if (matchesAny(statement, ['shutdown( save)?', 'restart', ...stops])) return 'stops';
  if (matchesAny(statement, allow)) return matchesAny(statement, routine) ? 'routine' : 'unknown';
  if (language === 'sql') return recogniseSql(statement);
  // Clients join quoted parts into one word.
  const joined = statement.replace(/['"]/g, '');
  return allow || GUARDED_WORD.test(joined) || WEAKENING_WORD.test(joined) ? null : 'unknown';
}
