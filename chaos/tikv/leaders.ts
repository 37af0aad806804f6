import type { LabTopology } from '../../lab/labd/topology.js';
import { MedicError } from '../../src/domain/errors.js';

const REQUEST_TIMEOUT_MS = 2_000;

interface StoreList {
  readonly stores?: readonly {
    readonly store: { readonly address: string };
    readonly status: { readonly leader_count?: number };
  }[];
}

/**
 * Returns leader counts by store name from the first PD member that responds.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if no member responds.
 */
export async function leadersByStore({ pd, stores }: LabTopology): Promise<ReadonlyMap<string, number>> {
  const list = await fetchFromAnyMember<StoreList>(pd, '/pd/api/v1/stores', 'which store has the most leaders');
  const counts = new Map((list.stores ?? []).map(({ store, status }) => [store.address, status.leader_count ?? 0]));
  return new Map(stores.map(({ name, address }) => [name, counts.get(address) ?? 0]));
}

/**
 * Returns the PD leader's name from the first member that responds.
 *
 * @throws MedicError `MEDIC_CHAOS_TARGET` if no member responds.
 */
export async function pdLeader({ pd }: LabTopology): Promise<string> {
  return (await fetchFromAnyMember<{ readonly name: string }>(pd, '/pd/api/v1/leader', 'which member is the leader'))
    .name;
}

async function fetchFromAnyMember<T>(pd: LabTopology['pd'], path: string, what: string): Promise<T> {
  for (const { clientUrl } of pd) {
    const response = await fetch(`${clientUrl}${path}`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).catch(
      () => undefined,
    );
    if (response?.ok) return (await response.json()) as T;
  }
  throw new MedicError(
    'MEDIC_CHAOS_TARGET',
    `no PD member reported ${what}`,
    'Wait until PD has a leader, or specify a store with --target.',
  );
}
