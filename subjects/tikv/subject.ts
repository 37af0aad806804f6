import { renameKey } from '../../src/domain/text/json.js';
import { defineService, extendService, type ServiceDefinition } from '../../src/subject/definition.js';
import { listSymptomQueries } from '../../src/subject/diagnosis.js';
import { contributeHosts } from '../shared/host-diagnostics/contribution.js';
import { contributeContainers } from '../shared/processes/containers/health.js';
import type { ProcessManager, Service } from '../shared/processes/manager.js';
import { TIKV_CHANGES } from './changes.js';
import { buildHealthChecks, type ClientData } from './checks.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { weighHostMeasurements } from './diagnosis/host-measurements.js';
import { HTTP_CLASSIFIERS } from './http-classifiers.js';
import { TIKV_HEALTH } from './impact.js';
import { cpuStarved } from './modes/cpu-starved.js';
import { diskSlow } from './modes/disk-slow.js';
import { foreignScheduler } from './modes/foreign-scheduler.js';
import { grpcPaused } from './modes/grpc-paused.js';
import { HOST_VIEW } from './modes/hosts.js';
import { linkLoss } from './modes/link-loss.js';
import { linkSlow } from './modes/link-slow.js';
import { pdConfigChanged, pinningRule } from './modes/pd-config.js';
import { pdDataLost } from './modes/pd-data-lost.js';
import { pdQuorumLost } from './modes/pd-quorum-lost.js';
import { pdRefusesStore } from './modes/pd-refuses-store.js';
import { pdStale } from './modes/pd-stale.js';
import { peerLinkLoss } from './modes/peer-link-loss.js';
import { PROCESSES } from './modes/processes.js';
import { schedulingStopped } from './modes/scheduling-stopped.js';
import { storeOffline } from './modes/store-offline.js';
import { createServicesManager, getPlaybookParameters } from './processes.js';
import { describeHostAccess, PROMPT_CONTEXT } from './prompt-context.js';
import { condenseResponse, createResponseDescriber, type FindNode } from './responses.js';
import { buildPdMembersQuery, buildSchedulersQuery } from './services.js';
import { summarizeClients } from './state/clients.js';
import { DEFAULT_SETTINGS_CHECK } from './state/default-settings.js';
import { listExpectations } from './state/expectations.js';
import { findPdMember, getProcessStatus } from './state/lookup.js';
import { describeTikvNodes, getIdentityFacts, listTikvNodes } from './state/nodes.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingTikvSources } from './state/sources.js';
import { summarizeTikvState } from './state/summary.js';
import type { TikvState } from './state.js';
import { SYMPTOMS } from './symptoms.js';

export interface FleetOptions extends Pick<TikvDeployment, 'findNodeAt'> {
  readonly name: string;
  /** Returns the known systemd units or containers that run the nodes, on hosts that Medic can access. */
  readonly units: () => readonly Service[];
  readonly hosts: readonly string[];
  readonly hasClients?: boolean;
  readonly hasContainers?: boolean;
}

/**
 * Creates the checks, diagnosis rules and repairs for a real cluster, as opposed to a lab. Medic can query a node's
 * host only if it knows the node's service unit. A diagnosis still lists the queries that could not run, along with the
 * access that they need.
 */
export function createFleetTikv({
  name,
  units,
  hosts,
  hasClients,
  findNodeAt,
  hasContainers = units().some(({ engine }) => engine),
}: FleetOptions): ServiceDefinition<TikvState> {
  const [manager, hostPrompt] = [createServicesManager(units), describeHostAccess(hosts)];
  const service = createTikvSubject({
    name,
    manager,
    clientData: hasClients ? 'metrics' : 'none',
    units,
    hostPrompt,
    findNodeAt,
  });
  return hasContainers ? extendService(service, contributeContainers(HOST_VIEW, units)) : service;
}

export interface TikvDeployment {
  readonly name: string;
  readonly manager: ProcessManager;
  readonly clientData: ClientData;
  /** Omitted for a lab. */
  readonly units?: () => readonly Service[];
  /** Tells the model how the hosts can be queried. */
  readonly hostPrompt?: string;
  readonly findNodeAt?: FindNode;
}

export function createTikvSubject(deployment: TikvDeployment): ServiceDefinition<TikvState> {
  const { name, manager, clientData, units, hostPrompt } = deployment;
  return defineService<TikvState>(name, [
    {
      name: 'members',
      quorum: buildQuorumState,
      identity: getIdentityFacts,
      nodes: listTikvNodes,
      processStatus: getProcessStatus,
      describeNodes: describeTikvNodes,
      getParameters: getPlaybookParameters,
      expectations: listExpectations,
    },
    {
      name: 'sources',
      summary: summarizeTikvState,
      clients: summarizeClients,
      health: TIKV_HEALTH,
      defaultSettings: DEFAULT_SETTINGS_CHECK,
      missingSources: listMissingTikvSources,
      // The prefixes of the alert rules that TiUP installs.
      alertNames: /^(?:(?:[Tt]i(?:KV|kv|DB|db|Flash)|PD)(?![a-z])|pd_|NODE_|BLACKBOX_)/,
      // Stored states keep `health` under the key `vitals`.
      storage: {
        write: (state) => renameKey(state, 'health', 'vitals'),
        read: (stored) => renameKey(stored, 'vitals', 'health'),
      },
    },
    {
      name: 'queries',
      commandClassifiers: [...manager.rows, ...TOOL_CLASSIFIERS],
      httpClassifiers: HTTP_CLASSIFIERS,
      describeResponse: createResponseDescriber(manager),
      condenseResponse: (call, body) => condenseResponse(call, body, deployment.findNodeAt),
      exampleHostCommands: manager.listExampleQueries,
      checkAliases: (state, target) =>
        findPdMember(state, target)
          ? [{ check: 'pd-members' }]
          : [{ check: 'store-reachable' }, { check: 'store-has-space', keywords: ['space', 'full'] }],
      promptContext: hostPrompt ? `${PROMPT_CONTEXT}\n${hostPrompt}` : PROMPT_CONTEXT,
    },
    TIKV_CHANGES,
    {
      name: 'symptoms',
      rulesVersion: 'tikv-rules-29',
      checks: buildHealthChecks(clientData),
      symptoms: SYMPTOMS,
      initialQueries(ticket) {
        const queries = listSymptomQueries(ticket);
        return queries.length > 0 ? [...queries, buildPdMembersQuery(), buildSchedulersQuery()] : [];
      },
      refineCandidate: weighHostMeasurements,
    },
    contributeHosts(HOST_VIEW, units),
    PROCESSES,
    {
      name: 'modes',
      // A symptom's hypotheses are listed in this order.
      modes: [
        pdRefusesStore,
        linkLoss,
        storeOffline,
        grpcPaused,
        cpuStarved,
        diskSlow,
        linkSlow,
        peerLinkLoss,
        foreignScheduler,
        schedulingStopped,
        pinningRule,
        pdConfigChanged,
        pdQuorumLost,
        pdDataLost,
        pdStale,
      ],
    },
  ]);
}
