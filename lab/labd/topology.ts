import { join } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import type { NodeRole } from './report.js';

/** The loopback address, which is the only address that lab services listen on. */
export const LOOPBACK = '127.0.0.1';

/**
 * Number of consecutive ports per lab. labd uses one, each PD uses two (client, peer) and each store uses two (client,
 * status).
 */
export const PORTS_PER_LAB = 32;

/** Size of a lab. It is fixed at creation, because the initial region layout depends on it. */
export interface LabShape {
  /** Number of PD members. */
  readonly pds: number;
  readonly stores: number;
  /** Number of regions in the initial layout. */
  readonly regions: number;
  /** Minimum size in MiB reported for each region. PD moves regions larger than 20 MiB five times more slowly. */
  readonly regionMib: number;
}

/** Default size of a new lab. */
export const DEFAULT_SHAPE: LabShape = { pds: 3, stores: 4, regions: 24, regionMib: 0 };

/** Overrides for the number and size of a lab's regions. */
export type LabRegions = Partial<Pick<LabShape, 'regions' | 'regionMib'>>;

/** A lab node's name, role and addresses. `Role` is the set of possible roles, such as `pd` and `store`. */
export interface NodePlan<Role extends string = NodeRole> {
  readonly name: string;
  readonly role: Role;
  readonly address: string;
  readonly dataDir: string;
  /** URL of the client API. Set only for PD members. */
  readonly clientUrl?: string;
  /** URL for traffic between PD members. Set only for PD members. */
  readonly peerUrl?: string;
  /** Address of the status port. Set only for stores. */
  readonly statusAddress?: string;
  /** True if the node does not start with the lab and is available to be added later. */
  readonly isSpare?: true;
}

/** Addresses that a client needs to observe the cluster. */
export interface LabTopology {
  readonly pd: readonly { readonly name: string; readonly clientUrl: string }[];
  readonly stores: readonly { readonly name: string; readonly address: string; readonly statusAddress: string }[];
  readonly profile: ProfileName;
  readonly dir: string;
  /** Name of the single host that runs all nodes. */
  readonly host: 'lab';
}

/**
 * Determines the names and addresses of all of a lab's nodes: first the PD members (`pd-0`, ...), then the stores
 * (`tikv-0`, ...). The same size (`shape`) and base port always give the same result.
 */
export function planNodes({ dir, basePort, shape }: { dir: string; basePort: number; shape: LabShape }): NodePlan[] {
  const storePort = basePort + 1 + 2 * shape.pds;
  return [
    ...range(shape.pds).map((i) => planPd({ name: `pd-${i}`, dir, port: basePort + 1 + 2 * i })),
    ...range(shape.stores).map((i) => planStore({ name: `tikv-${i}`, dir, port: storePort + 2 * i })),
  ];
}

/** Returns the maximum number of stores that fit in a lab's port block alongside `pds` PD members. */
export function getMaxStores(pds: number): number {
  return Math.floor((PORTS_PER_LAB - 1) / 2) - pds;
}

/** Collects the PD and store addresses that clients need from a lab's list of nodes. */
export function buildTopology({
  dir,
  profile,
  nodes,
}: {
  dir: string;
  profile: ProfileName;
  nodes: readonly NodePlan[];
}): LabTopology {
  return {
    pd: nodes.flatMap(({ name, clientUrl }) => (clientUrl ? [{ name, clientUrl }] : [])),
    stores: nodes.flatMap(({ name, address, statusAddress }) =>
      statusAddress ? [{ name, address, statusAddress }] : [],
    ),
    profile,
    dir,
    host: 'lab',
  };
}

interface NodeLocation {
  readonly name: string;
  readonly dir: string;
  readonly port: number;
}

function planPd({ name, dir, port }: NodeLocation): NodePlan {
  return {
    name,
    role: 'pd',
    address: `${LOOPBACK}:${port}`,
    clientUrl: `http://${LOOPBACK}:${port}`,
    peerUrl: `http://${LOOPBACK}:${port + 1}`,
    dataDir: join(dir, 'data', name),
  };
}

function planStore({ name, dir, port }: NodeLocation): NodePlan {
  return {
    name,
    role: 'store',
    address: `${LOOPBACK}:${port}`,
    statusAddress: `${LOOPBACK}:${port + 1}`,
    dataDir: join(dir, 'data', name),
  };
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}
