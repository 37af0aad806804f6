import type { V1ConfigMap, V1Pod, V1PodSpec } from '@kubernetes/client-node';
import type { LogSeen } from '../../../../src/evidence/seen-changes.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import type { ObjectReader, ReadOptions } from '../../../../src/kubernetes/reader.js';
import { formatWorkload } from '../lookup.js';
import type { ConfigMapUse, Owner, Pod, Workload } from '../state.js';
import { describeConfigMap, getGoodContent, listConfigMapNames } from './config-maps.js';
import { createRolloutLogger } from './log-rollouts.js';
import { addFirstCopy, type PodMemoryStore } from './memory.js';
import {
  buildPath,
  findManagingTool,
  findOwner,
  getReplicas,
  getUpdateStrategy,
  type Namespace,
  type TidbCluster,
  type WorkloadObject,
  type WorkloadRef,
} from './objects.js';
import { applyDeadline, findMissedDeadlineMs, findRolloutBlock, type PodTimings } from './pod-health.js';
import { createMissingPodTracker, summarizePod } from './pods.js';
import { readEvents } from './report.js';
import { chooseGoodRevision, diffTemplates, type RevisionHistory, readRevisions } from './revisions.js';
import { createSignalReader } from './signals.js';

const MAX_CONFIG_MAPS = 10;
const MAX_PODS = 1_000;

export interface WorkloadDeps extends Namespace {
  readonly reader: ObjectReader;
  readonly memory: PodMemoryStore;
  readonly timings: PodTimings;
  readonly logSeen?: LogSeen;
  readonly now: () => number;
}

/** ConfigMaps are read every time for a ticket, but only periodically during routine monitoring. */
export type WorkloadReader = (options: ReadOptions) => Promise<Workload>;

/** Creates the reader of one workload. It rejects with a `KubernetesError` if the workload or its pods cannot be read. */
export function createWorkloadReader(ref: WorkloadRef, deps: WorkloadDeps): WorkloadReader {
  const { reader, namespace, memory, timings, now } = deps;
  const { kind, name } = ref;
  const addMissingPods = createMissingPodTracker();
  const readSignals = createSignalReader(deps);
  const logRollouts = deps.logSeen && createRolloutLogger(deps.logSeen, deps);
  let history: (RevisionHistory & { readonly version: string }) | null = null;
  let configMaps: { readonly uses: readonly ConfigMapUse[]; readonly atMs: number } | null = null;
  let refusal: { readonly reason?: string; readonly atMs: number } | null = null;

  /** Only a Deployment's status says why its pods are refused. Other workloads say so in an event. */
  async function explainMissing(pods: readonly Pod[], uid: string, { age, signal }: ReadOptions) {
    const isMissing = (pod: Pod) => !pod.uid && pod.health.kind === 'stuck';
    if (kind === 'deployment' || !pods.some(isMissing)) return pods;
    if (!refusal || age === 'fresh' || now() - refusal.atMs >= timings.stableMs / 2) {
      const events = await readEvents(deps, `uid=${uid}`, signal).catch(() => []);
      // A refusal from before the latest creation has been overcome.
      const created = events.find(({ reason }) => reason === 'SuccessfulCreate')?.at ?? '';
      const failed = events.find(({ reason, at }) => reason === 'FailedCreate' && at >= created);
      refusal = { reason: failed?.message.replace(/^(\(combined[^)]*\): )?(Error creating: )?/, ''), atMs: now() };
    }
    if (!refusal.reason) return pods;
    const message = `${kind === 'statefulset' ? 'cannot be created' : 'cannot create pods'}: ${refusal.reason}`;
    return pods.map((pod): Pod => (isMissing(pod) ? { ...pod, health: { kind: 'stuck', message } } : pod));
  }

  async function getHistory(object: WorkloadObject, isForTicket: boolean, signal?: AbortSignal) {
    const version = [object.metadata?.uid, object.metadata?.generation, object.status?.observedGeneration].join();
    if (isForTicket || history?.version !== version)
      history = { ...(await readRevisions(deps, { kind, object }, signal)), version };
    return history;
  }

  return async (options) => {
    const { signal } = options;
    const isForTicket = options.age === 'fresh';
    const object = await reader.get<WorkloadObject>(buildPath(namespace, `${kind}s`, name), options);
    const replicas = getReplicas(kind, object);
    const { selector, ordinals, template } = object.spec ?? {};
    if (replicas > MAX_PODS)
      throw new KubernetesError(
        `${kind}/${name} has ${replicas} replicas, but Medic supports at most ${MAX_PODS}`,
        null,
      );
    const owner = findOwner(object.metadata);
    const [listed, revisions, desired] = await Promise.all([
      reader.list<V1Pod>(buildPath(namespace, 'pods'), options, selector?.matchLabels),
      getHistory(object, isForTicket, signal),
      readDesiredState(deps, { object, owner }, options),
    ]);
    await logRollouts?.({ ...ref, object, revisions });
    const clock = { ...timings, nowMs: now() };
    const shape = { ...ref, replicas, strategy: getUpdateStrategy(kind, object) };
    const missedMs = findMissedDeadlineMs(object);
    const existing = listed
      .filter((pod) => isMember(ref, pod))
      .map((pod) => summarizePod(pod, applyDeadline(pod, clock, missedMs)));
    const block = findRolloutBlock(object, existing, clock);
    const expected = addMissingPods({ ...shape, block, firstOrdinal: ordinals?.start ?? 0 }, existing, clock);
    const uid = object.metadata?.uid ?? '';
    const pods = await explainMissing(expected, uid, options);
    const goodRevision = chooseGoodRevision(revisions, pods, memory.current().revisions[uid]);
    if (goodRevision && goodRevision !== memory.current().revisions[uid])
      await memory.update((old) => ({ ...old, revisions: { ...old.revisions, [uid]: goodRevision } }));
    const lacksCopy = configMaps?.uses.some(({ current, goodHash }) => current && !goodHash);
    if (!configMaps || isForTicket || lacksCopy || now() - configMaps.atMs >= timings.stableMs / 2) {
      configMaps = { uses: await readConfigMaps(deps, { ref, pods, spec: template?.spec }, options), atMs: now() };
    }
    const [good, current] = [goodRevision, revisions.current].map((one) => revisions.all.find((r) => r.name === one));
    return {
      ...shape,
      ...desired,
      ...(await readSignals({ ...ref, pods, labels: template?.metadata?.labels ?? {}, spec: template?.spec }, options)),
      ...(missedMs !== undefined && { isPastDeadline: true }),
      uid,
      owner,
      revision: revisions.current,
      goodRevision,
      templateChanges: good && current && good !== current ? diffTemplates(good.template, current.template) : [],
      configMaps: configMaps.uses,
      pods,
    };
  };
}

/** A Deployment's terminating or finished pods are excluded, because it has already replaced them. */
function isMember({ kind, name }: WorkloadRef, { metadata = {}, status }: V1Pod): boolean {
  const owner = findOwner(metadata);
  if (kind !== 'deployment') return owner?.kind.toLowerCase() === kind && owner.name === name;
  const isEnding = metadata.deletionTimestamp !== undefined || ['Failed', 'Succeeded'].includes(status?.phase ?? '');
  return !isEnding && owner?.name === `${name}-${metadata.labels?.['pod-template-hash']}`;
}

/** Reads from the object that a repair would change: the `TidbCluster`, or else the workload itself. */
async function readDesiredState(
  { reader, namespace }: WorkloadDeps,
  { object, owner }: { readonly object: WorkloadObject; readonly owner: Owner | undefined },
  options: ReadOptions,
): Promise<Pick<Workload, 'managedBy' | 'memoryLimits'>> {
  const { component, name = '' } = owner ?? {};
  const cluster = component && (await reader.get<TidbCluster>(buildPath(namespace, 'tidbclusters', name), options));
  const limits = cluster
    ? [[component, cluster.spec?.[component]?.limits?.memory]]
    : (object.spec?.template.spec?.containers ?? []).map((one) => [one.name, one.resources?.limits?.memory]);
  const { metadata } = cluster ?? object;
  return {
    managedBy: findManagingTool(metadata),
    memoryLimits: Object.fromEntries(limits.filter(([, limit]) => limit !== undefined)),
  };
}

interface ConfigMapUser {
  readonly ref: WorkloadRef;
  readonly pods: readonly Pod[];
  readonly spec?: V1PodSpec;
}

export function readConfigMaps(
  deps: WorkloadDeps,
  user: ConfigMapUser,
  { age, signal }: ReadOptions,
): Promise<readonly ConfigMapUse[]> {
  const slow: ReadOptions = { age: age === 'fresh' ? age : 'slow', signal };
  const names = listConfigMapNames(user.spec).slice(0, MAX_CONFIG_MAPS);
  return Promise.all(names.map((name) => readConfigMap(deps, user, name, slow)));
}

/** Ready pods are enough for a first copy, so a ConfigMap can be restored even if some check has never passed. */
async function readConfigMap(
  { reader, namespace, memory }: WorkloadDeps,
  { ref, pods }: ConfigMapUser,
  name: string,
  options: ReadOptions,
): Promise<ConfigMapUse> {
  const object = await reader.get<V1ConfigMap>(buildPath(namespace, 'configmaps', name), options).catch(() => null);
  const workload = formatWorkload(ref);
  const isFirst = memory.current().snapshots[workload]?.objects[`configmap/${name}`] === undefined;
  if (object && isFirst && pods.length > 0 && pods.every(({ health }) => health.kind === 'ready'))
    await memory.update((old) => addFirstCopy(old, workload, name, object));
  return describeConfigMap(name, object, getGoodContent(memory.current(), ref, name));
}
