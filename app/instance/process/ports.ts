import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { MedicError } from '../../../src/domain/errors.js';

const LOOPBACK = '127.0.0.1';
const MAX_ATTEMPTS = 500;

/** Says which port to claim: the one that the user `asked` for, or else the first free one from `preferred` upwards. */
export interface PortRequest {
  /** The CLI option for this port, also used in messages, such as `--temporal-port`. */
  readonly option: string;
  /** First port to try if none was requested. */
  readonly preferred: number;
  readonly asked?: number;
  /** Ports that the search skips, because something else will listen on them. */
  readonly reserved?: readonly number[];
}

/** A port that is reserved until `release` is called or this process exits. */
export interface ClaimedPort {
  readonly port: number;
  readonly release: () => void;
}

/**
 * Claims a free loopback port. If no specific port was requested, searches upwards from the preferred port. The claim
 * stops other Medic instances on this machine from taking the port while nothing listens on it, that is, before its
 * server starts and during each restart.
 *
 * @throws MedicError `MEDIC_PORT_TAKEN` if the requested port is in use or no port is free.
 */
export async function claimPort(portRequest: PortRequest): Promise<ClaimedPort> {
  for (const port of candidates(portRequest)) {
    const claim = await lockPort(port);
    if (!claim) continue;
    if (await isFree(port)) return claim;
    claim.release();
  }
  throw new MedicError('MEDIC_PORT_TAKEN', describePortTaken(portRequest));
}

/**
 * Locks a TCP port by binding the UDP port of the same number. Unlike a lock file, this lock is visible to exactly
 * those processes that could compete for the TCP port, whichever user or temporary folder they use. The kernel releases
 * the lock when this process dies.
 */
function lockPort(port: number): Promise<ClaimedPort | null> {
  const socket = createSocket('udp4').unref();
  let isOpen = true;
  const release = () => {
    if (isOpen) socket.close();
    isOpen = false;
  };
  return new Promise((resolve) => {
    socket.once('error', () => {
      release();
      resolve(null);
    });
    socket.bind({ address: LOOPBACK, port, exclusive: true }, () => resolve({ port, release }));
  });
}

function candidates({ preferred, asked, reserved = [] }: PortRequest): number[] {
  if (asked !== undefined) return [asked];
  return Array.from({ length: MAX_ATTEMPTS }, (_, step) => preferred + step).filter((port) => !reserved.includes(port));
}

function describePortTaken({ option, preferred, asked }: PortRequest): string {
  if (asked === undefined) return `no port from ${preferred} to ${preferred + MAX_ATTEMPTS - 1} is free for ${option}`;
  return `port ${asked}, requested by ${option}, is in use`;
}

/** Checks whether nothing listens on a loopback port now. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen({ host: LOOPBACK, port, exclusive: true }, () => probe.close(() => resolve(true)));
  });
}
