import type { StoreMeta } from '../model.js';
import { json, type PdResponse } from '../responses/response.js';
import { DEFAULT_RULE } from '../responses/rules.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import type { PdView } from '../view.js';
import { type JsonObject, parseObjectBody } from './body.js';

const ROLES = ['voter', 'leader', 'follower', 'learner'];

/**
 * Error response to a valid request to add or modify a placement rule. A real PD would accept the rule, but the
 * simulator supports only the default one.
 */
const NOT_IMPLEMENTED = json('this PD simulator keeps the default placement rule only', 501);

/** Handles `POST /config/rule`. Reproduces PD's validation errors. A valid rule gets a 501. */
export function setRule(view: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseObjectBody(body);
  if (!read.ok) return read.answer;
  const fault = validateRule(view, read.value);
  return fault === null ? NOT_IMPLEMENTED : json(`[PD:placement:ErrRuleContent]invalid rule content, ${fault}`, 400);
}

/**
 * Handles `DELETE /config/rule/{group}/{id}`. Deleting a nonexistent rule succeeds, but the last rule cannot be
 * deleted.
 */
export function removeRule({ group, id }: { readonly group: string; readonly id: string }): PdResponse {
  if (group === DEFAULT_RULE.group && id === DEFAULT_RULE.id) {
    return json('[PD:placement:ErrBuildRuleList]build rule list failed, no rule left', 500);
  }
  return json('Delete rule successfully.');
}

/** Validates a rule as PD's `RuleManager.AdjustRule` does. */
function validateRule(view: PdView, rule: JsonObject): string | null {
  const { group_id: group, id, role, count } = rule;
  if (group === undefined || group === '') return 'group ID should not be empty';
  if (id === undefined || id === '') return 'ID should not be empty';
  if (typeof role !== 'string' || !ROLES.includes(role)) return `invalid role ${role}`;
  if (typeof count !== 'number' || count <= 0) return `invalid count ${count}`;
  const stores = Object.values(view.state.stores);
  if (stores.some((store) => getLabelConstraints(rule).every((constraint) => matchesConstraint(store, constraint))))
    return null;
  return `rule '${id}' from rule group '${group}' can not match any store`;
}

interface Constraint {
  readonly key?: string;
  readonly op?: string;
  readonly values?: readonly string[];
}

function getLabelConstraints({ label_constraints: constraints }: JsonObject): readonly Constraint[] {
  return Array.isArray(constraints) ? (constraints as readonly Constraint[]) : [];
}

function matchesConstraint(store: StoreMeta, { key, op, values = [] }: Constraint): boolean {
  const value = store.labels.find((label) => label.key === key)?.value;
  switch (op) {
    case 'in':
      return value !== undefined && values.includes(value);
    case 'notIn':
      return value === undefined || !values.includes(value);
    case 'exists':
      return value !== undefined;
    default:
      return value === undefined;
  }
}
