import { z } from 'zod';
import type { TextEdit } from '../../domain/changes/change.js';
import type { ChangeSite } from '../../domain/changes/prepared.js';
import { listAddedLines } from '../../policy/changes/executed-text.js';
import { joinWords, quote, quoteIfNeeded } from '../../util/quote.js';
import { readScripts, type ScriptPart } from '../scripts/frame.js';
import { edit, line, MAX_EDITS, mode, owner, padMode, path, text } from './fields.js';
import { type ChangeOf, type Differences, type HostKind, undoBy } from './kind.js';

const MAX_CONTENT_LENGTH = 8_192;

const editFile: HostKind<ChangeOf<'edit-file'>> = {
  schema: z.strictObject({ kind: z.literal('edit-file'), path, edits: z.array(edit).min(1).max(MAX_EDITS) }),
  needs: 'host',
  usage: 'old is whole lines that occur once, without the final line break. Empty old appends, and empty new deletes.',
  restoresHealthy: addsOnlyHealthyLines,
  script: ({ edits }) => ({
    variables: { olds: edits.map((one) => one.old), news: edits.map((one) => one.new) },
    functions: readScripts('paths/content.sh', 'paths/edit-file.sh'),
  }),
  show: ({ change }, { lines }) => change.edits.flatMap((one, index) => formatEdit(one, lines.get(index))),
  rollback: ({ change }) => undoBy(`restore the saved copy of ${change.path}`),
  byHand: (change) => [joinWords('sudoedit', change.path)],
};

/** `prepare-restore.ts` takes the content from the node's snapshot, and puts it in the site. */
const restoreFile: HostKind<ChangeOf<'restore-file'>> = {
  schema: z.strictObject({ kind: z.literal('restore-file'), path }),
  needs: 'host',
  usage:
    'puts back a changed or deleted file, or a link, exactly as it was when healthy, or else before its latest change. Prefer it to retyping.',
  replacesPath: true,
  restoresHealthy: () => true,
  script: (_, site) => buildRestorePart(site),
  show: ({ site }) => [`owner ${site.restored?.owner}, mode ${site.restored?.mode}`],
  rollback: ({ change, site }) =>
    undoBy(`${site.restored?.from === 'absent' ? 'remove' : 'restore the saved copy of'} ${change.path}`),
  byHand: (change) => [joinWords('sudoedit', change.path)],
};

const createFile: HostKind<ChangeOf<'create-file'>> = {
  schema: z.strictObject({ kind: z.literal('create-file'), path, content: text(MAX_CONTENT_LENGTH), owner, mode }),
  needs: 'host',
  usage: 'creates a file in a folder that exists.',
  actsOnLink: true,
  replacesPath: true,
  restoresHealthy: addsOnlyHealthyLines,
  script: (change) => ({
    variables: { content: change.content, owner: change.owner, mode: padMode(change.mode) },
    functions: readScripts('paths/content.sh', 'paths/labels.sh', 'paths/create-file.sh'),
  }),
  show: ({ change }) => prefixLines('+', change.content.replace(/\n$/, '')),
  rollback: ({ change }) => undoBy(`remove ${change.path}`),
  byHand: (change) => [
    `printf %s ${quote(change.content)} > ${quoteIfNeeded(change.path)}`,
    joinWords('chown', change.owner, change.path),
    joinWords('chmod', change.mode, change.path),
  ],
};

const createDirectory: HostKind<ChangeOf<'create-directory'>> = {
  schema: z.strictObject({ kind: z.literal('create-directory'), path, owner, mode }),
  needs: 'host',
  usage: 'creates one folder.',
  actsOnLink: true,
  replacesPath: true,
  restoresHealthy: (_, { own }) => own.length > 0,
  script: (change) => ({
    variables: { owner: change.owner, mode: padMode(change.mode) },
    functions: readScripts('paths/labels.sh', 'paths/create-directory.sh'),
  }),
  show: () => [],
  rollback: ({ change }) => undoBy(`remove ${change.path}`),
  byHand: (change) => [
    joinWords('mkdir', '-m', change.mode, change.path),
    joinWords('chown', change.owner, change.path),
  ],
};

const move: HostKind<ChangeOf<'move'>> = {
  schema: z.strictObject({ kind: z.literal('move'), path, to: path.optional() }),
  needs: 'host',
  usage: 'never overwrites. Without to, it sets the file aside, which is how to remove one.',
  actsOnLink: true,
  replacesPath: true,
  isSlow: true,
  restoresHealthy: (change, { own, all }) =>
    change.to === undefined
      ? own.length > 0 || all.some(({ filledBy }) => filledBy?.isNewAndClosed && filledBy.path === change.path)
      : all.some(({ name, movedTo }) => name === change.to && movedTo === change.path),
  script: () => ({ variables: {}, functions: readScripts('paths/move-across.sh', 'paths/move.sh') }),
  show({ change, site: { folder, copiedKib } }) {
    if (change.to === undefined) return [`it is kept as ${folder}/kept`];
    if (copiedKib === undefined) return [];
    const mib = Math.ceil(copiedKib / 1024);
    return [`${mib} MiB is copied to another file system and verified, then the original is deleted`];
  },
  rollback: ({ change }) => undoBy(`move it back to ${change.path}`),
  byHand: (change) => [joinWords('mv', '-n', change.path, change.to ?? '/var/tmp/')],
};

const setSymlink: HostKind<ChangeOf<'set-symlink'>> = {
  schema: z.strictObject({ kind: z.literal('set-symlink'), path, to: line.min(1) }),
  needs: 'host',
  usage: 'creates a link or points it elsewhere, such as at the previous release.',
  actsOnLink: true,
  replacesPath: true,
  restoresHealthy: ({ to }, { own }) => own.some(({ healthy }) => healthy === `symlink to ${to}`),
  script: () => ({ variables: {}, functions: readScripts('paths/set-symlink.sh') }),
  wanted: ({ to }) => to,
  rollback({ change, before }) {
    if (before === 'absent') return undoBy(`remove the link ${change.path}`);
    return undoBy(before === null ? 'restore the link' : `restore the link (${before})`);
  },
  byHand: (change) => [joinWords('ln', '-sfn', '--', change.to, change.path)],
};

export const FILE_KINDS = {
  'edit-file': editFile,
  'restore-file': restoreFile,
  'create-file': createFile,
  'create-directory': createDirectory,
  move,
  'set-symlink': setSymlink,
};

function addsOnlyHealthyLines(change: ChangeOf<'edit-file' | 'create-file'>, { own, healthyLines }: Differences) {
  const isChanged = own.some(({ kind, hunks }) => kind === 'file' || hunks);
  return isChanged && listAddedLines(change).every((added) => healthyLines.includes(added));
}

/** The lines come from the proposed change, never from the file on the host. */
export const formatEdit = (one: TextEdit, lineNumber?: string): readonly string[] => [
  ...(one.old === '' ? ['at the end:'] : lineNumber === undefined ? [] : [`line ${lineNumber}:`]),
  ...prefixLines('-', one.old),
  ...prefixLines('+', one.new),
];

export const prefixLines = (sign: string, content: string): readonly string[] =>
  content === '' ? [] : content.split('\n').map((one) => `${sign} ${one}`);

function buildRestorePart({ restored }: ChangeSite): ScriptPart {
  const { from = '', pieces = [], sizeBytes = 0, owner = '', mode = '' } = restored ?? {};
  const recipe = pieces
    .map((piece) =>
      typeof piece === 'string' ? `+${piece}` : `${piece.start} ${piece.count} ${piece.isCrlf ? 'crlf' : ''}`,
    )
    .join('\n');
  return {
    variables: { from, recipe, size: String(sizeBytes), owner, mode },
    functions: readScripts('paths/content.sh', 'paths/labels.sh', 'paths/restore-file.sh'),
  };
}
