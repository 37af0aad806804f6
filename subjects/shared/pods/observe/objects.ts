import type {
  V1DaemonSetStatus,
  V1Deployment,
  V1LabelSelector,
  V1ObjectMeta,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type { UpdateStrategy } from '../../../../src/domain/changes/object-site.js';
import type { KubernetesClient } from '../../../../src/kubernetes/client.js';
import type { Owner, Workload } from '../state.js';

export interface Namespace {
  readonly client: KubernetesClient;
  readonly namespace: string;
}

export type WorkloadRef = Pick<Workload, 'kind' | 'name'>;
export type WorkloadObject = V1StatefulSet & V1Deployment & { readonly status?: Partial<V1DaemonSetStatus> };

export interface TidbCluster {
  readonly metadata?: V1ObjectMeta;
  readonly spec?: Partial<Record<'pd' | 'tikv', { readonly limits?: { readonly memory?: string } }>> & {
    /** The cluster that this one joins. */
    readonly cluster?: { readonly name: string; readonly namespace?: string; readonly clusterDomain?: string };
    /** Set if the joined cluster may be in another Kubernetes cluster. */
    readonly acrossK8s?: boolean;
    /** The URLs of PD members that the operator does not manage. */
    readonly pdAddresses?: readonly string[];
    readonly tlsCluster?: { readonly enabled?: boolean };
  };
}

const API_ROOTS = {
  pods: '/api/v1',
  events: '/api/v1',
  configmaps: '/api/v1',
  services: '/api/v1',
  endpointslices: '/apis/discovery.k8s.io/v1',
  persistentvolumeclaims: '/api/v1',
  statefulsets: '/apis/apps/v1',
  daemonsets: '/apis/apps/v1',
  deployments: '/apis/apps/v1',
  controllerrevisions: '/apis/apps/v1',
  replicasets: '/apis/apps/v1',
  tidbclusters: '/apis/pingcap.com/v1alpha1',
} as const;

/** Builds the API path of a resource list, or of one object. `API_ROOTS` does not include Secrets. */
export const buildPath = (namespace: string, resource: keyof typeof API_ROOTS, name?: string): string =>
  `${API_ROOTS[resource]}/namespaces/${namespace}/${resource}${name === undefined ? '' : `/${encodeURIComponent(name)}`}`;

/** Formats a workload's selector as a query string. The caller must still check who owns each object. */
export function formatSelector({ matchLabels = {} }: V1LabelSelector = {}): string {
  const labels = Object.entries(matchLabels).map(([name, value]) => `${name}=${value}`);
  return `labelSelector=${encodeURIComponent(labels.join(','))}`;
}

/** Names the deployment tool, such as Argo CD, from the labels and annotations that each tool sets. */
export function findManagingTool({ labels = {}, annotations = {}, managedFields = [] }: V1ObjectMeta = {}) {
  const argo = annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['argocd.argoproj.io/instance'];
  if (argo) return `Argo CD application ${argo}`;
  if (managedFields.some(({ manager }) => manager?.startsWith('argocd'))) return 'Argo CD';
  const kustomization = labels['kustomize.toolkit.fluxcd.io/name'];
  if (kustomization) return `Flux Kustomization ${kustomization}`;
  const helmRelease = labels['helm.toolkit.fluxcd.io/name'];
  if (helmRelease) return `Flux HelmRelease ${helmRelease}`;
  const release = annotations['meta.helm.sh/release-name'];
  if (release) return `Helm release ${release}`;
  return labels['app.kubernetes.io/managed-by'] === 'Helm' ? 'Helm' : undefined;
}

/** Returns the resource that controls an object, such as a Kubernetes operator's custom resource. */
export function findOwner({ name: own, ownerReferences = [] }: V1ObjectMeta = {}): Owner | undefined {
  const reference = ownerReferences.find(({ controller }) => controller);
  if (!reference) return undefined;
  const { kind, name, uid } = reference;
  const component = (['pd', 'tikv'] as const).find((one) => kind === 'TidbCluster' && own === `${name}-${one}`);
  return { kind, name, uid, ...(component && { component }) };
}

/** A DaemonSet wants one pod on each Kubernetes node that it selects. */
export const getReplicas = (kind: Workload['kind'], { spec, status }: WorkloadObject): number =>
  kind === 'daemonset' ? (status?.desiredNumberScheduled ?? 0) : (spec?.replicas ?? 1);

export function getUpdateStrategy(kind: Workload['kind'], object: WorkloadObject): UpdateStrategy {
  const { updateStrategy, podManagementPolicy, strategy, paused } = object.spec ?? {};
  const replicas = getReplicas(kind, object);
  const round = kind === 'daemonset' ? Math.ceil : Math.floor;
  const toCount = (limit: number | string) =>
    typeof limit === 'number' ? limit : round((replicas * Number.parseInt(limit, 10)) / 100);
  if (updateStrategy?.type === 'OnDelete') return { kind: 'on-delete' };
  if (kind === 'daemonset')
    return { kind: 'rolling', maxUnavailable: toCount(updateStrategy?.rollingUpdate?.maxUnavailable ?? 1) };
  if (kind === 'statefulset') {
    const { partition = 0, maxUnavailable: limit = 1 } = updateStrategy?.rollingUpdate ?? {};
    const maxUnavailable = Math.max(1, toCount(limit));
    return { kind: podManagementPolicy === 'Parallel' ? 'parallel' : 'ordered', partition, maxUnavailable };
  }
  if (paused) return { kind: 'paused' };
  if (strategy?.type === 'Recreate') return { kind: 'recreate', maxUnavailable: replicas };
  const { maxUnavailable: limit = '25%', maxSurge } = strategy?.rollingUpdate ?? {};
  const count = toCount(limit);
  // If `maxSurge` is 0, the Deployment controller allows at least one unavailable pod, because the rollout could not
  // proceed otherwise.
  return { kind: 'rolling', maxUnavailable: Math.max(count, Number.parseInt(String(maxSurge), 10) === 0 ? 1 : 0) };
}
