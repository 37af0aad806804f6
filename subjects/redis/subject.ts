import type { Subject } from '../../src/subject/protocol.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { ACTIONS } from './actions.js';
import { CAUSES } from './causes.js';
import { TOOL_CLASSIFIERS } from './command-rows.js';
import { HTTP_ROWS } from './http-rows.js';
import { INVARIANTS } from './invariants.js';
import { listExpectations } from './picture/expectations.js';
import { getIdentityFacts } from './picture/identity.js';
import { buildQuorumState } from './picture/quorum-picture.js';
import { listMissingRedisSources } from './picture/sources.js';
import { summarizeRedisState } from './picture/summary.js';
import type { RedisState } from './picture.js';
import { getPlaybookParameters } from './processes.js';
import { PROMPT_CONTEXT } from './prompt-context.js';
import { createResponseDescriber } from './rules/describe-answer.js';
import { maskResponse } from './rules/mask-answer.js';
import { getInitialQueries, RULES, RULES_VERSION } from './rules.js';

/** The subject for Redis and Valkey. Supports a single server, replicas, Sentinels and Redis Cluster. */
export const REDIS: Subject<RedisState> = {
  name: 'redis',
  invariants: INVARIANTS,
  causes: CAUSES,
  actions: ACTIONS,
  commandClassifiers: [...LABCTL.rows, ...TOOL_CLASSIFIERS],
  httpClassifiers: HTTP_ROWS,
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
