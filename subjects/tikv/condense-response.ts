import type { Call } from '../../src/domain/diagnosis/query.js';

/**
 * Shortens the response to a query. Returns `null` if the response has no shorter form.
 *
 * - PD's store list becomes one line per store, with stores that are not Up first.
 * - PD's member list becomes a list of names.
 * - A log is cut to its tail.
 * - A process status loses its command-line arguments.
 */
export function condenseResponse(call: Call, body: string): string | null {
  if (call.kind === 'shell') {
    if (LOG_COMMAND.test(call.command)) return getLastLines(body);
    return /^\s*labctl (inspect|ps)\b/.test(call.command) ? omitStartDetails(body) : null;
  }
  if (call.api !== 'pd') return null;
  const [path] = call.path.split('?');
  if (path === '/pd/api/v1/members') return formatMembers(body);
  return path === '/pd/api/v1/stores' ? formatStores(body) : null;
}

function omitStartDetails(body: string): string | null {
  const parsed = tryParseJson(body);
  if (parsed === null || typeof parsed !== 'object') return null;
  return [parsed]
    .flat()
    .map((node) => JSON.stringify({ ...node, argv: undefined, dataDir: undefined }))
    .join('\n');
}

function formatMembers(body: string): string | null {
  const answer = tryParseJson(body);
  if (!isRecord(answer) || !Array.isArray(answer.members)) return null;
  const getMemberName = (member: unknown) => (isRecord(member) ? String(member.name ?? 'unnamed') : 'none');
  const names = answer.members.map(getMemberName).join(', ');
  return `members ${names}; leader ${getMemberName(answer.leader)}, etcd leader ${getMemberName(answer.etcd_leader)}`;
}

const LOG_COMMAND = /^\s*(labctl logs|(sudo -n )?journalctl|tail)\b/;
/** Maximum length of a shortened log. It is slightly under 1 KiB, to leave room for multi-byte characters. */
const MAX_LOG_CHARS = 1_000;

function getLastLines(body: string): string {
  const end = body.trimEnd().slice(-MAX_LOG_CHARS);
  return end.length < MAX_LOG_CHARS ? end : end.slice(end.indexOf('\n') + 1);
}

/** Formats one line per store. Returns `null` if the body is not a store list. */
function formatStores(body: string): string | null {
  const answer = tryParseJson(body);
  if (!isRecord(answer) || !Array.isArray(answer.stores)) return null;
  const lines = answer.stores.flatMap((entry: unknown) =>
    isRecord(entry) && isRecord(entry.store) && isRecord(entry.status) ? [formatStore(entry.store, entry.status)] : [],
  );
  if (lines.length < answer.stores.length) return null;
  return [...lines.filter(({ isUp }) => !isUp), ...lines.filter(({ isUp }) => isUp)].map(({ line }) => line).join('\n');
}

/** Formats one store as a line. PD omits zero values, so a missing count is shown as 0. */
function formatStore(store: Json, status: Json): { readonly isUp: boolean; readonly line: string } {
  const count = (name: string) => String(status[name] ?? 0);
  const lastHeartbeat = status.last_heartbeat_ts;
  const parts = [
    `store ${String(store.id)} ${String(store.address)} ${String(store.state_name)}`,
    typeof lastHeartbeat === 'string' ? `last heartbeat ${lastHeartbeat.slice(0, 19)}` : 'no heartbeat received',
    `${count('leader_count')} leaders (weight ${count('leader_weight')})`,
    `${count('region_count')} regions, ${count('pending_peer_count')} pending peers`,
    ...(status.slow_score === undefined ? [] : [`slow_score ${count('slow_score')}`]),
  ];
  return { isUp: store.state_name === 'Up', line: parts.join(', ') };
}

type Json = Readonly<Record<string, unknown>>;

const isRecord = (value: unknown): value is Json =>
  value !== null && typeof value === 'object' && !Array.isArray(value);

function tryParseJson(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return null;
  }
}
