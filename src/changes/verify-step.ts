import type { Step } from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import { type Change, isFirewallSet } from '../domain/changes/change.js';
import { isOperationChange, isServiceChange, type PreparedChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import type { ChangeFacts } from '../policy/changes/classify-change.js';
import type { OpenSubject } from '../subject/type.js';
import { getKindRules } from './effects.js';
import { findOperation } from './kinds/operations.js';
import { isVettedSetting } from './kinds/settings.js';
import { ChangeSchema, getServiceKind } from './kinds.js';
import { buildObjectStep } from './object-step.js';
import { listPlacements } from './placement.js';
import { isReleasedCall } from './released-scripts.js';
import { buildHostStep, getHostInput } from './step.js';

type Open = Pick<OpenSubject, 'subject' | 'observer' | 'hosts'>;

/**
 * Gathers the facts that the policy needs to evaluate a typed change (a step of a known kind, such as a file edit).
 * Rebuilds the step from the change and compares the result with the given step, so that an arbitrary command cannot be
 * passed off as a typed change.
 */
export function getChangeFacts(open: Open, state: unknown, step: Step, prepared: PreparedChange): ChangeFacts {
  const { change, site, node: target = step.target } = prepared;
  const host = site && open.hosts.get(site.host);
  const effect = prepared.object?.[prepared.isRollback ? 'undo' : 'apply'];
  return {
    kind: getKindRules(prepared),
    isDerived: ChangeSchema.safeParse(change).success && isDerived(open, state, step, prepared),
    neighbours: listPlacements(open, state).flatMap((placement) => (placement.host === host ? [placement.node] : [])),
    unlisted: listUnlistedNodes(open, state, change),
    confinedTo: host?.control?.confinedTo,
    ...(change.kind === 'set-service-setting' && { isVetted: isVettedSetting(change, { ...open, state, target }) }),
    ...(effect && { pods: open.subject.assessPodEffect?.(state, open.subject.quorum(state), effect) }),
    ...(isOperationChange(change) && { operation: findOperation(change, { ...open, state, target }) }),
  };
}

function listUnlistedNodes({ subject }: Open, state: unknown, change: Change): readonly Target[] {
  if (change.kind !== 'network' || change.operation !== 'delete' || !isFirewallSet(change.table)) return [];
  const address = change.entry
    .trim()
    .split(' ')
    .slice(change.table === 'ipset' ? 1 : 3)
    .join(' ');
  return (subject.nodes?.(state) ?? []).flatMap(({ name, parameters }) =>
    parameters.hostname === address ? name : [],
  );
}

function isDerived(open: Open, state: unknown, step: Step, prepared: PreparedChange): boolean {
  const { change, before, diff, isRollback, node = step.target } = prepared;
  const input = getHostInput(prepared);
  // The host may be undefined, because `medic history whatif` reruns a recorded ticket without access to any host.
  const host = input && open.hosts.get(input.site.host);
  if (host && input.site.sudo !== (host.control?.sudo ?? false)) return false;
  const expected = isServiceChange(change)
    ? getServiceKind(change).build(change, before, { ...open, state, target: node })
    : prepared.object
      ? buildObjectStep(prepared, prepared.object, node)
      : input && buildHostStep(input, node, diff);
  if (!expected || 'code' in expected) return false;
  const { inverse } = expected;
  const call = input && !isRollback && isReleasedCall(input, step.call) ? step.call : expected.call;
  return isRollback
    ? inverse.kind === 'restore' && toCanonicalJson(inverse.call) === toCanonicalJson(step.call)
    : toCanonicalJson([call, inverse]) === toCanonicalJson([step.call, step.inverse]);
}
