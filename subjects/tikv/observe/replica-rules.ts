import { getValueOrNull, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { LabelConstraint, PlacementDemand, ReplicaRules } from '../state.js';
import { createCachedQuery, type TieredQuery } from './cached-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { replicationSchema, rulesSchema } from './pd-schemas.js';

/** Placement rules rarely change and can be many, because TiDB has one per table with a TiFlash replica. */
const REFRESH_INTERVAL_MS = 60_000;

export const createReplicaRulesQuery = (reader: PdReader): TieredQuery<Reading<ReplicaRules>> =>
  createCachedQuery({ everyMs: REFRESH_INTERVAL_MS, clock: reader.clock }, (signal) =>
    observeReplicaRules(reader, signal),
  );

async function observeReplicaRules(reader: PdReader, signal?: AbortSignal): Promise<Reading<ReplicaRules>> {
  const [replication, rules] = await Promise.all([
    readPd(reader, '/config/replicate', replicationSchema, signal),
    readPd(reader, '/config/rules', rulesSchema, signal),
  ]);
  const all = getValueOrNull(rules) ?? [];
  const voting = all.filter(({ role }) => role !== 'learner');
  // If there are no placement rules for voters, use the replication settings. This includes clusters with placement
  // rules disabled, where PD rejects the request for the rules.
  if (voting.length === 0) return mapReading(replication, toReplicaRules);
  return mapReading(rules, () => ({
    ...getVoterRange(voting),
    leadersOn: listLeaderConstraints(voting),
    demands: listDemands(all),
    locationLabels: [...new Set(voting.flatMap((rule) => rule.location_labels ?? []))],
  }));
}

type Rule = ReturnType<typeof rulesSchema.parse>[number];

function toReplicaRules(config: ReturnType<typeof replicationSchema.parse>): ReplicaRules {
  const count = config['max-replicas'];
  const locationLabels = config['location-labels'].split(',').filter((label) => label !== '');
  const isolation = listLabelsUpTo(locationLabels, config['isolation-level']);
  return {
    fewestVoters: count,
    mostVoters: count,
    leadersOn: [[]],
    demands: [{ rule: 'max-replicas', count, constraints: [], isolation }],
    locationLabels,
  };
}

const listLabelsUpTo = (labels: readonly string[], level: string): readonly string[] =>
  labels.slice(0, labels.indexOf(level) + 1);

/** Removes duplicates, because thousands of per-table rules can require the same thing. */
function listDemands(rules: readonly Rule[]): readonly PlacementDemand[] {
  const demands = new Map<string, PlacementDemand>();
  for (const rule of rules) {
    const isolation = listLabelsUpTo(rule.location_labels ?? [], rule.isolation_level);
    const demand = { count: rule.count, constraints: getConstraints(rule), isolation };
    const key = JSON.stringify(demand);
    if (!demands.has(key)) demands.set(key, { rule: `rule ${rule.group_id}/${rule.id}`, ...demand });
  }
  return [...demands.values()];
}

const getConstraints = ({ label_constraints }: Rule): readonly LabelConstraint[] =>
  (label_constraints ?? []).map(({ key, op, values }) => ({ key, op, values: values ?? [] }));

/** The voter counts of rules with the same group and key range are added together. */
function getVoterRange(rules: readonly Rule[]): Pick<ReplicaRules, 'fewestVoters' | 'mostVoters'> {
  const counts = new Map<string, number>();
  for (const { group_id, start_key, end_key, count } of rules) {
    const range = `${group_id} ${start_key} ${end_key}`;
    counts.set(range, (counts.get(range) ?? 0) + count);
  }
  return { fewestVoters: Math.min(...counts.values()), mostVoters: Math.max(...counts.values()) };
}

/** Rules with the `follower` role are excluded, because their replicas vote but never lead. */
function listLeaderConstraints(rules: readonly Rule[]): readonly (readonly LabelConstraint[])[] {
  const sets = rules.filter(({ role }) => role !== 'follower').map(getConstraints);
  return [...new Map(sets.map((set) => [JSON.stringify(set), set])).values()];
}
