import { getObject, ignoreMissing, KubernetesError } from '../../../../src/kubernetes/objects.js';
import { buildPath, type Namespace, type TidbCluster, type WorkloadRef } from './objects.js';

const COMPONENTS = ['pd', 'tikv'] as const;

/** Lists the workloads that the entries of medic.yaml stand for, assuming that each `TidbCluster` has PD and TiKV. */
export const assumeWorkloadRefs = (entries: readonly string[]): readonly WorkloadRef[] =>
  entries.flatMap((entry) => {
    const [kind, name = ''] = entry.split('/');
    return kind === 'tidbcluster' ? COMPONENTS.map((one) => toRef(name, one)) : ({ kind, name } as WorkloadRef);
  });

/** Tells, without a request, whether the entries may stand for a workload or a `TidbCluster`. One may join another. */
export function mayInclude(entries: readonly string[], kind: string, name: string): boolean {
  if (entries.includes(`${kind}/${name}`)) return true;
  const isComponent = kind === 'statefulset' && COMPONENTS.some((one) => name.endsWith(`-${one}`));
  if (kind === 'tidbcluster') return entries.some((entry) => /^(tidbcluster\/|statefulset\/.*-(pd|tikv)$)/.test(entry));
  return isComponent && entries.some((entry) => entry.startsWith('tidbcluster/'));
}

const toRef = (cluster: string, component: string): WorkloadRef => ({
  kind: 'statefulset',
  name: `${cluster}-${component}`,
});

/** Returns the name of the `TidbCluster` that this one joins, if that is in the same namespace. */
export const findJoinedCluster = ({ spec = {} }: TidbCluster, namespace: string): string | undefined =>
  !spec.acrossK8s && (spec.cluster?.namespace || namespace) === namespace ? spec.cluster?.name || undefined : undefined;

/**
 * Lists the workloads that the entries of medic.yaml stand for. A `TidbCluster` stands for the StatefulSets of the
 * components that it has, and for those of the cluster that it joins. Throws `KubernetesError`.
 */
export async function readWorkloadRefs(
  entries: readonly string[],
  { client, namespace }: Namespace,
  signal?: AbortSignal,
): Promise<readonly WorkloadRef[]> {
  const refs: WorkloadRef[] = [];
  const queue = new Set(entries);
  for (const entry of queue) {
    const [kind, name = ''] = entry.split('/');
    const path = buildPath(namespace, 'tidbclusters', name);
    const cluster = kind === 'tidbcluster' && (await getObject<TidbCluster>(client, path, signal).catch(ignoreMissing));
    if (!cluster) {
      if (entries.includes(entry)) refs.push(...assumeWorkloadRefs([entry]));
      continue;
    }
    refs.push(...COMPONENTS.filter((one) => cluster.spec?.[one]).map((one) => toRef(name, one)));
    const joined = findJoinedCluster(cluster, namespace);
    if (joined) queue.add(`tidbcluster/${joined}`);
  }
  if (refs.length === 0) throw new KubernetesError(`there is no PD or TiKV in ${entries.join(', ')}`, null);
  return refs;
}
