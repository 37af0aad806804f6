import type { Expectation } from '../../src/domain/diagnosis/expectation.js';
import { extendService, type ServiceDefinition } from '../../src/subject/definition.js';
import { adaptSubject } from '../../src/subject/released.js';
import { listPlannedStop } from '../shared/processes/actions.js';
import type { ProcessManager, Service } from '../shared/processes/manager.js';
import { ACTIONS } from './actions.js';
import { CAUSES } from './causes.js';
import { REDIS_CHANGES } from './changes.js';
import { REDIS_HEALTH_CHECKS } from './checks.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { REDIS_HTTP_CLASSIFIERS } from './http-classifiers.js';
import { createServicesManager, getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { createResponseDescriber } from './rules/describe-response.js';
import { maskResponse } from './rules/mask-response.js';
import { getInitialQueries, RULES, RULES_VERSION } from './rules.js';
import { getIdentityFacts } from './state/identity.js';
import { getProcessStatus } from './state/lookup.js';
import { describeRedisNodes } from './state/node-descriptions.js';
import { listRedisNodes } from './state/nodes.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingRedisSources } from './state/sources.js';
import { STORAGE } from './state/storage.js';
import { summarizeRedisState } from './state/summary.js';
import type { RedisState } from './state.js';

export interface FleetOptions {
  readonly name: string;
  /** Returns the currently known systemd units or containers that run the servers, on hosts that Medic can access. */
  readonly units: () => readonly Service[];
}

/**
 * Creates the service definition for a Redis deployment in medic.yaml. Medic can control only the processes in `units`.
 */
export function createFleetRedis({ name, units }: FleetOptions): ServiceDefinition<RedisState> {
  return createRedisSubject(name, createServicesManager(units));
}

/**
 * Assembles the checks, diagnosis rules and repairs for Redis and Valkey. Supports a single server, replicas, Sentinels
 * and Redis Cluster.
 */
export function createRedisSubject(name: string, manager: ProcessManager): ServiceDefinition<RedisState> {
  const adapted = adaptSubject<RedisState>({
    name,
    checks: REDIS_HEALTH_CHECKS,
    causes: CAUSES,
    actions: ACTIONS,
    ...REDIS_CHANGES,
    commandClassifiers: [...manager.rows, ...TOOL_CLASSIFIERS],
    httpClassifiers: REDIS_HTTP_CLASSIFIERS,
    rules: RULES,
    rulesVersion: RULES_VERSION,
    quorum: buildQuorumState,
    identity: getIdentityFacts,
    nodes: listRedisNodes,
    processStatus: getProcessStatus,
    describeNodes: describeRedisNodes,
    alertNames: /^(?:redis|sentinel)/i,
    getParameters: getPlaybookParameters,
    checkAliases: () => [
      { check: 'answers' },
      { check: 'answers-quick', keywords: ['slow', 'slowly', 'late', 'latency'] },
      { check: 'takes-writes', keywords: ['write', 'writes', 'memory', 'full'] },
      { check: 'takes-clients', keywords: ['client', 'clients', 'connections'] },
      { check: 'replicates', keywords: ['replica', 'replicate', 'replication', 'lag'] },
      { check: 'persists', keywords: ['save', 'saved', 'disk', 'aof', 'rdb'] },
    ],
    initialQueries: getInitialQueries,
    expectations: listExpectations,
    missingSources: listMissingRedisSources,
    summary: summarizeRedisState,
    describeResponse: createResponseDescriber(manager),
    maskResponse: maskResponse,
    exampleHostCommands: manager.listExampleQueries,
    promptContext: PROMPT_CONTEXT,
  });
  return extendService(adapted, { name: 'storage', storage: STORAGE });
}

/** Lists the servers and Sentinels that are expected to be down because they were stopped on purpose. */
const listExpectations = ({ servers, sentinels }: RedisState): readonly Expectation[] =>
  [...servers, ...sentinels].flatMap(({ name, witness }) => listPlannedStop(name, witness));
