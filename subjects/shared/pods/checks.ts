import type { CheckFailure } from '../../../src/domain/monitor/violation.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { groupBy } from '../../../src/util/group-by.js';
import {
  describePod,
  formatWorkload,
  isPlaceholder,
  isProblem,
  isScaledToZero,
  listPods,
  listReadyPods,
  listTargets,
  listWorkloads,
} from './lookup.js';
import { POD_CHECK, ROLLOUT_CHECK, SERVICE_CHECK } from './names.js';
import type { Pod, WithPods, Workload } from './state.js';

export const POD_READY: HealthCheck<WithPods> = {
  name: POD_CHECK,
  title: 'every pod is ready, or Kubernetes is still starting it',
  use: 'files',
  explainsUnknown: true,
  check: (state) => ({
    invariant: POD_CHECK,
    known: state.kubernetes.workloads.known,
    broken: isScaledToZero(state) ? [describeNoPods(state)] : listWorkloads(state).flatMap(listFailures),
    ...(listPods(state).some(({ pod }) => pod.health.kind === 'starting') && { isSettling: true }),
  }),
};

export const ROLLOUT_PROGRESS: HealthCheck<WithPods> = {
  name: ROLLOUT_CHECK,
  title: 'Kubernetes can create the pods of every Deployment and DaemonSet, and no rollout has passed its deadline',
  use: 'files',
  explainsUnknown: true,
  check: (state) => ({
    invariant: ROLLOUT_CHECK,
    known: state.kubernetes.workloads.known,
    broken: listWorkloads(state).flatMap((workload): readonly CheckFailure[] => {
      const blocked = workload.pods.find((pod) => isPlaceholder(pod) && isProblem(pod.health));
      if (!blocked) return [];
      const message = `${describePod(blocked)}; ${describeServing(workload)}`;
      const involves = workload.pods
        .filter(({ uid, health }) => uid && health.kind === 'starting')
        .flatMap(listTargets);
      const failure = { target: blocked.name, message, ...(involves.length > 0 && { involves }) };
      if (listReadyPods(workload).length === 0) return [{ ...failure, severity: 'critical' }];
      return [{ ...failure, severity: hasEnoughPods(workload) ? 'medium' : 'high' }];
    }),
    ...(listWorkloads(state).some(mayStillBeBlocked) && { isSettling: true }),
  }),
};

export const SERVICE_ENDPOINTS: HealthCheck<WithPods> = {
  name: SERVICE_CHECK,
  title: "every Service of a workload exists, and leads to the workload's ready pods",
  use: 'files',
  optional: true,
  check(state) {
    const workloads = listWorkloads(state);
    return {
      invariant: SERVICE_CHECK,
      known: state.kubernetes.workloads.known && workloads.every(({ services }) => services),
      ...(workloads.some(({ servicesError }) => servicesError?.isDenied) && { unavailable: true }),
      broken: workloads.flatMap((workload): readonly CheckFailure[] => {
        const { services = [] } = workload;
        const problems = services.flatMap(({ name, problem }) => (problem ? `service/${name} ${problem.message}` : []));
        if (problems.length === 0) return [];
        const severity = problems.length === services.length ? 'critical' : 'high';
        return [{ target: formatWorkload(workload), severity, message: problems.join('; '), isDown: true }];
      }),
    };
  },
};

/** A starting or broken pod takes the place of the rollout's own symptom, which does not mean that it has recovered. */
const mayStillBeBlocked = ({ isPastDeadline, pods }: Workload): boolean =>
  pods.some(({ health }) => health.kind === 'starting' || (isPastDeadline && isProblem(health)));

function describeNoPods(state: WithPods): CheckFailure {
  const names = listWorkloads(state).map(formatWorkload);
  return {
    target: names[0] ?? null,
    severity: 'critical',
    message: `scaled to 0 replicas: ${names.join(', ')}`,
    isDown: true,
  };
}

const describeServing = (workload: Workload): string => {
  const ready = listReadyPods(workload);
  const areOld = ready.every(({ revision }) => revision !== workload.revision);
  if (ready.length === 0) return 'no pod is ready';
  return `${areOld ? 'the old pods still serve' : 'other pods still serve'} (${ready.length} of ${workload.replicas})`;
};

/** During a rolling update, the workload's own settings say how many pods it can do without. */
function hasEnoughPods(workload: Workload): boolean {
  const { strategy, replicas, revision } = workload;
  const ready = listReadyPods(workload);
  const isUpdating = strategy.kind === 'rolling' && ready.some((pod) => pod.revision !== revision);
  return ready.length >= replicas - (isUpdating && workload.kind === 'deployment' ? strategy.maxUnavailable : 0);
}

/** Lists the broken pods of a rollout that has stopped without taking away needed pods. */
const listSparePods = (workload: Workload): readonly Pod[] =>
  hasEnoughPods(workload)
    ? workload.pods.filter(({ health, revision }) => isProblem(health) && revision === workload.revision)
    : [];

/** Pods with the same kind of problem are grouped into the first such pod's ticket. */
function listFailures(workload: Workload): readonly CheckFailure[] {
  const broken = workload.pods.filter((pod) => isProblem(pod.health) && !isPlaceholder(pod));
  const byKind = groupBy(broken, ({ health }) => health.kind);
  const [spare, serving] = [new Set(listSparePods(workload)), describeServing(workload)];
  return broken.map((pod) => {
    const alike = byKind.get(pod.health.kind) ?? [];
    const involves = alike[0] === pod ? alike.flatMap(listTargets).slice(1) : [];
    const deadline = workload.isPastDeadline ? '; the rollout is stuck (ProgressDeadlineExceeded)' : '';
    return {
      target: listTargets(pod)[0],
      severity: spare.has(pod) ? 'medium' : 'high',
      message: spare.has(pod) ? `${serving}, but ${describePod(pod)}${deadline}` : describePod(pod),
      ...(involves.length > 0 && { involves }),
    };
  });
}

/**
 * Suppresses a check's failures for service nodes whose pods Kubernetes is replacing or restarting, so that a rollout
 * opens no ticket. The same goes for spare pods, which `pod-ready` reports with a lower severity. Critical
 * failures are never suppressed.
 */
export const waitForStartingPods = (healthCheck: HealthCheck<WithPods>): HealthCheck<WithPods> => ({
  ...healthCheck,
  check(state) {
    const result = healthCheck.check(state);
    if (result.broken.length === 0 || healthCheck.name === POD_CHECK) return result;
    const starting = listPods(state).flatMap(({ pod }) => (pod.health.kind === 'starting' ? pod.nodes : []));
    const excused = new Set([...starting, ...listWorkloads(state).flatMap(listSparePods).flatMap(listTargets)]);
    const held = result.broken.filter(({ target, severity }) => severity !== 'critical' && excused.has(target ?? ''));
    if (held.length === 0) return result;
    return {
      ...result,
      broken: result.broken.filter((failure) => !held.includes(failure)),
      isSettling: true,
      pending: [...(result.pending ?? []), ...held.flatMap(({ target }) => target ?? [])],
    };
  },
});
