import type { Call } from '../../src/domain/diagnosis/query.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { describeProcessResponse } from '../shared/processes/describe-response.js';
import type { ProcessManager } from '../shared/processes/manager.js';

/** The fields of PD's responses that are shown. Any may be missing, because PD omits zero values. */
interface PdBody {
  readonly store?: Fields;
  readonly status?: Fields;
  readonly stores?: readonly (PdBody | null)[];
  readonly members?: readonly (Fields | null)[];
  readonly leader?: Fields;
  readonly etcd_leader?: Fields;
}

type Fields = Readonly<Record<string, string | number | undefined>>;

/** Names the store that has exactly this address. */
export type FindNode = (address: string) => string | undefined;

function parsePdBody(body: string): PdBody {
  const { stores, members, ...rest } = (parseJsonOrUndefined(body) ?? {}) as PdBody;
  return { ...rest, ...(Array.isArray(stores) && { stores }), ...(Array.isArray(members) && { members }) };
}

/** Summarizes the response to a diagnosis rule's query in one line. Returns `null` for other queries. */
export const createResponseDescriber =
  (manager: ProcessManager) =>
  (call: Call, body: string): string | null => {
    if (call.kind === 'http') return call.method === 'GET' ? describeHttp(call.api, call.path, body) : null;
    return describeProcessResponse(manager, call, body, describeLog);
  };

function describeHttp(api: string, path: string, body: string): string | null {
  if (api === 'tikv-status') return path === '/status' ? 'answers' : null;
  if (path === '/pd/api/v1/members') return describeMembers(parsePdBody(body));
  if (path === '/pd/api/v1/stores') return describeStores(parsePdBody(body));
  return path.startsWith('/pd/api/v1/store/') ? describeStore(parsePdBody(body)) : null;
}

/** Summarizes a log, for example `20 lines, last line at 15:47:05: "became leader at term 1"`. */
function describeLog(lines: readonly string[]): string {
  const last = lines.at(-1);
  if (last === undefined) return 'no log lines';
  const [, time, message] = /^\[\S+ ([\d:]+)\S* \S+\] \[\w+\] \[[^\]]*\] \[("[^"]*"|[^\]]*)\]/.exec(last) ?? [];
  const logSuffix = time && message ? ` at ${time}: ${message}` : `: ${last.trim()}`;
  return `${formatCountWithNoun(lines.length, 'line')}, last line${logSuffix}`;
}

/** For example, `store 1 Disconnected, last heartbeat 15:47:13, 0 leaders, 18 regions, 6 pending peers`. */
function describeStore({ store, status }: PdBody): string | null {
  if (!store || !status) return null;
  const time = /T([\d:]+)/.exec(String(status.last_heartbeat_ts))?.[1];
  const heartbeat = time ? `last heartbeat ${time}` : 'no heartbeat received';
  return `store ${store.id} ${store.state_name ?? '?'}, ${heartbeat}, ${status.leader_count ?? 0} leaders, ${describeRegions(status)}`;
}

const describeRegions = (status: Fields): string =>
  `${status.region_count ?? 0} regions, ${status.pending_peer_count ?? 0} pending peers`;

/** For example, `4 stores: 3 Up, 1 Disconnected`. */
function describeStores({ stores }: PdBody): string | null {
  if (!stores) return null;
  const states = stores.map((entry) => entry?.store?.state_name ?? '?');
  const kinds = [...new Set(states)].map((state) => `${states.filter((one) => one === state).length} ${state}`);
  return `${formatCountWithNoun(stores.length, 'store')}: ${kinds.join(', ')}`;
}

function describeMembers({ members, leader }: PdBody): string | null {
  const names = members?.map((member) => member?.name ?? '?').sort();
  return names ? `leader ${leader ? (leader.name ?? '?') : 'none'}; members ${names.join(', ')}` : null;
}

/**
 * Shortens the response to a query. Returns `null` if the response has no shorter form.
 *
 * - PD's store list becomes one line per store, with stores that are not Up first.
 * - One store loses the fields that repeat others.
 * - PD's member list becomes a list of names.
 * - A log is cut to its tail.
 * - A process status loses its command-line arguments.
 */
export function condenseResponse(call: Call, body: string, findNodeAt?: FindNode): string | null {
  if (call.kind === 'shell') {
    if (LOG_COMMAND.test(call.command)) return getLastLines(body);
    return /^\s*labctl (inspect|ps)\b/.test(call.command) ? omitStartDetails(body) : null;
  }
  if (call.api !== 'pd') return null;
  const [path] = call.path.split('?');
  if (path === '/pd/api/v1/members') return formatMembers(parsePdBody(body));
  if (/^\/pd\/api\/v1\/store\/\d+$/.test(path ?? '')) return omitStoreDetails(parsePdBody(body));
  return path === '/pd/api/v1/stores' ? formatStores(parsePdBody(body), findNodeAt) : null;
}

/** These repeat another field of a store, or say nothing about its health. */
const STORE_DETAILS = /^(?:git_hash|start_timestamp|last_heartbeat|node_state|(?:leader|region)_(?:score|size))$/;

function omitStoreDetails({ store, status }: PdBody): string | null {
  if (!store || !status) return null;
  const isRepeat = (name: string, value: unknown) => name === 'peer_address' && value === store.address;
  return Object.entries({ ...store, ...status })
    .filter(([name, value]) => !STORE_DETAILS.test(name) && !isRepeat(name, value))
    .map(([name, value]) => `"${name}": ${JSON.stringify(value)}`)
    .join(',');
}

function omitStartDetails(body: string): string | null {
  const parsed = parseJsonOrUndefined(body);
  if (parsed === null || typeof parsed !== 'object') return null;
  return [parsed]
    .flat()
    .map((node) => JSON.stringify({ ...node, argv: undefined, dataDir: undefined }))
    .join('\n');
}

const LOG_COMMAND = /^\s*(labctl logs|(sudo -n )?journalctl|tail)\b/;

/** Maximum length of a shortened log. It is slightly under 1 KiB, to leave room for multi-byte characters. */
const MAX_LOG_CHARS = 1_000;

function getLastLines(body: string): string {
  const end = body.trimEnd().slice(-MAX_LOG_CHARS);
  return end.length < MAX_LOG_CHARS ? end : end.slice(end.indexOf('\n') + 1);
}

function formatMembers({ members, leader, etcd_leader }: PdBody): string | null {
  const getName = (member?: Fields | null) => (member ? (member.name ?? 'unnamed') : 'none');
  return members
    ? `members ${members.map(getName).join(', ')}; leader ${getName(leader)}, etcd leader ${getName(etcd_leader)}`
    : null;
}

function formatStores({ stores }: PdBody, findNodeAt?: FindNode): string | null {
  const entries = stores?.flatMap((entry) =>
    entry?.store && entry.status ? [[entry.store, entry.status] as const] : [],
  );
  if (!entries || entries.length !== stores?.length) return null;
  const upLast = entries.toSorted(([a], [b]) => Number(a.state_name === 'Up') - Number(b.state_name === 'Up'));
  return upLast.map(([store, status]) => formatStore(store, status, findNodeAt?.(String(store.address)))).join('\n');
}

function formatStore(store: Fields, status: Fields, node?: string): string {
  const lastHeartbeat = status.last_heartbeat_ts;
  return [
    `store ${store.id} ${store.address}${node && node !== store.address ? ` (${node})` : ''} ${store.state_name}`,
    typeof lastHeartbeat === 'string' ? `last heartbeat ${lastHeartbeat.slice(0, 19)}` : 'no heartbeat received',
    `${status.leader_count ?? 0} leaders (weight ${status.leader_weight ?? 0})`,
    describeRegions(status),
    ...(status.slow_score === undefined ? [] : [`slow_score ${status.slow_score}`]),
  ].join(', ');
}
