import type { Difference, Hunk } from '../../domain/drift/comparison.js';
import type { SeenChange } from '../../evidence/seen-changes.js';
import { isInert } from '../compare/hunks.js';

/** A deploy that copies files can change dozens. */
const MAX_FILES = 5;
const CODE = /\.(sh|py|[cm]?js|rb|pl|php|lua)$/;
/** A name that a value follows. A word on its own, or before the padding of Base64, could be a secret. */
const SETTING = /^\s*(?:export\s+)?([A-Za-z][\w.-]{0,59})(?:\s*[=:]\s*|\s+)[^=\s]/;

const MAX_NAMES = 6;

export const listNames = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '');

/** Keeps the first few edits, and one entry for the rest. */
export function limitEdits(edits: readonly { readonly path: string; readonly change: SeenChange }[]): SeenChange[] {
  const [first, ...rest] = edits.slice(MAX_FILES);
  const more = first && `${listNames([first, ...rest].map(({ path }) => path))} also changed`;
  return [
    ...edits.slice(0, MAX_FILES).map(({ change }) => change),
    ...(first && more ? [{ ...first.change, summary: more, isHostWide: false }] : []),
  ];
}

/** Names the settings that changed, and never their values. Returns `null` if only comments or the layout did. */
export function describeTextEdit(
  path: string,
  current: readonly string[],
  edit: Pick<Difference, 'hunks' | 'syntaxError'>,
): string | null {
  if (edit.syntaxError) return `was edited, and is no longer valid ${edit.syntaxError.format}`;
  const hunks = (edit.hunks ?? []).filter((hunk) => hunk.keys || !listLines(hunk).every(isInert));
  if (hunks.length === 0) return null;
  const keys = CODE.test(path) || current[0]?.startsWith('#!') ? [] : listKeys(hunks);
  return keys.length > 0 ? `was edited: ${listNames(keys)}` : 'was edited';
}

const listLines = ({ healthy, current }: Hunk): readonly string[] => [...healthy, ...current];

const listKeys = (hunks: readonly Hunk[]): readonly string[] => [
  ...new Set(hunks.flatMap((hunk) => hunk.keys ?? listLines(hunk).flatMap((line) => SETTING.exec(line)?.[1] ?? []))),
];
