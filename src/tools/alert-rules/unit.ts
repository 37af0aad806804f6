import type { AlertUnit } from '../../domain/diagnosis/evidence.js';

/** Strings, selectors, ranges and label lists, and the functions that keep a value's unit. */
const NEUTRAL = [
  /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/g,
  /\{[^}]*\}|\[[^\]]*\]/g,
  /\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/g,
  /(?<![\w:])(?:sum|avg|min|max|(?:avg|min|max|last)_over_time)(?=\s*\()/g,
  /[()]/g,
];

const SHARE = String.raw`(?:1 - )?(?:(i?rate|increase) ([\w:]+) / \1 \2|[\w:]+_bytes / [\w:]+_bytes)`;

const SHAPES: readonly (readonly [RegExp, AlertUnit])[] = [
  [new RegExp(`^${SHARE}$`), 'ratio'],
  [new RegExp(`^${SHARE} \\* 100$`), '%'],
  [new RegExp(`^100 \\* ${SHARE}$`), '%'],
  [/^[\w:]+_ratio$/, 'ratio'],
  [/^[\w:]+_percent$/, '%'],
  [/^[\w:]+_bytes$/, 'bytes'],
  [/^(?![\w:]*time)[\w:]+_seconds$/, 's'],
  [/^time - [\w:]+$|^[\w:]+ - time$/, 's'],
  [/^histogram_quantile [\d.]+ , i?rate [\w:]+_seconds(?:_bucket)?$/, 's'],
  [/^i?rate (?![\w:]*(?:seconds|bytes))[\w:]+_total$/, '/s'],
];

/** Returns the unit that follows from Prometheus's naming conventions, or `undefined` for any other expression. */
export function inferUnit(expression: string): AlertUnit | undefined {
  const shape = NEUTRAL.reduce((text, pattern) => text.replace(pattern, ' '), expression)
    .replace(/[-*/,]/g, ' $& ')
    .replace(/\s+/g, ' ')
    .trim();
  return SHAPES.find(([pattern]) => pattern.test(shape))?.[1];
}
