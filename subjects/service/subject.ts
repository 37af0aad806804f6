import type { Call } from '../../src/domain/diagnosis/query.js';
import { defineService, type ServiceDefinition } from '../../src/subject/definition.js';
import type { Symptom, TicketFacts } from '../../src/subject/failure-mode.js';
import { contributeHosts } from '../shared/host-diagnostics/contribution.js';
import { contributeContainers } from '../shared/processes/containers/health.js';
import { contributeProcesses } from '../shared/processes/contribution.js';
import { describeProcessResponse } from '../shared/processes/describe-response.js';
import { listPlannedStop } from '../shared/processes/modes/stopped.js';
import { SERVICE_HEALTH_CHECKS } from './checks.js';
import { buildCommandClassifiers, HTTP_CLASSIFIERS } from './command-classifiers.js';
import { listFileQueries } from './commands.js';
import { SERVICE_HEALTH } from './impact.js';
import { roleConflict } from './modes/role-conflict.js';
import { HOST_VIEW, PROCESS_ROLE } from './modes.js';
import { findOperation } from './operations.js';
import { createProcessManager, getPlaybookParameters, listNodes, listUnits } from './processes.js';
import { buildPromptContext } from './prompt-context.js';
import { describeServiceNodes } from './state/node-descriptions.js';
import { findNode, getProcessStatus } from './state/nodes.js';
import { buildQuorumState, getIdentityFacts } from './state/quorum-state.js';
import { listSingleRoles } from './state/roles.js';
import { listMissingFacts, listMissingServiceSources, summarizeServiceState } from './state/summary.js';
import type { ServiceLayout, ServiceState } from './state.js';

const MAX_FILE_COMMANDS = 12;

export function createServiceSubject(
  layout: ServiceLayout,
  getState: () => ServiceState | null = () => null,
): ServiceDefinition<ServiceState> {
  const manager = createProcessManager(layout);
  const fileCommands = new Set(layout.nodes.flatMap(listFileQueries).map(({ command }) => command));
  return defineService<ServiceState>(layout.name, [
    {
      name: 'members',
      quorum: buildQuorumState,
      identity: getIdentityFacts,
      nodes: listNodes,
      processStatus: getProcessStatus,
      describeNodes: describeServiceNodes,
      getParameters: getPlaybookParameters,
      expectations: ({ nodes }) => nodes.flatMap(({ name, process, label }) => listPlannedStop(name, process, label)),
    },
    {
      name: 'sources',
      summary: summarizeServiceState,
      missingSources: (state) => [...listMissingServiceSources(state), ...listMissingFacts(state)],
      health: SERVICE_HEALTH,
    },
    {
      name: 'queries',
      httpClassifiers: HTTP_CLASSIFIERS,
      promptContext: buildPromptContext(layout),
      checkAliases: () => [{ check: 'process-running' }],
      initialQueries: listInitialQueries,
      describeResponse: (call, body) => (call.kind === 'shell' ? describeProcessResponse(manager, call, body) : null),
      exampleHostCommands: () => [...manager.listExampleQueries(), ...[...fileCommands].slice(0, MAX_FILE_COMMANDS)],
    },
    { name: 'symptoms', rulesVersion: 'service-rules-7', checks: SERVICE_HEALTH_CHECKS, symptoms: [NODE_DOWN] },
    {
      name: 'operations',
      findOperation,
      managedFiles: layout.replication?.failover?.files,
      modes: listSingleRoles(layout).length > 0 ? [roleConflict] : [],
    },
    contributeProcesses(PROCESS_ROLE),
    contributeHosts(HOST_VIEW, () => listUnits(layout)),
    ...(listUnits(layout).some(({ engine }) => engine)
      ? [contributeContainers({ ...HOST_VIEW, canReload }, () => listUnits(layout))]
      : []),
    // Last, so that the guard of the data directories has the first say on every command.
    { name: 'commands', commandClassifiers: buildCommandClassifiers(layout, getState) },
  ]);
}

function canReload(state: ServiceState, node: string): boolean {
  const reload = findOperation(state, node, 'reload');
  return reload.ok && !reload.value.stops;
}

const NODE_DOWN: Symptom<ServiceState> = {
  name: 'node-down',
  matches: (violations) =>
    violations.find(({ invariant, target }) => target && SERVICE_HEALTH_CHECKS.some(({ name }) => name === invariant))
      ?.target ?? null,
  canLeadTo: ['port-unreachable'],
  leadsTo({ state, target }) {
    // A refused connection usually means that nothing listens on the port, whatever the firewall does to others.
    const isSilent = HOST_VIEW.find(state, target)?.contact === 'silent';
    return isSilent ? [{ symptom: 'port-unreachable', target }] : [];
  },
};

/** Inspects the affected node, or the first accessible one if the whole service is affected. */
function listInitialQueries({ violations, state }: TicketFacts<ServiceState>): readonly Call[] {
  const [node = state.nodes.find(({ hasHostAccess }) => hasHostAccess)] = violations.flatMap(
    ({ target }) => findNode(state, target ?? '') ?? [],
  );
  if (!node) return [];
  const commands = createProcessManager(state).commands(node.name);
  return [...(commands ? [commands.status, commands.log] : []), ...listFileQueries(node)];
}
