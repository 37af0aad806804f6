import { CLUSTER, type Target } from '../../../src/domain/ids.js';
import type { Pod, PodHealth, PodProblem, WithPods, Workload } from './state.js';

export interface PodInWorkload {
  readonly pod: Pod;
  readonly workload: Workload;
}

export const listWorkloads = ({ kubernetes: { workloads } }: WithPods): readonly Workload[] =>
  workloads.known ? workloads.value : [];

export const listPods = (state: WithPods): readonly PodInWorkload[] =>
  listWorkloads(state).flatMap((workload) => workload.pods.map((pod) => ({ pod, workload })));

export const isScaledToZero = (state: WithPods): boolean =>
  listWorkloads(state).length > 0 && listWorkloads(state).every(({ replicas }) => replicas === 0);

/** Callers look up every pod in turn, and a workload can have 1,000. */
const podIndexes = new WeakMap<WithPods['kubernetes'], ReadonlyMap<Target, PodInWorkload>>();

/** Finds a pod by its name, or by the name of a service node that runs in it. */
export function findPod(state: WithPods, target: Target): PodInWorkload | undefined {
  const toEntries = (found: PodInWorkload) =>
    [found.pod.name, ...found.pod.nodes].map((name) => [name, found] as const);
  const index = podIndexes.get(state.kubernetes) ?? new Map(listPods(state).flatMap(toEntries));
  podIndexes.set(state.kubernetes, index);
  // A ticket from an earlier release calls a Deployment's placeholder `NAME-missing`.
  return index.get(target) ?? index.get(target.replace(/^(.+)-missing$/, 'deployment/$1'));
}

/** A pod that a Deployment or DaemonSet has already replaced is matched by name prefix. */
export const findWorkload = (state: WithPods, target: Target): Workload | undefined =>
  findPod(state, target)?.workload ??
  listWorkloads(state).find((workload) => formatWorkload(workload) === target) ??
  listWorkloads(state)
    .filter(({ kind, name }) => (kind === 'deployment' || kind === 'daemonset') && target.startsWith(`${name}-`))
    .sort((a, b) => b.name.length - a.name.length)[0];

/** A cause can also be on the whole service, or on an object such as `service/web`, with or without its kind. */
export function listAffectedWorkloads(state: WithPods, target: Target): readonly Workload[] {
  const all = listWorkloads(state);
  if (target === CLUSTER) return isScaledToZero(state) ? all : all.filter(({ replicas }) => replicas > 0);
  const exact = findPod(state, target)?.workload ?? all.find((one) => formatWorkload(one) === target);
  if (exact) return [exact];
  const name = target.slice(target.lastIndexOf('/') + 1);
  const users = all.filter((one) => listObjectNames(one).includes(name));
  if (users.length > 0) return users;
  if (name === state.kubernetes.namespace) return listAffectedWorkloads(state, CLUSTER);
  const owner = findWorkload(state, target.replace(/^(pod|replicaset)s?\//i, ''));
  return owner ? [owner] : [];
}

function listObjectNames(workload: Workload): readonly string[] {
  const { services = [], configMaps, pods } = workload;
  const parts = pods.flatMap(({ claims, containers }) => [...claims, ...containers]);
  return [workload, ...services, ...configMaps, ...parts].map(({ name }) => name);
}

/** Checks refer to a pod by the names of the service nodes in it, or by its own name if there are none. */
export const listTargets = ({ name, nodes }: Pod): readonly [Target, ...Target[]] => [
  nodes[0] ?? name,
  ...nodes.slice(1),
];

export const formatWorkload = ({ kind, name }: Pick<Workload, 'kind' | 'name'>): string => `${kind}/${name}`;

export const isProblem = (health: PodHealth): health is PodProblem =>
  health.kind !== 'ready' && health.kind !== 'starting';

/** The pods that a Deployment or DaemonSet lacks have no names, so one entry has the workload's, as `deployment/web`. */
export const isPlaceholder = ({ name }: Pick<Pod, 'name'>): boolean => name.includes('/');

export const namePod = (pod: Pick<Pod, 'name'>): string => (isPlaceholder(pod) ? pod.name : `pod ${pod.name}`);

/** Checks whether a pod's problem is in a container that has started, and so has a log. */
export const hasRun = ({ health }: Pick<Pod, 'health'>): boolean =>
  'isInit' in health ||
  (health.kind === 'ended' && health.container !== undefined) ||
  ['crash-loop', 'out-of-memory', 'not-ready'].includes(health.kind);

export const listReadyPods = ({ pods }: Pick<Workload, 'pods'>): readonly Pod[] =>
  pods.filter(({ health }) => health.kind === 'ready');

export const describePod = ({ name, health }: Pick<Pod, 'name' | 'health'>): string =>
  `${namePod({ name })} ${health.kind === 'ready' ? 'is ready' : health.message}`;

export const getOrdinal = ({ name }: Pick<Pod, 'name'>): number => Number(name.slice(name.lastIndexOf('-') + 1));

export const describeReadiness = (workloads: readonly Workload[]): string =>
  workloads.map((one) => `${formatWorkload(one)} ${listReadyPods(one).length} of ${one.replicas} ready`).join(', ');

/** Names what replacing these pods erases. Returns `null` if none has an emptyDir. */
export function describeEmptyDirs(pods: readonly Pod[]): string | null {
  const paths = [...new Set(pods.flatMap(({ emptyDirs = [] }) => emptyDirs))].sort();
  return paths.length > 0 ? `the emptyDir data in ${paths.join(', ')}` : null;
}
