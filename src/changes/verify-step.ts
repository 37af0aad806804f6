import type { Step } from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import { isServiceChange, type PreparedChange } from '../domain/changes/prepared.js';
import type { ChangeFacts } from '../policy/changes/classify-change.js';
import type { OpenSubject } from '../subject/type.js';
import { listPlacements } from './placement.js';
import { isReleasedCall } from './released-scripts.js';
import { ChangeSchema } from './schema.js';
import { buildServiceStep } from './service-changes.js';
import { buildHostStep, getHostInput } from './step.js';

type Open = Pick<OpenSubject, 'subject' | 'observer' | 'hosts'>;

/**
 * Gathers the facts that the policy needs to evaluate a typed change (a step of a known kind, such as a file edit).
 * Rebuilds the step from the change and compares the result with the given step, so that an arbitrary command cannot be
 * passed off as a typed change.
 */
export function getChangeFacts(open: Open, state: unknown, step: Step, prepared: PreparedChange): ChangeFacts {
  const { change, site } = prepared;
  const host = site && open.hosts.get(site.host);
  return {
    isDerived: ChangeSchema.safeParse(change).success && isDerived(open, state, step, prepared),
    neighbours: listPlacements(open, state).flatMap((placement) => (placement.host === host ? [placement.node] : [])),
    confinedTo: host?.control?.confinedTo,
  };
}

function isDerived(open: Open, state: unknown, step: Step, prepared: PreparedChange): boolean {
  const { change, before, diff, isRollback } = prepared;
  const input = getHostInput(prepared);
  // The host may be undefined, because `medic whatif` reruns a recorded ticket without access to any host.
  const host = input && open.hosts.get(input.site.host);
  if (host && input.site.sudo !== (host.control?.sudo ?? false)) return false;
  const expected = isServiceChange(change)
    ? buildServiceStep(change, before, { ...open, state, target: step.target })
    : input && buildHostStep(input, step.target, diff);
  if (!expected || 'code' in expected) return false;
  const { inverse } = expected;
  const call = input && !isRollback && isReleasedCall(input, step.call) ? step.call : expected.call;
  return isRollback
    ? inverse.kind === 'restore' && toCanonicalJson(inverse.call) === toCanonicalJson(step.call)
    : toCanonicalJson([call, inverse]) === toCanonicalJson([step.call, step.inverse]);
}
