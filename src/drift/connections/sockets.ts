import { isIP } from 'node:net';
import type { Address } from '../../subject/address.js';
import { buildShellScript, readShellFile } from '../../util/shell-file.js';

/** Prints what `parseSockets` reads. */
export const SOCKETS_COMMAND = buildShellScript('src/drift/connections/sockets.sh', {
  summarise: readShellFile('src/drift/connections/sockets.awk'),
});

export interface Socket extends Address {
  /** Empty if the owner is not known. */
  readonly cgroup: string;
}

export interface SocketTable {
  readonly addresses: readonly string[];
  /** The address from which the host sees Medic log in. Empty without SSH. */
  readonly medicAddress: string;
  /** True in a container with a network of its own. */
  readonly isIsolated: boolean;
  readonly listeners: readonly Socket[];
  /** The far ends of the connections that the host made. */
  readonly outgoing: readonly Socket[];
  /** The near ends of the connections that the host accepted and has closed. */
  readonly incoming: readonly (Address & { readonly from: string })[];
}

const normalise = (ip: string): string => ip.replace(/[[\]]|%.*/g, '').replace(/^::ffff:(?=\d+\.)/, '');

export function parseSockets(output: string): SocketTable {
  const rows = output.split('\n').map((line) => line.split(' '));
  const list = (kind: string) => rows.filter(([first]) => first === kind);
  const listSockets = (kind: string) =>
    list(kind).flatMap(([, address = '', cgroup = '']) => {
      const [, ip = '', port = ''] = /^(.*):(\d+)$/.exec(address) ?? [];
      const host = normalise(ip);
      return host === '*' || isIP(host) ? { host, port, cgroup } : [];
    });
  return {
    addresses: list('address').flatMap(([, ip = '']) => (isIP(ip) && !ip.startsWith('fe80:') ? ip : [])),
    medicAddress: normalise(list('medic')[0]?.[1] ?? ''),
    isIsolated: list('isolated').length > 0,
    listeners: listSockets('listen'),
    outgoing: listSockets('out'),
    incoming: listSockets('in').map(({ cgroup: from, ...address }) => ({ ...address, from: normalise(from) })),
  };
}
