import type { PolicyDecision } from '../../../../src/domain/approval/proposal.js';
import type { PodEffect, UpdateStrategy } from '../../../../src/domain/changes/object-site.js';
import type { ObjectAssessment } from '../../../../src/policy/changes/classify-change.js';
import { checkFailover, checkLeaders } from '../../../../src/policy/failover.js';
import { getUnlistedReason } from '../../../../src/policy/quorum.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import { formatWorkload, getOrdinal, isProblem, listTargets, listWorkloads } from '../lookup.js';
import { MAX_EVICTIONS, type Repair } from '../repair/requests.js';
import { explainQuorumLoss, explainUnsafeRollout, findUnsafeStart, isPodDown } from '../repair/rollout-safety.js';
import type { Pod, WithPods, Workload } from '../state.js';

const forbid = (code: 'QUORUM' | 'PRECONDITION', reason: string | null | undefined): PolicyDecision | null =>
  reason ? { kind: 'forbidden', code: `MEDIC_POLICY_${code}`, reason } : null;

/** Checks the service's quorum against the pods that a controller will remove or replace after a change. */
export function assessPodEffect(state: WithPods, quorum: QuorumState, effect: PodEffect): ObjectAssessment {
  const workload = listWorkloads(state).find((one) => formatWorkload(one) === effect.workload);
  if (!workload) return { objection: forbid('PRECONDITION', `${effect.workload} cannot be read`), stops: [] };
  const { rollout, scalesDownTo } = effect;
  const choices = listRemovals(workload, scalesDownTo).map((pods) => pods.flatMap(listTargets));
  const [removed = []] = choices;
  const isRunning = (target: string) => !quorum.members.find(({ id }) => id === target)?.isDown;
  const kept = workload.pods.filter((pod) => !removed.includes(listTargets(pod)[0]));
  const replaced = rollout ? kept.filter(({ revision }) => !revision || revision !== rollout.revision) : [];
  const stops = [...removed, ...replaced.flatMap(listTargets)].filter(isRunning);
  const members = quorum.members.map((one) => (removed.includes(one.id) ? { ...one, alive: 'no' as const } : one));
  const counted = listCountedPods(kept, scalesDownTo ?? workload.replicas, rollout?.strategy);
  const owner = effect.viaOperator && workload.owner;
  const changed = { ...workload, owner, pods: counted, strategy: rollout?.strategy ?? workload.strategy };
  const loss =
    choices.map((victims) => (victims.some(isRunning) ? explainQuorumLoss(quorum, victims) : null)).find(Boolean) ??
    (rollout && explainUnsafeRollout(changed, { ...quorum, members }, rollout.revision));
  const isScaledUp = !rollout && scalesDownTo === undefined;
  const unsafeStart = isScaledUp
    ? quorum.members.find((one) => one.isDown && one.unsafeStart)?.unsafeStart
    : replaced.map((pod) => findUnsafeStart(pod, quorum)).find(Boolean);
  const { manager, gap } = quorum;
  const doubt = stops.length > 0 ? (gap ?? getUnlistedReason(quorum, removed)) : null;
  const objection: PolicyDecision | null =
    forbid('PRECONDITION', unsafeStart) ??
    forbid('QUORUM', loss) ??
    (manager && (checkFailover(true, manager) ?? checkLeaders([...stops, ...choices.flat()], manager))) ??
    (doubt ? { kind: 'unproven', code: 'MEDIC_POLICY_UNPROVEN', reason: doubt } : null);
  return { objection, stops };
}

/** Leaves out the unready pods that a new strategy does not wait for, so that they are not assumed to be repaired first. */
function listCountedPods(pods: readonly Pod[], replicas: number, strategy?: UpdateStrategy): readonly Pod[] {
  if (strategy?.kind !== 'rolling' && strategy?.kind !== 'recreate') return pods;
  const ready = pods.filter(({ health }) => health.kind === 'ready');
  const awaited = Math.max(0, replicas - Math.max(ready.length, strategy.maxUnavailable));
  return [...ready, ...pods.filter(({ health }) => health.kind !== 'ready').slice(0, awaited)];
}

/** A StatefulSet removes its last pods. A Deployment removes unready pods first, and then may pick any. */
function listRemovals({ kind, pods }: Workload, replicas = pods.length): readonly (readonly Pod[])[] {
  if (replicas >= pods.length) return [];
  if (kind === 'statefulset') return [pods.toSorted((a, b) => getOrdinal(a) - getOrdinal(b)).slice(replicas)];
  const ready = pods.filter(({ health }) => health.kind === 'ready');
  const count = ready.length - replicas;
  return count > 0 ? ready.slice(count - 1).map((_, at) => ready.slice(at, at + count)) : [];
}

/**
 * Lists the broken pods that would not get a change by themselves. One that still runs may still vote, so only one such
 * pod is replaced, and only if the quorum can spare it.
 *
 * @param effect - Omitted for a change to a ConfigMap.
 */
export function listPodsToReplace(workload: Workload, quorum: QuorumState, effect?: Pick<PodEffect, 'rollout'>) {
  const { rollout } = effect ?? {};
  const strategy = rollout?.strategy ?? workload.strategy;
  if (
    workload.owner ||
    formatWorkload(workload).startsWith('pod/') ||
    quorum.manager?.failover ||
    (rollout && ['rolling', 'recreate', 'paused'].includes(strategy.kind))
  )
    return {};
  const isOutdated = (pod: Pod) =>
    pod.revision !== rollout?.revision && !('partition' in strategy && getOrdinal(pod) < strategy.partition);
  const broken = workload.pods
    .filter((pod) => (rollout ? pod.health.kind !== 'ready' && isOutdated(pod) : isProblem(pod.health)))
    .filter((pod) => !findUnsafeStart(pod, quorum));
  const canSpare = (targets: readonly string[]) =>
    !quorum.gap &&
    !getUnlistedReason(quorum, targets) &&
    !explainQuorumLoss(quorum, targets) &&
    !(quorum.manager && checkLeaders(targets, quorum.manager));
  const running = broken.findLast((pod) => !isPodDown(pod, quorum) && canSpare(listTargets(pod)));
  return toEvictions(broken.filter((pod) => pod === running || isPodDown(pod, quorum)));
}

const toEvictions = (pods: readonly Pod[]): Repair['evict'] =>
  Object.fromEntries(pods.flatMap(({ name, uid }) => (uid ? [[name, uid]] : [])).slice(0, MAX_EVICTIONS));
