import type { Call } from '../../../src/domain/diagnosis/query.js';

/**
 * `Subject.condenseAnswer`: PD's list of stores in a line each, those that are not Up first; PD's members by name; of a log its
 * end; of what a host says about a node all but how it was started.
 */
export function condenseAnswer(call: Call, body: string): string | null {
  if (call.kind === 'shell') {
    if (PRINTS_A_LOG.test(call.command)) return lastLines(body);
    return /^\s*labctl (inspect|ps)\b/.test(call.command) ? withoutStart(body) : null;
  }
  if (call.api !== 'pd') return null;
  const [path] = call.path.split('?');
  if (path === '/pd/api/v1/members') return memberLine(body);
  return path === '/pd/api/v1/stores' ? storeLines(body) : null;
}

function withoutStart(body: string): string | null {
  const told = parsed(body);
  if (told === null || typeof told !== 'object') return null;
  return [told]
    .flat()
    .map((node) => JSON.stringify({ ...node, argv: undefined, dataDir: undefined }))
    .join('\n');
}

function memberLine(body: string): string | null {
  const answer = parsed(body);
  if (!isRecord(answer) || !Array.isArray(answer.members)) return null;
  const nameOf = (member: unknown) => (isRecord(member) ? String(member.name ?? 'one without a name') : 'none');
  const names = answer.members.map(nameOf).join(', ');
  return `members ${names}; leader ${nameOf(answer.leader)}, of etcd ${nameOf(answer.etcd_leader)}`;
}

const PRINTS_A_LOG = /^\s*(labctl logs|(sudo -n )?journalctl|tail)\b/;
/** Of 1 KiB, with room for characters of more than one byte. */
const LOG_CHARACTERS = 1_000;

function lastLines(body: string): string {
  const end = body.trimEnd().slice(-LOG_CHARACTERS);
  return end.length < LOG_CHARACTERS ? end : end.slice(end.indexOf('\n') + 1);
}

/** `null`: it is no list of stores. */
function storeLines(body: string): string | null {
  const answer = parsed(body);
  if (!isRecord(answer) || !Array.isArray(answer.stores)) return null;
  const lines = answer.stores.flatMap((entry: unknown) =>
    isRecord(entry) && isRecord(entry.store) && isRecord(entry.status) ? [storeLine(entry.store, entry.status)] : [],
  );
  if (lines.length < answer.stores.length) return null;
  return [...lines.filter(({ isUp }) => !isUp), ...lines.filter(({ isUp }) => isUp)].map(({ line }) => line).join('\n');
}

/** PD leaves zeros out. */
function storeLine(store: Json, status: Json): { readonly isUp: boolean; readonly line: string } {
  const count = (name: string) => String(status[name] ?? 0);
  const heard = status.last_heartbeat_ts;
  const parts = [
    `store ${String(store.id)} ${String(store.address)} ${String(store.state_name)}`,
    typeof heard === 'string' ? `heartbeat ${heard.slice(0, 19)}` : 'no heartbeat ever',
    `${count('leader_count')} leaders (weight ${count('leader_weight')})`,
    `${count('region_count')} regions, ${count('pending_peer_count')} pending`,
    ...(status.slow_score === undefined ? [] : [`slow_score ${count('slow_score')}`]),
  ];
  return { isUp: store.state_name === 'Up', line: parts.join(', ') };
}

type Json = Readonly<Record<string, unknown>>;

const isRecord = (value: unknown): value is Json =>
  value !== null && typeof value === 'object' && !Array.isArray(value);

function parsed(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return null;
  }
}
