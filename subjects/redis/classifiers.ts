import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import {
  type Argv,
  type CommandClass,
  type CommandClassifier,
  type HttpClassifier,
  restrictedQuery,
  UNKNOWN_MUTATION,
} from '../../src/policy/classifier.js';
import type { Inventory } from '../../src/policy/inventory.js';
import { checkHost } from '../../src/policy/readers/reader.js';
import { type OptionSpec, readOptions } from '../../src/policy/shell/options.js';
import { isLiteral } from '../../src/policy/shell/words.js';
import { classifyRedisCommand, parseCommandPath } from './commands.js';

/** Classifiers for the tools that come with a server, under both their Redis and Valkey names. */
export const TOOL_CLASSIFIERS: readonly CommandClassifier[] = ['redis', 'valkey'].flatMap((software) => [
  { program: `${software}-cli`, classify: (argv, _, inventory) => classifyCli(argv, inventory) },
  forbidProgram(`${software}-server`, 'a server started outside its service manager can come up without its data'),
  forbidProgram(`${software}-sentinel`, 'Sentinel must be started by its service manager'),
  forbidProgram(`${software}-benchmark`, 'the benchmark writes keys and competes with real clients'),
]);

/**
 * The `redis-cli` options that do not change the meaning of the command. Password options are excluded, because any
 * user on the host can read a command line.
 */
const OPTIONS: OptionSpec = {
  flags: '23',
  valued: 'hpsnt',
  longs: ['tls', 'insecure', 'raw', 'no-raw', 'csv', 'json', 'quoted-json', 'no-auth-warning'],
  longValued: ['user', 'cacert', 'cacertdir', 'cert', 'key', 'sni'],
};

/** Options that scan all keys and print some of them. */
const KEY_SCAN_OPTIONS = /^--(scan|bigkeys|memkeys|memkeys-samples|hotkeys|keystats|pattern|quoted-pattern)$/;

function classifyCli({ words }: Argv, inventory: Inventory): CommandClass {
  if (words.some(({ text }) => KEY_SCAN_OPTIONS.test(text)))
    return {
      kind: 'forbidden',
      reason: 'the command prints key names, which may be sensitive, so an operator must run it manually',
    };
  const options = readOptions(words.slice(1), OPTIONS);
  if (!options || options.operands.length === 0 || !options.operands.every(isLiteral)) return UNKNOWN_MUTATION;
  const found = classifyRedisCommand(
    options.operands.map(({ text }) => text),
    null,
  );
  const host = options.given.findLast(({ name }) => name === 'h')?.value;
  const finding = host ? checkHost(host, inventory) : 'reads';
  if (found.kind !== 'read' || finding === 'reads') return found;
  return typeof finding === 'object' ? restrictedQuery(finding.ask) : UNKNOWN_MUTATION;
}

function forbidProgram(program: string, why: string): CommandClassifier {
  return {
    program,
    classify: () => ({ kind: 'forbidden', reason: `${why}, so Medic never runs this program` }),
  };
}

/**
 * Classifiers for calls from Medic's own Redis client, which are represented as HTTP requests. The Redis command in the
 * path decides whether a call is read-only. The HTTP method is ignored.
 */
export const REDIS_HTTP_CLASSIFIERS: readonly HttpClassifier[] = (['GET', 'POST', 'PUT', 'DELETE'] as const).map(
  (method) => ({
    api: 'redis',
    method,
    path: /^\//,
    classify,
  }),
);

function classify({ path, node }: HttpCall): CommandClass {
  try {
    return classifyRedisCommand(parseCommandPath(path), node ?? null);
  } catch {
    return { kind: 'forbidden', reason: `${path} is not a valid Redis command` };
  }
}
