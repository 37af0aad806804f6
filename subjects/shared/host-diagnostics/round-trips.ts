import { groupBy } from '../../../src/util/group-by.js';

/**
 * Round-trip times from a host to its peers. The kernel measures them per connection, so a slow process does not
 * inflate them. Plain data, because it is stored in the cluster state.
 */
export interface RoundTrips {
  /** Median round-trip time across peer addresses. */
  readonly medianMs: number;
  /** Fraction of peer addresses with a retransmission in progress. Without packet loss it is almost always 0. */
  readonly resending: number;
  /** Peers with problems. Those with failing handshakes come first, then the slowest. */
  readonly worst: readonly RoundTrip[];
}

export interface RoundTrip {
  readonly address: string;
  /** Lowest recent average RTT among the connections to this peer, or `null` if none is established. */
  readonly ms: number | null;
  /**
   * The kind of handshake failure. `calls` means that the peer's connection attempts reach this host, but this host's
   * replies do not reach the peer. `nothing` means that this host's attempts get no reply. Omitted if traffic flows
   * both ways.
   */
  readonly hears?: 'calls' | 'nothing';
}

/**
 * Lists TCP connections, each with its details on a second line. On a host with thousands, the first 300 serve as a
 * sample. Old versions of `ss` lack `-O` and `-H`.
 */
export const ROUND_TRIPS_COMMAND = 'ss -tin state connected exclude time-wait | head -n 601';

const MAX_PROBLEM_PEERS = 8;
const SLOW_MS = 20;
const SLOW_FACTOR = 3;

export const isMuchSlower = (ms: number, othersMs: number): boolean => ms >= Math.max(SLOW_MS, SLOW_FACTOR * othersMs);

const SOCKET = /^(\S+) +\d+ +\d+ +\S+:\d+ +\[?(?:::ffff:)?([\d.]+|[\da-f:]+)\]?:\d+ *(.*)$/gm;

interface Socket {
  readonly state: string;
  readonly address: string;
  readonly rttMs: number | null;
  readonly resends: boolean;
}

/** Parses the output of `ROUND_TRIPS_COMMAND`. Returns `null` if there are no connections other than loopback. */
export function parseRoundTrips(output: string): RoundTrips | null {
  const byAddress = groupBy(parseSockets(output), ({ address }) => address);
  const all = [...byAddress].map(([address, sockets]) => buildRoundTrip(address, sockets));
  const times = all.flatMap(({ ms }) => ms ?? []).sort((a, b) => a - b);
  if (all.length === 0) return null;
  const resending = [...byAddress.values()].filter((sockets) => sockets.some(({ resends }) => resends)).length;
  const medianMs = times[Math.floor((times.length - 1) / 2)] ?? 0;
  const isDegraded = ({ ms, hears }: RoundTrip) => hears !== undefined || (ms !== null && isMuchSlower(ms, medianMs));
  return {
    medianMs,
    resending: Math.round((100 * resending) / all.length) / 100,
    worst: all.filter(isDegraded).sort(compareWorstFirst).slice(0, MAX_PROBLEM_PEERS),
  };
}

const MAX_LISTED_PEERS = 12;

/** Describes the connections in the output of `ROUND_TRIPS_COMMAND` in one line for each peer, the worst first. */
export function summarizeSockets(output: string): readonly string[] {
  const peers = [...groupBy(parseSockets(output), ({ address }) => address)]
    .map(([address, sockets]) => ({ ...buildRoundTrip(address, sockets), sockets }))
    .map((peer) => ({ ...peer, resending: peer.sockets.filter(({ resends }) => resends).length }))
    .sort((a, b) => b.resending - a.resending || compareWorstFirst(a, b));
  const lines = peers.slice(0, MAX_LISTED_PEERS).map(({ address, ms, sockets, resending }) => {
    const states = [...groupBy(sockets, ({ state }) => state)].map(([state, { length }]) => `${length} ${state}`);
    const facts = [
      ...states,
      ...(ms === null ? [] : [`rtt ${ms} ms`]),
      ...(resending > 0 ? [`${resending} resending`] : []),
    ];
    return `TCP with ${address}: ${facts.join(', ')}`;
  });
  return peers.length > lines.length ? [...lines, `and ${peers.length - lines.length} more peers`] : lines;
}

const parseSockets = (output: string): readonly Socket[] =>
  [...output.replaceAll('\n\t', ' ').matchAll(SOCKET)].flatMap(([, state = '', address = '', socketInfo = '']) => {
    if (address.startsWith('127.') || address === '::1') return [];
    const rtt = state === 'ESTAB' ? / rtt:([\d.]+)/.exec(socketInfo)?.[1] : undefined;
    return [
      { state, address, rttMs: rtt === undefined ? null : Number(rtt), resends: / retrans:[1-9]/.test(socketInfo) },
    ];
  });

function buildRoundTrip(address: string, sockets: readonly Socket[]): RoundTrip {
  const times = sockets.flatMap(({ rttMs }) => rttMs ?? []);
  const hears = detectHandshakeFailure(sockets);
  return { address, ms: times.length > 0 ? Math.min(...times) : null, ...(hears && { hears }) };
}

/**
 * Detects failing TCP handshakes with a peer. A normal handshake briefly passes through the same socket states, so a
 * failure is reported only if there is no healthy connection to the peer.
 */
function detectHandshakeFailure(sockets: readonly Socket[]): RoundTrip['hears'] {
  const is = (state: string) => sockets.some((socket) => socket.state === state);
  if (sockets.some(({ rttMs, resends }) => rttMs !== null && !resends)) return undefined;
  if (is('SYN-RECV')) return 'calls';
  return is('SYN-SENT') ? 'nothing' : undefined;
}

const getSeverityScore = ({ ms, hears }: RoundTrip): number => (hears ? Number.MAX_VALUE : (ms ?? 0));
const compareWorstFirst = (a: RoundTrip, b: RoundTrip): number => getSeverityScore(b) - getSeverityScore(a);
