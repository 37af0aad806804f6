import { isIP } from 'node:net';
import { bash } from '../../host/bash.js';
import type { Address } from '../../subject/address.js';

/**
 * Summarises a host's TCP sockets, without sudo and without resolving an address. `ss` names a socket's cgroup on Linux
 * 5.9 and later. A closed connection stays listed for a minute, with no owner, on the side that closed it first.
 */
export const SOCKETS_COMMAND = bash`export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin; exec 2> /dev/null
echo "medic #{SSH_CONNECTION%% *}"
[ ! -e /proc/1/ns/net ] || [ /proc/1/ns/net -ef /proc/self/ns/net ] || echo isolated
ip -o address | awk '{ sub(/\/.*/, "", $4); print "address", $4 }'
{ timeout 1 ss -ltne; timeout 2 ss -tne state connected; } | awk -v own="$(sed -n 's/^0:://p' /proc/self/cgroup)" '
  function show(line) { if (!(line in seen) && count[$1]++ < 1000) { seen[line]; print line } }
  { port = $4; sub(/.*:/, "", port); group = match($0, / cgroup:[^ ]+/) ? substr($0, RSTART + 8, RLENGTH - 8) : "" }
  $1 == "LISTEN" { listens[port]; show("listen " $4 " " group); next }
  $1 == "State" || $1 ~ /^SYN/ || (group != "" && group == own) { next }
  !(port in listens) { show("out " $5 " " group); next }
  $1 == "TIME-WAIT" { sub(/:[0-9]+$/, "", $5); show("in " $4 " " $5) }'`;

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
