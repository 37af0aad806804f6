import { closeSync, fsyncSync, mkdirSync, openSync, readFileSync, renameSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { RegionMeta } from './layout.js';

/**
 * The identity of a store. It is written once and never changes, because PD permanently binds a store's address to its
 * store ID.
 */
export interface Identity {
  /** The PD cluster ID, as a string because it exceeds 2^53. */
  readonly clusterId: string;
  readonly storeId: number;
}

/**
 * Addresses of the other stores by ID, as last learned from PD. They are persisted, so that a restart does not depend
 * on PD.
 */
export type AddressBook = Readonly<Record<number, string>>;

/** The small files stored next to the Raft log in a data directory. */
export interface StoreFiles {
  readonly raftDir: string;
  /** Returns the saved cluster and store IDs, or `null` until the store has obtained an ID on its first start. */
  identity(): Identity | null;
  saveIdentity(identity: Identity): void;
  /**
   * Returns the store's initial regions, or `null` if they have not been created yet. Later changes are recorded in the
   * Raft log.
   */
  regions(): RegionMeta[] | null;
  saveRegions(regions: readonly RegionMeta[]): void;
  addresses(): AddressBook;
  saveAddresses(addressBook: AddressBook): void;
}

/** Returns accessors for the files of one data directory. The directory is created on the first write. */
export function openStoreFiles(dataDir: string): StoreFiles {
  const file = (name: string) => join(dataDir, name);
  return {
    raftDir: file('raft'),
    identity: () => readJson(file('store.json')),
    saveIdentity: (identity) => writeJson(file('store.json'), identity),
    regions: () => readJson(file('regions.json')),
    saveRegions: (regions) => writeJson(file('regions.json'), regions),
    addresses: () => readJson(file('addresses.json')) ?? {},
    saveAddresses: (addressBook) => writeJson(file('addresses.json'), addressBook),
  };
}

/** Reads a JSON file. Returns `null` if it does not exist. */
function readJson<T>(file: string): T | null {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as T;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/**
 * Writes a JSON file atomically (write, sync, rename), so that a kill at any point leaves either the old file or the
 * new one.
 */
function writeJson(file: string, value: unknown): void {
  mkdirSync(dirname(file), { recursive: true });
  const draft = `${file}.new`;
  const fd = openSync(draft, 'w');
  writeSync(fd, JSON.stringify(value));
  fsyncSync(fd);
  closeSync(fd);
  renameSync(draft, file);
}
