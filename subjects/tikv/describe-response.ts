import type { Call } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { ProcessManager } from '../shared/processes/manager.js';
import { describeProcessStatus, type ProcessStatus } from '../shared/processes/status.js';

type Json = Readonly<Record<string, unknown>>;

/**
 * Creates a function that summarizes the response to a query in one line. It covers the queries that the diagnosis
 * rules make, and returns `null` for others.
 */
export const createResponseDescriber =
  (manager: ProcessManager) =>
  (call: Call, body: string): string | null => {
    if (call.kind === 'http') return call.method === 'GET' ? describeHttp(call.api, call.path, body) : null;
    const answer = manager.parseOutput(call, body);
    switch (answer?.kind) {
      case 'status':
        return describeNode(answer.node, answer.status);
      case 'statuses':
        return describeNodes([...answer.statuses]);
      case 'log':
        return describeLog(answer.end.lines);
      case undefined:
        return null;
    }
  };

function describeHttp(api: string, path: string, body: string): string | null {
  if (api === 'tikv-status') return path === '/status' ? 'answers' : null;
  if (path === '/pd/api/v1/members') return describeMembers(tryParseJson(body));
  if (path === '/pd/api/v1/stores') return describeStores(tryParseJson(body));
  return path.startsWith('/pd/api/v1/store/') ? describeStore(tryParseJson(body)) : null;
}

/** Describes one node's process status, for example `tikv-2 exited with code 137, no stop was requested`. */
const describeNode = (node: Target, status: ProcessStatus | string): string =>
  typeof status === 'string' ? status : `${node} ${describeProcessStatus(status)}`;

/**
 * Summarizes the process status of several nodes, for example `7 nodes, 6 running; tikv-2 exited with code 137, not on
 * request`.
 */
function describeNodes(nodes: readonly (readonly [Target, ProcessStatus | string])[]): string {
  const others = nodes.filter(([, status]) => typeof status === 'string' || status.state !== 'running');
  return [
    `${formatCountWithNoun(nodes.length, 'node')}, ${nodes.length - others.length} running`,
    ...others.map(([node, status]) => describeNode(node, status)),
  ].join('; ');
}

/** Summarizes a log, for example `20 lines, last line at 15:47:05: "became leader at term 1"`. */
function describeLog(lines: readonly string[]): string {
  const last = lines.at(-1);
  if (last === undefined) return 'no log lines';
  const [, time, message] = /^\[\S+ ([\d:]+)\S* \S+\] \[\w+\] \[[^\]]*\] \[("[^"]*"|[^\]]*)\]/.exec(last) ?? [];
  const logSuffix = time && message ? ` at ${time}: ${message}` : `: ${last.trim()}`;
  return `${formatCountWithNoun(lines.length, 'line')}, last line${logSuffix}`;
}

/**
 * Summarizes PD's response for one store, for example `store 1 Disconnected, last heartbeat 15:47:13, 0 leaders, 18
 * regions, 6 pending peers`.
 */
function describeStore(answer: unknown): string | null {
  const store = isRecord(answer) ? answer.store : null;
  const status = isRecord(answer) ? answer.status : null;
  if (!isRecord(store) || !isRecord(status)) return null;
  const heartbeat = /T([\d:]+)/.exec(getString(status, 'last_heartbeat_ts'))?.[1];
  const counts = [
    `${getNumber(status, 'leader_count')} leaders`,
    `${getNumber(status, 'region_count')} regions`,
    `${getNumber(status, 'pending_peer_count')} pending peers`,
  ];
  const heartbeatText = heartbeat ? `last heartbeat ${heartbeat}` : 'no heartbeat received';
  return [`store ${String(store.id)} ${getString(store, 'state_name')}`, heartbeatText, ...counts].join(', ');
}

/** Summarizes PD's store list, for example `4 stores: 3 Up, 1 Disconnected`. */
function describeStores(answer: unknown): string | null {
  const stores = isRecord(answer) ? answer.stores : null;
  if (!Array.isArray(stores)) return null;
  const states = stores.map((entry) =>
    isRecord(entry) && isRecord(entry.store) ? getString(entry.store, 'state_name') : '?',
  );
  const kinds = [...new Set(states)].map((state) => `${states.filter((one) => one === state).length} ${state}`);
  return `${formatCountWithNoun(stores.length, 'store')}: ${kinds.join(', ')}`;
}

/** Summarizes PD's member list, for example `leader pd-0; members pd-0, pd-1, pd-2`. */
function describeMembers(answer: unknown): string | null {
  if (!isRecord(answer) || !Array.isArray(answer.members)) return null;
  const names = answer.members.map((member) => (isRecord(member) ? getString(member, 'name') : '?')).sort();
  const { leader } = answer;
  return `leader ${isRecord(leader) ? getString(leader, 'name') : 'none'}; members ${names.join(', ')}`;
}

function tryParseJson(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return null;
  }
}

const isRecord = (value: unknown): value is Json =>
  value !== null && typeof value === 'object' && !Array.isArray(value);

const getString = (record: Json, key: string): string => (typeof record[key] === 'string' ? record[key] : '?');

/** Returns a numeric field, or 0 if it is missing, because PD omits zero values. */
const getNumber = (record: Json, key: string): number => (typeof record[key] === 'number' ? record[key] : 0);
