import { posix } from 'node:path';
import * as z from 'zod';
import type { SourceFile } from './source-edits.js';
import type { LatestCommit } from './source-repository.js';
import { isYaml, readDocuments, type YamlDocument } from './source-yaml.js';

/* Finds the files of a repository from which a Kubernetes object may be built. Nothing is rendered. */

const text = z.string().optional().catch(undefined);
const listOf = <T>(item: z.ZodType<T>) => z.array(item).catch([]);
const texts = listOf(z.string());
const Patches = listOf(z.object({ path: text, target: z.object({ kind: text, name: text }).optional() }));

const Kustomization = z.object({
  namespace: text,
  namePrefix: text,
  nameSuffix: text,
  resources: texts,
  bases: texts,
  components: texts,
  patchesStrategicMerge: texts,
  patches: Patches,
  patchesJson6902: Patches,
  images: listOf(z.object({ name: z.string(), newName: text })),
  configMapGenerator: listOf(z.object({ name: z.string(), files: texts, envs: texts })),
  helmCharts: listOf(z.object({ valuesFile: text })),
});

export interface Overlay extends z.infer<typeof Kustomization> {
  readonly document: YamlDocument;
  /** Turns a path that it gives into one from the repository's root. */
  resolve(path: string): string;
}

export interface ObjectPlace {
  readonly namespace: string;
  readonly environment: string;
  /** Words that the object's files are likely to contain, or to be named after. */
  readonly words: readonly string[];
  /** The reconciler's folder and Helm values files, if its own resource could be read. */
  readonly folder?: string;
  readonly valueFiles?: readonly string[];
}

export interface Scope {
  readonly files: readonly SourceFile[];
  readonly overlays: readonly Overlay[];
  /** True if the reconciler or a single overlay says which files are in use. */
  readonly isCertain: boolean;
  /** A file overrides those of a lower rank. One with a negative rank is not in use. */
  rank(path: string): number;
}

const KUSTOMIZATIONS = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
const isKustomization = (path: string): boolean => KUSTOMIZATIONS.includes(posix.basename(path));
const TOP_RANK = 1_000;

export async function findScope(latest: LatestCommit, place: ObjectPlace): Promise<Scope> {
  const folder = place.folder === undefined ? undefined : posix.join(place.folder.replace(/^\//, ''), '.');
  const roots = await findRoots(latest, { ...place, folder });
  const built = await Promise.all(roots.map((root) => followOverlay(latest, root)));
  // A base is built as a part of its overlay.
  const tops = built.filter((_, at) => built.every((other, i) => i === at || !other.has(roots[at] ?? '')));
  const used = await latest.load(tops.flatMap((depths) => [...depths.keys()]));
  const isBuilt = folder !== undefined || used.some((file) => place.words.some((word) => file.text.includes(word)));
  if (tops.length === 0 || !isBuilt) return findLooseScope(latest, { ...place, folder });
  const [only] = tops.length === 1 ? tops : [];
  return {
    files: used,
    overlays: used.flatMap(readOverlay),
    isCertain: only !== undefined,
    rank: (path) => (tops.some((depths) => depths.has(path)) ? TOP_RANK - (only?.get(path) ?? 0) : -1),
  };
}

async function findRoots(latest: LatestCommit, place: ObjectPlace): Promise<readonly string[]> {
  const all = (await latest.listPaths()).filter(isKustomization);
  if (place.folder !== undefined) return all.filter((path) => posix.dirname(path) === place.folder);
  if (all.length === 0) return [];
  const mentioning = (await latest.search([place.namespace])).filter(isKustomization);
  const named = all.filter((path) => rankByName(path, place) > 0);
  const overlays = (await latest.load([...mentioning, ...named])).flatMap(readOverlay);
  return overlays.flatMap(({ namespace, document: { file } }) => {
    const rank = rankByName(file.path, place);
    return (namespace === undefined ? rank > 0 : namespace === place.namespace && rank >= 0) ? file.path : [];
  });
}

function readOverlay(file: SourceFile): readonly Overlay[] {
  const [document] = isKustomization(file.path) ? readDocuments(file) : [];
  const settings = Kustomization.safeParse(document?.data).data;
  const resolve = (path: string) => posix.join(posix.dirname(file.path), path, '.');
  return document && settings ? [{ ...settings, document, resolve }] : [];
}

/** Maps each file that an overlay is built from to its distance from that overlay. */
async function followOverlay(latest: LatestCommit, root: string): Promise<ReadonlyMap<string, number>> {
  const paths = new Set(await latest.listPaths());
  const depths = new Map<string, number>();
  const find = (path: string) =>
    [path, ...KUSTOMIZATIONS.map((name) => posix.join(path, name))].filter((one) => paths.has(one) && !depths.has(one));
  for (let [level, depth] = [[root], 0]; level.length > 0; depth += 2) {
    for (const path of level) depths.set(path, depth);
    const overlays = (await latest.load(level.filter(isKustomization))).flatMap(readOverlay);
    for (const path of overlays.flatMap((one) => listInputs(one).map(one.resolve).flatMap(find)))
      depths.set(path, depth + 1);
    level = overlays.flatMap((one) =>
      [...one.resources, ...one.bases, ...one.components].map(one.resolve).flatMap(find),
    );
  }
  return depths;
}

const listInputs = (overlay: Overlay): readonly string[] => [
  ...overlay.patchesStrategicMerge,
  ...[...overlay.patches, ...overlay.patchesJson6902].flatMap(({ path }) => path ?? []),
  ...overlay.configMapGenerator.flatMap(({ files, envs }) => [...files.map((one) => one.replace(/^.*=/, '')), ...envs]),
  ...overlay.helmCharts.flatMap(({ valuesFile }) => valuesFile ?? []),
];

/** Covers plain manifests, Helm charts, and overlays that nothing ties to the object's namespace. */
async function findLooseScope(latest: LatestCommit, place: ObjectPlace): Promise<Scope> {
  const { folder, valueFiles = [], words } = place;
  // Argo CD writes `$NAME/PATH` for a file that is not relative to the chart.
  const values = valueFiles.map((path) =>
    /^[$/]/.test(path) ? path.replace(/^[^/]*\//, '') : posix.join(folder ?? '', path),
  );
  const isValues = (path: string) => /values/.test(path);
  const rank = (path: string) => {
    if (values.includes(path)) return TOP_RANK + values.indexOf(path);
    if (folder === undefined) return rankByName(path, place);
    const isUnused = values.length > 0 && /^values.+\./.test(posix.basename(path));
    return (folder === '.' || path.startsWith(`${folder}/`)) && !isUnused ? rankByName(path, place, 0) : -1;
  };
  const named = (await latest.listPaths()).filter(
    (path) => values.includes(path) || (folder ? isValues(path) : words.some((word) => hasWord(path, word))),
  );
  const paths = [...(await latest.search(words)), ...named].filter((path) => isYaml(path) && rank(path) >= 0);
  const found = await latest.load(paths);
  const overlays = found.flatMap(readOverlay);
  const foreign = overlays.filter(({ namespace }) => namespace !== undefined && namespace !== place.namespace);
  const isForeign = (path: string) => foreign.some(({ resolve }) => path.startsWith(`${resolve('.')}/`));
  const existing = await latest.listPaths();
  const inputs = overlays.flatMap((one) => listInputs(one).map(one.resolve)).filter((path) => existing.includes(path));
  return {
    files: (await latest.load([...paths, ...inputs])).filter(({ path }) => !isForeign(path)),
    overlays: overlays.filter((one) => !foreign.includes(one)),
    isCertain: folder !== undefined,
    rank: (path) => (isForeign(path) ? -1 : rank(path)),
  };
}

const hasWord = (path: string, word: string): boolean =>
  `-${path.replace(/[/._]/g, '-')}-`.includes(`-${word.replace(/[._]/g, '-')}-`);

const STAGES = [['prod', 'production'], ['staging', 'stage'], ['dev', 'development'], ['test'], ['qa']];

/** Prefers a path that names the object's environment or namespace, and rules out one that names another stage. */
function rankByName(path: string, { environment, namespace }: ObjectPlace, ofOtherStage = -1): number {
  const findStage = (name: string) => STAGES.find((words) => words.some((word) => hasWord(name, word)));
  const [own, named] = [findStage(namespace) ?? findStage(environment), findStage(path)];
  if (own && named) return own === named ? 1 : ofOtherStage;
  return hasWord(path, environment) ? 1 : 0;
}
