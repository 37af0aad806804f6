import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import { type CommandClass, type Mutation, query, READ, UNKNOWN_MUTATION } from '../../src/policy/row.js';
import { settingTarget } from './picture/changes.js';
import { SETTINGS } from './picture.js';

/** A command as our own client sends it. Its words stand in the path: `/CONFIG/GET/maxmemory`. */
export const redisCall = (node: Target, ...words: readonly string[]): HttpCall => ({
  kind: 'http',
  api: 'redis',
  node,
  method: classifyWords(words, node).kind === 'read' ? 'GET' : 'POST',
  path: `/${words.map(encodeURIComponent).join('/')}`,
});

/** The words of such a path. Throws `URIError` for one that nobody can have meant. */
export const wordsIn = (path: string): readonly string[] => path.slice(1).split('/').map(decodeURIComponent);

/**
 * What one command does, told by its first two words, whatever sends it: `SLOWLOG GET` reads, `SLOWLOG RESET` does not. What is not
 * known here changes something.
 *
 * @param node - which server gets it; `null`: the command line does not tell
 */
export function classifyWords(words: readonly string[], node: Target | null): CommandClass {
  const [command = '', second = ''] = words.map((word) => word.toUpperCase());
  const both = `${command} ${second}`;
  if (both === 'CONFIG GET') return configGet(words.slice(2));
  if (both === 'CONFIG SET') return configSet(words.slice(2), node);
  const never = NEVER.find(([pattern]) => pattern.test(both));
  if (never) return { kind: 'forbidden', reason: `${never[1]}: a person does that, by hand` };
  if (HASHES.test(both)) return query('it shows hashes of passwords');
  if (READS.test(both)) return READ;
  return { ...changes(node), ...CHANGES.find(([pattern]) => pattern.test(both))?.[1] };
}

const oneOf = (commands: string): RegExp => new RegExp(`^(${commands.replaceAll(/\s*\n\s*/g, '|')})( |$)`);

/** Commands that only ask. None of them shows what clients keep, or it is masked, see `maskAnswer`. */
const READS = oneOf(`PING|INFO|ROLE|TIME|LASTSAVE|DBSIZE|COMMAND
  (SLOWLOG|COMMANDLOG) (GET|LEN|HELP)
  LATENCY (LATEST|HISTORY|DOCTOR|GRAPH|HISTOGRAM|HELP)
  MEMORY (STATS|DOCTOR|MALLOC-STATS|USAGE|HELP)
  CLIENT (LIST|INFO|ID|GETNAME|HELP)
  CLUSTER (INFO|NODES|SHARDS|SLOTS|LINKS|REPLICAS|SLAVES|MYID|MYSHARDID|KEYSLOT|COUNTKEYSINSLOT|HELP)
  SENTINEL (MASTERS?|REPLICAS|SLAVES|SENTINELS|GET-MASTER-ADDR-BY-NAME|CKQUORUM|MYID|HELP)
  ACL (WHOAMI|USERS|CAT|DRYRUN|HELP)
  MODULE LIST|PUBSUB (NUMSUB|NUMPAT)|OBJECT (ENCODING|FREQ|IDLETIME|REFCOUNT)
  TYPE|TTL|PTTL|EXISTS|STRLEN|LLEN|HLEN|SCARD|ZCARD|XLEN`);

const HASHES = oneOf('ACL (LIST|GETUSER)');

/** Whatever policy or a person says. */
const NEVER: readonly (readonly [RegExp, string])[] = [
  [oneOf('KEYS'), 'it walks over all keys, and nobody is served meanwhile'],
  [oneOf('MONITOR'), 'it shows all that clients send, and slows them down'],
  [
    oneOf(`GET|GETRANGE|MGET|HGET|HMGET|HGETALL|HKEYS|HVALS|HRANDFIELD|LRANGE|LINDEX|SMEMBERS|SRANDMEMBER|ZRANGE\\w*
      ZREVRANGE\\w*|ZRANDMEMBER|XRANGE|XREVRANGE|XREAD|XINFO|DUMP|[HSZ]?SCAN|RANDOMKEY|SORT_RO|GETDEL|GETEX
      CLUSTER GETKEYSINSLOT|PUBSUB (CHANNELS|SHARDCHANNELS)|P?SUBSCRIBE|SSUBSCRIBE|ACL LOG`),
    'it shows what clients keep',
  ],
  [oneOf('FLUSHALL|FLUSHDB|SWAPDB|MIGRATE|RESTORE'), 'it deletes data or overwrites it'],
  [oneOf('DEBUG|SYNC|PSYNC|REPLCONF|MODULE (LOAD|LOADEX|UNLOAD)|ACL (SETUSER|DELUSER|LOAD)'), 'it is not for repairs'],
  [
    oneOf('CLUSTER (RESET|FLUSHSLOTS|FORGET|DELSLOTS|DELSLOTSRANGE|SETSLOT|BUMPEPOCH)'),
    'it can lose slots with their data',
  ],
  [oneOf('SENTINEL (REMOVE|RESET|MONITOR|SIMULATE-FAILURE|FLUSHCONFIG)'), 'it changes who is watched'],
  [oneOf('SHUTDOWN'), 'it can end a server without its data'],
];

/** On one server, and not to be taken back unless more is known. */
const changes = (node: Target | null): Mutation => ({
  ...UNKNOWN_MUTATION,
  ...(node !== null && { influence: { touches: [node], takesAway: [] } }),
});

const HARMLESS = { reversible: true } as const;

/** Only where nobody takes writes, which the precondition of the action says. */
const TAKES_OVER: Partial<Mutation> = {
  ...{ reversible: true, restorative: true, capacity: 'always' },
  influence: { touches: [], takesAway: [] },
};

const CHANGES: readonly (readonly [RegExp, Partial<Mutation>])[] = [
  [oneOf('SENTINEL FAILOVER'), TAKES_OVER],
  [oneOf('BGSAVE|BGREWRITEAOF|CONFIG REWRITE|CLIENT (UNPAUSE|NO-EVICT)|SCRIPT KILL|FUNCTION KILL'), HARMLESS],
];

const SECRET_SETTINGS = ['requirepass', 'masterauth', 'primaryauth', 'tls-key-file-pass', 'tls-client-key-file-pass'];

const matchesSetting = (pattern: string, name: string): boolean =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

/** Beside the settings themselves it shows passwords to whoever asks for them, or for all. */
function configGet(patterns: readonly string[]): CommandClass {
  const isPlain = patterns.every((pattern) => /^[a-z-]+\*?$/i.test(pattern) && pattern.length > 3);
  const isSecret = patterns.some(
    (pattern) =>
      /^(req|master(a|u|\*)|tls-(c|k|\*)|tls\*|pass)/i.test(pattern) ||
      SECRET_SETTINGS.some((name) => matchesSetting(pattern.toLowerCase(), name)),
  );
  return isPlain && !isSecret ? READ : query('it may show passwords');
}

/** The settings that a repair puts back. Any other may cut clients off, or write files. */
function configSet([name = '', ...rest]: readonly string[], node: Target | null): CommandClass {
  const setting = SETTINGS.find((one) => one === name.toLowerCase());
  if (rest.length !== 1 || !setting || node === null) return { ...changes(node), reversible: setting !== undefined };
  // It restarts nothing and moves nothing: no trouble elsewhere has to be ruled out first.
  return {
    kind: 'mutate',
    influence: { touches: [settingTarget({ name: node }, setting)], takesAway: [] },
    reversible: true,
    restorative: false,
  };
}
