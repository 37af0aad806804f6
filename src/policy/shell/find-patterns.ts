import type { Word } from '../classifier.js';
import { RECURSIVE_GLOB } from '../classifiers/paths.js';

/**
 * Returns patterns for what `{}` in a `find` can expand to: everything under the starting folders that matches the
 * searched name. Returns an empty list if this is uncertain.
 */
export function getFindResultPatterns(args: readonly Word[]): readonly Word[] {
  const end = args.findIndex(({ text }) => /^[-(!]/.test(text));
  const starts = args.slice(0, end < 0 ? undefined : end).map(({ text }) => text);
  if (!starts.every((text) => text.startsWith('/'))) return [];
  const names = args.flatMap(({ text }, at) => (text === '-name' ? [args[at + 1]?.text ?? ''] : []));
  const isOnly = names.length === 1 && !args.some(({ text }) => /^(-o|-or|!|-not|,)$/.test(text));
  const last = isOnly ? `/${names[0]}` : '';
  return starts.map((start) => ({ text: `${start}/${RECURSIVE_GLOB}${last}`, dynamic: false, multi: true }));
}
