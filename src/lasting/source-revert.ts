import { applyPatch, diffArrays, structuredPatch } from 'diff';
import { failure, type Result, success } from '../domain/result.js';
import { isInert } from '../drift/compare/hunks.js';
import { quote } from '../util/quote.js';
import type { Rewrite } from './source-edits.js';
import type { LatestCommit } from './source-repository.js';

export interface Revert {
  readonly commit: string;
  readonly rewrites: readonly Rewrite[];
}

/** Checks whether these rewrites correct the faulty values, and change nothing else. */
export type IsRepair = (rewrites: readonly Rewrite[]) => boolean;

const MAX_COMMITS = 10;
const MAX_CHANGED_FILES = 10;

/** Finds the one recent commit to these files whose revert is the repair. */
export async function findRevert(
  latest: LatestCommit,
  paths: readonly string[],
  isRepair: IsRepair,
): Promise<Revert | null> {
  if (paths.length === 0) return null;
  const log = await latest.run(
    `git rev-list --first-parent --min-parents=1 -n ${MAX_COMMITS} ${latest.revision} -- ${paths.map(quote).join(' ')}`,
  );
  const found: Revert[] = [];
  for (const commit of log.split('\n').filter(Boolean)) {
    const revert = await buildRevert(latest, commit, paths);
    if (revert.ok && isRepair(revert.value.rewrites)) found.push(revert.value);
  }
  // A value that broke twice has two such commits, with the same result. The later one is to blame.
  const [first] = found;
  return first && found.every(({ rewrites }) => haveSameEffect(rewrites, first.rewrites)) ? first : null;
}

/** Builds the revert of a commit that a plan names, or says why that is not the repair. */
export async function checkRevert(latest: LatestCommit, name: string, isRepair: IsRepair): Promise<Result<Revert>> {
  const commit = await latest.run(
    `c=$(git rev-parse --verify --quiet --end-of-options ${quote(`${name}^{commit}`)}) && git merge-base --is-ancestor "$c" ${latest.revision} && git rev-list -1 --min-parents=1 "$c" || :`,
  );
  if (!commit.startsWith(name)) return failure(`it is not a change in the history of ${latest.revision}`);
  const revert = await buildRevert(latest, commit.trim(), await latest.listPaths());
  return !revert.ok || isRepair(revert.value.rewrites)
    ? revert
    : failure('it did not set the faulty value, or it changed something else too');
}

async function buildRevert(latest: LatestCommit, commit: string, allowed: readonly string[]): Promise<Result<Revert>> {
  const status = await latest.run(`git diff --name-status -z --no-renames ${commit}^ ${commit}`);
  const changes = [...status.matchAll(/(\w)\0([^\0]+)\0/g)].map(([, how, path = '']) => ({ how, path }));
  if (changes.length > MAX_CHANGED_FILES || changes.some(({ how, path }) => how !== 'M' || !allowed.includes(path)))
    return failure('it added, deleted or changed other files too');
  const files = await latest.load(changes.map(({ path }) => path));
  const blobs = await latest.readBlobs(files.flatMap(({ path }) => [`${commit}:${path}`, `${commit}^:${path}`]));
  const rewrites: Rewrite[] = [];
  for (const [at, file] of files.entries()) {
    // As in Git's own merge, a later change to a neighbouring line is a conflict.
    const undo = structuredPatch('', '', blobs[2 * at] ?? '', blobs[2 * at + 1] ?? '', '', '', { context: 1 });
    const text = applyPatch(file.text, undo);
    if (text === false) return failure(`it conflicts with a later change to ${file.path}`);
    if (text !== file.text) rewrites.push({ file, text });
  }
  return success({ commit: commit.slice(0, 12), rewrites });
}

const listSettingLines = (text: string): string[] => text.split('\n').filter((line) => !isInert(line));

/** Compares two ways to change the files. Comments, blank lines and quotes do not count. */
export function haveSameEffect(a: readonly Rewrite[], b: readonly Rewrite[]): boolean {
  const read = (text: string) => listSettingLines(text.replace(/ +# .*|["']/g, '')).join('\n');
  return [...a, ...b].every(({ file }) => {
    const [left, right] = [a, b].map((side) => read(side.find((one) => one.file === file)?.text ?? file.text));
    return left === right;
  });
}

/** A value as it is, and as it should be. `undefined` means that it is not set. */
export interface ValueFix {
  /** The path of its field, whose words may appear on the changed lines. */
  readonly name: string;
  readonly before: unknown;
  readonly after: unknown;
  /** Set if the rewrites need not change it. */
  readonly isDerived?: boolean;
}

export const listWords = (text: string): readonly string[] => text.match(/\w+(?:[.-]\w+)*/g) ?? [];

const toText = (value: unknown): string =>
  typeof value === 'object' && value !== null ? Object.entries(value).flat().map(toText).join('\n') : `${value ?? ''}`;

function listChangedWords(before: string, after: string) {
  const parts = diffArrays(listSettingLines(before), listSettingLines(after));
  const read = (side: 'removed' | 'added') =>
    parts.flatMap((part) => (part[side] ? part.value.flatMap(listWords) : []));
  return { removed: read('removed'), added: read('added') };
}

const without = (words: readonly string[], others: readonly string[]) => words.filter((one) => !others.includes(one));

/**
 * Checks that the rewrites exchange the words of the faulty values for those of the wanted ones, and no other words. It
 * needs no knowledge of the files' format, so it also works for a field that was added or removed, and in a template.
 */
export function exchangesOnly(rewrites: readonly Rewrite[], fixes: readonly ValueFix[]): boolean {
  const changes = rewrites.map(({ file, text }) => listChangedWords(file.text, text));
  const [removed, added] = [changes.flatMap((one) => one.removed), changes.flatMap((one) => one.added)];
  const wanted = fixes.map((fix) => ({ ...fix, ...listChangedWords(toText(fix.before), toText(fix.after)) }));
  const names = fixes.flatMap(({ name }) => name.split(/[.[\]]/).concat(listWords(name)));
  const isExplained = (side: 'removed' | 'added', other: 'removed' | 'added') =>
    changes.every(
      (change) =>
        without(change[side], [...change[other], ...names, 'name', ...wanted.flatMap((one) => one[side])]).length === 0,
    );
  const isCovered = (fix: (typeof wanted)[number]) => {
    const [gone, come] = [without(fix.removed, fix.added), without(fix.added, fix.removed)];
    // The API server adds defaults to a new field, which are in no file.
    if (fix.before === undefined) return without(come, added).length < come.length;
    if (fix.after === undefined) return without(gone, removed).length < gone.length;
    return gone.length + come.length > 0 && without(gone, removed).length + without(come, added).length === 0;
  };
  return (
    changes.every((one) => without(one.removed, one.added).length + without(one.added, one.removed).length > 0) &&
    isExplained('removed', 'added') &&
    isExplained('added', 'removed') &&
    wanted.every((fix) => fix.isDerived || isCovered(fix))
  );
}
