import { parseBytes } from './functions.js';
import { isMapping } from './value.js';

/** The share of the nodes that must agree on a setting before the others count as different. */
const MIN_AGREEMENT = 2 / 3;
/** If more nodes differ from the majority, that is assumed to be deliberate or part of a rollout. */
const MAX_DIFFERENT_NODES = 3;
/** Sizes that are derived from a host's memory differ slightly, even between identical hosts. */
const SIZE_TOLERANCE = 0.05;
const MAX_DEPTH = 10;
const SIZE = /^\d{1,20}(?:\.\d{1,20})?[KMGTPE]i?B$/;

/**
 * Compares the settings of several nodes. A setting that one of them lacks is not compared.
 *
 * @returns For each node, lines such as `storage.capacity is 1GiB, not 8GiB`.
 */
export function findDifferences(settings: readonly unknown[], isIgnored: (path: string) => boolean): string[][] {
  const differences = settings.map((): string[] => []);
  function compare(values: readonly unknown[], path: readonly string[]): void {
    const [first] = values;
    if (isMapping(first) && path.length < MAX_DEPTH && values.every(isMapping)) {
      for (const key of Object.keys(first))
        if (
          values.some((one) => !isSameSetting(first[key], one[key], path.length)) &&
          values.every((one) => one[key] !== undefined)
        )
          compare(
            values.map((one) => one[key]),
            [...path, key],
          );
      return;
    }
    const name = path.join('.');
    if (isIgnored(name)) return;
    const texts = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
    const { usual, outliers } = findOutliers(texts);
    for (const index of outliers) differences[index]?.push(`${name} is ${texts[index]}, not ${usual}`);
  }
  if (settings.length > 0) compare(settings, []);
  return differences;
}

/** Cached, because the same settings are compared many times before they are fetched again. */
const equalSections = new WeakMap<object, WeakSet<object>>();

/** Returns true if `other` certainly has all the settings of `one`, so that the two need no detailed comparison. */
function isSameSetting(one: unknown, other: unknown, depth: number): boolean {
  if (one === other) return true;
  if (!isMapping(one) || !isMapping(other) || depth + 1 >= MAX_DEPTH) return false;
  const equals = equalSections.get(one) ?? new WeakSet();
  if (equals.has(other)) return true;
  const isSame = Object.keys(one).every((key) => isSameSetting(one[key], other[key], depth + 1));
  if (isSame) equalSections.set(one, equals.add(other));
  return isSame;
}

function findOutliers(texts: readonly string[]): { readonly usual: string; readonly outliers: readonly number[] } {
  const isSize = texts.every((text) => SIZE.test(text));
  // If more than half of the nodes share a value, that value is the middle element of the sorted list.
  const sorted = isSize ? [...texts].sort((a, b) => parseBytes(a) - parseBytes(b)) : [...texts].sort();
  const usual = sorted[Math.floor(sorted.length / 2)] ?? '';
  const isUsual = (text: string) =>
    text === usual || (isSize && Math.abs(parseBytes(text) - parseBytes(usual)) <= SIZE_TOLERANCE * parseBytes(usual));
  const outliers = texts.flatMap((text, index) => (isUsual(text) ? [] : [index]));
  const isClear =
    outliers.length <= MAX_DIFFERENT_NODES && texts.length - outliers.length >= MIN_AGREEMENT * texts.length;
  return { usual, outliers: isClear ? outliers : [] };
}
