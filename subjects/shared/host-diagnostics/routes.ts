import { quote } from '../../../src/host/quote.js';

/** The route that a host uses for one IPv4 address. */
export interface Route {
  readonly address: string;
  readonly device: string;
  readonly source: string;
  /** True if the address belongs to this host. */
  readonly isLocal: boolean;
}

/**
 * Builds a command that resolves each name on the host and asks the host's kernel for the route to that address. It
 * sends no packet to the targets.
 */
export const buildRoutesCommand = (names: readonly string[]): string =>
  `{ for name in ${[...new Set(names)].map(quote).join(' ')}; do address=$name; ` +
  `case $name in *[!0-9.]*) read -r address _ < <(getent ahostsv4 -- "$name"); echo "resolved $name $address" >&3;; esac; ` +
  `[ -z "$address" ] || echo "route get $address"; done | /sbin/ip -4 -o -force -batch -; } 3>&1`;

const RESOLVED = /^resolved (\S+) ([\d.]+)$/gm;
const ROUTE = /^(local )?([\d.]+) (?:via \S+ )?dev (\S+) .*?src ([\d.]+)/gm;

/** Parses the output of {@link buildRoutesCommand} into routes by name and by address. */
export function parseRoutes(output: string): ReadonlyMap<string, Route> {
  const routes = new Map<string, Route>();
  for (const [, local, address = '', device = '', source = ''] of output.matchAll(ROUTE))
    routes.set(address, { address, device, source, isLocal: local !== undefined });
  for (const [, name = '', address = ''] of output.matchAll(RESOLVED)) {
    const route = routes.get(address);
    if (route) routes.set(name, route);
  }
  return routes;
}
