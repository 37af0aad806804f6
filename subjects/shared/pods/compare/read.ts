import type {
  KubernetesObject,
  V1EndpointSlice,
  V1NetworkPolicy,
  V1Pod,
  V1Service,
  V2HorizontalPodAutoscaler,
} from '@kubernetes/client-node';
import pLimit from 'p-limit';
import { type Instant, instant } from '../../../../src/domain/ids.js';
import type { KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { omitDefaults } from '../../../../src/kubernetes/defaults.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import type { ReadOptions } from '../../../../src/kubernetes/reader.js';
import { asTemplate } from '../bare-pods.js';
import { listConfigMapNames } from '../observe/config-maps.js';
import type { ObjectSnapshot } from '../observe/memory.js';
import type { WorkloadObject } from '../observe/objects.js';
import { copyObject } from './copy.js';
import { createFetcher, type FetchDeps } from './fetch.js';
import { isBehind, listClaimNames, listNamedHosts, listSecretNames, selects } from './references.js';

export interface ReadDeps extends FetchDeps {
  readonly getHash: () => Promise<KeyedHash>;
}

export interface ObjectReading extends Required<ObjectSnapshot> {
  readonly at: Instant;
  /** The objects as the API server returned them. They must not be stored or shown. */
  readonly live: ReadonlyMap<string, KubernetesObject | null>;
  /** The objects that the workload depends on now, and the kinds for which that is unknown. */
  readonly used: ReadonlySet<string>;
}

const MAX_PER_KIND = 20;
export const OVER_LIMIT = `the limit is ${MAX_PER_KIND}`;
const WORKLOAD_KINDS = ['deployment', 'statefulset', 'daemonset'];

/** These kinds act on a workload without being named by it, so a new one is a change. */
export const LISTED_KINDS = ['service', 'resourcequota', 'limitrange', 'networkpolicy', 'horizontalpodautoscaler'];

export const getKind = (name: string): string => name.split('/', 1).join();
const getName = ({ metadata }: KubernetesObject): string => metadata?.name ?? '';

/** Reads a workload and what it depends on. Throws `KubernetesError` only if the workload itself cannot be read. */
export async function readObjects(
  deps: ReadDeps,
  workload: string,
  { also = [], ...options }: ReadOptions & { readonly also?: readonly string[] },
): Promise<ObjectReading> {
  const at = instant(deps.now());
  const scope = new Scope(createFetcher(deps, options));
  const { live, unread, upstreams } = scope;
  await scope.read([workload]);
  if (!live.has(workload)) throw new KubernetesError(`${workload}: ${unread[workload]}`, null);
  const found = live.get(workload);
  const own = found && (getKind(workload) === 'pod' ? asTemplate(found as V1Pod) : (found as WorkloadObject));
  await Promise.all([
    own && addReferences(scope, own),
    ...[...LISTED_KINDS, 'endpointslice'].map((kind) => scope.list(kind)),
  ]);
  if (own) await addSurroundings(scope, own, deps.namespace);
  const used = new Set([...live.keys(), ...Object.keys(unread)]);
  await scope.read(also);
  await addEndpoints(scope);
  const hash = await deps.getHash();
  const copies = [...live].map(([name, one]) => [name, one && copyObject(trim(name, one), hash)]);
  return { at, objects: Object.fromEntries(copies), unread, upstreams, keyId: hash(''), live, used };
}

function trim(name: string, object: KubernetesObject): KubernetesObject {
  // Kubernetes names the token volume anew whenever a pod is created.
  if (getKind(name) === 'pod') return omitDefaults(object);
  // A node's annotations are its agents' notes. Its conditions, such as disk pressure, also appear as taints.
  return getKind(name) === 'node' ? { ...object, metadata: { labels: object.metadata?.labels } } : object;
}

/** The objects that a reading has found so far. */
class Scope {
  readonly live = new Map<string, KubernetesObject | null>();
  readonly upstreams: Record<string, string> = {};
  readonly unread: Record<string, string>;
  readonly #fetcher: ReturnType<typeof createFetcher>;
  readonly #lists = new Map<string, readonly KubernetesObject[] | undefined>();

  constructor(fetcher: ReturnType<typeof createFetcher>) {
    this.#fetcher = fetcher;
    this.unread = fetcher.unread;
  }

  async list<T extends KubernetesObject>(kind: string, labels?: Record<string, string>): Promise<readonly T[]> {
    if (!this.#lists.has(kind)) this.#lists.set(kind, await this.#fetcher.list(kind, labels));
    return (this.#lists.get(kind) ?? []) as readonly T[];
  }

  async read(names: readonly string[]): Promise<void> {
    await pLimit(5).map(names, async (name) => {
      const kind = getKind(name);
      if (this.live.has(name) || this.unread[name] || this.unread[kind] || kind === 'endpoints') return;
      const list = this.#lists.get(kind);
      const found = list
        ? (list.find((one) => `${kind}/${getName(one)}` === name) ?? null)
        : await this.#fetcher.get(name);
      if (found !== undefined) this.live.set(name, found);
    });
  }

  async add(kind: string, names: readonly string[], upstream?: string): Promise<void> {
    const all = [...new Set(names)].sort().map((name) => `${kind}/${name}`);
    const added = all.slice(0, MAX_PER_KIND).filter((name) => !this.live.has(name));
    if (all.length > MAX_PER_KIND) this.unread[`further ${kind} objects`] = OVER_LIMIT;
    if (upstream) for (const name of added) this.upstreams[name] = upstream;
    await this.read(added);
  }

  async addListed<T extends KubernetesObject>(kind: string, matches: (one: T) => boolean, upstream?: string) {
    await this.add(kind, (await this.list<T>(kind)).filter(matches).map(getName), upstream);
  }

  listFound<T>(...kinds: readonly string[]): readonly T[] {
    return [...this.live].flatMap(([name, one]) => (one && kinds.includes(getKind(name)) ? [one as T] : []));
  }
}

async function addReferences(scope: Scope, own: WorkloadObject): Promise<void> {
  const { template, selector } = own.spec ?? {};
  const listed = await scope.list<V1Pod>('pod', selector?.matchLabels);
  const pods = listed.filter((pod) => getName(pod).startsWith(`${getName(own)}-`));
  const nodes = pods.flatMap(({ spec }) => spec?.nodeName ?? []);
  await Promise.all([
    scope.add('configmap', listConfigMapNames(template?.spec)),
    scope.add('secret', listSecretNames(template?.spec)),
    scope.add('persistentvolumeclaim', [template, ...pods].flatMap(listClaimNames)),
    scope.add('node', nodes),
  ]);
}

/** Adds the workload's Services, those that it calls, the workloads behind them, and the policies that apply. */
async function addSurroundings(scope: Scope, own: WorkloadObject, namespace: string): Promise<void> {
  await scope.addListed<V1Service>('service', (one) => isBehind(own, one) || getName(one) === own.spec?.serviceName);
  const hosts = listNamedHosts(namespace, scope.listFound('configmap'), own.spec?.template.spec);
  const called = (await scope.list<V1Service>('service')).filter(
    (one) => hosts.has(getName(one)) && !isBehind(own, one),
  );
  if (called.length > MAX_PER_KIND) scope.unread['further service objects'] = OVER_LIMIT;
  for (const service of called.slice(0, MAX_PER_KIND)) {
    const upstream = `service/${getName(service)}`;
    await scope.add('service', [getName(service)], upstream);
    await Promise.all(
      WORKLOAD_KINDS.map((kind) => scope.addListed<WorkloadObject>(kind, (one) => isBehind(one, service), upstream)),
    );
  }
  const workloads = scope.listFound<WorkloadObject>(...WORKLOAD_KINDS);
  await Promise.all([
    scope.addListed('resourcequota', () => true),
    scope.addListed('limitrange', () => true),
    scope.addListed<V1NetworkPolicy>('networkpolicy', ({ spec }) =>
      workloads.some((one) => selects(one, spec?.podSelector)),
    ),
    scope.addListed<V2HorizontalPodAutoscaler>('horizontalpodautoscaler', (one) => scope.live.has(getScaled(one))),
  ]);
}

export const getScaled = ({ spec }: V2HorizontalPodAutoscaler): string =>
  `${spec?.scaleTargetRef.kind.toLowerCase()}/${spec?.scaleTargetRef.name}`;

/** Addresses change with every pod, so only whether a Service has any is compared. */
async function addEndpoints(scope: Scope): Promise<void> {
  const slices = await scope.list<V1EndpointSlice>('endpointslice');
  if (scope.unread.endpointslice) return;
  for (const name of scope.listFound<V1Service>('service').map(getName)) {
    const isReady = slices.some(
      ({ metadata, endpoints }) =>
        metadata?.labels?.['kubernetes.io/service-name'] === name &&
        endpoints?.some(({ conditions }) => conditions?.ready !== false),
    );
    scope.live.set(`endpoints/${name}`, { ready: isReady ? 'some' : 'none' } as KubernetesObject);
    if (scope.upstreams[`service/${name}`]) scope.upstreams[`endpoints/${name}`] = `service/${name}`;
  }
}
