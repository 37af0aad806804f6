import type { V1Pod } from '@kubernetes/client-node';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { omitDefaults } from '../../../../src/kubernetes/defaults.js';
import { ignoreMissing } from '../../../../src/kubernetes/objects.js';
import type { Pod, PodHealth } from '../state.js';
import { buildPath, findManagingTool, findOwner, type WorkloadRef } from './objects.js';
import { listContainerStatuses, type PodClock } from './pod-health.js';
import { summarizePod } from './pods.js';
import { createSignalReader } from './signals.js';
import { readConfigMaps, type WorkloadDeps, type WorkloadReader } from './workload.js';

/** Creates the reader of a pod that is watched on its own, as a workload with one replica and no revisions. */
export function createBarePodReader(ref: WorkloadRef, deps: WorkloadDeps): WorkloadReader {
  const { reader, namespace, timings, now } = deps;
  const readSignals = createSignalReader(deps);
  let missingSinceMs: number | undefined;

  /** The only way to change such a pod is to delete it and create it again, which takes a moment. */
  function describeMissing({ nowMs, stableMs }: PodClock): Pod {
    missingSinceMs ??= nowMs;
    const kind = nowMs - missingSinceMs < stableMs ? 'starting' : 'ended';
    return { name: ref.name, health: { kind, message: 'does not exist' }, containers: [], claims: [], nodes: [] };
  }

  return async (options) => {
    const object = await reader.get<V1Pod>(buildPath(namespace, 'pods', ref.name), options).catch(ignoreMissing);
    if (object) missingSinceMs = undefined;
    const clock = { ...timings, nowMs: now() };
    const pod = object ? summarizePod(object, clock) : describeMissing(clock);
    const pods = [object ? { ...pod, health: findEnd(object, pod.health) ?? pod.health } : pod];
    const metadata = object?.metadata;
    // Unlike a template, a pod has the token volume that Kubernetes adds, with a ConfigMap of its own.
    const spec = omitDefaults(object?.spec);
    return {
      ...ref,
      ...(await readSignals({ ...ref, pods, labels: metadata?.labels ?? {}, spec }, options)),
      uid: metadata?.uid ?? '',
      replicas: 1,
      strategy: { kind: 'on-delete' },
      managedBy: findManagingTool(metadata),
      owner: findOwner(metadata),
      memoryLimits: {},
      templateChanges: [],
      configMaps: await readConfigMaps(deps, { ref, pods, spec }, options),
      pods,
    };
  };
}

/** A controller would replace a pod in these states, so its usual health counts them as passing. */
function findEnd(pod: V1Pod, usual: PodHealth): PodHealth | null {
  if (pod.metadata?.deletionTimestamp)
    return usual.kind === 'starting' ? { kind: 'starting', message: 'is being deleted' } : null;
  const { phase = '', reason, message } = pod.status ?? {};
  if (!['Failed', 'Succeeded'].includes(phase)) return null;
  const exited = listContainerStatuses(pod).filter(({ state }) => state?.terminated);
  const { name: container, state } = exited.find((one) => one.state?.terminated?.exitCode) ?? exited.at(-1) ?? {};
  const exit = state?.terminated;
  const causes = [
    reason && toOneLine([reason, message].filter(Boolean).join(': '), 300),
    exit && `container ${container} exited with code ${exit.exitCode} (${exit.reason ?? phase})`,
  ];
  return { kind: 'ended', container, message: `has ended: ${causes.filter(Boolean).join('; ') || phase}` };
}
