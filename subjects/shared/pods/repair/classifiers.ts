import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import {
  type CommandClass,
  type CommandClassifier,
  EVERY_PROGRAM,
  type HttpClassifier,
  READ,
} from '../../../../src/policy/classifier.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import { formatWorkload, listTargets, listWorkloads } from '../lookup.js';
import { POD_ACTIONS, WORKLOADS_API } from '../names.js';
import type { Pod, WithPods, Workload } from '../state.js';
import { parseRepairCall, type Repair } from './requests.js';
import { explainQuorumLoss, explainUnsafeRollout, findUnsafeStart, isPodDown } from './rollout-safety.js';

/** Returns the latest state that Medic read for a ticket, or `null` if none has been read. */
export type LatestFacts = () => { readonly state: WithPods; readonly quorum: QuorumState } | null;

const forbid = (reason: string): CommandClass => ({ kind: 'forbidden', reason });

const USAGE = `the ${WORKLOADS_API} API only has GET /pods/NAME and the actions ${POD_ACTIONS.join(', ')}`;

/** A direct call to the `workloads` API gets the same safety checks as the equivalent built-in action. */
export const buildWorkloadClassifiers = (getLatest: LatestFacts): readonly HttpClassifier[] => [
  { api: WORKLOADS_API, method: 'GET', path: /^\/pods\/[^/]+$/, classify: () => READ },
  {
    api: WORKLOADS_API,
    method: 'POST',
    path: new RegExp(`^/(${POD_ACTIONS.join('|')})$`),
    classify: (call) => classifyRepair(call, getLatest()),
  },
  ...(['GET', 'POST', 'PUT', 'DELETE'] as const).map((method) => ({
    api: WORKLOADS_API,
    method,
    path: /^\//,
    classify: () => forbid(USAGE),
  })),
];

const mutate = (touches: readonly string[], takesAway: readonly string[]): CommandClass => ({
  kind: 'mutate',
  influence: { touches, takesAway },
  reversible: true,
  restorative: false,
  capacity: 'when-healthy',
});

function classifyRepair(call: HttpCall, latest: ReturnType<LatestFacts>): CommandClass {
  // If an action is not applicable, its request has an empty body and changes nothing. The action's precondition
  // reports why it is not applicable.
  if (call.body === '{}') return mutate([], []);
  const repair = parseRepairCall(call);
  if (!repair)
    return forbid(`the body is not valid for ${call.path}; propose the corresponding built-in action instead`);
  const workload = latest && listWorkloads(latest.state).find((one) => formatWorkload(one) === repair.workload);
  if (!workload) return forbid(`${repair.workload} is not a workload that Medic can read for this service`);
  const { quorum } = latest;
  const pods = workload.pods.filter(({ name }) => Object.hasOwn(repair.evict, name));
  if (pods.length < Object.keys(repair.evict).length)
    return forbid(`the request evicts a pod that is not in ${repair.workload}`);
  const running = pods.filter((pod) => !isPodDown(pod, quorum));
  const refusal =
    pods.map((pod) => findUnsafeStart(pod, quorum)).find(Boolean) ??
    running.map((pod) => explainSharedPod(pod, quorum)).find(Boolean) ??
    explainUnsafeChange(repair, workload, quorum);
  if (refusal) return forbid(refusal);
  return mutate(
    pods.flatMap(listTargets),
    running.map((pod) => listTargets(pod)[0]),
  );
}

/**
 * Explains why evicting a pod that runs several service nodes, such as a Redis server and a Sentinel, would break a
 * quorum. Returns `null` if it would not. This extra check is needed because the safety policy allows only one node to
 * go down per request, so it is told only about the pod's first node.
 */
function explainSharedPod(pod: Pod, quorum: QuorumState): string | null {
  const why = pod.nodes.length > 1 ? explainQuorumLoss(quorum, pod.nodes) : null;
  return why && `pod ${pod.name} runs ${pod.nodes.join(' and ')}: ${why}`;
}

function explainUnsafeChange(repair: Repair, workload: Workload, quorum: QuorumState): string | null {
  const { owner } = workload;
  switch (repair.action) {
    case 'restart-pod':
      return repair.viaOperator && owner?.component !== 'tikv'
        ? 'only a TiKV pod can be restarted through TiDB Operator'
        : null;
    case 'restore-configmap':
      return workload.configMaps.find(({ name }) => name === repair.configMap)?.current?.owner
        ? `an operator controls configmap/${repair.configMap}`
        : null;
    case 'roll-back-revision':
      return owner ? `an operator controls ${repair.workload}` : explainUnsafeRollout(workload, quorum, repair.to);
    case 'raise-memory-limit':
      return explainUnsafeRollout(workload, quorum);
  }
}

const SECRETS = /(^|[,/])secrets?([./,?]|$)/i;
const DATA_RESOURCES = /(^|[,/])(pvc?|persistentvolume(claim)?s?|ns|namespaces?)([./,]|$)/i;
const MANIFEST_FLAGS = /^(-[fk]|--filename|--kustomize|--raw)/;

/** Forbids `kubectl` commands that read a Secret or could delete a volume claim, even with approval. */
export const KUBECTL_GUARD: CommandClassifier = {
  program: EVERY_PROGRAM,
  classify({ words }) {
    const texts = words.map(({ text }) => text);
    if (!texts.some((text) => /(^|\/)(kubectl|oc)$/.test(text))) return null;
    if (texts.some((text) => SECRETS.test(text))) return forbid('Medic never reads or changes a Secret');
    const mayBeClaim = words.some(
      ({ text, dynamic }) => dynamic || DATA_RESOURCES.test(text) || MANIFEST_FLAGS.test(text),
    );
    return texts.includes('delete') && mayBeClaim ? forbid('Medic never deletes a volume or its claim') : null;
  },
};
