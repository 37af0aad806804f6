import { createHash } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { MedicError } from '../../src/domain/errors.js';
import { LOOPBACK, PORTS_PER_LAB } from './topology.js';

/**
 * Lowest port that labs use. Lab ports are below Linux's ephemeral range (32768 and up), so that no outgoing connection
 * takes a node's port while the node is down.
 */
const FIRST_PORT = 21_000;
const PORT_BLOCK_COUNT = 360;

/** Preferences for choosing the block of consecutive ports that a lab uses. */
export interface PortPreferences {
  readonly dir: string;
  /** Base port requested by the user. No other block is tried. */
  readonly explicit?: number;
  /** Base port that this lab used previously. */
  readonly kept?: number;
}

/**
 * Returns the first port of each candidate port block, in order of preference. The block that this lab used before
 * comes first. Next is a block derived from the directory's path, so that different labs rarely collide. All other
 * blocks follow.
 */
export function listPortCandidates({ dir, explicit, kept }: PortPreferences): number[] {
  if (explicit !== undefined) return [explicit];
  const first = createHash('sha256').update(dir).digest().readUInt32BE(0) % PORT_BLOCK_COUNT;
  const others = Array.from(
    { length: PORT_BLOCK_COUNT },
    (_, i) => FIRST_PORT + ((first + i) % PORT_BLOCK_COUNT) * PORTS_PER_LAB,
  );
  return kept === undefined ? others : [kept, ...others.filter((base) => base !== kept)];
}

/**
 * Finds the first block of ports that is entirely free, and binds `server` to its lowest port. Listening on that port
 * reserves the whole block, so two labs never share a block.
 *
 * @returns The block's base port.
 * @throws MedicError `MEDIC_PORT_TAKEN` if no block is free.
 */
export async function claimPorts(server: Server, portRequest: PortPreferences): Promise<number> {
  for (const base of listPortCandidates(portRequest)) {
    if (!(await tryListen(server, base))) continue;
    if (await isPortBlockFree(base)) return base;
    await new Promise((closed) => server.close(closed));
  }
  throw new MedicError('MEDIC_PORT_TAKEN', describePortConflict(portRequest));
}

function describePortConflict({ explicit }: PortPreferences): string {
  if (explicit === undefined) return `could not find ${PORTS_PER_LAB} consecutive free ports at or above ${FIRST_PORT}`;
  return `--base-port ${explicit} needs ports ${explicit}-${explicit + PORTS_PER_LAB - 1}, but not all of them are free`;
}

async function isPortBlockFree(base: number): Promise<boolean> {
  for (let port = base + 1; port < base + PORTS_PER_LAB; port += 1) {
    const probe = createServer();
    if (!(await tryListen(probe, port))) return false;
    await new Promise((closed) => probe.close(closed));
  }
  return true;
}

function tryListen(server: Server, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const failed = (error: NodeJS.ErrnoException) => {
      server.off('listening', listening);
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(false);
      else reject(error);
    };
    const listening = () => {
      server.off('error', failed);
      resolve(true);
    };
    server.once('error', failed).once('listening', listening).listen({ host: LOOPBACK, port });
  });
}
