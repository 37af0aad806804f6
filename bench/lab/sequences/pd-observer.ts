import { type ProbeResult, probe } from './probe.js';
import { NO_ANSWER, type Row, type StoreCell } from './rows.js';

/** The fields of a recording row that come from one poll of PD. */
export type PdObservation = Pick<Row, 'pd' | 'stores' | 'unhealthy' | 'check' | 'ops'>;

export interface ObservePdOptions {
  /** Client URLs of the members, ordered by member number. */
  readonly members: readonly string[];
  readonly limitMs: number;
  /** How many times faster the simulator's timers run than a real cluster's. Used to scale heartbeat ages. */
  readonly scale: number;
}

const CHECKS = ['miss-peer', 'extra-peer', 'down-peer', 'pending-peer', 'offline-peer', 'learner-peer'];

/**
 * Polls PD once. Asks every member for the leader, and sends the other queries to a member that knows the leader.
 * `/health` works even without a leader.
 */
export async function observePd({ members, limitMs, scale }: ObservePdOptions): Promise<PdObservation> {
  const leaderReplies = await Promise.all(
    members.map((url) => probe(`${url}/pd/api/v1/leader`, limitMs, (text) => text)),
  );
  const alive = members.filter((_, at) => leaderReplies[at]?.kind === 'answer');
  const [knowing] = members.filter((_, at) => parseLeaderName(leaderReplies[at]) !== null);
  const fetchPath = (url: string | undefined, path: string) => fetchJson(url, path, limitMs);
  const [health, stores, operators, ...checks] = await Promise.all([
    fetchPath(alive[0], 'health'),
    fetchPath(knowing, 'stores'),
    fetchPath(knowing, 'operators'),
    ...CHECKS.map((name) => fetchPath(knowing, `regions/check/${name}`)),
  ]);
  return {
    pd: collapseIfIdentical(leaderReplies.map(formatLeaderResponse)),
    stores: stores === null ? NO_ANSWER : buildStoreCells(stores as StoresResponse, scale),
    unhealthy: ((health ?? []) as HealthResponse).filter((one) => !one.health).map(({ name }) => name),
    check: checks.includes(null) ? NO_ANSWER : buildCheckCounts(checks as { count: number }[]),
    ops: operators === null ? NO_ANSWER : countOperatorsByName(operators as (string | null)[]),
  };
}

type HealthResponse = readonly { readonly name: string; readonly health: boolean }[];

interface StoresResponse {
  readonly stores: readonly {
    readonly store: { readonly id: number; readonly state_name: string };
    readonly status: {
      readonly leader_count?: number;
      readonly region_count?: number;
      readonly pending_peer_count?: number;
      readonly slow_score?: number;
      readonly is_busy?: boolean;
      readonly last_heartbeat_ts?: string;
      readonly network_slow_score?: Readonly<Record<string, number>>;
    };
  }[];
}

/** Returns the parsed JSON of a 200 response, or `null` for any other result. */
async function fetchJson(url: string | undefined, path: string, limitMs: number): Promise<unknown> {
  if (url === undefined) return null;
  const probeResult = await probe(`${url}/pd/api/v1/${path}`, limitMs, (text) => text);
  return probeResult.kind === 'answer' && probeResult.status === 200 ? (JSON.parse(probeResult.body) as unknown) : null;
}

function parseLeaderName(probeResult: ProbeResult<string> | undefined): string | null {
  if (probeResult?.kind !== 'answer' || probeResult.status !== 200) return null;
  return (JSON.parse(probeResult.body) as { name: string }).name;
}

function formatLeaderResponse(probeResult: ProbeResult<string>): string {
  if (probeResult.kind !== 'answer') return probeResult.kind;
  return parseLeaderName(probeResult) ?? `${probeResult.status} ${probeResult.body.trim()}`;
}

const collapseIfIdentical = (words: string[]): string | string[] =>
  new Set(words).size === 1 ? (words[0] ?? '') : words;

function buildStoreCells({ stores }: StoresResponse, scale: number): Record<string, StoreCell> {
  const now = Date.now();
  return Object.fromEntries(
    stores.map(({ store, status }): [string, StoreCell] => {
      const lastHeartbeatMs = status.last_heartbeat_ts === undefined ? 0 : Date.parse(status.last_heartbeat_ts);
      const age = Math.round(((now - lastHeartbeatMs) / 1000) * scale);
      const scores = status.network_slow_score ?? {};
      const slow = Object.fromEntries(Object.entries(scores).filter(([, score]) => score !== 1));
      const others = {
        ...(Object.keys(slow).length > 0 ? { network_slow_score: slow } : {}),
        ...(status.is_busy ? { is_busy: true } : {}),
      };
      const counts = [status.leader_count ?? 0, status.region_count ?? 0, status.pending_peer_count ?? 0] as const;
      const cell = [store.state_name, ...counts, status.slow_score ?? 0, age] as const;
      return [String(store.id), Object.keys(others).length > 0 ? [...cell, others] : cell];
    }),
  );
}

const buildCheckCounts = (answers: readonly { readonly count: number }[]): Record<string, number> =>
  Object.fromEntries(CHECKS.flatMap((name, at) => (answers[at]?.count ? [[name, answers[at].count]] : [])));

/** Counts operators by name, from strings such as `balance-leader-scheduler {transfer leader: ...}`. */
function countOperatorsByName(operators: readonly (string | null)[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const operator of operators) {
    const name = /[\w-]+/.exec(operator ?? '')?.[0] ?? '?';
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}
