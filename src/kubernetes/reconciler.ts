import type { V1ObjectMeta } from '@kubernetes/client-node';
import * as z from 'zod';
import { type Instant, instant } from '../domain/ids.js';
import type { KubernetesClient } from './client.js';
import { ArtifactGenerator, findCopiedFolder } from './flux-artifacts.js';
import { getObject, KubernetesError } from './objects.js';
import { withShortTimeout } from './reader.js';

/** Argo CD's or Flux's resource that applies an object. What could not be read is left out. */
export interface Reconciler {
  readonly tool: 'Argo CD' | 'Flux';
  readonly kind: 'Application' | 'Kustomization' | 'HelmRelease';
  readonly name: string;
  /** For a HelmRelease, this is where the release and its values are defined. */
  readonly source?: ReconcilerSource;
  /** Oldest first. */
  readonly syncs: readonly Sync[];
  /** What an Application or a Kustomization builds and overrides. It may hold secrets, so it must not be stored. */
  readonly spec?: unknown;
  /** For an Application or a HelmRelease, whether it undoes a change that is made in the cluster. */
  readonly isSelfHealing?: boolean;
  /** Why the resource itself could not be read. */
  readonly unread?: string;
}

export interface ReconcilerSource {
  /** Without credentials. */
  readonly repositoryUrl: string;
  readonly path: string;
  /** It can also be a tag, a range of versions, a commit or `HEAD`. */
  readonly branch?: string;
  /** The commit that was last applied. */
  readonly syncedRevision?: string;
  /** An Application's Helm values files. */
  readonly valueFiles?: readonly string[];
}

export interface Sync {
  /** A commit, or a chart's version. */
  readonly revision: string;
  readonly at: Instant;
  /** Set if `at` is only the latest time at which it can have happened. */
  readonly isLatestTime?: true;
  /** The number of a Helm release. */
  readonly release?: number;
  readonly author?: string;
  readonly hasFailed?: boolean;
}

export interface ReconcilerOptions {
  readonly now: () => number;
  /** Accepts a response that is this old. By default, the API server is asked. */
  readonly maxAgeMs?: number;
}

type Reference = Pick<Reconciler, 'tool' | 'kind' | 'name'> & { readonly namespace?: string };
type Get = <T>(path: string, schema: z.ZodType<T>) => Promise<T>;
type Details = Pick<Reconciler, 'source' | 'spec' | 'syncs' | 'isSelfHealing'>;

/** Finds what applies an object from the object's metadata. Returns `null` if it is neither Argo CD nor Flux. */
export async function readReconciler(
  client: KubernetesClient,
  metadata: V1ObjectMeta | undefined,
  options: ReconcilerOptions,
): Promise<Reconciler | null> {
  const reference = findReconciler(metadata);
  if (!reference) return null;
  const { tool, kind, name } = reference;
  const read = { Application: readApplication, Kustomization: readKustomization, HelmRelease: readHelmRelease }[kind];
  try {
    return { tool, kind, name, ...(await read(createGet(client, options), reference, metadata)) };
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    return { tool, kind, name, syncs: [], unread: error.message };
  }
}

/** Reads the labels and annotations that each tool sets. */
function findReconciler({ labels = {}, annotations = {}, managedFields = [] }: V1ObjectMeta = {}): Reference | null {
  // Before version 3, Argo CD tracked objects with a label that Helm charts also set.
  const isArgo = managedFields.some(({ manager }) => manager?.startsWith('argocd'));
  const application =
    annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ??
    labels['argocd.argoproj.io/instance'] ??
    (isArgo ? labels['app.kubernetes.io/instance'] : undefined);
  if (application) {
    // An Application outside Argo CD's own namespace is named `NAMESPACE_NAME`.
    const [name = '', namespace] = application.split('_').reverse();
    return { tool: 'Argo CD', kind: 'Application', name, namespace };
  }
  const findFlux = (group: string, kind: Reference['kind']): Reference | null => {
    const [name, namespace] = ['name', 'namespace'].map((key) => labels[`${group}.toolkit.fluxcd.io/${key}`]);
    return name ? { tool: 'Flux', kind, name, namespace } : null;
  };
  return findFlux('kustomize', 'Kustomization') ?? findFlux('helm', 'HelmRelease');
}

/** Each refusal is an entry in the cluster's audit log, so a routine read does not repeat one for this long. */
const REFUSAL_MS = 60 * 60_000;

interface Response {
  readonly atMs: number;
  readonly value: Promise<unknown>;
  isRefused?: boolean;
}

const responsesByClient = new WeakMap<KubernetesClient, Map<string, Response>>();

/** The workloads of one reconciler share its response. */
function createGet(client: KubernetesClient, { now, maxAgeMs = 0 }: ReconcilerOptions): Get {
  const responses = responsesByClient.get(client) ?? new Map<string, Response>();
  responsesByClient.set(client, responses);
  for (const [path, { atMs }] of responses) if (now() - atMs > REFUSAL_MS) responses.delete(path);
  return <T>(path: string, schema: z.ZodType<T>) => {
    const known = responses.get(path);
    if (known && maxAgeMs > 0 && (known.isRefused || now() - known.atMs < maxAgeMs)) return known.value as Promise<T>;
    const value = getObject(withShortTimeout(client), path).then(
      (object) => schema.safeParse(object).data ?? Promise.reject(new KubernetesError('its format is unknown', null)),
      (error: KubernetesError) => {
        response.isRefused = error.status === 403 || error.status === 404;
        throw error;
      },
    );
    const response: Response = { atMs: now(), value };
    responses.set(path, response);
    return value;
  };
}

const buildPath = (api: string, resource: string, namespace: string, name: string): string =>
  `/apis/${api}/namespaces/${encodeURIComponent(namespace)}/${resource}/${encodeURIComponent(name)}`;

const withoutCredentials = (url: string): string => url.replace(/^(https?:\/\/)[^/]*@/, '$1');

const text = z.string().optional();
const Time = z.iso.datetime({ offset: true }).transform((time) => instant(Date.parse(time)));
/** An entry in an unknown format is left out. */
const listOf = <T>(entry: z.ZodType<T>) =>
  z
    .array(z.unknown())
    .catch([])
    .transform((all) => all.flatMap((one) => entry.safeParse(one).data ?? []));

const ARGO_API = 'argoproj.io/v1alpha1';
const ArgoSource = z.looseObject({
  repoURL: z.string().transform(withoutCredentials),
  path: text,
  chart: text,
  targetRevision: text,
  helm: z.looseObject({ valueFiles: z.array(z.string()).optional() }).optional(),
});
const ArgoRevision = z.object({ revision: text, revisions: z.array(z.string()).optional() });
const initiatedBy = z.object({ username: text }).optional();
const SyncPolicy = z
  .object({ automated: z.object({ enabled: z.boolean().nullish(), selfHeal: z.boolean().optional() }).nullish() })
  .optional();
const Application = z.object({
  spec: z.object({ source: ArgoSource.optional(), sources: listOf(ArgoSource), syncPolicy: SyncPolicy }),
  status: z
    .object({
      resources: z.array(z.object({ name: text, namespace: text })).optional(),
      history: listOf(ArgoRevision.extend({ deployStartedAt: Time.nullish(), deployedAt: Time, initiatedBy })),
      operationState: z
        .object({
          phase: text,
          startedAt: Time,
          operation: z.object({ initiatedBy, sync: z.object({ dryRun: z.boolean().optional() }).optional() }),
          syncResult: ArgoRevision.optional(),
        })
        .optional()
        .catch(undefined),
    })
    .optional(),
});

/** An object does not say in which namespace Argo CD runs. */
async function findApplication(get: Get, { name, namespace }: Reference): Promise<z.infer<typeof Application>> {
  return get(buildPath(ARGO_API, 'applications', namespace ?? 'argocd', name), Application).catch(async (error) => {
    if (namespace || (error as KubernetesError).status !== 404) throw error;
    const path = `/apis/${ARGO_API}/applications?fieldSelector=${encodeURIComponent(`metadata.name=${name}`)}`;
    const [only, other] = (await get(path, z.object({ items: listOf(Application) }))).items;
    if (!only || other) throw error;
    return only;
  });
}

async function readApplication(get: Get, reference: Reference, owned: V1ObjectMeta = {}): Promise<Details> {
  const { spec, status } = await findApplication(get, reference);
  const { resources, history = [], operationState: operation } = status ?? {};
  // A copy of an object keeps the labels of the original.
  if (resources && !resources.some(({ name, namespace }) => name === owned.name && namespace === owned.namespace))
    throw new KubernetesError(`it does not list ${owned.name} among its resources`, null);
  const sources = spec.sources.length > 0 ? spec.sources : spec.source ? [spec.source] : [];
  const git = sources.find(({ chart }) => !chart);
  const getRevision = ({ revision, revisions }: z.infer<typeof ArgoRevision> = {}) =>
    revisions?.[git ? sources.indexOf(git) : 0] ?? revision ?? '';
  const done = history.map((one) => ({
    revision: getRevision(one),
    at: one.deployStartedAt ?? one.deployedAt,
    author: one.initiatedBy?.username,
  }));
  // A sync joins the history only once it has succeeded, and a bad one may never do so.
  const latest = operation &&
    !operation.operation.sync?.dryRun && {
      revision: getRevision(operation.syncResult),
      at: operation.startedAt,
      author: operation.operation.initiatedBy?.username,
      hasFailed: operation.phase === 'Failed' || operation.phase === 'Error',
    };
  const all: Sync[] = latest && latest.revision !== done.at(-1)?.revision ? [...done, latest] : done;
  const syncs = all.filter(({ revision }) => revision);
  const source = git && {
    repositoryUrl: git.repoURL,
    path: git.path ?? '.',
    branch: git.targetRevision,
    syncedRevision: syncs.at(-1)?.revision,
    valueFiles: sources.find(({ helm }) => helm?.valueFiles)?.helm?.valueFiles,
  };
  const { enabled, selfHeal = false } = spec.syncPolicy?.automated ?? {};
  return { source, spec: { sources }, syncs, isSelfHealing: selfHeal && enabled !== false };
}

const FLUX_NAMESPACE = 'flux-system';
const SourceRef = z.object({ kind: z.string(), name: z.string(), namespace: text });
const GitReference = z.object({ branch: text, tag: text, semver: text, name: text, commit: text });
const GitRepository = z.object({ spec: z.object({ url: z.string(), ref: GitReference.optional() }) });
const Kustomization = z.object({
  spec: z.looseObject({ path: text, sourceRef: SourceRef }),
  status: z
    .object({
      lastAppliedRevision: text,
      lastAppliedOriginRevision: text,
      lastAttemptedRevision: text,
      conditions: listOf(z.object({ type: z.string(), status: z.string(), lastTransitionTime: Time })),
    })
    .optional(),
});

/** Flux writes a commit as `main@sha1:HASH`, and wrote it as `main/HASH` before version 2.0. */
const toCommit = (revision: string): string => /(?:sha1:|\/)([\da-f]{40})$/.exec(revision)?.[1] ?? revision;

async function readKustomization(get: Get, { name, namespace = FLUX_NAMESPACE }: Reference): Promise<Details> {
  const path = buildPath('kustomize.toolkit.fluxcd.io/v1', 'kustomizations', namespace, name);
  const { spec, status } = await get(path, Kustomization);
  const { lastAppliedRevision, lastAttemptedRevision = lastAppliedRevision, conditions = [] } = status ?? {};
  // An ExternalArtifact's own revision is a digest of its content.
  const revision = status?.lastAppliedOriginRevision || lastAppliedRevision;
  // A revision that breaks a health check never counts as applied. The condition's time moves with each reconciliation.
  const ready = conditions.find(({ type }) => type === 'Ready');
  const syncs: Sync[] =
    ready && lastAttemptedRevision
      ? [
          {
            revision: toCommit(lastAttemptedRevision),
            at: ready.lastTransitionTime,
            isLatestTime: true,
            hasFailed: ready.status === 'False',
          },
        ]
      : [];
  const own = { ...spec, namespace, syncedRevision: revision && toCommit(revision) };
  if (spec.sourceRef.kind !== 'ExternalArtifact') return { source: await readGitSource(get, own), spec, syncs };
  const origin = await findArtifactOrigin(get, own).catch(() => undefined);
  const source = origin && (await readGitSource(get, origin));
  return { source, spec: source ? { ...spec, path: source.path } : spec, syncs };
}

interface FluxSource extends Pick<ReconcilerSource, 'syncedRevision'> {
  readonly sourceRef: z.infer<typeof SourceRef>;
  readonly namespace: string;
  readonly path?: string;
}

const SOURCE_API = 'source.toolkit.fluxcd.io/v1';
const ExternalArtifact = z.object({ spec: z.object({ sourceRef: SourceRef }) });

/** Follows a folder of an ExternalArtifact back to the source from which an ArtifactGenerator copied it. */
async function findArtifactOrigin(get: Get, from: FluxSource): Promise<FluxSource | undefined> {
  const { name, namespace: where = from.namespace } = from.sourceRef;
  const { spec } = await get(buildPath(SOURCE_API, 'externalartifacts', where, name), ExternalArtifact);
  const { kind, name: maker, namespace = where } = spec.sourceRef;
  if (kind !== 'ArtifactGenerator') return undefined;
  const path = buildPath('source.extensions.fluxcd.io/v1beta1', 'artifactgenerators', namespace, maker);
  const copied = findCopiedFolder(await get(path, ArtifactGenerator), name, from.path ?? '.');
  return copied && { ...copied, namespace, syncedRevision: from.syncedRevision };
}

async function readGitSource(get: Get, from: FluxSource): Promise<ReconcilerSource | undefined> {
  const { sourceRef, namespace, path = '.', syncedRevision } = from;
  if (sourceRef.kind !== 'GitRepository') return undefined;
  const { name, namespace: where = namespace } = sourceRef;
  const found = await get(buildPath(SOURCE_API, 'gitrepositories', where, name), GitRepository).catch(() => undefined);
  if (!found) return undefined;
  const { url, ref = {} } = found.spec;
  // This is Flux's order of precedence.
  const branch = ref.commit || ref.name || ref.semver || (ref.tag ? `refs/tags/${ref.tag}` : ref.branch);
  return { repositoryUrl: withoutCredentials(url), path, branch, syncedRevision };
}

const HelmRelease = z.object({
  metadata: z.object({ labels: z.record(z.string(), z.string()).optional() }),
  spec: z.object({ suspend: z.boolean().optional(), driftDetection: z.object({ mode: text }).optional() }).optional(),
  status: z
    .object({
      history: listOf(z.object({ version: z.number(), chartVersion: z.string(), status: text, lastDeployed: Time })),
    })
    .optional(),
});

async function readHelmRelease(get: Get, { name, namespace = FLUX_NAMESPACE }: Reference): Promise<Details> {
  const path = buildPath('helm.toolkit.fluxcd.io/v2', 'helmreleases', namespace, name);
  const { metadata, spec, status } = await get(path, HelmRelease);
  const syncs = (status?.history ?? [])
    .toSorted((a, b) => a.version - b.version)
    .map((one) => ({
      revision: one.chartVersion,
      at: one.lastDeployed,
      release: one.version,
      hasFailed: one.status === 'failed',
    }));
  const parent = findReconciler(metadata);
  const applied = parent?.kind === 'Kustomization' ? await readKustomization(get, parent).catch(() => null) : null;
  const isSelfHealing = spec?.driftDetection?.mode === 'enabled' && !spec.suspend;
  return { source: applied?.source, spec: applied?.spec, syncs, isSelfHealing };
}
