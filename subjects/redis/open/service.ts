import { createRefreshable } from '../../../src/config/refreshable.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import type { PodDirectory } from '../../shared/pods/observe/directory.js';
import { observeProcesses } from '../../shared/processes/observe.js';
import { createRedisObserver } from '../observe/observer.js';
import { createServicesManager } from '../processes.js';
import type { RedisSettings } from '../settings.js';
import type { RedisState } from '../state.js';
import { defineRedis } from '../subject.js';
import { readAccess } from './access.js';
import {
  buildEndpointMap,
  createNodeNamer,
  findNodeByAddress,
  getStoredNodes,
  listNodeAddresses,
  mapNodesToUnits,
} from './names.js';

/** Timeout for a host query, which has to allow for an SSH login. */
const HOST_QUERY_TIMEOUT_MS = 8_000;

/**
 * Opens a Redis deployment that is configured in medic.yaml. Medic observes it through Redis commands, and by querying
 * any hosts to which medic.yaml gives access.
 */
export async function openRedis(
  settings: RedisSettings,
  deps: OpenDeps,
  pods?: PodDirectory,
): Promise<OpenSubject<RedisState>> {
  const { name, redis, hosts: known } = settings;
  const { hosts, now, memory, profile, warn, env } = deps;
  const access = createRefreshable({ first: [{}], read: () => readAccess(redis, env), warn, clock: now });
  await access.refresh();
  const noHostReason = `Medic has no access to ${hosts.size === 0 ? 'the hosts' : 'this host'} of ${name}`;
  let last: RedisState | null = null;
  const observer = createRedisObserver({
    addresses: redis.endpoints,
    getCredentials: access.current,
    getNodeName: createNodeNamer(known, pods),
    relocate: pods?.relocate,
    profile,
    clock: now,
    isOnDemand: deps.isOnDemand,
    kept: getStoredNodes(await memory.read()),
    saveNodes: memory.write,
    listUnits: (nodes) => mapNodesToUnits(nodes, known),
    queryHosts: async (nodes, tier, signal) =>
      pods
        ? (node) => pods.getProcessStatus(node)
        : observeProcesses({
            manager: createServicesManager(() => (tier === 'placement' ? mapNodesToUnits(nodes, known) : [])),
            hosts,
            clock: now,
            timeoutMs: HOST_QUERY_TIMEOUT_MS,
            signal,
            otherwise: tier === 'placement' || hosts.size === 0 ? noHostReason : HOSTS_NOT_SAMPLED_REASON,
          }),
  });
  return {
    subject: defineRedis(
      name,
      createServicesManager(() => last?.units ?? []),
    ),
    observer: {
      ...observer,
      async observe(tier, signal) {
        await access.refresh();
        last = await observer.observe(tier, signal);
        return last;
      },
    },
    hosts,
    noHostReason,
    endpoints: () => buildEndpointMap([...redis.endpoints, ...(last ? listNodeAddresses(last) : [])]),
    findNodeAt: (address) => last && findNodeByAddress(last, address),
  };
}

/**
 * The message that explains why routine samples include no process status. Logging in for every sample would flood the
 * hosts' logs, and none of the checks that open tickets needs host access.
 */
const HOSTS_NOT_SAMPLED_REASON = 'Medic queries hosts only while working on a ticket';
