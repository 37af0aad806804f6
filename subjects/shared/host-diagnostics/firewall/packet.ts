/** The result of a test on a packet. `null` means that Medic cannot tell. */
export type Truth = boolean | null;

/** An inclusive range of addresses or ports. An inexactly known value is the range that it must lie in. */
export type Range = readonly [first: number, last: number];

/** One TCP packet over IPv4, as one host's firewall sees it. */
export interface Packet {
  readonly direction: 'in' | 'out';
  readonly stage: 'syn' | 'syn-ack' | 'data';
  readonly source: Range;
  readonly destination: Range;
  readonly sourcePort: Range;
  readonly destinationPort: Range;
  readonly device: string | null;
  /** True once a rule may have set a packet mark. Until then the mark is 0. */
  readonly mayBeMarked: boolean;
}

export type Match = (packet: Packet) => Truth;

export const ANY_ADDRESS: Range = [0, 2 ** 32 - 1];
export const ANY_PORT: Range = [0, 65_535];

export const UNKNOWN: Match = () => null;
export const NEVER: Match = () => false;
export const ALWAYS: Match = () => true;

export const not =
  (match: Match): Match =>
  (packet) => {
    const truth = match(packet);
    return truth === null ? null : !truth;
  };

export const allOf =
  (matches: readonly Match[]): Match =>
  (packet) => {
    let result: Truth = true;
    for (const match of matches) {
      const truth = match(packet);
      if (truth === false) return false;
      if (truth === null) result = null;
    }
    return result;
  };

export const anyOf = (matches: readonly Match[]): Match => not(allOf(matches.map(not)));

/** Accepts `10.0.1.4`, `10.0.0.0/8` or `10.0.1.4-10.0.1.9`. For any other form, the result is unknown. */
export const matchAddress = (field: 'source' | 'destination', text: string): Match =>
  matchRange(field, parseAddressRange(text));

/** Matches a port against `20160`, `20160:20180` or `20160-20180`. For a service name, the result is unknown. */
export function matchPort(field: 'sourcePort' | 'destinationPort', text: string): Match {
  const [, first, last = first] = /^(\d+)(?:[:-](\d+))?$/.exec(text) ?? [];
  return matchRange(field, first === undefined ? null : [Number(first), Number(last)]);
}

function matchRange(field: 'source' | 'destination' | 'sourcePort' | 'destinationPort', range: Range | null): Match {
  if (range === null) return UNKNOWN;
  return (packet) => {
    const [first, last] = packet[field];
    if (last < range[0] || first > range[1]) return false;
    return first >= range[0] && last <= range[1] ? true : null;
  };
}

/** Matches an interface name. A trailing `wildcard` matches any suffix. */
export const matchDevice =
  (direction: Packet['direction'], name: string, wildcard: '+' | '*'): Match =>
  (packet) => {
    if (packet.direction !== direction || packet.device === null) return null;
    return name.endsWith(wildcard) ? packet.device.startsWith(name.slice(0, -1)) : packet.device === name;
  };

/**
 * Builds a test for one connection tracking state, such as `NEW` or `ESTABLISHED`. The test assumes that the packet is
 * tracked and has not been through NAT. If an earlier rule may have applied NAT or turned tracking off, `tracePacket`
 * skips the test and treats the result as unknown.
 */
export function matchState(state: string): Match {
  const name = state.toLowerCase();
  if (name === 'new') return ({ stage }) => stage === 'syn';
  if (name === 'established') return ({ stage }) => stage !== 'syn';
  return ['related', 'invalid', 'untracked', 'dnat', 'snat'].includes(name) ? NEVER : UNKNOWN;
}

export function matchProtocol(protocol: string): Match {
  if (['tcp', '6', 'all', '0'].includes(protocol)) return ALWAYS;
  return /^[\w-]+$/.test(protocol) ? NEVER : UNKNOWN;
}

/** Matches the packet mark against `value`. The result is unknown if an earlier rule may have set a mark. */
export const matchMark =
  (value: string): Match =>
  ({ mayBeMarked }) =>
    mayBeMarked || Number.isNaN(Number(value)) ? null : Number(value) === 0;

export function parseAddressRange(text: string): Range | null {
  const [, base = '', bits, end] = /^([\d.]+)(?:\/(\d{1,2})|-([\d.]+))?$/.exec(text) ?? [];
  if (!isIPv4(base) || (end !== undefined && !isIPv4(end))) return null;
  if (end !== undefined) return [toNumber(base), toNumber(end)];
  const size = 2 ** (32 - Number(bits ?? 32));
  const first = Math.floor(toNumber(base) / size) * size;
  return [first, first + size - 1];
}

const toNumber = (address: string): number => address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

const isIPv4 = (text: string): boolean => /^\d{1,3}(\.\d{1,3}){3}$/.test(text);
