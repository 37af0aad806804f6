import type { V1APIGroupList, V1APIResourceList } from '@kubernetes/client-node';
import type { KubernetesClient } from './client.js';
import { getObject, KubernetesError } from './objects.js';

/** A kind of object that the API server serves, in its preferred version. */
export interface Kind {
  /** Such as `Deployment`. */
  readonly kind: string;
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  /** The name in paths and roles, such as `deployments`. */
  readonly resource: string;
  readonly isNamespaced: boolean;
  readonly shortNames: readonly string[];
}

const discovered = new WeakMap<KubernetesClient, Map<string, { atMs: number; value: unknown }>>();

/** A custom resource that has just been defined is found after at most this long. */
const MAX_AGE_MS = 300_000;

async function discover<T>(client: KubernetesClient, path: string, signal?: AbortSignal): Promise<T> {
  const cache = discovered.get(client) ?? new Map();
  discovered.set(client, cache);
  const atMs = performance.now();
  if (!(atMs - cache.get(path)?.atMs < MAX_AGE_MS))
    cache.set(path, { atMs, value: await getObject(client, path, signal) });
  return cache.get(path).value;
}

type GroupVersion = Pick<Kind, 'group' | 'version'>;

const getRoot = ({ group, version }: GroupVersion): string => (group ? `/apis/${group}/${version}` : `/api/${version}`);

async function listKindsOf(client: KubernetesClient, at: GroupVersion, signal?: AbortSignal): Promise<Kind[]> {
  const { group, version } = at;
  const { resources = [] } = await discover<Partial<V1APIResourceList>>(client, getRoot(at), signal);
  return resources.flatMap(({ name: resource, kind, namespaced: isNamespaced, shortNames = [] }) =>
    resource.includes('/') ? [] : { kind, group, version, resource, isNamespaced, shortNames },
  );
}

/** Yields kinds in the server's order of priority, and asks only for as many groups as the caller consumes. */
export async function* discoverKinds(client: KubernetesClient, signal?: AbortSignal): AsyncGenerator<Kind> {
  yield* await listKindsOf(client, { group: '', version: 'v1' }, signal);
  const { groups } = await discover<V1APIGroupList>(client, '/apis', signal);
  for (const { name: group, versions } of groups)
    for (const { version } of versions)
      yield* await listKindsOf(client, { group, version }, signal).catch((error) => {
        // One extension server that is down, often that for metrics, must not hide the other groups.
        if (error instanceof KubernetesError && error.status !== null) return [];
        throw error;
      });
}

/**
 * Finds a kind by any name that `kubectl` accepts, such as `deploy`, `Deployment` or `deployments.apps`.
 *
 * @throws KubernetesError, with status 404 if the server lists no such kind.
 */
export async function resolveKind(client: KubernetesClient, text: string, signal?: AbortSignal): Promise<Kind> {
  const [name = '', ...suffix] = text.toLowerCase().split('.');
  for await (const one of discoverKinds(client, signal)) {
    const isInGroup = ['', one.group, one.version, `${one.version}.${one.group}`].includes(suffix.join('.'));
    if (isInGroup && [one.resource, one.kind.toLowerCase(), ...one.shortNames].includes(name)) return one;
  }
  throw new KubernetesError(`the API server lists no kind named ${text}`, 404);
}

/** Returns the path of one object, or of the list. A cluster-wide kind ignores `namespace`. */
export const buildKindPath = (kind: Kind, namespace: string, name?: string): string =>
  [
    getRoot(kind),
    ...(kind.isNamespaced ? ['namespaces', encodeURIComponent(namespace)] : []),
    kind.resource,
    ...(name ? [encodeURIComponent(name)] : []),
  ].join('/');
