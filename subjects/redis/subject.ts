import type { Subject } from '../../src/subject/protocol.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { ACTIONS } from './actions.js';
import { CAUSES } from './causes.js';
import { REDIS_HEALTH_CHECKS } from './checks.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { REDIS_HTTP_CLASSIFIERS } from './http-classifiers.js';
import { getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { createResponseDescriber } from './rules/describe-response.js';
import { maskResponse } from './rules/mask-response.js';
import { getInitialQueries, RULES, RULES_VERSION } from './rules.js';
import { listExpectations } from './state/expectations.js';
import { getIdentityFacts } from './state/identity.js';
import { buildQuorumState } from './state/quorum-state.js';
import { listMissingRedisSources } from './state/sources.js';
import { summarizeRedisState } from './state/summary.js';
import type { RedisState } from './state.js';

/** The subject for Redis and Valkey. Supports a single server, replicas, Sentinels and Redis Cluster. */
export const REDIS: Subject<RedisState> = {
  name: 'redis',
  invariants: REDIS_HEALTH_CHECKS,
  causes: CAUSES,
  actions: ACTIONS,
  commandClassifiers: [...LABCTL.rows, ...TOOL_CLASSIFIERS],
  httpClassifiers: REDIS_HTTP_CLASSIFIERS,
  rules: RULES,
  rulesVersion: RULES_VERSION,
  quorum: buildQuorumState,
  identity: getIdentityFacts,
  parametersOf: getPlaybookParameters,
  doubts: () => [
    { invariant: 'answers' },
    { invariant: 'answers-quick', words: ['slow', 'slowly', 'late', 'latency'] },
    { invariant: 'takes-writes', words: ['write', 'writes', 'memory', 'full'] },
    { invariant: 'takes-clients', words: ['client', 'clients', 'connections'] },
    { invariant: 'replicates', words: ['replica', 'replicate', 'replication', 'lag'] },
    { invariant: 'persists', words: ['save', 'saved', 'disk', 'aof', 'rdb'] },
  ],
  firstLooks: getInitialQueries,
  expectations: listExpectations,
  missingSources: listMissingRedisSources,
  summary: summarizeRedisState,
  describeAnswer: createResponseDescriber(LABCTL),
  maskAnswer: maskResponse,
  hostLooks: LABCTL.looks,
  promptContext: PROMPT_CONTEXT,
};
