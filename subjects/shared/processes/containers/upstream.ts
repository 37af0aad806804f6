import type { Comparison } from '../../../../src/domain/drift/comparison.js';
import { CONNECTION_ERROR, type ContainerPeer } from '../../../../src/domain/drift/container.js';

/** What the other containers show about a connection that a container says it cannot make. */
export type UpstreamFinding = { readonly line: string } & (
  | { readonly kind: 'moved'; readonly peer: ContainerPeer; readonly ip: string }
  | { readonly kind: 'down'; readonly peer: ContainerPeer }
  | { readonly kind: 'unexplained' }
);

const OWN_ADDRESS = /\b(127\.0\.0\.1|localhost)\b|::1\b/;

export function findUpstream(
  { errors, container }: Pick<Comparison, 'errors' | 'container'>,
  healthOutput = '',
): UpstreamFinding | null {
  const lines = [
    ...errors.flatMap(({ text, isEarlier }) => (isEarlier ? [] : text)),
    ...(OWN_ADDRESS.test(healthOutput) ? [] : [healthOutput]),
  ];
  const findings = lines
    .filter((line) => CONNECTION_ERROR.test(line))
    .map((line) => explain(line, container?.peers ?? []));
  return (
    findings.find(({ kind }) => kind === 'down') ?? findings.find(({ kind }) => kind === 'moved') ?? findings[0] ?? null
  );
}

function explain(line: string, peers: readonly ContainerPeer[]): UpstreamFinding {
  const [, ip = '', digits] = /\b(?!127\.)(\d{1,3}(?:\.\d{1,3}){3})(?::|\W{1,3}port )(\d+)/.exec(line) ?? [];
  const getPrefix = (address: string) => address.split('.', 2).join();
  const ips = peers.flatMap((peer) => peer.ips);
  const port = ips.length === 0 || ips.some((one) => getPrefix(one) === getPrefix(ip)) ? Number(digits) : 0;
  // A word in the path of a request, as in `GET /api/`, is no host name.
  const words: readonly string[] = line.replace(/(?<![:/])\/[^\s"]*/g, '').match(/[\w.-]+/g) ?? [];
  const down = peers.find(
    ({ state, name, aliases, exposedPorts }) =>
      state !== 'up' && (exposedPorts.includes(port) || [name, ...aliases].some((one) => words.includes(one))),
  );
  if (down) return { kind: 'down', line, peer: down };
  const holder = peers.find((peer) => peer.ips.includes(ip));
  const mayBeRight =
    (holder && [...holder.exposedPorts, ...holder.listeningPorts].includes(port)) ||
    peers.some(({ state, exposedPorts }) => state === 'down' && exposedPorts.length === 0);
  const moved = peers.find(({ isNewer, listeningPorts }) => isNewer && listeningPorts.includes(port));
  return moved && !mayBeRight ? { kind: 'moved', line, peer: moved, ip } : { kind: 'unexplained', line };
}
