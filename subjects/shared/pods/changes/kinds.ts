import type { KubernetesObject } from '@kubernetes/client-node';
import { getObject, ignoreMissing } from '../../../../src/kubernetes/objects.js';
import type { ChangeContext } from '../repair/patch.js';

/** The API version, resource and name of each kind that Medic may change. */
const KINDS = {
  deployment: ['apps/v1', 'deployments', 'Deployment'],
  statefulset: ['apps/v1', 'statefulsets', 'StatefulSet'],
  daemonset: ['apps/v1', 'daemonsets', 'DaemonSet'],
  service: ['v1', 'services', 'Service'],
  configmap: ['v1', 'configmaps', 'ConfigMap'],
  horizontalpodautoscaler: ['autoscaling/v2', 'horizontalpodautoscalers', 'HorizontalPodAutoscaler'],
  resourcequota: ['v1', 'resourcequotas', 'ResourceQuota'],
  limitrange: ['v1', 'limitranges', 'LimitRange'],
  networkpolicy: ['networking.k8s.io/v1', 'networkpolicies', 'NetworkPolicy'],
  persistentvolumeclaim: ['v1', 'persistentvolumeclaims', 'PersistentVolumeClaim'],
  tidbcluster: ['pingcap.com/v1alpha1', 'tidbclusters', 'TidbCluster'],
} as const;

export type Kind = keyof typeof KINDS;
export const CHANGEABLE_KINDS = Object.keys(KINDS) as readonly Kind[];

export interface ObjectRef {
  readonly kind: Kind;
  readonly name: string;
}

/** Returns `null` for a kind that Medic may not change. */
export function parseObjectName(object: string): ObjectRef | null {
  const [word = '', name = ''] = object
    .toLowerCase()
    .replace(/^pvc\//, 'persistentvolumeclaim/')
    .split('/');
  const kind = CHANGEABLE_KINDS.find((one) => one === word || KINDS[one][1] === word);
  return kind ? { kind, name } : null;
}

export const formatObject = ({ kind, name }: ObjectRef): string => `${kind}/${name}`;

export const getTypeFields = (kind: Kind) => ({ apiVersion: KINDS[kind][0], kind: KINDS[kind][2] });

export function getListPath(namespace: string, kind: Kind): string {
  const [version, resource] = KINDS[kind];
  return `/${version === 'v1' ? 'api' : 'apis'}/${version}/namespaces/${namespace}/${resource}`;
}

export const getObjectPath = (namespace: string, { kind, name }: ObjectRef): string =>
  `${getListPath(namespace, kind)}/${encodeURIComponent(name)}`;

/** Bypasses the cache. Returns `null` if the object does not exist. */
export const readLive = <T = KubernetesObject>({ client, namespace, signal }: ChangeContext, ref: ObjectRef) =>
  getObject<T>(client, getObjectPath(namespace, ref), signal).catch(ignoreMissing);
