import type { Target } from '../../../src/domain/ids.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { no, unknown, yes } from '../verdicts/verdict.js';
import { describePod, findPod, findWorkload } from './lookup.js';
import { listPodCandidates } from './rules/candidates.js';
import type { WithPods } from './state.js';

const TITLES = {
  'crash-loop-backoff': 'a container keeps exiting (CrashLoopBackOff)',
  'oom-killed': 'a container keeps running out of memory (OOMKilled)',
  unschedulable: 'no Kubernetes node can run the pod',
  'failing-probe': "a container's readiness, liveness or startup probe fails",
  'missing-image': "a container's image cannot be pulled",
  'unbound-volume': 'a volume claim is not bound to a volume',
  'full-volume': 'a volume is full',
  'bad-rollout': 'the latest revision of the pod template does not work',
  'stuck-rollout': 'the workload was corrected, but the pod is still on the bad revision',
  'bad-configmap': 'a change to a ConfigMap broke the pod',
  'pod-stuck': 'Kubernetes cannot create, start or remove the pod',
  'pod-starting': 'Kubernetes is replacing or restarting the pod',
  'pod-unresponsive': 'Kubernetes reports the pod as ready, but the service in it is not responding',
} as const;

export type PodCause = keyof typeof TITLES;

/**
 * Checks that the target's pod is ready. If a Deployment has replaced the pod, the replacement has a different name, so
 * all of the Deployment's pods must be ready.
 */
function checkReady(state: WithPods, target: Target): CheckVerdict {
  const { workloads } = state.kubernetes;
  if (!workloads.known) return unknown(`Kubernetes cannot be read: ${workloads.reason}`);
  const own = findPod(state, target)?.pod;
  const pods = own ? [own] : (findWorkload(state, target)?.pods ?? []);
  if (pods.length === 0) return unknown(`${target} has no pod`);
  for (const pod of pods) {
    if (pod.health.kind !== 'ready') return no(describePod(pod));
    if (pod.health.hasJustRestarted) return no(`a container of pod ${pod.name} has just restarted`);
  }
  return yes(own ? describePod(own) : `${target} was replaced, and all ${pods.length} pods are ready`);
}

export const POD_MODES: readonly FailureMode<WithPods>[] = Object.entries(TITLES).map(([id, title]) => ({
  id,
  title,
  explains: 'any',
  diagnose({ service, state, target }) {
    const all = listPodCandidates(target, state, service.quorum(state));
    return all[0]?.cause.class === id ? all : [];
  },
  isGone: checkReady,
}));
