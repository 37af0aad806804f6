import type * as z from 'zod';
import { parseBoolean } from './parse-boolean.js';
import { replaceUnicodeSpaces } from './unicode-spaces.js';
import { formatYamlPath, type YamlPath, type YamlSource } from './yaml-source.js';

/**
 * Validates a value. If validation fails, corrects these common mistakes made by templates, spreadsheets and people,
 * and tries again:
 *
 * - A number or boolean written as text (`version: "1"`, `sudo: yes`).
 * - Text that looks like a number (`user: 1000`).
 * - Unicode spaces copied from a web page.
 * - An empty value for a setting that has a default.
 *
 * Any remaining errors refer to the value as written in the file, not the corrected value.
 */
export function validateWithCoercion<T>(
  source: YamlSource,
  check: (value: unknown) => z.ZodSafeParseResult<T>,
): { readonly data: T } | { readonly issues: readonly z.core.$ZodIssue[] } {
  const changed = new Map<string, z.core.$ZodIssue>();
  for (;;) {
    const result = check(source.value);
    if (result.success) return { data: result.data };
    const { issues } = result.error;
    const open = issues.filter(({ path }) => path.length > 0 && !changed.has(formatYamlPath(path)));
    const coerced = open.flatMap((issue) => {
      const found = coerceValue(issue, source.getSourceText(issue.path));
      return found ? [{ issue, ...found }] : [];
    });
    if (coerced.length === 0)
      return { issues: issues.map((issue) => (isMissing(issue) && changed.get(formatYamlPath(issue.path))) || issue) };
    for (const { issue, value } of coerced) {
      changed.set(formatYamlPath(issue.path), issue);
      setAtPath(source.value, issue.path, value);
    }
  }
}

const isMissing = ({ input }: z.core.$ZodIssue): boolean => input === undefined;

/** Sets the value at `path`. A value of `undefined` deletes the key. */
function setAtPath(root: unknown, path: YamlPath, value: unknown): void {
  const holder = path.slice(0, -1).reduce((node, key) => (node as Record<PropertyKey, unknown>)[key], root);
  const key = path.at(-1) as PropertyKey;
  if (value === undefined) delete (holder as Record<PropertyKey, unknown>)[key];
  else (holder as Record<PropertyKey, unknown>)[key] = value;
}

const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;

/** Guesses the value that the user meant. `written` is the scalar as it appears in the file. */
function coerceValue(issue: z.core.$ZodIssue, written: string | undefined): { value: unknown } | null {
  const { input, path } = issue;
  if (input === null) return typeof path.at(-1) === 'string' ? { value: undefined } : null;
  const due = getExpectedTypes(issue);
  if (typeof input === 'string') return coerceFromString(input.trim(), due) ?? coerceSpaces(input);
  const isBare = typeof input === 'number' || typeof input === 'boolean';
  return isBare && due.includes('string') && written !== undefined ? { value: written } : null;
}

function coerceFromString(text: string, due: readonly string[]): { value: unknown } | null {
  if (due.includes('number') && NUMBER.test(text)) return { value: Number(text) };
  const value = due.includes('boolean') ? parseBoolean(text) : undefined;
  return value === undefined ? null : { value };
}

const coerceSpaces = (text: string): { value: string } | null => {
  const value = replaceUnicodeSpaces(text);
  return value === text ? null : { value };
};

function getExpectedTypes(issue: z.core.$ZodIssue): readonly string[] {
  if (issue.code === 'invalid_type') return [issue.expected === 'int' ? 'number' : issue.expected];
  return issue.code === 'invalid_value' ? issue.values.map((value) => typeof value) : [];
}
