import type { V1SelfSubjectAccessReview } from '@kubernetes/client-node';
import type { KubernetesClient } from './client.js';
import { sendJson } from './objects.js';

export interface Permission {
  /** The API group, which is empty for core resources. */
  readonly group: string;
  /** The resource, followed by its subresource if there is one, such as `pods/log`. */
  readonly resource: string;
  readonly verb: string;
  /** Set if the permission is needed only for clusters managed by TiDB Operator. */
  readonly operatorOnly?: true;
}

/** The permissions that monitoring and diagnosis need. They include no access to Secrets. */
export const OBSERVE_PERMISSIONS: readonly Permission[] = [
  { group: '', resource: 'pods', verb: 'get' },
  { group: '', resource: 'pods', verb: 'list' },
  { group: '', resource: 'pods/log', verb: 'get' },
  { group: '', resource: 'events', verb: 'list' },
  { group: '', resource: 'persistentvolumeclaims', verb: 'get' },
  { group: '', resource: 'configmaps', verb: 'get' },
  { group: 'apps', resource: 'statefulsets', verb: 'get' },
  { group: 'apps', resource: 'deployments', verb: 'get' },
  { group: 'apps', resource: 'controllerrevisions', verb: 'list' },
  { group: 'apps', resource: 'replicasets', verb: 'list' },
  { group: 'pingcap.com', resource: 'tidbclusters', verb: 'get', operatorOnly: true },
  { group: 'pingcap.com', resource: 'tidbclusters', verb: 'list', operatorOnly: true },
];

/** The additional permissions needed for repairs. None of them uses the `delete` verb. */
export const REPAIR_PERMISSIONS: readonly Permission[] = [
  { group: '', resource: 'pods/eviction', verb: 'create' },
  { group: '', resource: 'configmaps', verb: 'patch' },
  { group: 'apps', resource: 'statefulsets', verb: 'patch' },
  { group: 'apps', resource: 'deployments', verb: 'patch' },
  { group: '', resource: 'pods', verb: 'patch', operatorOnly: true },
  { group: 'pingcap.com', resource: 'tidbclusters', verb: 'patch', operatorOnly: true },
];

const grant = (verbs: readonly string[], byGroup: Readonly<Record<string, readonly string[]>>): readonly Permission[] =>
  Object.entries(byGroup).flatMap(([group, resources]) =>
    resources.flatMap((resource) => verbs.map((verb) => ({ group, resource, verb }))),
  );

/** What comparisons and queries read. An older role lacks some of these, and those objects are then not checked. */
export const READ_PERMISSIONS = grant(['get', 'list'], {
  '': [
    'pods',
    'events',
    'services',
    'endpoints',
    'configmaps',
    'persistentvolumeclaims',
    'resourcequotas',
    'limitranges',
  ],
  apps: ['statefulsets', 'deployments', 'daemonsets', 'replicasets', 'controllerrevisions'],
  'discovery.k8s.io': ['endpointslices'],
  'networking.k8s.io': ['networkpolicies', 'ingresses'],
  autoscaling: ['horizontalpodautoscalers'],
  policy: ['poddisruptionbudgets'],
  batch: ['jobs', 'cronjobs'],
});

/** What typed changes need besides `REPAIR_PERMISSIONS`. */
export const OBJECT_PERMISSIONS = [
  ...grant(['patch', 'create'], { '': ['services', 'configmaps'] }),
  ...grant(['patch'], {
    '': ['resourcequotas', 'limitranges'],
    apps: ['daemonsets'],
    autoscaling: ['horizontalpodautoscalers'],
    'networking.k8s.io': ['networkpolicies'],
  }),
];

/** What it takes to enlarge a volume claim, and to replace one that was never bound. */
export const CLAIM_PERMISSIONS = grant(['patch', 'create', 'delete'], { '': ['persistentvolumeclaims'] });

export const EXEC_PERMISSIONS = grant(['get', 'create'], { '': ['pods/exec'] });

/** @throws KubernetesError */
export async function listMissingPermissions(
  client: KubernetesClient,
  namespace: string,
  permissions: readonly Permission[],
): Promise<readonly Permission[]> {
  const missing = permissions.map(async (permission) => {
    const { group, verb } = permission;
    const [resource, subresource] = permission.resource.split('/');
    const review = await sendJson<V1SelfSubjectAccessReview>(client, {
      method: 'POST',
      path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
      body: { spec: { resourceAttributes: { namespace, group, resource, subresource, verb } } },
    });
    return review.status?.allowed ? [] : [permission];
  });
  return (await Promise.all(missing)).flat();
}
