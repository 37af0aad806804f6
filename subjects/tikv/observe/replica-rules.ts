import { gap, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { LabelConstraint, ReplicaRules } from '../state.js';
import { createCachedQuery, type TieredQuery } from './cached-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { replicationSchema, rulesSchema } from './pd-schemas.js';

/**
 * Polling interval for placement rules. They rarely change, and there can be many, because TiDB has one for each table
 * with a TiFlash replica.
 */
const REFRESH_INTERVAL_MS = 60_000;

/** Creates the cached query for PD's replication settings and placement rules. */
export const createReplicaRulesQuery = (reader: PdReader): TieredQuery<Reading<ReplicaRules>> =>
  createCachedQuery({
    query: (signal) => observeReplicaRules(reader, signal),
    everyMs: REFRESH_INTERVAL_MS,
    clock: reader.clock,
    isComplete: () => true,
  });

async function observeReplicaRules(reader: PdReader, signal?: AbortSignal): Promise<Reading<ReplicaRules>> {
  const [replication, rules] = await Promise.all([
    readPd(reader, { path: '/pd/api/v1/config/replicate', schema: replicationSchema, signal }),
    readPd(reader, { path: '/pd/api/v1/config/rules', schema: rulesSchema, signal }),
  ]);
  const voting = rules.known ? rules.value.filter(({ role }) => role !== 'learner') : [];
  // PD rejects the rules request while placement rules are disabled.
  if (voting.length === 0)
    return mapReading(replication, (config) => ({
      fewestVoters: config['max-replicas'],
      mostVoters: config['max-replicas'],
      leadersOn: [[]],
    }));
  if (!rules.known) return gap(rules.reason, { at: rules.observedAt, source: rules.source });
  return { ...rules, value: { ...getVoterRange(voting), leadersOn: listLeaderConstraints(voting) } };
}

type Rule = ReturnType<typeof rulesSchema.parse>[number];

/** Returns the minimum and maximum voter counts. Rules with the same group and key range are summed. */
function getVoterRange(rules: readonly Rule[]): Pick<ReplicaRules, 'fewestVoters' | 'mostVoters'> {
  const counts = new Map<string, number>();
  for (const { group_id, start_key, end_key, count } of rules) {
    const range = `${group_id} ${start_key} ${end_key}`;
    counts.set(range, (counts.get(range) ?? 0) + count);
  }
  return { fewestVoters: Math.min(...counts.values()), mostVoters: Math.max(...counts.values()) };
}

/** Returns the distinct label constraints of the rules that allow leaders. A follower votes but never leads. */
function listLeaderConstraints(rules: readonly Rule[]): readonly (readonly LabelConstraint[])[] {
  const sets = rules
    .filter(({ role }) => role !== 'follower')
    .map(({ label_constraints }) =>
      (label_constraints ?? []).map(({ key, op, values }) => ({ key, op, values: values ?? [] })),
    );
  return [...new Map(sets.map((set) => [JSON.stringify(set), set])).values()];
}
