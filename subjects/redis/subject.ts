import { CLUSTER } from '../../src/domain/ids.js';
import type { Contribution } from '../../src/subject/contribution.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import { defineService, defineSymptom } from '../../src/subject/definition.js';
import { listSymptomQueries } from '../../src/subject/diagnosis.js';
import type { Knowledge } from '../../src/subject/lift.js';
import { contributeHosts } from '../shared/host-diagnostics/contribution.js';
import { contributeContainers } from '../shared/processes/containers/health.js';
import { contributeProcesses } from '../shared/processes/contribution.js';
import { LABCTL } from '../shared/processes/labctl.js';
import type { ProcessManager, Service } from '../shared/processes/manager.js';
import { listPlannedStop } from '../shared/processes/modes/stopped.js';
import { REDIS_CHANGES } from './changes.js';
import { acceptsWritesCheck, replicationCheck, respondsCheck } from './checks.js';
import { REDIS_HTTP_CLASSIFIERS, TOOL_CLASSIFIERS } from './classifiers.js';
import { REDIS_HEALTH } from './impact.js';
import { clientBuffers } from './modes/client-buffers.js';
import { acceptsClientsCheck, clientsFull } from './modes/clients-full.js';
import { clusterSplit } from './modes/cluster-split.js';
import { dataLoss } from './modes/data-loss.js';
import { diskRefuses, persistenceCheck } from './modes/disk-refuses.js';
import { HOST_VIEW, suspectNetwork } from './modes/hosts.js';
import { evictionCheck, memoryFull } from './modes/memory-full.js';
import { accessRefused, stillLoading } from './modes/not-serving.js';
import { openSlots } from './modes/open-slots.js';
import { hasPrimaryCheck, primaryLost } from './modes/primary-lost.js';
import { defineRedisRole } from './modes/processes.js';
import { repeatedFailovers } from './modes/repeated-failovers.js';
import { replicaAuth, replicaCutOff, syncStuck } from './modes/replica-link.js';
import { replicasMissing } from './modes/replicas-missing.js';
import { fullSyncLoopCheck, replicaBufferLimit, resyncLoop } from './modes/resync-loop.js';
import { sentinelCutOff } from './modes/sentinel-cut-off.js';
import { sentinelQuorum } from './modes/sentinel-quorum.js';
import { settingChanged } from './modes/setting-changed.js';
import { slotsCoveredCheck, slotsLost } from './modes/slots-lost.js';
import { latencyCheck, slowCommands } from './modes/slow-commands.js';
import { splitBrain } from './modes/split-brain.js';
import { createServicesManager, getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { describeResponse, maskResponse } from './responses.js';
import { getProcessStatus } from './state/lookup.js';
import { describeRedisNodes, getIdentityFacts, listRedisNodes } from './state/members.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingRedisSources, summarizeRedisState } from './state/summary.js';
import type { RedisState } from './state.js';
import { STORAGE } from './state.js';

export const AVAILABILITY: Knowledge<RedisState> = {
  name: 'availability',
  // Change the version whenever a symptom, a query or a confidence in any of Redis's modes changes.
  rulesVersion: 'redis-rules-13',
  checks: [
    respondsCheck,
    hasPrimaryCheck,
    slotsCoveredCheck,
    acceptsWritesCheck,
    acceptsClientsCheck,
    replicationCheck,
    fullSyncLoopCheck,
    evictionCheck,
    persistenceCheck,
    latencyCheck,
  ],
  symptoms: [
    {
      ...defineSymptom<RedisState>('node-silent', ['answers', 'has-primary']),
      canLeadTo: ['node-unreachable'],
      leadsTo: suspectNetwork,
    },
    {
      ...defineSymptom<RedisState>('slots-uncovered', ['slots-covered']),
      canLeadTo: ['node-silent'],
      // Usually, the primary that owned the slots and all of its replicas are down.
      leadsTo: ({ target }) => (target === CLUSTER ? [] : [{ symptom: 'node-silent', target }]),
    },
  ],
  modes: [primaryLost],
};

/** Each brings its own check. If several share a ticket, the first is investigated. */
export const DETECTED_MODES = [
  splitBrain,
  dataLoss,
  clientBuffers,
  clusterSplit,
  sentinelCutOff,
  sentinelQuorum,
  repeatedFailovers,
  openSlots,
];

export const SERVERS: Knowledge<RedisState> = {
  name: 'servers',
  modes: [accessRefused, slowCommands, stillLoading, slotsLost, settingChanged, ...DETECTED_MODES],
};

export const DATA: Knowledge<RedisState> = {
  name: 'data',
  symptoms: [
    defineSymptom('replication-broken', ['syncs-once', 'replicates']),
    defineSymptom('writes-refused', ['takes-writes', 'keeps-keys']),
    defineSymptom('clients-refused', ['takes-clients']),
    defineSymptom('cannot-save', ['persists']),
    defineSymptom('slow', ['answers-quick']),
  ],
  modes: [
    replicaBufferLimit,
    resyncLoop,
    replicaAuth,
    syncStuck,
    replicaCutOff,
    memoryFull,
    replicasMissing,
    diskRefuses,
    clientsFull,
  ],
};

/** `listUnits` returns the units or containers that Medic can control. It is omitted for a lab. */
export const defineRedis = (
  name: string,
  listUnits?: () => readonly Service[],
  hasContainers = listUnits?.().some(({ engine }) => engine),
): ServiceDefinition<RedisState> =>
  defineService(name, [
    describeDeployment(listUnits ? createServicesManager(listUnits) : LABCTL),
    // `primary-lost` comes first, so that it wins its tie with `stopped-by-request`.
    AVAILABILITY,
    contributeProcesses(defineRedisRole((state: RedisState) => state)),
    SERVERS,
    DATA,
    contributeHosts(HOST_VIEW, listUnits),
    ...(listUnits && hasContainers ? [contributeContainers(HOST_VIEW, listUnits)] : []),
  ]);

/** Redis in Medic's test lab, where `labctl` runs the servers. */
export const REDIS = defineRedis('redis');

function describeDeployment(manager: ProcessManager): Contribution<RedisState> {
  return {
    name: 'redis',
    nodes: listRedisNodes,
    describeNodes: describeRedisNodes,
    processStatus: getProcessStatus,
    getParameters: getPlaybookParameters,
    identity: getIdentityFacts,
    quorum: buildQuorumState,
    expectations: ({ servers, sentinels }) =>
      [...servers, ...sentinels].flatMap(({ name, witness }) => listPlannedStop(name, witness)),
    summary: summarizeRedisState,
    health: REDIS_HEALTH,
    missingSources: listMissingRedisSources,
    storage: STORAGE,
    alertNames: /^(?:redis|sentinel)/i,
    commandClassifiers: [...manager.rows, ...TOOL_CLASSIFIERS],
    httpClassifiers: REDIS_HTTP_CLASSIFIERS,
    promptContext: PROMPT_CONTEXT,
    exampleHostCommands: manager.listExampleQueries,
    initialQueries: listSymptomQueries,
    describeResponse: (call, body) => describeResponse(manager, call, body),
    maskResponse,
    checkAliases: () => [
      { check: 'answers' },
      { check: 'answers-quick', keywords: ['slow', 'slowly', 'late', 'latency'] },
      { check: 'takes-writes', keywords: ['write', 'writes', 'memory', 'full'] },
      { check: 'takes-clients', keywords: ['client', 'clients', 'connections'] },
      { check: 'replicates', keywords: ['replica', 'replicate', 'replication', 'lag'] },
      { check: 'persists', keywords: ['save', 'saved', 'disk', 'aof', 'rdb'] },
    ],
    ...REDIS_CHANGES,
  };
}
