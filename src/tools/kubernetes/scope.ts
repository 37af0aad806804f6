import type { KubernetesAccess, PodSettings } from '../../config/kubernetes.js';
import type { KubectlRead } from './parse.js';

interface Workload {
  readonly namespace: string;
  readonly name: string;
  readonly isHidden: boolean;
}

/** What a ticket may read, within what the account may. */
export interface KubernetesScope {
  /** If omitted, any namespace may be read, except one that has only hidden workloads. */
  readonly namespaces?: readonly string[];
  readonly workloads: readonly Workload[];
}

export interface ScopedService extends PodSettings {
  readonly name: string;
  readonly environment?: string;
  readonly private?: boolean;
}

const identify = ({ url, kubeconfig }: KubernetesAccess): string => [url, kubeconfig?.file, kubeconfig?.context].join();

/** A service in pods sees its own namespace, those of its neighbours and Kubernetes' own. An alert may be about any namespace. */
export function buildScope(
  access: KubernetesAccess,
  own: ScopedService,
  all: readonly ScopedService[],
): KubernetesScope {
  const workloads = all.flatMap(({ name, environment, private: isPrivate = false, kubernetes }) => {
    // Two kubeconfigs may lead to one cluster, so a private service is hidden whichever it uses.
    if (!kubernetes || (!isPrivate && identify(kubernetes) !== identify(access))) return [];
    const isHidden = name !== own.name && (isPrivate || environment !== own.environment);
    return kubernetes.workloads.map((one) => ({
      namespace: kubernetes.namespace,
      name: one.replace(/.*\//, ''),
      isHidden,
    }));
  });
  const visible = workloads.flatMap(({ namespace, isHidden }) => (isHidden ? [] : namespace));
  return { workloads, namespaces: own.kubernetes && [...new Set([own.kubernetes.namespace, ...visible])] };
}

interface Place {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name?: string;
}

const CLOSED = 'belongs to a service that is private or in another environment';

/** Checks whether a command asks for no more of a Secret than its row in a table: the name, type, size and age. */
export const listsSecretNames = ({ verb, options }: KubectlRead, kind: string): boolean =>
  /^secrets?$/i.test(kind) &&
  (verb === 'get' || verb === 'describe') &&
  /^(wide|name)$/.test(options.output ?? 'wide') &&
  !('all-namespaces' in options || 'sort-by' in options);

/** Returns the reason why a kind, a namespace or an object may not be read, if there is one. */
export function findScopeRefusal(
  { namespaces, workloads }: KubernetesScope,
  { kind = '', namespace, name }: Place,
): string | null {
  if (/^(secret|\w*token)s?(\.|$)/i.test(kind))
    return 'Medic never reads a Secret or a token. `kubectl get secrets` lists the names in one namespace';
  if (!namespace) return null;
  // Kubernetes reserves this prefix for its own parts, such as DNS and the network, on which every service depends.
  if (namespaces && !namespaces.includes(namespace) && !namespace.startsWith('kube-'))
    return `the namespace ${namespace} is not among those configured for this service and its neighbours: ${namespaces.join(', ')}`;
  const here = workloads.filter((one) => one.namespace === namespace);
  if (here.length > 0 && here.every(({ isHidden }) => isHidden)) return `the namespace ${namespace} ${CLOSED}`;
  // Pods, revisions, claims and events have their workload's name in their own. The longest such name is the owner's.
  const [owner] = here
    .filter((one) => `-${name?.replaceAll('.', '-')}-`.includes(`-${one.name.replaceAll('.', '-')}-`))
    .sort((a, b) => b.name.length - a.name.length || Number(a.isHidden) - Number(b.isHidden));
  return owner?.isHidden ? `${name} ${CLOSED}` : null;
}
