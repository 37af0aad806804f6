import type { PodCause } from '../causes.js';
import { formatWorkload, isProblem, type PodInWorkload } from '../lookup.js';
import { describeDefinition } from '../repair/actions.js';

/** Returns what a person can do about a cause. */
export function getAdvice(cause: PodCause, namespace: string, { pod, workload }: PodInWorkload): string {
  const kubectl = (args: string) => `\`kubectl -n ${namespace} ${args}\``;
  const definition = describeDefinition(workload);
  const container = (isProblem(pod.health) && pod.health.container) || pod.containers[0]?.name;
  const describe = kubectl(pod.uid ? `describe pod ${pod.name}` : `describe ${formatWorkload(workload)}`);
  switch (cause) {
    case 'crash-loop-backoff':
      return `Fix the error shown by ${kubectl(`logs ${pod.name} -c ${container} --previous`)}. Kubernetes keeps restarting the container, so another restart will not help`;
    case 'oom-killed':
      return `Raise the memory limit of container ${container} in ${definition}, or make the program use less memory`;
    case 'unschedulable':
      return `Add or uncordon a Kubernetes node that can run the pod, or change the resource requests, node selector or tolerations in ${definition}`;
    case 'failing-probe':
      return `Run ${describe} to see what the probe tests. If the program is only slow, raise the probe's timeout or threshold in ${definition}`;
    case 'missing-image':
      return `Correct the image in ${definition}, or push the image to the registry. For a private registry, check imagePullSecrets`;
    case 'unbound-volume':
      return `Check the storage class and its provisioner with ${kubectl('describe pvc')}, or create a matching PersistentVolume`;
    case 'full-volume':
      return `Raise spec.resources.requests.storage with ${kubectl(`edit pvc ${pod.claims[0]?.name ?? 'CLAIM'}`)} if the storage class allows expansion, or remove files that are not data. Do not delete the claim`;
    case 'bad-rollout':
      return workload.owner
        ? `Revert the last change to ${definition}`
        : `Roll back with ${kubectl(`rollout undo ${definition}`)}, or deploy a corrected revision`;
    case 'stuck-rollout':
      return `Replace the pod with ${kubectl(`delete pod ${pod.name}`)}`;
    case 'bad-configmap':
      return `Revert the change to the ConfigMap${workload.owner ? ` in ${definition}` : ''}, then restart pod ${pod.name}`;
    case 'pod-unresponsive':
      return `Check that Medic can reach the pod's network, then restart pod ${pod.name}. With a liveness probe, Kubernetes would restart the container automatically`;
    case 'pod-stuck':
    case 'pod-starting':
      return `Read the events with ${describe}, and check that the Kubernetes node is ready`;
  }
}
