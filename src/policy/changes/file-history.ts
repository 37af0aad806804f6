import type { Change } from '../../domain/changes/change.js';
import { type ChangeSite, isPathChange } from '../../domain/changes/prepared.js';
import { isWithin } from '../classifiers/paths.js';

export interface PlacedChange {
  readonly change: Change;
  readonly site: ChangeSite;
}

/**
 * What a path holds, as its host reports it. A `script` starts with `#!`, an `executable` only has execute permission,
 * and `text` is any other text file. `programs` is a folder that contains a script or an executable.
 */
export type ContentKind = (typeof CONTENT_KINDS)[number];
export const CONTENT_KINDS = ['script', 'executable', 'text', 'programs'] as const;

export const allowsExecution = (mode: string): boolean => (Number.parseInt(mode, 8) & 0o111) !== 0;

export function getCreatedContent({ content, mode }: Extract<Change, { kind: 'create-file' }>): ContentKind {
  if (content.startsWith('#!')) return 'script';
  return allowsExecution(mode) ? 'executable' : 'text';
}

export const listPaths = ({ change, site }: PlacedChange): readonly string[] =>
  isPathChange(change) ? [change.path, site.realPath ?? change.path, ...(site.aliases ?? [])] : [];

/** Maps a path at or below one of `from` to the same place below `to`. Returns `undefined` for other paths. */
function translate(path: string, from: readonly (string | undefined)[], to: string | undefined): string | undefined {
  const prefix = from.find((one) => one !== undefined && isWithin(path, one));
  return prefix === undefined || to === undefined ? undefined : to + path.slice(prefix.length);
}

/** What the earlier steps of a plan do to the file that a later step finds at its path. */
export interface FileOrigin {
  /** Where the file is now, if the steps move it. */
  readonly movedFrom?: string;
  /** The step that creates the file, mounts it or takes it away. What the host has there now is then another file. */
  readonly replacedBy?: Change;
  /** True if the steps replace or edit the file, which gives it a new inode. */
  readonly isWritten: boolean;
  readonly isMadeExecutable: boolean;
  readonly isRestored?: true;
}

const REPLACING_KINDS: readonly Change['kind'][] = ['create-file', 'create-directory', 'move', 'set-symlink'];

/** Follows a file backwards through the steps that have yet to run. */
export function traceFile(realPath: string | undefined, earlier: readonly PlacedChange[]): FileOrigin {
  let origin: FileOrigin = { isWritten: false, isMadeExecutable: false };
  if (realPath === undefined) return origin;
  for (const step of earlier.toReversed()) {
    const { change, site } = step;
    const path = origin.movedFrom ?? realPath;
    const paths = listPaths(step);
    const movedFrom =
      change.kind === 'move' ? translate(path, [site.realTo, ...(site.toAliases ?? [])], site.realPath) : undefined;
    const replaces = change.kind === 'mount' ? change.operation !== 'remount' : REPLACING_KINDS.includes(change.kind);
    if (movedFrom !== undefined) origin = { ...origin, movedFrom };
    else if (replaces && paths.some((one) => isWithin(path, one)))
      return { replacedBy: change, isWritten: true, isMadeExecutable: origin.isMadeExecutable };
    else if (change.kind === 'edit-file' && paths.includes(path)) origin = { ...origin, isWritten: true };
    // A restored file may be a script that the host does not have yet.
    else if (change.kind === 'restore-file' && paths.includes(path))
      origin = { ...origin, isWritten: true, isRestored: true };
    else if (change.kind === 'set-mode' && paths.includes(path) && allowsExecution(change.mode))
      origin = { ...origin, isMadeExecutable: true };
  }
  return origin;
}

/**
 * Returns what a path will hold after the earlier steps. A file that a mount has yet to reveal is assumed to be
 * executable.
 *
 * @param reported - What the host reports at the file's origin.
 */
export function predictContent(
  { replacedBy, isMadeExecutable, isRestored }: FileOrigin,
  reported: ContentKind | undefined,
): ContentKind | undefined {
  if (replacedBy?.kind === 'mount' || (isRestored && reported !== 'script')) return 'executable';
  if (replacedBy && replacedBy.kind !== 'create-file') return undefined;
  const content = replacedBy ? getCreatedContent(replacedBy) : reported;
  return content === 'text' && isMadeExecutable ? 'executable' : content;
}

const followMove = (path: string, step: PlacedChange): string =>
  (step.change.kind === 'move' ? translate(path, listPaths(step), step.site.realTo) : undefined) ?? path;

/** Lists where the files of the selected steps are after all the steps. */
export const listCurrentPaths = (
  history: readonly PlacedChange[],
  isSelected: (step: PlacedChange) => boolean,
): readonly string[] =>
  history.flatMap((step, index) =>
    isSelected(step) ? listPaths(step).map((path) => history.slice(index).reduce(followMove, path)) : [],
  );

/**
 * Lists the paths at which the steps found or put a program. Something may still run such a path after the program has
 * been moved away, or has lost its first line or its execute permission.
 */
export const listProgramPlaces = (history: readonly PlacedChange[]): readonly string[] =>
  history.flatMap((step) => {
    const { holdsProgram, addsCode, realTo } = step.site;
    return holdsProgram || addsCode ? [...listPaths(step), ...(realTo === undefined ? [] : [realTo])] : [];
  });
