import { defineService, type ServiceDefinition } from '../../src/subject/definition.js';
import { listSymptomQueries } from '../../src/subject/diagnosis.js';
import { contributeHosts } from '../shared/host-diagnostics/contribution.js';
import type { ProcessManager, Service } from '../shared/processes/manager.js';
import { disableSystemdOverride } from './actions/disable-systemd-override.js';
import { enableCompaction } from './actions/enable-compaction.js';
import { TIKV_CHANGES } from './changes.js';
import { buildHealthChecks, type ClientData } from './checks.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { condenseResponse } from './condense-response.js';
import { createResponseDescriber } from './describe-response.js';
import { weighHostMeasurements } from './diagnosis/host-measurements.js';
import { HTTP_CLASSIFIERS } from './http-classifiers.js';
import { cpuStarved } from './modes/cpu-starved.js';
import { diskSlow } from './modes/disk-slow.js';
import { foreignScheduler } from './modes/foreign-scheduler.js';
import { grpcPaused } from './modes/grpc-paused.js';
import { HOST_VIEW } from './modes/hosts.js';
import { linkLoss } from './modes/link-loss.js';
import { linkSlow } from './modes/link-slow.js';
import { pdDataLost } from './modes/pd-data-lost.js';
import { pdQuorumLost } from './modes/pd-quorum-lost.js';
import { pdStale } from './modes/pd-stale.js';
import { peerLinkLoss } from './modes/peer-link-loss.js';
import { PROCESSES } from './modes/processes.js';
import { schedulingStopped } from './modes/scheduling-stopped.js';
import { storeOffline } from './modes/store-offline.js';
import { createServicesManager, getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { buildPdMembersQuery, buildSchedulersQuery } from './services.js';
import { summarizeClients } from './state/clients.js';
import { DEFAULT_SETTINGS_CHECK } from './state/default-settings.js';
import { listExpectations } from './state/expectations.js';
import { getIdentityFacts } from './state/identity.js';
import { findPdMember, getProcessStatus } from './state/lookup.js';
import { describeTikvNodes } from './state/node-descriptions.js';
import { listTikvNodes } from './state/nodes.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingTikvSources } from './state/sources.js';
import { STORAGE } from './state/storage.js';
import { summarizeTikvState } from './state/summary.js';
import type { TikvState } from './state.js';
import { SYMPTOMS } from './symptoms.js';

export interface FleetOptions {
  readonly name: string;
  /** Returns the known systemd units or containers that run the nodes, on hosts that Medic can access. */
  readonly units: () => readonly Service[];
  /** Names of the accessible hosts. */
  readonly hosts: readonly string[];
  /** True if a source of client metrics is configured. */
  readonly hasClients?: boolean;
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
  hasClients = false,
}: FleetOptions): ServiceDefinition<TikvState> {
  return createTikvSubject({
    name,
    manager: createServicesManager(units),
    clientData: hasClients ? 'metrics' : 'none',
    units,
    hostPrompt: describeHostAccess(hosts),
  });
}

/** The properties that depend on how a cluster is deployed. */
export interface TikvDeployment {
  readonly name: string;
  readonly manager: ProcessManager;
  readonly clientData: ClientData;
  /** Omitted for a lab. */
  readonly units?: () => readonly Service[];
  /** Tells the model how the hosts can be queried. */
  readonly hostPrompt?: string;
}

/** Lists everything that Medic knows about a TiKV cluster, including PD. */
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
      defaultSettings: DEFAULT_SETTINGS_CHECK,
      missingSources: listMissingTikvSources,
      // The prefixes of the alert rules that TiUP installs.
      alertNames: /^(?:(?:[Tt]i(?:KV|kv|DB|db|Flash)|PD)(?![a-z])|pd_|NODE_|BLACKBOX_)/,
      storage: STORAGE,
    },
    {
      name: 'queries',
      commandClassifiers: [...manager.rows, ...TOOL_CLASSIFIERS],
      httpClassifiers: HTTP_CLASSIFIERS,
      describeResponse: createResponseDescriber(manager),
      condenseResponse,
      exampleHostCommands: manager.listExampleQueries,
      checkAliases: (state, target) =>
        findPdMember(state, target)
          ? [{ check: 'pd-members' }]
          : [{ check: 'store-reachable' }, { check: 'store-has-space', keywords: ['space', 'full'] }],
      promptContext: hostPrompt ? `${PROMPT_CONTEXT}\n${hostPrompt}` : PROMPT_CONTEXT,
    },
    { name: 'operations', ...TIKV_CHANGES, actions: [enableCompaction, disableSystemdOverride] },
    {
      name: 'symptoms',
      rulesVersion: 'tikv-rules-27',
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
        linkLoss,
        storeOffline,
        grpcPaused,
        cpuStarved,
        diskSlow,
        linkSlow,
        peerLinkLoss,
        foreignScheduler,
        schedulingStopped,
        pdQuorumLost,
        pdDataLost,
        pdStale,
      ],
    },
  ]);
}

const NO_HOSTS_PROMPT = `- Medic cannot query any host of this cluster, and does not read or write its keys. Process state can only be inferred
  from PD and from port checks: a refused connection is a hint, not proof. Say what an operator should check on the host.`;

const SOME_HOSTS_PROMPT = `- Each node runs as a systemd unit on its host (\`tikv-20160\`, \`pd-2379\`): inspect it with \`systemctl show\`, \`journalctl -u\`
  and other read-only commands. If the host queries mention \`podman\` or \`docker\`, the node runs as a container. TiKV and PD units
  write their logs to files under their deployment directory. Hosts that are not listed cannot be queried. Medic does not
  read or write keys in this cluster.`;

const CONTAINERS_PROMPT = `- A host whose name contains \`@\` is a machine that runs containers. Each container is listed as a host too. A command sent to a
  container sees that container's network and files, runs as root, and uses the machine's programs.`;

function describeHostAccess(hosts: readonly string[]): string {
  if (hosts.length === 0) return NO_HOSTS_PROMPT;
  return hosts.some((host) => host.includes('@')) ? `${SOME_HOSTS_PROMPT}\n${CONTAINERS_PROMPT}` : SOME_HOSTS_PROMPT;
}
