import type { Address } from '../../subject/address.js';
import type { Snapshot } from '../snapshot/snapshot.js';

/** The hosts and ports that a node's startup files and unit settings mention. */
export interface Mentions {
  /** Each IP address, as `host:port`. The port is empty if none follows it. */
  readonly addresses: ReadonlySet<string>;
  /** The values of settings such as `DB_PORT`. */
  readonly ports: ReadonlySet<string>;
}

/** Names are translated with the snapshot's copy of /etc/hosts, and never looked up. Any other becomes `?`. */
export function listMentions({ dependencies, lines, facts }: Snapshot): Mentions {
  const read = (path: string) => (lines[path] ?? []).filter((line) => !/^\s*(#|;|\/\/)/.test(line));
  const known = new Map<string, string[]>([['localhost', ['127.0.0.1', '::1']]]);
  for (const [ip = '', ...names] of read('/etc/hosts').map((line) =>
    line.toLowerCase().replace(/#.*/, '').trim().split(/\s+/),
  ))
    for (const name of names) known.set(name, [...(known.get(name) ?? []), ip]);
  const settings = Object.entries(facts).flatMap(([key, value]) => (key.startsWith('unit ') && value) || []);
  const text = [...dependencies.startFiles.flatMap(read), ...settings].join('\n').toLowerCase();
  const addresses = new Set<string>();
  for (const [, v6, name = v6 ?? '', colon, port = ''] of text.matchAll(MENTION)) {
    const isLiteral = v6 !== undefined || /^\d+(\.\d+){3}$/.test(name);
    const hosts = isLiteral ? [name] : (known.get(name) ?? (colon && /^[a-z]/.test(name) ? ['?'] : []));
    for (const host of hosts) addresses.add(`${host}:${port}`);
  }
  return { addresses, ports: new Set([...text.matchAll(/port\W{1,6}(\d+)/g)].map(([, port = '']) => port)) };
}

/** Matches `db`, `db:5432`, `[fd00::1]:5432`, `'db', 5432` and `db 5432`. */
const MENTION = /(?:\[([\da-f]*:[\da-f:]+)\]|([\w.-]+))(?:(?:(:)|['"]?,? )(\d+)(?![\w.]))?/g;

/**
 * Checks whether a node's configuration names a server to which its host has connected.
 *
 * @param remotes - All the servers on other hosts that the configuration could mean. Half of an address is enough if it
 *   fits only one of them.
 */
export function namesServer({ addresses, ports }: Mentions, server: Address, remotes: readonly Address[]): boolean {
  const { host, port } = server;
  if (addresses.has(`${host}:${port}`) || (addresses.has(`${host}:`) && ports.has(port))) return true;
  const isOnlyWith = (part: keyof Address) =>
    remotes.includes(server) &&
    remotes.every((one) => one[part] !== server[part] || (one.host === host && one.port === port));
  return (addresses.has(`${host}:`) && isOnlyWith('host')) || (addresses.has(`?:${port}`) && isOnlyWith('port'));
}
