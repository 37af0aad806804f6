import { type Call, serializeCall } from '../../src/domain/diagnosis/query.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { DiagnosisRule } from '../../src/subject/diagnosis-rule.js';

/**
 * Returns the queries that tell apart the candidate causes of the first matching rule, followed by `extra`, without
 * duplicates. Returns no queries if no rule matches.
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
