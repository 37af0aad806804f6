import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import type { PodEffect } from '../../../../src/domain/changes/object-site.js';
import { type KubernetesError, listObjects } from '../../../../src/kubernetes/objects.js';
import type { ObjectUser } from '../changes/users.js';
import { selects } from '../compare/references.js';
import { getOrdinal } from '../lookup.js';
import type { Workload } from '../state.js';
import { type ChangeContext, FORBIDDEN } from './patch.js';
import { refuseForGood, refuseUntil } from './refusals.js';

/**
 * Kubernetes enforces a disruption budget only for evictions, so Medic checks it for a rollout or a scale-down.
 *
 * @param mayBeUnreadable - Set to go ahead if the account's role may not read budgets.
 * @throws KubernetesError
 */
export async function explainBrokenBudget(
  { client, namespace, signal }: ChangeContext,
  { workload, definition }: ObjectUser,
  effect: Omit<PodEffect, 'workload'>,
  mayBeUnreadable = false,
): Promise<string | null> {
  const lost = countLostPods(workload, effect);
  if (lost <= 0 || effect.viaOperator) return null;
  const path = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;
  const budgets = await listObjects<V1PodDisruptionBudget>(client, path, signal).catch((error: KubernetesError) => {
    if (mayBeUnreadable && error.status === FORBIDDEN) return [];
    throw error;
  });
  const budget = budgets.find(
    ({ spec, status }) =>
      spec?.selector && selects(definition, spec.selector) && lost > (status?.disruptionsAllowed ?? 0),
  );
  if (!budget) return null;
  const { disruptionsAllowed = 0, expectedPods = 0, desiredHealthy = 0 } = budget.status ?? {};
  const reason = `the disruption budget ${budget.metadata?.name} lets ${disruptionsAllowed} of the ready pods go, and this step takes ${lost}`;
  return lost <= expectedPods - desiredHealthy
    ? refuseUntil(reason, 'the other pods are ready')
    : refuseForGood(reason, 'take fewer pods at once, or have the budget changed');
}

/** Returns how far the number of ready pods can fall below what it is now. */
function countLostPods(workload: Workload, { rollout, scalesDownTo }: Omit<PodEffect, 'workload'>): number {
  const strategy = rollout?.strategy ?? workload.strategy;
  const ready = workload.pods.filter(({ health }) => health.kind === 'ready');
  const replicas = Math.min(scalesDownTo ?? workload.replicas, workload.replicas);
  // A StatefulSet keeps its first pods, whether or not they are ready.
  const kept =
    workload.kind === 'statefulset'
      ? workload.pods
          .toSorted((a, b) => getOrdinal(a) - getOrdinal(b))
          .slice(0, replicas)
          .filter((pod) => ready.includes(pod))
      : ready.slice(0, replicas);
  if (!rollout || strategy.kind === 'on-delete' || strategy.kind === 'paused')
    return scalesDownTo === undefined ? 0 : ready.length - kept.length;
  const outdated = kept.filter(({ revision }) => !revision || revision !== rollout.revision).length;
  const unready = strategy.kind === 'parallel' ? 0 : replicas - kept.length;
  return ready.length - kept.length + Math.max(0, Math.min(outdated, (strategy.maxUnavailable ?? 1) - unready));
}
