import { createHash } from 'node:crypto';
import { MASK } from '../../domain/text/plain-text.js';
import { isRedactionOf, joinLines, type KeyedHash, withoutDigest } from '../snapshot/secrets.js';
import { contains, type Setting } from './setting.js';

/**
 * A number stands in for each mask while a file is parsed, because a number is valid in every format, with or without
 * quotes. It is as long as the mask, so that offsets stay the same.
 */
export const STAND_IN = /73918\d{5}/g;
const toStandIn = (id: number): string => `73918${String(id).padStart(5, '0')}`;
const SAME_SECRET = toStandIn(99_999);

const MAX_GUESSES = 50;

export const hasChangedSecret = (text: string): boolean =>
  text.match(STAND_IN)?.some((one) => one !== SAME_SECRET) ?? false;

/** Returns a stored file's text in a form that parses, in which all secrets are equal. */
export const replaceMasks = (lines: readonly string[]): string =>
  joinLines(lines.map(withoutDigest)).replaceAll(MASK, SAME_SECRET);

/** The stored lines of a file, and its settings as parsed from {@link replaceMasks}. */
export interface MaskedFile {
  readonly lines: readonly string[];
  readonly root: Setting;
}

/**
 * Like {@link replaceMasks} for a healthy file, but gives another stand-in to each secret that has changed since.
 *
 * A snapshot has only a hash of each redacted line, which also changes if the line is indented or quoted differently.
 * The healthy line is therefore rebuilt with the secrets that its keys have now, and compared with that hash.
 *
 * @param unredacted - The current file's lines as they are on the host.
 */
export function markChangedSecrets(
  healthy: MaskedFile,
  current: MaskedFile,
  unredacted: readonly string[],
  hash?: KeyedHash,
): string {
  const secrets = new Map<string, { readonly line: string; readonly secret?: string }[]>();
  for (const [at, keys] of listMaskedKeys(current).entries()) {
    const line = current.lines[at] ?? '';
    const hidden = listHiddenTexts(withoutDigest(line), unredacted[at] ?? '');
    for (const [index, key] of keys.entries())
      secrets.set(key, [...(secrets.get(key) ?? []), { line, secret: hidden[index] }]);
  }
  const maskedKeys = listMaskedKeys(healthy);
  const allKeys = maskedKeys.flat();
  const seen = new Map<string, number>();
  const lines = healthy.lines.map((line, at) => {
    const keys = maskedKeys[at] ?? [];
    const text = withoutDigest(line);
    if (keys.length === 0) return text;
    const inOrder = keys.map((key) => {
      const index = seen.get(key) ?? 0;
      seen.set(key, index + 1);
      return secrets.get(key)?.[index];
    });
    // If an item was added to a list or removed from it, a secret may now belong to any of the list's items.
    const others = keys.length === 1 ? (secrets.get(keys[0] ?? '') ?? []) : [];
    const hasShifted = others.length !== allKeys.filter((key) => key === keys[0]).length;
    // A restricted file can have thousands of hidden comments, which are too many to try one by one.
    if (hasShifted && others.some((one) => one.line === line)) return text.replaceAll(MASK, SAME_SECRET);
    const guesses = hasShifted ? others.slice(0, MAX_GUESSES).map((one) => [one]) : [];
    const isSame = [inOrder, ...guesses].some((guess) => {
      const rebuilt = text.split(MASK).reduce((whole, part, index) => whole + guess[index - 1]?.secret + part);
      return guess.every((one) => one?.line === line) || isRedactionOf(line, rebuilt, hash);
    });
    const id = createHash('sha256').update(line).digest().readUInt16BE();
    return text.replaceAll(MASK, isSame ? SAME_SECRET : toStandIn(id));
  });
  return joinLines(lines);
}

function listMaskedKeys({ lines, root }: MaskedFile): readonly (readonly string[])[] {
  const findKey = (setting: Setting, start: number): string | undefined => {
    const span = { start, end: start + 1 };
    if (setting.body && !contains(setting.entry, span)) return undefined;
    for (const child of setting.alias ? [] : setting.children) {
      const key = findKey(child, start);
      if (key !== undefined) return `${setting.name}.${key}`;
    }
    return contains(setting.entry, span) ? setting.name : undefined;
  };
  let offset = 0;
  return lines.map(withoutDigest).map((line) => {
    const starts = [...line.matchAll(MASKS)].map(({ index }) => offset + index);
    offset += line.length + 1;
    return starts.map((start) => findKey(root, start) ?? '');
  });
}

const MASKS = new RegExp(MASK.replace(/\W/g, '\\$&'), 'g');

function listHiddenTexts(masked: string, original: string): readonly string[] {
  const [first = '', ...parts] = masked.split(MASK);
  let start = first.length;
  return parts.map((part, at) => {
    const end = at === parts.length - 1 ? original.length - part.length : original.indexOf(part, start + 1);
    const hidden = original.slice(start, end);
    start = end + part.length;
    return hidden;
  });
}
