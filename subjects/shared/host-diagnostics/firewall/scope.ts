import type { Member, NetworkReading, RuleFinding } from '../traffic.js';
import type { ConnectionHit } from './connection.js';
import { ANY_ADDRESS, ANY_PORT, parseAddressRange, type Range } from './packet.js';

/**
 * Determines which traffic would be allowed if a rule were deleted. It does so by testing the rule against variations
 * of the packet that it matched: first with remote addresses outside the cluster, and then with ports that the cluster
 * does not use. A rule that drops packets at random is not access control, so it is always treated as affecting only
 * traffic between cluster members.
 */
export function getScope(
  { rule, packet }: ConnectionHit,
  members: readonly Member[],
  { routes }: NetworkReading,
): RuleFinding['scope'] {
  if (rule.isRandom) return 'members';
  const remote = packet.direction === 'in' ? 'source' : 'destination';
  const addresses = members.flatMap(
    ({ address }) => parseAddressRange(routes.get(address)?.address ?? address)?.[0] ?? [],
  );
  const outsiders = listGaps(ANY_ADDRESS, [...addresses, packet[remote][0]]);
  if (outsiders.every((range) => rule.matches({ ...packet, [remote]: range }) === false)) return 'members';
  const service = packet.stage === 'syn' ? 'destinationPort' : 'sourcePort';
  const otherPorts = listGaps(
    ANY_PORT,
    members.flatMap(({ port, otherPorts: others }) => [port, ...others]),
  );
  return otherPorts.every((range) => rule.matches({ ...packet, [service]: range }) === false) ? 'ports' : 'other';
}

/** Returns the parts of a range that remain after the values are removed. */
function listGaps([first, last]: Range, values: readonly number[]): readonly Range[] {
  const bounds = [first - 1, ...[...values].sort((a, b) => a - b), last + 1];
  return bounds.slice(1).flatMap((end, at) => {
    const start = bounds[at] ?? end;
    return end - start > 1 ? [[start + 1, end - 1] as const] : [];
  });
}
