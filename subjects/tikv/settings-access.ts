import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import { failure, success } from '../../src/domain/result.js';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import type { SettingAccess } from '../../src/subject/operations.js';
import { buildPdMutation, buildPdQuery, buildRuleGroupQuery, buildStoreCall } from './services.js';
import { findStore } from './state/lookup.js';
import { listMemberSettings, MEMBER_PREFIX, PRIORITY_PREFIX } from './state/member-settings.js';
import {
  acceptRuleGroup,
  DEFAULT_GROUP,
  differOnlyInDefaultRule,
  formatRuleGroup,
  formatRules,
  isDefaultRule,
  NO_RULES,
  parseRuleGroup,
  RULE_GROUP_PREFIX,
} from './state/rule-groups.js';
import { findLowestStoreVersion } from './state/versions.js';
import type { TikvState } from './state.js';

/** Returns the requests that read and write a setting of a store or, for any other target, of PD. */
export function getSettingAccess(
  state: TikvState,
  target: Target,
  name: string,
): SettingAccess | { readonly refusal: string } {
  if (/^(security|cluster-version.|pd-server\.key-type)/.test(name))
    return { refusal: `a change of ${name} cannot be rolled back safely` };
  if (findStore(state, target)) return buildStoreAccess(target, name);
  if (name === 'cluster-version') return buildVersionAccess(state);
  if (name.startsWith(MEMBER_PREFIX))
    return { refusal: 'only a person may add or remove a PD member: see `pd-ctl member`' };
  if (name.startsWith(PRIORITY_PREFIX)) return buildPriorityAccess(name);
  const group = name.startsWith(RULE_GROUP_PREFIX) ? name.slice(RULE_GROUP_PREFIX.length) : null;
  if (group === null) return buildPdAccess(name);
  return /^\w/.test(group) ? buildRuleGroupAccess(group) : { refusal: `${name} names no group of placement rules` };
}

const buildStoreAccess = (node: Target, name: string): SettingAccess => ({
  read: buildStoreCall(node, 'GET', '/config'),
  parse: (body) => findSetting(body, name),
  write: (value) => ({ ...buildStoreCall(node, 'POST', '/config'), body: JSON.stringify({ [name]: value }) }),
});

/** A PD setting applies to the whole cluster. PD expects numbers as JSON numbers, and the rest as strings. */
const buildPdAccess = (name: string): SettingAccess => ({
  read: buildPdQuery('/config'),
  parse: (body) => findSetting(body, name),
  write(value, prior) {
    const isNumber = [value, prior].every((text) => /^-?\d+(\.\d+)?$/.test(text));
    return buildPdMutation('POST', '/config', JSON.stringify({ [name]: isNumber ? Number(value) : value }));
  },
});

const buildPriorityAccess = (name: string): SettingAccess => ({
  read: buildPdQuery('/members'),
  parse: (body) => new Map(listMemberSettings(body)).get(name) ?? null,
  accept: (value) =>
    /^-?\d{1,9}$/.test(value)
      ? success(String(Number(value)))
      : failure(`a leader priority is a whole number of up to 9 digits, not ${value}`),
  write: (value) =>
    buildPdMutation(
      'POST',
      `/members/name/${name.slice(PRIORITY_PREFIX.length)}`,
      JSON.stringify({ 'leader-priority': Number(value) }),
    ),
});

/** Stores enable features by the cluster version. Only the one that PD would derive by itself is known to be safe. */
const buildVersionAccess = (state: TikvState): SettingAccess => ({
  ...buildPdAccess('cluster-version'),
  accept(value) {
    const lowest = findLowestStoreVersion(state);
    return value === lowest
      ? success(value)
      : failure(
          `cluster-version may only be set to the lowest version of any store, which is ${lowest ?? 'not known'}`,
        );
  },
});

const buildRuleGroupAccess = (id: string): SettingAccess => ({
  read: buildRuleGroupQuery(id),
  parse(body) {
    const group = parseRuleGroup(body);
    return group && formatRuleGroup(group);
  },
  accept: (value, prior) => acceptRuleGroup(id, value, prior),
  write: (value, prior) => buildRuleGroupCall(id, value, prior),
});

function buildRuleGroupCall(id: string, value: string, prior: string): HttpCall {
  if (value === NO_RULES) return buildPdMutation('DELETE', `/config/placement-rule/${id}`);
  const [group, before] = [parseRuleGroup(value), parseRuleGroup(prior)];
  const rule =
    id === DEFAULT_GROUP &&
    group &&
    before &&
    differOnlyInDefaultRule(group, before) &&
    group.rules.find(isDefaultRule);
  // Only this request also sets `max-replicas`. PD refuses changes to either while the two disagree.
  return rule
    ? buildPdMutation('POST', '/config/rule', `{"group_id":"${id}",${formatRules(rule).slice(1)}`)
    : buildPdMutation('POST', `/config/placement-rule/${id}`, value);
}

/** Finds the value of a scalar setting by its dotted name. */
function findSetting(body: string, name: string): string | null {
  let value = parseJsonOrUndefined(body);
  for (const part of name.split('.'))
    value = typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[part] : undefined;
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : null;
}
