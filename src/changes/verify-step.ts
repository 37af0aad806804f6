import { createHash } from 'node:crypto';
import type { Step } from '../domain/approval/proposal.js';
import { toCanonicalJson } from '../domain/canonical.js';
import { type Change, isFirewallSet } from '../domain/changes/change.js';
import { isOperationChange, isServiceChange, type PreparedChange } from '../domain/changes/prepared.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import type { ChangeFacts } from '../policy/changes/classify-change.js';
import type { OpenSubject } from '../subject/type.js';
import { buildReleasedPrefix } from './commands.js';
import { getKindRules } from './effects.js';
import type { HostChangeInput } from './kinds/kind.js';
import { findOperation } from './kinds/operations.js';
import { isVettedSetting } from './kinds/settings.js';
import { ChangeSchema, getServiceKind } from './kinds.js';
import { buildObjectStep } from './object-step.js';
import { listPlacements } from './placement.js';
import { buildHostStep, getHostInput } from './step.js';

/**
 * The SHA-256 of the fixed text of each script that version 0.2 generated, by kind of change or mount operation. The
 * other kinds still have the same scripts.
 */
const RELEASED_DIGESTS: Readonly<Record<string, string>> = {
  'edit-file': '620e4c3b3d72d19a96e12445b10a1fb55804aac93eba02b3c470e1124f207cc6',
  'create-file': 'f1a03c9190e3baca4a96d01ba39bfb2d22206c27121e322078af2ec23f95f954',
  'create-directory': '3dd0dc9bfc8a1428b5fae3c0cc02b823c781cbda9efd92b5057fe1b39ba463c8',
  move: 'ba893b60f63467537ffba61237f667bc21848121f2ac09d6fe4c0dc84acfd4a5',
  'set-symlink': 'f2cd2ad6d96bd1071a944eb3c2cb6d92d86a8cdb768bb3bb18898a7c71f32cfc',
  'set-owner': '915fdbc270d79266bfbbd9b36414a82436deea30f961ad19c5e9b77c0f922cfd',
  'set-mode': '0b8aa567ccaeb16d8f0d73838330a28525b4febf921ae464df04ebb592f7959d',
  'grant-owner-access': '199ab8d9a344406e0d53b9f194f951e31af877a25848be27e34afccd971717d2',
  'set-attribute': '8b509bc379477f42a811a2a6e5a4bf98e69516793ee9bd8044417efa1ee412f0',
  mount: 'e5d9a7fc7e86013948113d3e0ac0b0b54e0ae4a9d4dbd32b22ff9a05b2d0cc18',
  unmount: '4f09b3868c2e5b99e9ee5880894854332e238bf2b8157fbb35520cf5380793c6',
  remount: '3af7dc3cf4f4aab27f306fb5b7b679796e32a55059fab9894cfbb0c17a0b945e',
};

/** An approval covers the exact script, so a plan that version 0.2 prepared must run with that script. */
function isReleasedCall(input: HostChangeInput, call: Call): boolean {
  const { change, site } = input;
  const prefix = buildReleasedPrefix(input);
  if (call.kind !== 'shell' || call.host !== site.host || !call.command.startsWith(prefix)) return false;
  const digest = createHash('sha256').update(call.command.slice(prefix.length)).digest('hex');
  return digest === RELEASED_DIGESTS[change.kind === 'mount' ? change.operation : change.kind];
}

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
