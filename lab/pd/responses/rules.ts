import type { Peer, RegionReport } from '../model.js';
import { getMaxReplicas, getSectionSettings } from '../settings.js';
import type { PdView } from '../view.js';
import { formatStrconvError, json, type PdResponse } from './response.js';

/** PD's default placement group and rule. The simulator accepts no others. */
export const DEFAULT_RULE = { group: 'pd', id: 'default' } as const;
const { group: GROUP, id: RULE } = DEFAULT_RULE;
const RULE_NOT_FOUND = json('[PD:placement:ErrRuleNotFound]rule not found', 404);

/** The only region label rule that PD creates itself, covering keyspace 0 and its key ranges. */
const KEYSPACE_RULE = {
  id: 'keyspaces/0',
  index: 0,
  labels: [{ key: 'id', value: '0' }],
  rule_type: 'key-range',
  data: [
    { start_key: '7200000000000000fb', end_key: '7200000100000000fb' },
    { start_key: '7800000000000000fb', end_key: '7800000100000000fb' },
  ],
};

/** `GET /config/rules` */
export function handleGetRules(view: PdView): PdResponse {
  return json([buildDefaultRule(view)]);
}

/** Handles `GET /config/rules/group/{group}`. An unknown group returns `null` rather than an error. */
export function handleGetGroupRules(view: PdView, group: string): PdResponse {
  return json(group === GROUP ? [buildDefaultRule(view)] : null);
}

/** `GET /config/rule/{group}/{id}` */
export function handleGetRule(
  view: PdView,
  { group, id }: { readonly group: string; readonly id: string },
): PdResponse {
  return group === GROUP && id === RULE ? json(buildDefaultRule(view)) : RULE_NOT_FOUND;
}

/** `GET /config/rule_groups` */
export function handleGetRuleGroups(): PdResponse {
  return json([{ id: GROUP }]);
}

/** `GET /config/rule_group/{group}` */
export function handleGetRuleGroup(group: string): PdResponse {
  return group === GROUP ? json({ id: GROUP }) : RULE_NOT_FOUND;
}

/** Handles `GET /config/placement-rule`. Returns the groups with their rules. */
export function handleGetPlacementGroups(view: PdView): PdResponse {
  return json([buildRuleBundle(view, GROUP)]);
}

/** Handles `GET /config/placement-rule/{group}`. An unknown group is returned as empty. */
export function handleGetPlacementGroup(view: PdView, group: string): PdResponse {
  return json(buildRuleBundle(view, group));
}

/** `GET /config/region-label/rules` */
export function handleGetRegionLabelRules(): PdResponse {
  return json([KEYSPACE_RULE]);
}

/** `GET /config/rules/region/{id}` */
export function handleGetRegionRules(view: PdView, id: string): PdResponse {
  return withRegion(view, id, () => json([buildDefaultRule(view)]));
}

/**
 * Handles `GET /config/rules/region/{id}/detail`. Lists the peers that satisfy the placement rule, and separately the
 * "orphan" peers, which the rule does not need.
 */
export function handleGetRegionRuleDetail(view: PdView, id: string): PdResponse {
  return withRegion(view, id, ({ region }) => {
    const voters = region.peers.filter(({ role }) => role === 'Voter');
    const fit = voters.slice(0, getMaxReplicas(view.state));
    const orphans = region.peers.filter((peer) => !fit.includes(peer));
    return json({
      'rule-fits': [
        {
          rule: buildDefaultRule(view),
          peers: fit.map(buildPeerInfo),
          'peers-different-role': null,
          'isolation-score': 0,
          'witness-score': 0,
        },
      ],
      'orphan-peers': orphans.length === 0 ? null : orphans.map(buildPeerInfo),
    });
  });
}

function withRegion(view: PdView, id: string, answer: (report: RegionReport) => PdResponse): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const report = view.regions.get(Number(id));
  return report === undefined ? json(`[PD:region:ErrRegionNotFound]region ${id} not found`, 404) : answer(report);
}

function buildDefaultRule(view: PdView): object {
  const labels = String(getSectionSettings(view, 'replication')['location-labels']);
  const { ruleVersion } = view.state;
  return {
    group_id: GROUP,
    id: RULE,
    start_key: '',
    end_key: '',
    role: 'voter',
    is_witness: false,
    count: getMaxReplicas(view.state),
    ...(labels === '' ? {} : { location_labels: labels.split(',') }),
    ...(ruleVersion === 0 ? {} : { version: ruleVersion }),
  };
}

function buildRuleBundle(view: PdView, group: string): object {
  const rules = group === GROUP ? [buildDefaultRule(view)] : null;
  return { group_id: group, group_index: 0, group_override: false, rules };
}

function buildPeerInfo({ id, storeId, role }: Peer): object {
  return { id, store_id: storeId, ...(role === 'Learner' ? { role: 1 } : {}) };
}
