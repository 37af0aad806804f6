import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import {
  type CommandClass,
  type Mutation,
  READ,
  restrictedQuery,
  UNKNOWN_MUTATION,
} from '../../src/policy/classifier.js';
import { SETTINGS } from './state.js';

/** Builds a call for Medic's own Redis client. The command's words form the path, as in `/CONFIG/GET/maxmemory`. */
export const buildRedisCall = (node: Target, ...commandArgs: readonly string[]): HttpCall => ({
  kind: 'http',
  api: 'redis',
  node,
  method: classifyRedisCommand(commandArgs, node).kind === 'read' ? 'GET' : 'POST',
  path: `/${commandArgs.map(encodeURIComponent).join('/')}`,
});

/** Splits a path built by `buildRedisCall` into the command's words. Throws `URIError` if the path is malformed. */
export const parseCommandPath = (path: string): readonly string[] => path.slice(1).split('/').map(decodeURIComponent);

/**
 * Classifies a command by its first two words, whichever client sends it. For example, `SLOWLOG GET` is read-only and
 * `SLOWLOG RESET` is not. An unknown command counts as a mutation.
 *
 * @param node - The server that receives the command, or `null` if the command line does not say.
 */
export function classifyRedisCommand(commandArgs: readonly string[], node: Target | null): CommandClass {
  const [command = '', second = ''] = commandArgs.map((word) => word.toUpperCase());
  const both = `${command} ${second}`;
  if (both === 'CONFIG GET') return classifyConfigGet(commandArgs.slice(2));
  if (both === 'CONFIG SET') return classifyConfigSet(commandArgs.slice(2), node);
  const repair = classifyTargetedRepair(commandArgs, node);
  if (repair) return repair;
  const never = FORBIDDEN_COMMANDS.find(([pattern]) => pattern.test(both));
  if (never) return { kind: 'forbidden', reason: `${never[1]}, so an operator must run it manually` };
  if (PASSWORD_HASH_COMMANDS.test(both)) return restrictedQuery('the command shows password hashes');
  if (READ_ONLY_COMMANDS.test(both)) return READ;
  return { ...buildDefaultMutation(node), ...KNOWN_MUTATIONS.find(([pattern]) => pattern.test(both))?.[1] };
}

const buildCommandPattern = (commands: string): RegExp =>
  new RegExp(`^(${commands.replaceAll(/\s*\n\s*/g, '|')})( |$)`);

/** Read-only commands. They either show no customer data or have it redacted by `maskResponse`. */
const READ_ONLY_COMMANDS = buildCommandPattern(`PING|INFO|ROLE|TIME|LASTSAVE|DBSIZE|COMMAND
  (SLOWLOG|COMMANDLOG) (GET|LEN|HELP)
  LATENCY (LATEST|HISTORY|DOCTOR|GRAPH|HISTOGRAM|HELP)
  MEMORY (STATS|DOCTOR|MALLOC-STATS|USAGE|HELP)
  CLIENT (LIST|INFO|ID|GETNAME|HELP)
  CLUSTER (INFO|NODES|SHARDS|SLOTS|LINKS|REPLICAS|SLAVES|MYID|MYSHARDID|KEYSLOT|COUNTKEYSINSLOT|HELP)
  SENTINEL (MASTERS?|REPLICAS|SLAVES|SENTINELS|GET-MASTER-ADDR-BY-NAME|CKQUORUM|MYID|HELP)
  ACL (WHOAMI|USERS|CAT|DRYRUN|HELP)
  MODULE LIST|PUBSUB (NUMSUB|NUMPAT)|OBJECT (ENCODING|FREQ|IDLETIME|REFCOUNT)
  TYPE|TTL|PTTL|EXISTS|STRLEN|LLEN|HLEN|SCARD|ZCARD|XLEN`);

const PASSWORD_HASH_COMMANDS = buildCommandPattern('ACL (LIST|GETUSER)');

/** Commands that are always forbidden, regardless of policy or approval. */
const FORBIDDEN_COMMANDS: readonly (readonly [RegExp, string])[] = [
  [buildCommandPattern('KEYS'), 'the command scans all keys and blocks every client while running'],
  [buildCommandPattern('MONITOR'), 'the command shows all client traffic and slows clients down'],
  [
    buildCommandPattern(`GET|GETRANGE|MGET|HGET|HMGET|HGETALL|HKEYS|HVALS|HRANDFIELD|LRANGE|LINDEX|SMEMBERS|SRANDMEMBER|ZRANGE\\w*
      ZREVRANGE\\w*|ZRANDMEMBER|XRANGE|XREVRANGE|XREAD|XINFO|DUMP|[HSZ]?SCAN|RANDOMKEY|SORT_RO|GETDEL|GETEX
      CLUSTER GETKEYSINSLOT|PUBSUB (CHANNELS|SHARDCHANNELS)|P?SUBSCRIBE|SSUBSCRIBE|ACL LOG`),
    'the command shows application data',
  ],
  [buildCommandPattern('FLUSHALL|FLUSHDB|SWAPDB|MIGRATE|RESTORE'), 'the command deletes or overwrites data'],
  [
    buildCommandPattern('DEBUG|SYNC|PSYNC|REPLCONF|MODULE (LOAD|LOADEX|UNLOAD)|ACL (SETUSER|DELUSER|LOAD)'),
    'the command is not meant for repairs',
  ],
  [
    buildCommandPattern('CLUSTER (RESET|FLUSHSLOTS|FORGET|DELSLOTS|DELSLOTSRANGE|SETSLOT|BUMPEPOCH)'),
    'the command can cause the loss of slots and their data',
  ],
  [
    buildCommandPattern('SENTINEL (REMOVE|RESET|MONITOR|SIMULATE-FAILURE|FLUSHCONFIG)'),
    'the command changes what Sentinel monitors',
  ],
  [buildCommandPattern('SHUTDOWN'), 'the command can stop a server without saving its data'],
];

const buildDefaultMutation = (node: Target | null): Mutation => ({
  ...UNKNOWN_MUTATION,
  ...(node !== null && { influence: { touches: [node], takesAway: [] } }),
});

const REVERSIBLE = { reversible: true } as const;

/**
 * Classification of a failover. It is marked `restorative`, meaning that it takes nothing out of service. This is true
 * only if no server is accepting writes, which the failover action's precondition ensures.
 */
const FAILOVER_MUTATION: Partial<Mutation> = {
  reversible: true,
  restorative: true,
  capacity: 'always',
  influence: { touches: [], takesAway: [] },
};

const KNOWN_MUTATIONS: readonly (readonly [RegExp, Partial<Mutation>])[] = [
  [buildCommandPattern('SENTINEL FAILOVER'), FAILOVER_MUTATION],
  [
    buildCommandPattern('BGSAVE|BGREWRITEAOF|CONFIG REWRITE|CLIENT (UNPAUSE|NO-EVICT)|SCRIPT KILL|FUNCTION KILL'),
    REVERSIBLE,
  ],
];

/**
 * Classifies `CLIENT KILL ID <id>` and `SENTINEL RESET <name>`, which Medic's repair actions use. Both are marked
 * `restorative`, meaning that they take nothing out of service. The policy therefore checks the
 * precondition of the repair action instead of checking quorum.
 */
function classifyTargetedRepair(commandArgs: readonly string[], node: Target | null): Mutation | null {
  if (node === null) return null;
  const text = commandArgs.join('\n');
  return /^(CLIENT\nKILL\nID\n\d+|SENTINEL\nRESET\n[^*?[\]\\\n]+)$/i.test(text)
    ? { kind: 'mutate', reversible: true, restorative: true, influence: { touches: [node], takesAway: [] } }
    : null;
}

const SECRET_SETTINGS = ['requirepass', 'masterauth', 'primaryauth', 'tls-key-file-pass', 'tls-client-key-file-pass'];

const matchesSetting = (pattern: string, name: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

/** Classifies `CONFIG GET`, which reveals passwords if they are requested by name or by a broad pattern. */
function classifyConfigGet(patterns: readonly string[]): CommandClass {
  const isPlain = patterns.every((pattern) => /^[a-z-]+\*?$/i.test(pattern) && pattern.length > 3);
  const isSecret = patterns.some(
    (pattern) =>
      /^(req|master(a|u|\*)|tls-(c|k|\*)|tls\*|pass)/i.test(pattern) ||
      SECRET_SETTINGS.some((name) => matchesSetting(pattern.toLowerCase(), name)),
  );
  return isPlain && !isSecret ? READ : restrictedQuery('the command may show passwords');
}

/**
 * Classifies `CONFIG SET`. A change counts as reversible only for the settings in `SETTINGS`, such as `maxmemory`.
 * Changing any other setting may disconnect clients or write files.
 */
function classifyConfigSet([name = '', ...rest]: readonly string[], node: Target | null): CommandClass {
  const setting = SETTINGS.find((one) => one === name.toLowerCase());
  if (rest.length !== 1 || !setting || node === null)
    return { ...buildDefaultMutation(node), reversible: setting !== undefined };
  // Leave the `capacity` flag unset, because changing a setting neither restarts a node nor moves load. The flag would
  // make Medic rule out other causes of the incident before running the command.
  return {
    kind: 'mutate',
    influence: { touches: [`${node} ${setting}`], takesAway: [] },
    reversible: true,
    restorative: false,
  };
}
