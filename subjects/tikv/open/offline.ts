import type { Memory, SubjectRules } from '../../../src/subject/type.js';
import { fleetTikv } from '../fleet.js';
import { buildEndpointMap } from '../inventory.js';
import { unseenInventory } from '../observe/discover.js';
import type { Found } from '../observe/fleet-eyes.js';
import type { TikvSettings } from '../settings.js';
import { mapNodesToUnits } from './units-of.js';

/** Returns the rules that classify commands for a cluster, using the previously discovered members. */
export async function rulesOffline({ name, pd, hosts }: TikvSettings, memory: Memory): Promise<SubjectRules> {
  const found = (await memory.read()) as Found | null;
  const inventory = found?.inventory ?? unseenInventory(pd.endpoints);
  const units = mapNodesToUnits(inventory, hosts);
  const { commandRows, httpRows } = fleetTikv({ name, units: () => units, hosts: [] });
  return { commandRows, httpRows, endpoints: buildEndpointMap(inventory) };
}
