import type {
  V1APIGroupList,
  V1SelfSubjectRulesReview,
  V1SubjectAccessReview,
  VersionInfo,
} from '@kubernetes/client-node';
import { discoverKinds, resolveKind } from '../../kubernetes/kinds.js';
import { getObject, KubernetesError, sendJson } from '../../kubernetes/objects.js';
import type { KubectlRead } from './parse.js';
import type { Reader } from './read.js';

/** A command that reads no object. `namespace` is omitted for all namespaces. */
type ClusterVerb = (reader: Reader, read: KubectlRead, namespace?: string) => Promise<string>;

const showServer: ClusterVerb = async ({ client, signal }) => {
  const { gitVersion } = await getObject<VersionInfo>(client, '/version', signal);
  return `Server Version: ${gitVersion}\nMedic reaches it through ${client.location}`;
};

export const CLUSTER_VERBS = {
  version: showServer,
  'cluster-info': showServer,
  'config current-context': showServer,
  async 'api-versions'({ client, signal }) {
    const { groups } = await getObject<V1APIGroupList>(client, '/apis', signal);
    return [...groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion)), 'v1'].join('\n');
  },
  async 'api-resources'({ client, signal }, { options }) {
    const names = new Set<string>();
    for await (const { resource, group, isNamespaced } of discoverKinds(client, signal))
      if ((options['api-group'] ?? group) === group && (options.namespaced ?? `${isNamespaced}`) === `${isNamespaced}`)
        names.add(group ? `${resource}.${group}` : resource);
    return [...names].join('\n');
  },
  'auth can-i': (reader, read, namespace) =>
    (read.options.list === 'true' ? listRules : checkAccess)(reader, read, namespace),
} as const satisfies Readonly<Record<string, ClusterVerb>>;

/** A review is a POST, but the API server only answers it, and stores nothing. */
const review = <T>({ client, signal }: Reader, resource: string, spec: object): Promise<T> =>
  sendJson<T>(client, { method: 'POST', path: `/apis/authorization.k8s.io/v1/${resource}`, body: { spec }, signal });

/** With `--as`, Medic asks about that account, and does not act as it. */
async function checkAccess(
  reader: Reader,
  { objects: [object], options }: KubectlRead,
  namespace?: string,
): Promise<string> {
  const { action: verb, as: user, subresource } = options;
  const kind = object?.kind === '*' ? undefined : await resolveKind(reader.client, object?.kind ?? '', reader.signal);
  const { resource = '*', group = '*', isNamespaced = true } = kind ?? {};
  const resourceAttributes = {
    verb,
    group,
    resource,
    subresource,
    name: object?.name,
    namespace: isNamespaced ? namespace : undefined,
  };
  const home = /^system:serviceaccount:([^:]+):/.exec(user ?? '')?.[1];
  const groups = [
    'system:authenticated',
    ...(home ? ['system:serviceaccounts', `system:serviceaccounts:${home}`] : []),
  ];
  const { status } = await (user
    ? review<V1SubjectAccessReview>(reader, 'subjectaccessreviews', { resourceAttributes, user, groups })
    : review<V1SubjectAccessReview>(reader, 'selfsubjectaccessreviews', { resourceAttributes }));
  return `${status?.allowed ? 'yes' : 'no'}, for ${user ?? "Medic's own account"}${status?.reason ? `: ${status.reason}` : ''}`;
}

async function listRules(reader: Reader, { options }: KubectlRead, namespace?: string): Promise<string> {
  if (options.as)
    throw new KubernetesError('--list is only for Medic itself; ask about one verb, or read the RoleBindings', 400);
  const { status } = await review<V1SelfSubjectRulesReview>(reader, 'selfsubjectrulesreviews', { namespace });
  const rules = (status?.resourceRules ?? []).map(({ verbs, resources = [], apiGroups = [], resourceNames = [] }) =>
    [verbs, resources, apiGroups, resourceNames].map((list) => `[${list.join(' ')}]`).join(' '),
  );
  return [
    "Medic's own verbs, resources, groups and names",
    ...rules,
    ...(status?.incomplete ? ['(incomplete)'] : []),
  ].join('\n');
}
