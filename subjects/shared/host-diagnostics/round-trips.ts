/**
 * How long the way from a host to others takes there and back, as its kernel measures it on each connection: a process that is slow
 * does not delay it. Plain data: pictures hold it.
 */
export interface RoundTrips {
  /** Half of the addresses take no longer. */
  readonly medianMs: number;
  /** Share of the addresses to which something is sent again at this moment: with no loss hardly ever one. */
  readonly resending: number;
  /** Those in trouble: who does not hear whom, then the slowest. */
  readonly worst: readonly RoundTrip[];
}

/** To one address. */
export interface RoundTrip {
  readonly address: string;
  /** Of its connections the quickest, as each averages lately; `null`: none is established. */
  readonly ms: number | null;
  /** `calls`: it calls here, and does not hear the answer. `nothing`: our calls get no answer. Absent: both hear each other. */
  readonly hears?: 'calls' | 'nothing';
}

/** Of a host with thousands of connections some stand for all. */
export const ASK_ROUND_TRIPS = 'ss -HOtin state connected exclude time-wait | head -n 300';

/** Pictures hold no more of each host. */
const MOST = 8;
const SLOW_MS = 20;
const TIMES_OTHERS = 3;

/** A way that takes so long while others take no longer than that. */
export const isFarBehind = (ms: number, othersMs: number): boolean => ms >= Math.max(SLOW_MS, TIMES_OTHERS * othersMs);

const SOCKET = /^(\S+) +\d+ +\d+ +\S+:\d+ +\[?(?:::ffff:)?([\d.]+|[\da-f:]+)\]?:\d+ *(.*)$/gm;

interface Socket {
  readonly state: string;
  readonly address: string;
  readonly rttMs: number | null;
  readonly resends: boolean;
}

/** What `ASK_ROUND_TRIPS` printed; `null`: no connection to anywhere else. */
export function roundTripsIn(output: string): RoundTrips | null {
  const byAddress = new Map<string, Socket[]>();
  for (const socket of socketsIn(output))
    byAddress.set(socket.address, [...(byAddress.get(socket.address) ?? []), socket]);
  const all = [...byAddress].map(([address, sockets]) => roundTripOf(address, sockets));
  const times = all.flatMap(({ ms }) => ms ?? []).sort((a, b) => a - b);
  if (all.length === 0) return null;
  const resending = [...byAddress.values()].filter((sockets) => sockets.some(({ resends }) => resends)).length;
  const medianMs = times[Math.floor((times.length - 1) / 2)] ?? 0;
  const isInTrouble = ({ ms, hears }: RoundTrip) => hears !== undefined || (ms !== null && isFarBehind(ms, medianMs));
  return {
    medianMs,
    resending: Math.round((100 * resending) / all.length) / 100,
    worst: all.filter(isInTrouble).sort(byTrouble).slice(0, MOST),
  };
}

const socketsIn = (output: string): readonly Socket[] =>
  [...output.matchAll(SOCKET)].flatMap(([, state = '', address = '', told = '']) => {
    if (address.startsWith('127.') || address === '::1') return [];
    const rtt = state === 'ESTAB' ? / rtt:([\d.]+)/.exec(told)?.[1] : undefined;
    return [{ state, address, rttMs: rtt === undefined ? null : Number(rtt), resends: / retrans:[1-9]/.test(told) }];
  });

function roundTripOf(address: string, sockets: readonly Socket[]): RoundTrip {
  const times = sockets.flatMap(({ rttMs }) => rttMs ?? []);
  const hears = hearsOf(sockets);
  return { address, ms: times.length > 0 ? Math.min(...times) : null, ...(hears && { hears }) };
}

/** A call that is being answered looks the same for a moment, so that no other connection may do. */
function hearsOf(sockets: readonly Socket[]): RoundTrip['hears'] {
  const is = (state: string) => sockets.some((socket) => socket.state === state);
  if (sockets.some(({ rttMs, resends }) => rttMs !== null && !resends)) return undefined;
  if (is('SYN-RECV')) return 'calls';
  return is('SYN-SENT') ? 'nothing' : undefined;
}

const troubleOf = ({ ms, hears }: RoundTrip): number => (hears ? Number.MAX_VALUE : (ms ?? 0));
const byTrouble = (a: RoundTrip, b: RoundTrip): number => troubleOf(b) - troubleOf(a);
