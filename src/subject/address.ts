/** Where something listens. */
export interface Address {
  /** As a socket wants it: without brackets, in small letters. */
  readonly host: string;
  /** Empty: none was given. */
  readonly port: string;
}

/** `kv-1:20160`, `[fd00::1]:20160`, `10.0.1.4`. */
export function addressOf(text: string): Address {
  const [, bracketed, plain, port = ''] = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d*))?$/.exec(text) ?? [];
  // Several colons without brackets are an IPv6 address, and no port.
  const host = bracketed ?? plain ?? text;
  return { host: host.toLowerCase(), port };
}

/** `host:port`, with brackets around an IPv6 address. */
export function addressText({ host, port }: Address): string {
  const shown = host.includes(':') ? `[${host}]` : host;
  return port === '' ? shown : `${shown}:${port}`;
}

const WILDCARDS = ['', '*', '0.0.0.0', '::', '0:0:0:0:0:0:0:0'];
const isLoopback = (host: string): boolean => /^(127\.|::1$|localhost$)/.test(host);

/**
 * Where a port is reached that a node says it listens on. A wildcard, or loopback told to others, is no address to go to: it
 * would be that of whoever asks.
 *
 * @param node - an address at which others know the node
 * @param from - the way by which we came to it: by loopback, the node may well be on this machine
 */
export function reachedAt(told: string, node: string, from = node): string {
  const [bound, known] = [addressOf(told), addressOf(node)];
  const isElsewhere = isLoopback(bound.host) && !isLoopback(known.host) && !isLoopback(addressOf(from).host);
  return addressText(WILDCARDS.includes(bound.host) || isElsewhere ? { ...known, port: bound.port } : bound);
}
