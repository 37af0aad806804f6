import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readProcessStat } from '../../../src/util/process-identity.js';

/** The state of a listening socket in /proc/net/tcp. */
const LISTEN = '0A';

/**
 * Checks whether a process outside of `group` listens on a TCP port, and none in it does.
 *
 * @returns `false` also when that cannot be known, as on a system without /proc.
 */
export function isForeignListener({ port, group }: { readonly port: number; readonly group: number }): boolean {
  try {
    // The kernel lists sockets in several reads, and can skip one if others close in between.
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

/** Addresses are in hexadecimal: 127.0.0.1 in either byte order, or 0.0.0.0. */
function isOnLoopback(local: string, port: number): boolean {
  const [address = '', digits = ''] = local.split(':');
  return ['0100007F', '7F000001', '00000000'].includes(address) && Number.parseInt(digits, 16) === port;
}

function getOpenFiles(pid: string): readonly string[] {
  return unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((descriptor) =>
    unlessGone(() => [readlinkSync(`/proc/${pid}/fd/${descriptor}`)]),
  );
}

/** A process may exit, or close a descriptor, between being listed and being read. A child that lost its port does just that. */
function unlessGone(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
