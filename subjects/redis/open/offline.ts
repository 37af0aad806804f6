import type { Memory, SubjectRules } from '../../../src/subject/type.js';
import { fleetRedis } from '../fleet.js';
import type { RedisSettings } from '../settings.js';
import { buildEndpointMap, keptIn, namesBy } from './names.js';
import { mapNodesToUnits } from './units-of.js';

/** Builds the command classifiers for a Redis from the servers that were discovered earlier. */
export async function rulesOffline({ name, redis, hosts }: RedisSettings, memory: Memory): Promise<SubjectRules> {
  const kept = keptIn(await memory.read());
  const nameOf = namesBy(hosts);
  const nodes = kept.map(({ address, kind }) => ({
    name: nameOf(address),
    address,
    kind: kind ?? ('server' as const),
  }));
  const units = mapNodesToUnits(nodes, hosts);
  const { commandRows, httpRows } = fleetRedis({ name, units: () => units });
  const addresses = [...redis.endpoints, ...kept.map(({ address }) => address)];
  return { commandRows, httpRows, endpoints: buildEndpointMap(addresses) };
}
