import type { Log } from './log.js';
import type { PdLink } from './pd-link.js';
import type { AddressBook, StoreFiles } from './store-files.js';

export interface AddressesOptions {
  readonly files: Pick<StoreFiles, 'addresses' | 'saveAddresses'>;
  readonly link: Pick<PdLink, 'call'>;
  readonly log: Log;
}

/**
 * Addresses of the other stores. They are persisted, so that a restart does not depend on PD, and are refreshed from PD
 * when a store moves.
 */
export interface Addresses {
  get(storeId: number): string | undefined;
  readonly storeIds: readonly number[];
  update(addressBook: AddressBook): void;
  /**
   * Fetches a store's address from PD, at most a few times per second per store. The saved address stays as it is if PD
   * is unreachable or returns the same address.
   */
  refresh(storeId: number): Promise<void>;
}

/**
 * Minimum interval between address lookups for one store. The limit is needed because the transport keeps requesting a
 * lookup for as long as it cannot deliver messages to that store.
 */
const MIN_LOOKUP_INTERVAL_MS = 300;

/** Opens the address book with the addresses saved in the data directory. */
export function openAddresses({ files, link, log }: AddressesOptions): Addresses {
  let knownAddresses: AddressBook = files.addresses();
  const refreshing = new Set<number>();
  function update(updates: AddressBook): void {
    knownAddresses = { ...knownAddresses, ...updates };
    files.saveAddresses(knownAddresses);
  }
  return {
    get: (storeId) => knownAddresses[storeId],
    get storeIds() {
      return Object.keys(knownAddresses).map(Number);
    },
    update,
    async refresh(storeId) {
      if (refreshing.has(storeId)) return;
      refreshing.add(storeId);
      const reply = await link.call('GetStore', { store_id: storeId }).catch(() => null);
      setTimeout(() => refreshing.delete(storeId), MIN_LOOKUP_INTERVAL_MS).unref();
      const address = reply?.store?.address;
      if (address === undefined || address === '' || address === knownAddresses[storeId]) return;
      update({ [storeId]: address });
      log.info('resolve.rs', 'resolve store address ok', { store_id: storeId, addr: address });
    },
  };
}
