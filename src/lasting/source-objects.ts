import { posix } from 'node:path';
import { getChild, getField, parseFieldPath } from '../kubernetes/fields.js';
import type { CorrectedField, ObjectCorrection } from '../subject/object-changes.js';
import type { Rewrite, SourceEdit, SourceFile } from './source-edits.js';
import type { Overlay, Scope } from './source-scope.js';
import { editLeaf, isYaml, type Leaf, readDocuments, readInnerDocuments, type YamlDocument } from './source-yaml.js';

/* Finds where a field of a Kubernetes object gets its value: in a manifest, through Kustomize, or in Helm values. */

export interface ObjectSources {
  /** The files that have the object's manifest, or a patch of it. */
  readonly paths: readonly string[];
  /** Lists the best places to correct a field. More than one means that the repository does not show which is used. */
  findEdits(field: CorrectedField): readonly SourceEdit[];
  /** Checks whether a rewrite changes the manifest of another object. */
  touchesOthers(rewrite: Rewrite): boolean;
}

export function readObjectSources(object: ObjectCorrection, scope: Scope): ObjectSources {
  const names = listNames(object.name, scope.overlays);
  const isOwn = (data: unknown) =>
    getChild(data, 'kind') === object.kind &&
    names.includes(String(getField(data, 'metadata.name'))) &&
    (scope.overlays.length > 0 || (getField(data, 'metadata.namespace') ?? object.namespace) === object.namespace);
  const documents = scope.files.filter(isPlainYaml).flatMap((file) => readDocuments(file));
  const patches = scope.overlays.flatMap((overlay) => listPatches(overlay, documents));
  const isTarget = ({ kind = object.kind, name = object.name }) => kind === object.kind && names.includes(name);
  const own = [
    ...documents.filter((one) => patches.every(({ document }) => document !== one) && isOwn(one.data)),
    ...patches.flatMap(({ document, target }) => ((target ? isTarget(target) : isOwn(document.data)) ? document : [])),
  ];
  const fields = own.flatMap((one) => (Array.isArray(one.data) ? readOperations(one, object) : one.leaves));
  const values = own.length > 0 ? [] : documents.flatMap(listValues);
  return {
    paths: [...new Set(own.map(({ file }) => file.path))],
    findEdits(field) {
      const keys = (parseFieldPath(field.path) ?? []).join('\n');
      const edits = [
        ...replace(fields, field, (leaf) => leaf.keys.join('\n') === keys),
        ...scope.overlays.flatMap((overlay) => editOverlay(overlay, field, { ...object, names, files: scope.files })),
        ...editValues(values, field, object),
      ];
      const best = Math.max(0, ...edits.map(({ file }) => scope.rank(file.path)));
      return edits.filter(({ file }) => scope.rank(file.path) === best);
    },
    touchesOthers({ file, text }) {
      const listOthers = (one: SourceFile) =>
        readDocuments(one).flatMap(({ data }) => (isManifest(data) && !isOwn(data) ? JSON.stringify(data) : []));
      return isPlainYaml(file) && listOthers(file).join() !== listOthers({ ...file, text }).join();
    },
  };
}

/** A chart's template may parse, but its names and values are not those of any object. */
const isPlainYaml = ({ path, text }: SourceFile): boolean =>
  isYaml(path) && !(path.includes('templates/') && text.includes('{{'));

/** These kinds only say how other objects are built. */
const WRAPPERS = /^(Kustomization|Component|HelmRelease|Application)$/;

const isManifest = (data: unknown): boolean => !WRAPPERS.test(String(getChild(data, 'kind') ?? 'Kustomization'));

/** Lists the names that an object has before the overlays have added their prefixes and suffixes. */
function listNames(name: string, overlays: readonly Overlay[]): readonly string[] {
  const names = new Set([name]);
  for (const one of names)
    for (const { namePrefix = '', nameSuffix = '' } of overlays)
      if (one.startsWith(namePrefix) && one.endsWith(nameSuffix))
        names.add(one.slice(namePrefix.length, one.length - nameSuffix.length));
  return [...names];
}

function listPatches(overlay: Overlay, documents: readonly YamlDocument[]) {
  return (['patches', 'patchesJson6902'] as const).flatMap((list) =>
    overlay[list].flatMap(({ path, target }, at) => {
      const found = path
        ? documents.filter(({ file }) => file.path === overlay.resolve(path))
        : findLeaves(overlay, list, `${at}`, 'patch').flatMap(readInnerDocuments);
      return found.map((document) => ({ document, target }));
    }),
  );
}

const findLeaves = ({ document }: Overlay, ...start: readonly string[]): readonly Leaf[] =>
  document.leaves.filter(({ keys }) => start.every((key, at) => keys[at] === key));

/** Gives the values of a JSON patch the keys of the fields that they set. */
function readOperations({ data, leaves }: YamlDocument, { current }: ObjectCorrection): readonly Leaf[] {
  return leaves.flatMap((leaf) => {
    const [index = '', part, ...rest] = leaf.keys;
    const operation = (data as readonly unknown[])[Number(index)];
    if (part !== 'value' || getChild(operation, 'op') === 'test') return [];
    let parent = current;
    const keys = String(getChild(operation, 'path'))
      .split('/')
      .slice(1)
      .map((escaped) => {
        const key = escaped.replaceAll('~1', '/').replaceAll('~0', '~');
        const isItem = Array.isArray(parent);
        parent = key === '-' ? getChild(operation, 'value') : getChild(parent, key);
        return isItem ? String(getChild(parent, 'mountPath') ?? getChild(parent, 'name') ?? key) : key;
      });
    return { ...leaf, keys: [...keys, ...rest] };
  });
}

type Values = Pick<CorrectedField, 'path' | 'before' | 'after'>;

const isPlain = (value: unknown): boolean => value !== undefined && typeof value !== 'object';

function replace(leaves: readonly Leaf[], field: Values, isPlace: (leaf: Leaf) => boolean): readonly SourceEdit[] {
  const { path, before, after } = field;
  if (!isPlain(before) || !isPlain(after)) return [];
  const read = (text: string) => (/\b(limits|requests)\b/.test(path) ? toAmount(text) : text.trimEnd());
  return leaves
    .filter((leaf) => isPlace(leaf) && read(leaf.value) === read(String(before)))
    .map((leaf) => editLeaf(leaf, after));
}

/** The API server writes `0.5` as `500m`, and `1024Mi` as `1Gi`. */
function toAmount(quantity: string): number | string {
  const [, number, unit = '', binary] = /^([\d.]+)([mkKMGT]?)(i?)$/.exec(quantity) ?? [];
  if (number === undefined) return quantity;
  const power = unit === 'm' ? -1 : ['', 'K', 'M', 'G', 'T'].indexOf(unit.toUpperCase());
  return Math.round(1_000 * Number(number) * (binary ? 1_024 : 1_000) ** power);
}

/** Returns the one part in which two images differ, if they differ in only one. */
function compareImages({ path, before, after }: Values) {
  const split = (image: unknown) => /^(.+?)(?::([\w.-]+))?(?:@(.+))?$/.exec(String(image))?.slice(1) ?? [];
  const [from, to] = [split(before), split(after)];
  const [only, other] = (['name', 'tag', 'digest'] as const).flatMap((part, at) =>
    from[at] === to[at] ? [] : { part, name: from[0] ?? '', values: { path, before: from[at], after: to[at] } },
  );
  return path.endsWith('.image') && !other ? only : undefined;
}

const KUSTOMIZE_IMAGE_KEYS = { name: 'newName', tag: 'newTag', digest: 'digest' };

interface NamedObject extends ObjectCorrection {
  readonly names: readonly string[];
  readonly files: readonly SourceFile[];
}

function editOverlay(overlay: Overlay, field: Values, object: NamedObject): readonly SourceEdit[] {
  const image = compareImages(field);
  if (image)
    return overlay.images
      .filter(({ name, newName = name }) => newName === image.name)
      .flatMap(({ name }) => findLeaves(overlay, 'images', name, KUSTOMIZE_IMAGE_KEYS[image.part]))
      .flatMap((leaf) => replace([leaf], image.values, () => true));
  if (field.path === 'spec.replicas')
    return object.names.flatMap((name) => replace(findLeaves(overlay, 'replicas', name, 'count'), field, () => true));
  const [section, key] = parseFieldPath(field.path) ?? [];
  const { before, after } = field;
  if (object.kind !== 'ConfigMap' || section !== 'data' || typeof before !== 'string' || typeof after !== 'string')
    return [];
  const findFile = (path: string) => object.files.filter((file) => file.path === overlay.resolve(path));
  const assign = (quote: string) => ({
    path: '',
    before: `${key}=${quote}${before}${quote}`,
    after: `${key}=${quote}${after}${quote}`,
  });
  return overlay.configMapGenerator
    .filter(({ name }) => object.names.includes(name))
    .flatMap(({ name, files, envs }) => [
      ...['', '"', "'"].flatMap((quote) =>
        editLiterals(findLeaves(overlay, 'configMapGenerator', name, 'literals'), assign(quote)),
      ),
      ...files
        .filter((entry) => (entry.includes('=') ? entry.split('=')[0] : posix.basename(entry)) === key)
        .flatMap((entry) => findFile(entry.replace(/^.*=/, '')))
        .flatMap((file) => (file.text === before ? { file, start: 0, end: before.length, text: after } : [])),
      ...envs.flatMap(findFile).flatMap((file) => editLine(file, assign(''))),
    ]);
}

interface Assignment {
  readonly before: string;
  readonly after: string;
}

/** A literal such as `KEY=value` stays without quotes wherever YAML allows that. */
const editLiterals = (leaves: readonly Leaf[], { before, after }: Assignment): readonly SourceEdit[] =>
  leaves
    .filter(({ value }) => value === before)
    .map((leaf) =>
      leaf.file.text.startsWith(before, leaf.start) && /^[\w.-]+=["']?[\w./:@=-]*[\w/]["']?$/.test(after)
        ? { file: leaf.file, start: leaf.start, end: leaf.end, text: after }
        : editLeaf(leaf, after),
    );

const editLine = (file: SourceFile, { before, after }: Assignment): readonly SourceEdit[] =>
  [...file.text.matchAll(/^.+$/gm)].flatMap(({ 0: line, index: start }) =>
    line === before && !after.includes('\n') ? { file, start, end: start + line.length, text: after } : [],
  );

/** Helm values are in a file of their own, or inside the resource that installs the chart. */
function listValues({ data, leaves }: YamlDocument): readonly Leaf[] {
  if (isManifest(data)) return [];
  if (getChild(data, 'kind') === undefined) return leaves;
  const inside = leaves.filter(({ keys }) => keys.some((key) => /^(values|parameters$)/.test(key)));
  const texts = inside.filter(({ keys }) => keys.at(-1) === 'values');
  return [...inside, ...texts.flatMap(readInnerDocuments).flatMap((inner) => inner.leaves)];
}

const simplify = (key: string): string => key.toLowerCase().replace(/[^a-z\d]/g, '');

/** No template is read, so a value counts only if it is the faulty one and its key is named like the field. */
function editValues(leaves: readonly Leaf[], field: Values, { name }: ObjectCorrection): readonly SourceEdit[] {
  const getEnd = (keys: readonly string[]) => simplify(keys.filter((key) => !/^(value|\d+)$/.test(key)).join(''));
  const keys = (parseFieldPath(field.path) ?? []).filter((key) => !/^(value|\d+)$/.test(key));
  // A key such as `memory` or `port` needs its parent to mean anything.
  const isNamed = keys.at(-2) === 'env' || keys.length <= 2 || /^(image|args|command)$/.test(keys.at(-1) ?? '');
  const endings =
    field.path === 'spec.replicas' ? ['replicas', 'replicacount'] : [getEnd(keys.slice(isNamed ? -1 : -2))];
  const image = compareImages(field);
  const search = (among: readonly Leaf[]) => [
    ...replace(among, field, (leaf) => endings.some((ending) => getEnd(leaf.keys).endsWith(ending))),
    ...(image ? replace(among, image.values, (leaf) => HELM_IMAGE_KEYS[image.part].test(getEnd(leaf.keys))) : []),
  ];
  // A chart with several workloads has a section for each.
  const inSection = search(leaves.filter((leaf) => leaf.keys.some((key) => `-${name}`.endsWith(`-${key}`))));
  return inSection.length > 0 ? inSection : search(leaves);
}

const HELM_IMAGE_KEYS = { name: /image(repository|name)?$/, tag: /imagetag$/, digest: /imagedigest$/ };
