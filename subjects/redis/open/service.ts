import { createRefreshable } from '../../../src/config/refreshable.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { inspectHosts } from '../../shared/host-diagnostics/observe-for-tickets.js';
import type { PodDirectory } from '../../shared/pods/observe/directory.js';
import { HOST_QUERY_TIMEOUT_MS, observeProcesses } from '../../shared/processes/observe.js';
import { watchContainerHealth } from '../../shared/processes/observe-health.js';
import { HOST_VIEW, listMembers } from '../modes/hosts.js';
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

/** Medic observes the deployment through Redis commands, and by querying any hosts that it can access. */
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
  const addHealth = watchContainerHealth({ hosts, clock: now });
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
          }).then((own) => (tier === 'placement' ? own : addHealth(mapNodesToUnits(nodes, known), own))),
  });
  const { sampleMs } = DEFAULT_WATCH[profile];
  const observe = inspectHosts(observer.observe, HOST_VIEW, { ...deps, sampleMs, listMembers });
  return {
    subject: defineRedis(
      name,
      () => last?.units ?? [],
      known.some(({ containers }) => containers),
    ),
    observer: {
      ...observer,
      async observe(...args) {
        await access.refresh();
        last = await observe(...args);
        return last;
      },
    },
    hosts,
    noHostReason,
    endpoints: () => buildEndpointMap([...redis.endpoints, ...(last ? listNodeAddresses(last) : [])]),
    findNodeAt: (address) => last && findNodeByAddress(last, address),
  };
}

/** Logging in for every sample would flood the hosts' logs, and no check that opens tickets needs a host. */
const HOSTS_NOT_SAMPLED_REASON = 'Medic queries hosts only while working on a ticket';
