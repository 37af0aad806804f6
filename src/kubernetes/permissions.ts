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
