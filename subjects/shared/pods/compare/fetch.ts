import type { KubernetesObject } from '@kubernetes/client-node';
import { KubernetesError, sendJson } from '../../../../src/kubernetes/objects.js';
import { type ObjectReader, type ReadOptions, withShortTimeout } from '../../../../src/kubernetes/reader.js';
import type { Namespace } from '../observe/objects.js';

export interface FetchDeps extends Namespace {
  readonly reader: ObjectReader;
  readonly now: () => number;
}

const GROUPS: Readonly<Record<string, string>> = {
  deployment: 'apps/v1',
  statefulset: 'apps/v1',
  daemonset: 'apps/v1',
  endpointslice: 'discovery.k8s.io/v1',
  networkpolicy: 'networking.k8s.io/v1',
  horizontalpodautoscaler: 'autoscaling/v2',
};

export const FORBIDDEN = "Medic's role may not read this";
/** Each refusal is an entry in the cluster's audit log, so routine reads do not repeat one for this long. */
const REFUSAL_MS = 10 * 60_000;
const refusals = new WeakMap<Namespace['client'], Map<string, number>>();

/** Makes the requests for one reading. A failure gives `undefined`, and is noted in `unread` by kind or `kind/name`. */
export function createFetcher(deps: FetchDeps, options: ReadOptions) {
  const { client, reader, namespace, now } = deps;
  const unread: Record<string, string> = {};
  const refusedUntil = refusals.get(client) ?? new Map<string, number>();
  refusals.set(client, refusedUntil);
  for (const [path, untilMs] of refusedUntil) if (untilMs <= now()) refusedUntil.delete(path);

  async function attempt<T>(what: string, read: (path: string) => Promise<T>): Promise<T | null | undefined> {
    const [kind = '', name] = what.split('/');
    const root = GROUPS[kind] ? `/apis/${GROUPS[kind]}` : '/api/v1';
    const list = `${root}${kind === 'node' ? '' : `/namespaces/${namespace}`}/${kind.replace(/y$/, 'ie')}s`;
    const path = name ? `${list}/${encodeURIComponent(name)}` : list;
    try {
      if (options.age === 'fresh' || !refusedUntil.has(path)) return await read(path);
      unread[what] = FORBIDDEN;
    } catch (error) {
      if (!(error instanceof KubernetesError)) throw error;
      if (error.status === 404 && name) return null;
      if (error.status === 403) refusedUntil.set(path, now() + REFUSAL_MS);
      unread[what] = error.status === 403 ? FORBIDDEN : error.message;
    }
    return undefined;
  }

  return {
    unread,
    list: async <T>(kind: string, labels?: Readonly<Record<string, string>>) =>
      (await attempt(kind, (path) => reader.list<T>(path, options, labels))) ?? undefined,
    /** Returns `null` if the object does not exist. */
    get: (name: string) =>
      attempt<KubernetesObject>(name, (path) =>
        name.startsWith('secret/') ? readSecretVersion(deps, path, options) : reader.get(path, options),
      ),
  };
}

/**
 * Asks for the row that `kubectl get secret NAME` prints, without the object. Even a Secret's metadata can hold its
 * values, in the last-applied annotation. No other format is accepted, so a server that has no tables refuses.
 */
async function readSecretVersion({ client }: Namespace, path: string, { signal }: ReadOptions): Promise<object> {
  const table = await sendJson<KubernetesObject>(withShortTimeout(client), {
    path: `${path}?includeObject=None`,
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
    signal,
  }).catch(({ status }: KubernetesError) => {
    // The usual message quotes the response.
    throw new KubernetesError(status ? `HTTP ${status}` : 'no response', status);
  });
  return { version: table.metadata?.resourceVersion };
}
