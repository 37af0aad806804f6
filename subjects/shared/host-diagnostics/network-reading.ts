import { parseIptables } from './firewall/iptables.js';
import { NFT, parseNftables } from './firewall/nftables.js';
import { parseShapers } from './queue.js';
import { parseRoutes } from './routes.js';
import type { NetworkReading } from './traffic.js';

/** Marker printed as the last line of a command's output, which shows that the output was not truncated. */
export const END_OF_READING = 'end of network reading';

export const NFT_FOLLOWS = 'start of nftables listing';

export const isComplete = (output: string): boolean => output.trimEnd().endsWith(END_OF_READING);

/**
 * Matches the iptables rules that redirect a container's DNS queries to Docker's DNS server. They never affect traffic
 * between members, so Medic ignores them. Otherwise they would appear to match a stopped container's traffic, because
 * its address is unknown and cannot be used to rule them out.
 */
const DOCKER_DNS_RULE = /^\S+ -A DOCKER_(OUTPUT|POSTROUTING) -[sd] 127\.0\.0\.11\/32 .*\n/gm;

/** Checks whether `nft` is installed on a host, given the output of a command that includes `ls /usr/sbin/nft`. */
export const hasNft = (output: string): boolean => output.split('\n').includes(NFT);

/** `nftOutput` is the complete nftables listing, or `null` if it was not read. */
export function parseNetworkReading(output: string, nftOutput: string | null): NetworkReading {
  const iptables = parseIptables(output.replaceAll(DOCKER_DNS_RULE, ''));
  const nftables = nftOutput === null ? null : parseNftables(nftOutput, output);
  const isWhole = isComplete(output);
  return {
    ruleset: new Map([...(iptables ?? []), ...(nftables ?? [])]),
    rulesetGap: isWhole
      ? describeGap(output, iptables !== null, nftables !== null)
      : "the host's firewall rule set is too large to read",
    shapers: isWhole ? parseShapers(output) : null,
    routes: parseRoutes(output),
  };
}

function describeGap(output: string, isIptablesRead: boolean, isNftRead: boolean): string | null {
  const isNftOnly = isNftRead && /iptables-save: (command )?not found/.test(output);
  if (!isIptablesRead && !isNftOnly) return '`iptables-save -c` could not be run as root';
  if (hasNft(output) && !isNftRead) return '`nft -a list ruleset` could not be run as root';
  if (/^# Warning: iptables-legacy tables present/m.test(output))
    return 'the host also has iptables-legacy rules, which Medic did not read';
  return !isNftRead && /^# Table .* (incompatible|unsupported)/m.test(output)
    ? 'one of the firewall tables on the host can be read only with `nft`'
    : null;
}
