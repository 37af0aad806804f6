import type * as z from 'zod';
import { findClosestMatch } from '../util/closest.js';
import { parseBoolean } from './parse-boolean.js';
import { replaceUnicodeSpaces } from './unicode-spaces.js';
import { formatYamlPath, type YamlPath, type YamlSource } from './yaml-source.js';

/**
 * Validates a value. If validation fails, corrects these common mistakes made by templates, spreadsheets and people,
 * and tries again:
 *
 * - A fixed word in another letter case (`autonomy: Ask`).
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
): { readonly data: T } | { readonly issues: readonly Issue[]; readonly corrected: unknown } {
  const changed = new Map<string, Issue>();
  const misspelt = new Map<Issue, unknown>();
  for (;;) {
    const result = check(source.value);
    if (result.success && misspelt.size === 0) return { data: result.data };
    const issues = result.error?.issues ?? [];
    const open = issues
      .flatMap(withUnionBranches)
      .filter(({ path }) => path.length > 0 && !changed.has(formatYamlPath(path)));
    const count = changed.size;
    for (const issue of open) {
      if (changed.has(formatYamlPath(issue.path))) continue;
      const meant = coerceValue(issue, source.getSourceText(issue.path));
      const found = meant ?? guessType(issue);
      if (!found) continue;
      if (!meant) misspelt.set(issue, getWordChoice(issue)?.typed);
      changed.set(formatYamlPath(issue.path), issue);
      setAtPath(source.value, issue.path, found.value);
    }
    if (changed.size > count) continue;
    const corrected = structuredClone(source.value);
    // A guess must not make a later validation of the same source pass.
    for (const [{ path }, typed] of misspelt) setAtPath(source.value, path, typed);
    const remaining = issues.map((issue) => (isMissing(issue) && changed.get(formatYamlPath(issue.path))) || issue);
    return { issues: [...misspelt.keys(), ...remaining], corrected };
  }
}

type Issue = z.core.$ZodIssue;

/** A union reports one issue for all its branches, but a fixed word or a type is known only to its own branch. */
function withUnionBranches(issue: Issue): Issue[] {
  if (issue.code !== 'invalid_union') return [issue];
  const inner = issue.errors.flat().map((one) => ({ ...one, path: [...issue.path, ...one.path] }));
  return [...inner.flatMap(withUnionBranches).filter((one) => matchWord(one) !== null || isQuoted(one)), issue];
}

const isQuoted = (issue: Issue): boolean =>
  typeof issue.input === 'string' && coerceFromString(issue.input.trim(), getExpectedTypes(issue)) !== null;

/** Returns the fixed words that a setting accepts, and the text that the user typed instead. */
function getWordChoice(issue: Issue): { readonly typed: string; readonly words: readonly string[] } | null {
  const choice = (typed: unknown, words: readonly unknown[] = []) =>
    typeof typed === 'string' ? { typed, words: words.filter((word) => typeof word === 'string') } : null;
  if (issue.code === 'invalid_value') return choice(issue.input, issue.values);
  if (issue.code !== 'invalid_union' || issue.discriminator === undefined || !('options' in issue)) return null;
  return choice((issue.input as Record<string, unknown>)[issue.discriminator], issue.options);
}

function matchWord(issue: Issue): { value: string } | null {
  const choice = getWordChoice(issue);
  const typed = choice?.typed.trim().toLowerCase();
  const value = choice?.words.find((word) => word.toLowerCase() === typed);
  return value === undefined ? null : { value };
}

/** A misspelt `type` stays an error. Guessing it lets the other settings of its mapping be validated too. */
function guessType(issue: Issue): { value: string } | null {
  const choice = issue.code === 'invalid_union' ? getWordChoice(issue) : null;
  const value = choice && findClosestMatch(choice.typed.toLowerCase(), choice.words);
  return value ? { value } : null;
}

const isMissing = ({ input }: Issue): boolean => input === undefined;

/** Sets the value at `path`. A value of `undefined` deletes the key. */
function setAtPath(root: unknown, path: YamlPath, value: unknown): void {
  const holder = path.slice(0, -1).reduce((node, key) => (node as Record<PropertyKey, unknown>)[key], root);
  const key = path.at(-1) as PropertyKey;
  if (value === undefined) delete (holder as Record<PropertyKey, unknown>)[key];
  else (holder as Record<PropertyKey, unknown>)[key] = value;
}

const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;

/** Guesses the value that the user meant. `written` is the scalar as it appears in the file. */
function coerceValue(issue: Issue, written: string | undefined): { value: unknown } | null {
  const { input, path } = issue;
  if (input === null) return typeof path.at(-1) === 'string' ? { value: undefined } : null;
  const word = matchWord(issue);
  if (word) return word;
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

function getExpectedTypes(issue: Issue): readonly string[] {
  if (issue.code === 'invalid_type') return [issue.expected === 'int' ? 'number' : issue.expected];
  return issue.code === 'invalid_value' ? issue.values.map((value) => typeof value) : [];
}
