import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readProcessStat } from '../../../src/util/process-identity.js';

/** The state of a listening socket in /proc/net/tcp. */
const LISTEN = '0A';

/**
 * Checks whether another program listens on a TCP port. This is true if the port has at least one listener and none of
 * its listeners belongs to the process group `group`.
 *
 * @returns `false` also when that cannot be known, as on a system without /proc.
 */
export function isForeignListener({ port, group }: { readonly port: number; readonly group: number }): boolean {
  try {
    // Read the list twice. The kernel returns it in several reads, and can skip a socket if others close in between.
    const sockets = [...getListeningSockets(port), ...getListeningSockets(port)];
    const members = readdirSync('/proc').filter(
      (name) => /^\d+$/.test(name) && readProcessStat(Number(name))?.group === group,
    );
    return sockets.length > 0 && !members.flatMap(getOpenFiles).some((file) => sockets.includes(file));
  } catch {
    return false;
  }
}

/** Returns the IPv4 sockets that listen on the port, named as in /proc/PID/fd. */
function getListeningSockets(port: number): readonly string[] {
  return readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([, local = '', , state]) => state === LISTEN && isOnLoopback(local, port))
    .map((fields) => `socket:[${fields[9]}]`);
}

/** /proc/net/tcp addresses are hexadecimal. Matches 0.0.0.0, or 127.0.0.1 in either byte order. */
function isOnLoopback(local: string, port: number): boolean {
  const [address = '', digits = ''] = local.split(':');
  return ['0100007F', '7F000001', '00000000'].includes(address) && Number.parseInt(digits, 16) === port;
}

function getOpenFiles(pid: string): readonly string[] {
  return unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((descriptor) =>
    unlessGone(() => [readlinkSync(`/proc/${pid}/fd/${descriptor}`)]),
  );
}

/** A process can vanish from /proc mid-read, as when a child exits because another program took its port. */
function unlessGone(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
