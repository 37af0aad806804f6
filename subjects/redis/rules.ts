import type { Call } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { DiagnosisRule } from '../../src/subject/released.js';
import { listRuleQueries } from '../shared/initial-queries.js';
import { listModeCandidates } from './checks/failure-modes/failure-mode.js';
import { FAILURE_MODES } from './checks/failure-modes.js';
import {
  listClientCandidates,
  listDiskCandidates,
  listSlowCommandCandidates,
  listWriteCandidates,
} from './rules/data-candidates.js';
import { listNodeCandidates } from './rules/node-candidates.js';
import { listReplicationCandidates } from './rules/replication-candidates.js';
import { listSlotCandidates } from './rules/slot-candidates.js';
import type { RedisState } from './state.js';

type Rule = DiagnosisRule<RedisState>;

const defineRule = (name: string, checkNames: readonly string[], candidates: Rule['candidates']): Rule => ({
  name,
  matches: (violations) => findViolationTarget(violations, checkNames),
  candidates,
});

/** The diagnosis rules. The first match is used. */
export const RULES: readonly Rule[] = [
  defineRule('node-silent', ['answers', 'has-primary'], listNodeCandidates),
  defineRule('slots-uncovered', ['slots-covered'], listSlotCandidates),
  ...FAILURE_MODES.map((mode) =>
    defineRule(mode.cause.name, [mode.check.name], (target, state) => listModeCandidates(mode, target, state)),
  ),
  defineRule('replication-broken', ['syncs-once', 'replicates'], listReplicationCandidates),
  defineRule('writes-refused', ['takes-writes', 'keeps-keys'], listWriteCandidates),
  defineRule('clients-refused', ['takes-clients'], listClientCandidates),
  defineRule('cannot-save', ['persists'], listDiskCandidates),
  defineRule('slow', ['answers-quick'], listSlowCommandCandidates),
];

/** Version of the diagnosis rules. It changes whenever a rule, a query or a confidence value changes. */
export const RULES_VERSION = 'redis-rules-11';

/**
 * Finds the first check in `checkNames` that has a violation with a target, and returns that target. Returns `null` if
 * there is none.
 */
function findViolationTarget(violations: readonly Violation[], checkNames: readonly string[]): Target | null {
  for (const name of checkNames) {
    const found = violations.find(({ invariant, target }) => invariant === name && target !== null);
    if (found) return found.target;
  }
  return null;
}

/**
 * Returns an investigation's first queries, without duplicates. They distinguish between the possible causes listed by
 * the first diagnosis rule that matches the failing health checks.
 */
export function getInitialQueries(violations: readonly Violation[], state: RedisState): readonly Call[] {
  return listRuleQueries(RULES, { violations, state });
}
