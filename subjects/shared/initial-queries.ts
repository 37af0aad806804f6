import { type Call, serializeCall } from '../../src/domain/diagnosis/query.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { DiagnosisRule } from '../../src/subject/released.js';

/**
 * Finds the first diagnosis rule that matches the failing health checks. Returns the queries that distinguish between
 * that rule's possible causes, followed by `extra`, without duplicates. Returns no queries if no rule matches.
 */
export function listRuleQueries<State>(
  rules: readonly DiagnosisRule<State>[],
  { violations, state }: { readonly violations: readonly Violation[]; readonly state: State },
  extra: readonly Call[] = [],
): readonly Call[] {
  for (const rule of rules) {
    const target = rule.matches(violations);
    if (target === null) continue;
    const queries = [...rule.candidates(target, state).flatMap((candidate) => candidate.queries), ...extra];
    return [...new Map(queries.map((call) => [serializeCall(call), call])).values()];
  }
  return [];
}
