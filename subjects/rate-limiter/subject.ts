import type { ApprovalFact } from '../../src/domain/approval/proposal.js';
import type { Expectation } from '../../src/domain/diagnosis/expectation.js';
import type { Target } from '../../src/domain/ids.js';
import type { Member, QuorumState } from '../../src/policy/quorum-state.js';
import { extendService, type ServiceDefinition } from '../../src/subject/definition.js';
import { adaptSubject } from '../../src/subject/released.js';
import { REDIS } from '../redis/lab.js';
import { listMissingRedisSources } from '../redis/state/sources.js';
import { STORAGE as REDIS_STORAGE } from '../redis/state/storage.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { describeProcessStatus } from '../shared/processes/status.js';
import { listIfMissing, listIfMissingOnNodes } from '../shared/verdicts/missing-sources.js';
import { ACTIONS } from './actions.js';
import { CAUSES, UPSTREAM_CAUSES } from './causes.js';
import { HEALTH_CHECKS } from './checks.js';
import { COMMAND_CLASSIFIERS } from './command-classifiers.js';
import { HTTP_CLASSIFIERS } from './http-classifiers.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { getInitialQueries, RULES, RULES_VERSION } from './rules.js';
import { describeLimitChanges, findNode, getChangedLimits, getNodeStatus } from './state/lookup.js';
import { summarizeClients, summarizeLimiterState } from './state/summary.js';
import type { LimiterNode, LimiterState } from './state.js';

const STORAGE = {
  write: (state: LimiterState) => ({ ...state, redis: REDIS_STORAGE.write(state.redis) }),
  read: (stored: unknown) => ({
    ...(stored as LimiterState),
    redis: REDIS_STORAGE.read((stored as LimiterState).redis),
  }),
};

/** A three-node rate limiter that stores its counters in Redis. */
export const RATE_LIMITER: ServiceDefinition<LimiterState> = extendService(
  adaptSubject<LimiterState>({
    name: 'rate-limiter',
    checks: HEALTH_CHECKS,
    causes: CAUSES,
    upstream: UPSTREAM_CAUSES,
    actions: ACTIONS,
    commandClassifiers: COMMAND_CLASSIFIERS,
    httpClassifiers: HTTP_CLASSIFIERS,
    rules: RULES,
    rulesVersion: RULES_VERSION,
    quorum: buildQuorumState,
    identity: getIdentityFacts,
    initialQueries: getInitialQueries,
    expectations: listExpectations,
    clients: summarizeClients,
    missingSources: ({ nodes, clients, redis }) => [
      ...listIfMissing('the client report', clients),
      ...listIfMissingOnNodes('the status', nodes, ({ status }) => status),
      ...listMissingRedisSources(redis),
    ],
    summary: summarizeLimiterState,
    describeResponse: REDIS.describeResponse,
    maskResponse: REDIS.maskResponse,
    exampleHostCommands: () => [...LABCTL.listExampleQueries(), 'limiterctl revision', 'limiterctl limits'],
    promptContext: PROMPT_CONTEXT,
  }),
  { name: 'storage', storage: STORAGE },
);

/**
 * Describes how many nodes a repair must leave running: one rate limiter node, plus those that the Redis deployment
 * behind it needs.
 */
function buildQuorumState({ nodes, redis }: LimiterState): QuorumState {
  const ofRedis = REDIS.quorum(redis);
  const own = nodes.filter(({ isSpare }) => !isSpare);
  return {
    ...ofRedis,
    groups: [{ id: 'limiter', voters: own.map(({ name }) => name), need: 1, behind: [] }, ...ofRedis.groups],
    members: [...own.map(toQuorumMember), ...ofRedis.members],
  };
}

function toQuorumMember(node: LimiterNode): Member {
  const { name, witness } = node;
  const isDown = witness.known && witness.value.state !== 'running';
  if (isDown) return { id: name, alive: 'no', impaired: `${name} ${describeProcessStatus(witness.value)}` };
  const doesAnswer = getNodeStatus(node) !== null;
  return { id: name, alive: doesAnswer ? 'yes' : 'unknown', impaired: doesAnswer ? null : `${name} is not responding` };
}

/**
 * Returns the facts about a target that must stay the same for an approval to remain valid. For a node, these are its
 * name and its process's state and start time. For the whole service, they are the rate limits that were changed since
 * the deploy.
 */
function getIdentityFacts(state: LimiterState, target: Target): readonly ApprovalFact[] {
  const node = findNode(state, target);
  if (node) {
    const { witness } = node;
    const process = witness.known ? `${witness.value.state}, started ${witness.value.startedAt}` : 'unknown';
    return [buildEqualityFact('target', `${target} (node)`), buildEqualityFact('process', process)];
  }
  if (target !== 'cluster') return REDIS.identity(state.redis, target);
  return [buildEqualityFact('changed limits', describeLimitChanges(getChangedLimits(state) ?? []) || 'none')];
}

const buildEqualityFact = (fact: string, value: string): ApprovalFact => ({ fact, value, compare: 'equal' });

/** Lists the conditions that are intended and are not faults, such as a node that was stopped on purpose. */
function listExpectations(state: LimiterState): readonly Expectation[] {
  const own = state.nodes.flatMap(({ name, witness }) =>
    witness.known && witness.value.state === 'exited' && witness.value.stoppedByRequest
      ? [{ kind: 'planned-stop' as const, target: name, reason: `${name} ${describeProcessStatus(witness.value)}` }]
      : [],
  );
  return [...own, ...(REDIS.expectations?.(state.redis) ?? [])];
}
