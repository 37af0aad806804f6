import type { KubernetesObject } from '@kubernetes/client-node';
import type { ObjectSite, PodEffect } from '../../../../src/domain/changes/object-site.js';
import { diffFields, getField } from '../../../../src/kubernetes/fields.js';
import { forbid, type Refusal } from '../../../../src/policy/changes/refusal.js';
import { formatWorkload } from '../lookup.js';
import { getUpdateStrategy, type WorkloadObject } from '../observe/objects.js';
import type { Revision } from '../observe/revisions.js';
import { explainBrokenBudget } from '../repair/budgets.js';
import type { Workload } from '../state.js';
import type { Request, Survey } from './survey.js';
import type { ObjectUser } from './users.js';

type Effects = Pick<ObjectSite, 'apply' | 'undo' | 'whyKept' | 'whyFinal'>;

/** Works out what a change, and its rollback, do to pods. */
export function findEffects(after: KubernetesObject, { ref, current, users, revisions }: Survey): Effects {
  const [user] = users;
  if (!current) return { whyKept: 'Medic does not delete the object, so a rollback leaves the healthy copy in place' };
  if (ref.kind === 'persistentvolumeclaim')
    return { whyFinal: 'Kubernetes can neither shrink a claim, nor bring back a deleted one' };
  if (!user) return {};
  if (ref.kind === 'tidbcluster') {
    const effect: PodEffect = { workload: formatWorkload(user.workload), rollout: {}, viaOperator: true };
    return { apply: effect, undo: effect };
  }
  const apply = findEffect(current, after, user.workload, revisions);
  const undo = findEffect(after, current, user.workload, revisions);
  return undo?.scalesDownTo !== undefined && deletesClaims(user)
    ? { apply, whyKept: 'scaling down again would delete volume claims' }
    : { apply, undo };
}

function findEffect(
  from: WorkloadObject,
  to: WorkloadObject,
  workload: Workload,
  revisions: readonly Revision[],
): PodEffect | undefined {
  const differs = (key: string) => diffFields(getField(from, `spec.${key}`), getField(to, `spec.${key}`)).length > 0;
  const [had = 0, has = 0] = [from, to].map((one) =>
    Number(one.spec?.replicas ?? getField(one, 'spec.maxReplicas') ?? 0),
  );
  const isRolled = ['template', 'paused', 'strategy', 'updateStrategy'].some(differs);
  if (!isRolled && had === has) return undefined;
  const revision = revisions.find(({ template }) => diffFields(template, to.spec?.template).length === 0)?.name;
  const strategy = getUpdateStrategy(workload.kind, to);
  // An earlier step of the plan may have changed it.
  const hasNewStrategy =
    ['replicas', 'paused', 'strategy', 'updateStrategy'].some(differs) ||
    diffFields(workload.strategy, strategy).length > 0;
  return {
    workload: formatWorkload(workload),
    ...(has < had && { scalesDownTo: has }),
    ...(isRolled && {
      rollout: { revision, ...(hasNewStrategy && { strategy }) },
    }),
  };
}

const deletesClaims = ({ definition: { spec } }: ObjectUser): boolean =>
  spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete';

/** Refuses an effect that would delete data, or break a disruption budget. */
export async function checkEffect(
  effect: PodEffect | undefined,
  { users: [user] }: Survey,
  request: Request,
): Promise<Refusal | null> {
  if (!effect || !user) return null;
  if (effect.scalesDownTo !== undefined) {
    if (deletesClaims(user)) return forbid('scaling down would delete volume claims');
    if (user.workload.owner) return forbid(`only ${user.workload.owner.name} can remove its members safely`);
    if (effect.scalesDownTo === 0) return forbid('the workload would have no pods');
  }
  const reason = await explainBrokenBudget(request, user, effect, request.isBuiltIn).catch((error: Error) => error);
  if (reason instanceof Error) return forbid(`the disruption budgets cannot be read (${reason.message})`);
  return reason === null ? null : { code: 'MEDIC_POLICY_QUORUM', reason };
}
