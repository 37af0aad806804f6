/** A host and port on which a service listens. */
export interface Address {
  /** The host in the form that a socket expects, which is lower case and without brackets. */
  readonly host: string;
  /** Empty if no port was given. */
  readonly port: string;
}

/** Parses an address such as `kv-1:20160`, `[fd00::1]:20160` or `10.0.1.4`. */
export function parseAddress(text: string): Address {
  const [, bracketed, plain, port = ''] = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d*))?$/.exec(text) ?? [];
  // Several colons without brackets mean an IPv6 address with no port.
  const host = bracketed ?? plain ?? text;
  return { host: host.toLowerCase(), port };
}

/** Formats an address as `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: Address): string {
  const shown = host.includes(':') ? `[${host}]` : host;
  return port === '' ? shown : `${shown}:${port}`;
}

/** Returns a node's values for `{{address}}`, `{{hostname}}` and `{{port}}` in a health check's data source. */
export function getAddressParameters(address: string): Record<'address' | 'hostname' | 'port', string> {
  const { host: hostname, port } = parseAddress(address);
  return { address, hostname, port };
}

export const WILDCARDS = ['', '*', '0.0.0.0', '::', '0:0:0:0:0:0:0:0'];
export const isLoopback = (host: string): boolean => /^(127\.|::1$|localhost$)/.test(host);

/**
 * Converts the listen address that a node reports into one that Medic can connect to. A wildcard, or loopback on a
 * remote node, would point at the caller's own machine, so the node's known host is used instead.
 *
 * @param node - An address by which other members know the node.
 * @param from - The address through which Medic reached the node. If it is loopback, the node may be on this machine.
 */
export function resolveReachableAddress(reportedAddress: string, node: string, from = node): string {
  const [bound, known] = [parseAddress(reportedAddress), parseAddress(node)];
  const isElsewhere = isLoopback(bound.host) && !isLoopback(known.host) && !isLoopback(parseAddress(from).host);
  return formatAddress(WILDCARDS.includes(bound.host) || isElsewhere ? { ...known, port: bound.port } : bound);
}
