import type { Route } from '../routes.js';
import type { Connection, Member, NetworkReading } from '../traffic.js';
import { ANY_ADDRESS, type Packet, parseAddressRange, type Range } from './packet.js';
import { type Hit, tracePacket } from './trace.js';

export type Readings = ReadonlyMap<string, NetworkReading>;

export interface ConnectionHit extends Hit {
  readonly host: string;
  readonly packet: Packet;
}

/** The range from which Linux picks a client's port by default. */
const CLIENT_PORTS: Range = [32_768, 60_999];

interface Endpoint {
  readonly host: string | null;
  readonly address: Range;
  readonly port: Range;
  readonly device: string | null;
}

/** Finds the firewall rules on either host that may stop a connection's handshake or data packets. */
export function traceConnection({ from, to }: Connection, readings: Readings): readonly ConnectionHit[] {
  const out = findRoute(readings, from, to.address);
  const source = out?.source ?? findRoute(readings, to, from.address)?.address ?? from.address;
  const destination = out?.address ?? findRoute(readings, to, to.address)?.address ?? to.address;
  const client: Endpoint = {
    host: from.host,
    address: toRange(source),
    port: CLIENT_PORTS,
    device: out?.device ?? null,
  };
  const device = findRoute(readings, to, source)?.device ?? null;
  const server: Endpoint = { host: to.host, address: toRange(destination), port: [to.port, to.port], device };
  const hits = [
    ...tracePassage('syn', client, server, readings),
    ...tracePassage('syn-ack', server, client, readings),
    ...tracePassage('data', client, server, readings),
    ...tracePassage('data', server, client, readings),
  ];
  const rewrittenAt = hits.findIndex(({ rule }) => rule.verdict.kind === 'opaque');
  return hits.map((hit, at) => (rewrittenAt !== -1 && at > rewrittenAt ? { ...hit, isCertain: false } : hit));
}

/** Checks whether the firewall on a member's host may block outside clients from connecting to any of its ports. */
export function mayBlockOutsiders({ address, port, otherPorts }: Member, { ruleset, routes }: NetworkReading): boolean {
  const outsider: Endpoint = { host: null, address: ANY_ADDRESS, port: CLIENT_PORTS, device: null };
  return [port, ...otherPorts].some((one) => {
    const server: Endpoint = {
      ...outsider,
      address: toRange(routes.get(address)?.address ?? address),
      port: [one, one],
    };
    const packets = [buildPacket('syn', 'in', outsider, server), buildPacket('syn-ack', 'out', server, outsider)];
    return packets.some((packet) => tracePacket(ruleset, packet).length > 0);
  });
}

function tracePassage(
  stage: Packet['stage'],
  sender: Endpoint,
  receiver: Endpoint,
  readings: Readings,
): ConnectionHit[] {
  return (['out', 'in'] as const).flatMap((direction) => {
    const { host } = direction === 'out' ? sender : receiver;
    const ruleset = host === null ? undefined : readings.get(host)?.ruleset;
    const packet = buildPacket(stage, direction, sender, receiver);
    return host === null || !ruleset ? [] : tracePacket(ruleset, packet).map((hit) => ({ ...hit, host, packet }));
  });
}

const buildPacket = (
  stage: Packet['stage'],
  direction: Packet['direction'],
  sender: Endpoint,
  receiver: Endpoint,
): Packet => ({
  stage,
  direction,
  source: sender.address,
  sourcePort: sender.port,
  destination: receiver.address,
  destinationPort: receiver.port,
  device: (direction === 'out' ? sender : receiver).device,
  mayBeMarked: false,
});

const findRoute = (readings: Readings, { host }: Member, address: string): Route | undefined =>
  host === null ? undefined : readings.get(host)?.routes.get(address);

const toRange = (address: string): Range => parseAddressRange(address) ?? ANY_ADDRESS;
