import type { SubjectRules, SubjectStateStore } from '../../../src/subject/type.js';
import { buildEndpointMap } from '../inventory.js';
import { buildInitialInventory } from '../observe/discover.js';
import type { KnownCluster } from '../observe/fleet-observer.js';
import type { TikvSettings } from '../settings.js';
import { createFleetTikv } from '../subject.js';
import { mapNodesToUnits } from './units.js';

/** Returns the rules that classify commands for a cluster, using the previously discovered members. */
export async function loadOfflineRules(
  { name, pd, hosts }: TikvSettings,
  memory: SubjectStateStore,
): Promise<SubjectRules> {
  const found = (await memory.read()) as KnownCluster | null;
  const inventory = found?.inventory ?? buildInitialInventory(pd.endpoints);
  const units = mapNodesToUnits(inventory, hosts);
  const { commandClassifiers, httpClassifiers } = createFleetTikv({ name, units: () => units, hosts: [] });
  return { commandClassifiers, httpClassifiers, endpoints: buildEndpointMap(inventory) };
}
