import type { SubjectRules, SubjectStateStore } from '../../../src/subject/type.js';
import { createServicesManager } from '../processes.js';
import type { RedisSettings } from '../settings.js';
import { defineRedis } from '../subject.js';
import { buildEndpointMap, createNodeNamer, getStoredNodes } from './names.js';
import { mapNodesToUnits } from './units.js';

/** Builds the command classifiers for a Redis deployment from the servers that were discovered earlier. */
export async function loadOfflineRules(
  { name, redis, hosts }: RedisSettings,
  memory: SubjectStateStore,
): Promise<SubjectRules> {
  const kept = getStoredNodes(await memory.read());
  const getNodeName = createNodeNamer(hosts);
  const nodes = kept.map(({ address, kind }) => ({
    name: getNodeName(address),
    address,
    kind: kind ?? ('server' as const),
  }));
  const units = mapNodesToUnits(nodes, hosts);
  const { commandClassifiers, httpClassifiers } = defineRedis(
    name,
    createServicesManager(() => units),
  );
  const addresses = [...redis.endpoints, ...kept.map(({ address }) => address)];
  return { commandClassifiers, httpClassifiers, endpoints: buildEndpointMap(addresses) };
}
