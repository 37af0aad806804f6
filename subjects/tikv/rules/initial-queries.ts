import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { listRuleQueries } from '../../shared/initial-queries.js';
import { RULES } from '../rules.js';
import { buildPdMembersQuery, buildSchedulersQuery } from '../services.js';
import type { TikvState } from '../state.js';

/**
 * Implements `Subject.firstLooks`. Returns the queries that distinguish the candidate causes of the first matching
 * rule, followed by queries for the PD leader and its schedulers. Duplicates are removed.
 */
export function getInitialQueries(violations: readonly Violation[], state: TikvState): readonly Call[] {
  return listRuleQueries(RULES, { violations, state }, [buildPdMembersQuery(), buildSchedulersQuery()]);
}
