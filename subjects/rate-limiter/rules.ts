import type { Call } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import { liftRule } from '../../src/subject/lift.js';
import type { DiagnosisRule } from '../../src/subject/released.js';
import { buildRedisCall } from '../redis/commands.js';
import { RULES as OF_REDIS, RULES_VERSION as REDIS_VERSION } from '../redis/rules.js';
import { isUnresponsive, listPrimaries, listReplicaSets } from '../redis/state/lookup.js';
import { listRuleQueries } from '../shared/initial-queries.js';
import { refuted, supported } from '../shared/verdicts/assessment.js';
import { listNodeCandidates } from './rules/node-candidates.js';
import { listServiceCandidates } from './rules/service-candidates.js';
import { isCacheFull, listRespondingNodes } from './state/lookup.js';
import type { LimiterState } from './state.js';

type Rule = DiagnosisRule<LimiterState>;

const REDIS_RULES: readonly Rule[] = OF_REDIS.map((rule) => liftRule(rule, ({ redis }: LimiterState) => redis));

const findViolationTarget = (violations: readonly Violation[], name: string): Target | null =>
  violations.find(({ invariant }) => invariant === name)?.target ?? null;

const nodeUnresponsiveRule: Rule = {
  name: 'limiter-silent',
  matches: (violations) => findViolationTarget(violations, 'node-answers'),
  candidates: listNodeCandidates,
};

/** Diagnoses keys that never expire. There is no repair, because only a person can tell who owns the keys. */
const keysWithoutExpiryRule: Rule = {
  name: 'keys-immortal',
  matches: (violations) => findViolationTarget(violations, 'keys-expire'),
  candidates(server) {
    const keyspaceQuery = buildRedisCall(server, 'INFO', 'keyspace');
    return [
      {
        cause: { class: 'keys-immortal', target: server },
        claim: `a client is writing keys that never expire to ${server}`,
        queries: [keyspaceQuery],
        assess({ state, stateId, getResponse }) {
          const info = state.redis.servers.find(({ name }) => name === server)?.info;
          const { keys, expiring } = info?.known ? info.value : { keys: 0, expiring: 0 };
          const message = `${keys - expiring} of ${keys} keys have no expiry, and the limiter never writes such keys`;
          const evidenceIds = [getResponse(keyspaceQuery)?.evidence.id ?? null, stateId];
          return keys === expiring
            ? refuted(message, { against: evidenceIds })
            : supported(0.95, message, { for: evidenceIds });
        },
      },
    ];
  },
};

const CLIENT_CHECK_NAMES = ['limits-kept', 'calls-admitted', 'calls-decided', 'decides-quickly'];

/** Diagnoses problems that only clients report. If Redis is unresponsive or slow, that is the likeliest cause. */
const clientSymptomsRule: Rule = {
  name: 'seen-by-clients',
  matches: (violations) =>
    violations.some(({ invariant }) => CLIENT_CHECK_NAMES.includes(invariant)) ? 'cluster' : null,
  candidates(_, state) {
    const silent = state.redis.servers.find(isUnresponsive);
    if (silent) return listRedisCandidates('node-silent', silent.name, state);
    const [primary] = listReplicaSets(state.redis).flatMap((set) => listPrimaries(state.redis, set));
    // A full cache already explains the slowness, so skip the candidates for slow Redis commands. The slow log covers
    // the last few minutes, so its entries may be unrelated to the current problem.
    const isExplained = listRespondingNodes(state).some(({ nodeStatus }) => isCacheFull(nodeStatus));
    const slow = primary && !isExplained ? listRedisCandidates('slow', primary.name, state) : [];
    return [...listServiceCandidates(state), ...slow];
  },
};

const listRedisCandidates = (rule: string, server: Target, state: LimiterState) =>
  REDIS_RULES.find(({ name }) => name === rule)?.candidates(server, state) ?? [];

/** The diagnosis rules. The first match is used. */
export const RULES: readonly Rule[] = [nodeUnresponsiveRule, ...REDIS_RULES, keysWithoutExpiryRule, clientSymptomsRule];

/** Version of the diagnosis rules. It changes whenever a rule, a query or a confidence value changes. */
export const RULES_VERSION = `limiter-rules-4, ${REDIS_VERSION}`;

/**
 * Returns an investigation's first queries, without duplicates. They distinguish between the possible causes listed by
 * the first diagnosis rule that matches the failing health checks.
 */
export function getInitialQueries(violations: readonly Violation[], state: LimiterState): readonly Call[] {
  return listRuleQueries(RULES, { violations, state });
}
