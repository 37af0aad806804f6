import { stringify } from 'yaml';
import { getChild, getField } from '../../kubernetes/fields.js';
import type { GitCorrection, ObjectCorrection } from '../../subject/object-changes.js';
import { type Checkout, isWithin, joinPath, type LatestCommit, type Tree } from '../source-repository.js';
import { getText, listItems, readDocuments, select, YAML_FILES, type YamlDocument } from '../source-yaml.js';
import { explainUnfollowed } from './followed.js';
import type { Entry } from './inputs.js';
import { isTemplate } from './kustomize.js';
import { listReleaseNames } from './names.js';

/* Finds what an object's reconciler deploys, from its resource in the cluster and in the repository. */

export interface Target extends Pick<GitCorrection, 'folder' | 'valueFiles' | 'reconciler'> {
  readonly object: ObjectCorrection;
  readonly environment: string;
  readonly checkout: Checkout;
}

interface Entries {
  readonly entries: readonly Entry[];
  /** Why the checkout is not what the reconciler, or one of its sources, deploys from. */
  readonly unfollowed?: string;
}

export async function findEntries(latest: LatestCommit, target: Target): Promise<Entries> {
  const live = readLiveSources(target);
  const resources = await findResources(latest, target, live);
  const written = resources.flatMap((resource) =>
    listSources(resource).map((source, at) => ({
      written: source,
      name: getText(resource.data, 'metadata.name'),
      reread: (tree: Tree) => rereadSource(tree, resource, at),
    })),
  );
  const sources: readonly Entry[] =
    live.length === 0
      ? written
      : live.flatMap((source): readonly Entry[] => {
          const same = written.filter((one) => identify(one.written) === identify(source));
          return same.length > 0
            ? same.map((one) => ({ ...one, live: source }))
            : [{ live: source, name: target.reconciler?.name }];
        });
  const checked = [];
  for (const entry of sources) {
    const data = (entry.live ?? entry.written)?.data;
    checked.push({ entry, data, why: await checkSource(latest, target, data) });
  }
  const foreignReferences = checked.flatMap(({ data, why }) => (why ? `$${getText(data, 'ref')}` : []));
  const entries = checked.flatMap(({ entry, data, why }) => {
    const isChart = getChild(data, 'chart') ?? getChild(data, 'helm');
    // A source that has only a `ref` lends its files to the others, and deploys nothing.
    if (!isChart && (why || (getText(data, 'ref') && !getText(data, 'path')))) return [];
    const folder = why || getText(data, 'chart') ? undefined : getFolder(data);
    return { ...entry, folder, foreignReferences };
  });
  const why = checked.find((one) => one.why)?.why;
  const { kind = 'Application', name = written[0]?.name } = target.reconciler ?? {};
  return { entries, unfollowed: why ? `${kind} ${name} ${why}` : undefined };
}

const getFolder = (source: unknown): string => joinPath(getText(source, 'path') ?? '');

const identify = ({ data }: YamlDocument): string =>
  JSON.stringify([getFolder(data), getChild(data, 'ref'), getField(data, 'helm.valueFiles') ?? []]);

function readLiveSources({ reconciler, folder, valueFiles }: Target): readonly YamlDocument[] {
  // The path of a Flux Kustomization is one in this repository only if its source leads to a GitRepository.
  const spec = folder === undefined && reconciler?.kind !== 'Application' ? undefined : reconciler?.spec;
  if (!spec && folder === undefined) return [];
  const text = stringify(
    { spec: spec ?? { path: folder, helm: valueFiles && { valueFiles } } },
    { blockQuote: 'literal' },
  );
  return readDocuments({ path: '', text }).flatMap(listSources);
}

export function listSources(resource: YamlDocument): readonly YamlDocument[] {
  const several = listItems(resource, 'spec', 'sources');
  return several.length > 0
    ? several
    : [select(resource, 'spec', 'source'), select(resource, 'spec')].filter(({ data }) => data).slice(0, 1);
}

async function rereadSource(tree: Tree, resource: YamlDocument, at: number): Promise<YamlDocument | undefined> {
  const getId = ({ data }: YamlDocument) =>
    ['kind', 'metadata.name', 'metadata.namespace'].map((path) => getText(data, path)).join();
  const same = (await tree.load([resource.file.path]))
    .flatMap(readDocuments)
    .find((one) => getId(one) === getId(resource));
  return same && listSources(same)[at];
}

/** Lists the Applications and Flux Kustomizations, anywhere in the repository, whose files have one of the words. */
export async function searchResources(
  latest: LatestCommit,
  words: readonly string[],
): Promise<readonly YamlDocument[]> {
  const within = YAML_FILES;
  const all = await latest.search(['repoURL', 'sourceRef'], { within });
  const mentioning = new Set(all.length > 0 ? await latest.search(words, { within }) : []);
  return (await latest.load(all.filter((path) => mentioning.has(path))))
    .flatMap((file) => (isTemplate(file) ? [] : readDocuments(file)))
    .filter(({ data }) => /^(Application|Kustomization)$/.test(getText(data, 'kind') ?? ''));
}

async function findResources(latest: LatestCommit, { reconciler, object }: Target, live: readonly YamlDocument[]) {
  // A HelmRelease's workload does not name the Kustomization above it.
  const own = reconciler?.kind === 'HelmRelease' ? undefined : reconciler;
  const names = own ? [own.name] : listReleaseNames(object);
  const found = (await searchResources(latest, [...names, ...live.map(({ data }) => getFolder(data))])).filter(
    ({ data }) =>
      own
        ? getText(data, 'kind') === own.kind
        : (getText(data, 'spec.destination.namespace') ?? object.namespace) === object.namespace,
  );
  const named = names
    .map((name) => found.filter(({ data }) => getText(data, 'metadata.name') === name))
    .find((some) => some.length > 0);
  if (live.length > 0) return own ? (named ?? []) : (named ?? found);
  const isUsable = ({ data }: YamlDocument) =>
    getText(data, 'kind') === 'Application' ||
    (getText(data, 'spec.sourceRef.kind') === 'GitRepository' &&
      latest.paths.some((path) => isWithin(path, getFolder(getChild(data, 'spec')))));
  return (named ?? []).filter(isUsable);
}

async function checkSource(
  latest: LatestCommit,
  { reconciler, checkout }: Target,
  data: unknown,
): Promise<string | null> {
  if (getText(data, 'chart')) return null;
  const synced = reconciler?.source;
  const repositoryUrl = getText(data, 'repoURL');
  if (repositoryUrl === undefined) return synced ? explainUnfollowed(latest, checkout, synced) : null;
  const syncedRevision = repositoryUrl === synced?.repositoryUrl ? synced.syncedRevision : undefined;
  return explainUnfollowed(latest, checkout, {
    repositoryUrl,
    branch: getText(data, 'targetRevision'),
    syncedRevision,
  });
}
