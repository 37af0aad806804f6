import { diffArrays, structuredPatch } from 'diff';
import { MAX_PATCH_CHARACTERS, type Patch } from '../domain/approval/patch.js';
import type { TextEdit } from '../domain/changes/change.js';
import { failure, type Result, success } from '../domain/result.js';
import { redact } from '../domain/text/redact.js';
import { isInert } from '../drift/compare/hunks.js';
import type { CorrectedField, GitCorrection, ObjectCorrection } from '../subject/object-changes.js';
import { hashText } from '../util/hash-text.js';
import { quote } from '../util/quote.js';
import {
  applyEdits,
  type Deployment,
  findEdits,
  isTemplateOf,
  type LineFix,
  listReferences,
  parseSetting,
  type Rewrite,
  type SourceEdit,
  type SourceFile,
} from './source-edits.js';
import { readObjectSources } from './source-objects.js';
import { type ConfigRepository, type LatestCommit, withLatestCommit } from './source-repository.js';
import { checkRevert, exchangesOnly, findRevert, haveSameEffect, type IsRepair, listWords } from './source-revert.js';
import { findScope } from './source-scope.js';
import { listHiddenValues } from './source-yaml.js';

export interface SourcePatch extends Patch {
  readonly files: readonly string[];
  /** The same for the same repair of the same fault, whichever unrelated commits follow. */
  readonly id: string;
  /** The commit of which the patch is the revert. */
  readonly reverts?: string;
  /** Why the commit that the plan names is not reverted. */
  readonly remark?: string;
}

export interface PatchRequest extends ConfigRepository {
  /** The commit that the plan blames. */
  readonly revertCommit?: string;
}

/** What a search of the latest commit found. */
interface Finding {
  /** The correction of each value at its one source. */
  readonly edits: Result<readonly SourceEdit[]>;
  /** Recognises the revert that is the repair, where there are no such edits. */
  readonly isRepair: IsRepair;
  /** The files in whose history to look for that revert. */
  readonly paths: readonly string[];
}

/** Builds the patch that makes the repository's latest commit produce the file as `edits` leave it. */
export const buildSourcePatch = (edits: readonly TextEdit[], deployment: Deployment, request: PatchRequest) =>
  withLatestCommit(request, async (latest) => {
    const fixes = edits.flatMap(listLineFixes);
    const files = await readCandidates(fixes, deployment, latest);
    // The header of a section that becomes empty can stay.
    const canStay = ({ faulty, healthy }: LineFix) =>
      /^\s*\[.*\]\s*$/.test(faulty ?? '') && healthy === null && fixes.length > 1;
    const found = fixes.map((fix) => ({
      name: `\`${(fix.faulty ?? fix.healthy)?.trim()}\``,
      edits: findEdits(fix, files, deployment),
      isOptional: canStay(fix),
    }));
    const values = edits.map((edit) => ({ name: '', before: edit.old, after: edit.new }));
    const isRepair: IsRepair = (rewrites) => exchangesOnly(rewrites, values);
    return choosePatch(latest, { edits: chooseEdits(found, latest), isRepair, paths: [] }, request);
  });

/** Builds the patch that makes the repository's latest commit produce Kubernetes objects as a plan leaves them. */
export const buildObjectPatch = (corrections: readonly GitCorrection[], environment: string, request: PatchRequest) =>
  withLatestCommit(request, async (latest) => {
    const parts = [];
    for (const { objects, folder, valueFiles } of corrections)
      for (const object of objects) {
        const place = { ...object, environment, folder, valueFiles, words: listSearchWords(object) };
        const scope = await findScope(latest, place);
        parts.push({ object, scope, sources: readObjectSources(object, scope) });
      }
    const found = parts.flatMap(({ object, sources }) =>
      object.fields.flatMap(splitList).map((field) => ({
        name: `${field.path} of ${object.kind} ${object.name}`,
        edits: sources.findEdits(field),
        isOptional: field.isDerived,
      })),
    );
    const values = parts.flatMap(({ object }) => object.fields.map((field) => ({ ...field, name: field.path })));
    const isOwn = parts.map(
      ({ scope, sources }) =>
        (rewrite: Rewrite) =>
          scope.rank(rewrite.file.path) >= 0 && !sources.touchesOthers(rewrite),
    );
    const isRepair: IsRepair = (rewrites) =>
      rewrites.every((rewrite) => isOwn.some((test) => test(rewrite))) && exchangesOnly(rewrites, values);
    // If several environments may be meant, a commit that fits may belong to the wrong one.
    const isAmbiguous = found.some(({ edits }) => edits.length > 1);
    const paths = parts.flatMap(({ scope, sources }) => {
      if (scope.isCertain) return scope.files.map(({ path }) => path);
      return sources.paths.length === 1 ? sources.paths : [];
    });
    return choosePatch(
      latest,
      { edits: chooseEdits(found, latest), isRepair, paths: isAmbiguous ? [] : paths },
      request,
    );
  });

/** Kustomize and Helm put words of their own before and after a name. */
const listSearchWords = ({ name }: ObjectCorrection): readonly string[] => [
  name,
  ...name.split('-').filter((word) => word.length > 2 && !/^(app|config|prod|production|staging|dev)$/.test(word)),
];

/** Two lists of the same length, such as arguments, differ in single items. */
function splitList(field: CorrectedField): readonly CorrectedField[] {
  const { path, before, after } = field;
  if (!Array.isArray(before) || !Array.isArray(after) || before.length !== after.length) return [field];
  return before.flatMap((item, at) =>
    item === after[at] ? [] : { ...field, path: `${path}[${at}]`, before: item, after: after[at] },
  );
}

interface FoundEdits {
  readonly name: string;
  readonly edits: readonly SourceEdit[];
  readonly isOptional?: boolean;
}

function chooseEdits(found: readonly FoundEdits[], { revision, isFetched }: LatestCommit): Finding['edits'] {
  const unclear = found.find(({ edits, isOptional }) => edits.length !== 1 && !isOptional);
  if (unclear?.edits.length === 0)
    return failure(
      `no source of ${unclear.name} was found in commit ${revision}${isFetched ? '' : ', and Medic has not fetched later ones'}`,
    );
  if (unclear) return failure(`${unclear.name} may come from any of ${describePlaces(unclear.edits)}`);
  const chosen = found.flatMap(({ edits }) => (edits.length === 1 ? edits : []));
  const clash = chosen.filter((a) =>
    chosen.some((b) => a.file === b.file && a.start === b.start && a.end > a.start && a.text !== b.text),
  );
  if (clash.length > 0) return failure(`${describePlaces(clash)} would need two values`);
  return chosen.length > 0 ? success(chosen) : failure('the repair changes no setting');
}

const describePlaces = (edits: readonly SourceEdit[]): string =>
  [...new Set(edits.map(({ file, start }) => `${file.path}:${file.text.slice(0, start).split('\n').length}`))]
    .slice(0, 4)
    .join(', ');

/** Prefers the revert of one commit, which also takes back its comments and tells the reviewer what went wrong. */
async function choosePatch(
  latest: LatestCommit,
  { edits, ...finding }: Finding,
  { revertCommit, secrets }: PatchRequest,
): Promise<Result<SourcePatch>> {
  const edited = edits.ok ? applyEdits(edits.value) : [];
  const isRepair: IsRepair = edits.ok ? (rewrites) => haveSameEffect(rewrites, edited) : finding.isRepair;
  const paths = edits.ok ? edited.map(({ file }) => file.path) : finding.paths;
  const named = revertCommit === undefined ? undefined : await checkRevert(latest, revertCommit, isRepair);
  const remark = named?.ok === false ? `commit ${revertCommit} is not reverted, because ${named.why}` : undefined;
  const revert = named?.ok ? named.value : await findRevert(latest, paths, isRepair);
  if (!revert && !edits.ok) return failure(remark ? `${edits.why}; ${remark}` : edits.why);
  const rewrites = revert?.rewrites ?? edited;
  const files = rewrites.map(({ file }) => file.path);
  const hidden = rewrites.flatMap(({ file, text }) => [file, { ...file, text }].flatMap(listHiddenValues));
  const isSafe = (text: string) =>
    redact(text, { known: secrets }).redactions === 0 && !hidden.some((value) => text.includes(value));
  // A secret on a nearby line would be masked in the ticket, and the patch would then not apply.
  const diff = [3, 1]
    .map((context) => rewrites.map((rewrite) => formatDiff(rewrite, context)).join(''))
    .find((text) => text.length <= MAX_PATCH_CHARACTERS && isSafe(text));
  if (diff === undefined) return failure(`a patch of ${files.join(', ')} would show a secret or be too long`);
  const id = await identify(latest, rewrites);
  return success({ revision: latest.revision, diff, files, id, reverts: revert?.commit, remark });
}

/** Includes the commit that last added or removed a changed line, so that the same mistake, made again, is a new fault. */
async function identify(latest: LatestCommit, rewrites: readonly Rewrite[]): Promise<string> {
  const parts = [];
  for (const { file, text } of rewrites) {
    const lines = diffArrays(file.text.split('\n'), text.split('\n'))
      .flatMap(({ added, removed, value }) => (added || removed ? value : []))
      .filter((line) => !isInert(line));
    const search = `git log -1 --format=%H ${quote(`-S${lines[0]}`)} ${latest.revision} -- ${quote(file.path)}`;
    if (lines.length > 0) parts.push([file.path, lines.flatMap(listWords), await latest.run(search)]);
  }
  return hashText(JSON.stringify(parts));
}

/** Pairs each faulty line with the healthy line that has the same key or, failing that, the same position. */
function listLineFixes(edit: TextEdit): readonly LineFix[] {
  const split = (text: string) => text.split('\n').filter((line) => !isInert(line));
  const [now, wanted] = [split(edit.old), split(edit.new)];
  const parts = diffArrays(now, wanted);
  const faulty = parts.flatMap(({ removed, value }) => (removed ? value : []));
  const missing = parts.flatMap(({ added, value }) => (added ? value : []));
  const isPaired = faulty.length === missing.length;
  const fixes = faulty.map((line): LineFix => {
    const same = missing.findIndex((other) => parseSetting(other)?.key === parseSetting(line)?.key);
    return { faulty: line, healthy: same >= 0 || isPaired ? (missing.splice(Math.max(same, 0), 1)[0] ?? null) : null };
  });
  const findAnchor = (line: string) => wanted.slice(0, wanted.indexOf(line)).findLast((one) => now.includes(one));
  const insertions = missing.map((line): LineFix => {
    const after = findAnchor(line);
    const before = wanted.slice(wanted.indexOf(line)).find((one) => now.includes(one));
    return { faulty: null, healthy: line, ...(after === undefined ? { before } : { after }) };
  });
  return [...fixes, ...insertions];
}

/** Reads the files that mention a faulty setting or value, and the templates that are named after the deployed file. */
async function readCandidates(
  fixes: readonly LineFix[],
  { path }: Deployment,
  latest: LatestCommit,
): Promise<readonly SourceFile[]> {
  const keys = fixes.flatMap(({ faulty }) => (faulty === null ? [] : (parseSetting(faulty)?.key ?? faulty.trim())));
  let files = await latest.load((await latest.listPaths()).filter((name) => isTemplateOf(name, path)));
  let words = [...keys, ...keys.map((key) => key.replaceAll('-', '_'))];
  // Each round follows the variables on the lines that the last round found.
  for (let round = 0; round < 4 && words.length > 0; round++) {
    files = await latest.load([...files.map((file) => file.path), ...(await latest.search(words))]);
    const known = words;
    const lines = files
      .flatMap(({ text }) => text.split('\n'))
      .filter((line) => known.some((word) => line.includes(word)));
    words = [...new Set(lines.flatMap(listReferences))].filter((word) => !known.includes(word));
  }
  return files;
}

function formatDiff({ file: { path, text: before }, text }: Rewrite, context: number): string {
  const hunks = structuredPatch(path, path, before, text, '', '', { context }).hunks.flatMap((hunk) => [
    `@@ -${hunk.oldStart},${hunk.oldLines} +${hunk.newStart},${hunk.newLines} @@`,
    ...hunk.lines,
  ]);
  return [`diff --git a/${path} b/${path}`, `--- a/${path}`, `+++ b/${path}`, ...hunks, ''].join('\n');
}
