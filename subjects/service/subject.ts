import type { ServiceDefinition } from '../../src/subject/definition.js';
import { adaptSubject } from '../../src/subject/released.js';
import { listPlannedStop } from '../shared/processes/actions.js';
import { describeProcessResponse } from '../shared/processes/describe-response.js';
import { ACTIONS } from './actions.js';
import { CAUSES } from './causes.js';
import { SERVICE_HEALTH_CHECKS } from './checks.js';
import { buildCommandClassifiers, HTTP_CLASSIFIERS } from './command-classifiers.js';
import { listConfigQueries, listDiskQueries, listLogQueries } from './commands.js';
import { createProcessManager, getPlaybookParameters, listNodes } from './processes.js';
import { buildPromptContext } from './prompt-context.js';
import { getInitialQueries, RULES, RULES_VERSION } from './rules.js';
import { describeServiceNodes } from './state/node-descriptions.js';
import { getProcessStatus } from './state/nodes.js';
import { buildQuorumState, getIdentityFacts } from './state/quorum-state.js';
import { listMissingServiceSources, summarizeServiceState } from './state/summary.js';
import type { ServiceLayout, ServiceState } from './state.js';

/**
 * Assembles the checks, diagnosis rules and repairs for a generic service. `getState` returns the latest cluster state,
 * if there is one.
 */
export function createServiceSubject(
  layout: ServiceLayout,
  getState: () => ServiceState | null = () => null,
): ServiceDefinition<ServiceState> {
  const manager = createProcessManager(layout);
  return adaptSubject<ServiceState>({
    name: layout.name,
    checks: SERVICE_HEALTH_CHECKS,
    causes: CAUSES,
    actions: ACTIONS,
    commandClassifiers: buildCommandClassifiers(layout, getState),
    httpClassifiers: HTTP_CLASSIFIERS,
    rules: RULES,
    rulesVersion: RULES_VERSION,
    quorum: buildQuorumState,
    identity: getIdentityFacts,
    summary: summarizeServiceState,
    promptContext: buildPromptContext(layout),
    nodes: listNodes,
    processStatus: getProcessStatus,
    describeNodes: describeServiceNodes,
    getParameters: getPlaybookParameters,
    checkAliases: () => [{ check: 'process-running' }],
    initialQueries: getInitialQueries,
    expectations: ({ nodes }) => nodes.flatMap(({ name, process }) => listPlannedStop(name, process)),
    missingSources: listMissingServiceSources,
    describeResponse: (call, body) => (call.kind === 'shell' ? describeProcessResponse(manager, call, body) : null),
    exampleHostCommands: () => [...manager.listExampleQueries(), ...listFileCommands(layout)],
  });
}

const MAX_FILE_COMMANDS = 12;

function listFileCommands({ nodes }: ServiceLayout): readonly string[] {
  const queries = nodes.flatMap((node) => [
    ...listLogQueries(node),
    ...listConfigQueries(node),
    ...listDiskQueries(node),
  ]);
  return [...new Set(queries.map(({ command }) => command))].slice(0, MAX_FILE_COMMANDS);
}
