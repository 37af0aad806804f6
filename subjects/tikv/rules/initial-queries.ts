import { type Call, serializeCall } from '../../../src/domain/diagnosis/query.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { RULES } from '../rules.js';
import { buildPdMembersQuery, buildSchedulersQuery } from '../services.js';
import type { TikvState } from '../state.js';

/**
 * Implements `Subject.firstLooks`. Returns the queries that distinguish the candidate causes of the first matching
 * rule, followed by queries for the PD leader and its schedulers. Duplicates are removed.
 */
export function getInitialQueries(violations: readonly Violation[], state: TikvState): readonly Call[] {
  for (const rule of RULES) {
    const target = rule.matches(violations);
    if (target === null) continue;
    const looks = rule.candidates(target, state).flatMap((candidate) => candidate.queries);
    return [
      ...new Map(
        [...looks, buildPdMembersQuery(), buildSchedulersQuery()].map((call) => [serializeCall(call), call]),
      ).values(),
    ];
  }
  return [];
}
