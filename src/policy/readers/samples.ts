import type { ParsedArguments } from '../shell/options.js';

/** `vmstat 1 5` ends after 5 s, and `vmstat 1` never ends. Non-numeric operands are devices. */
export function getSamplingSeconds({ operands }: ParsedArguments): number {
  const numbers = operands.flatMap(({ text }) => (/^\d+(\.\d+)?$/.test(text) ? [Number(text)] : []));
  return numbers.length === 1 ? Number.POSITIVE_INFINITY : (numbers[0] ?? 0) * (numbers[1] ?? 0);
}

/** The duration in seconds is the count option (`times`) multiplied by the interval option (`every`). */
export const durationFromOptions =
  (times: string, every: string, otherwise: number) =>
  ({ given }: ParsedArguments): number =>
    getMaxOptionValue(given, times, 1) * getMaxOptionValue(given, every, otherwise);

/** Returns the largest value given for an option, since it may be repeated. */
const getMaxOptionValue = (given: ParsedArguments['given'], name: string, otherwise: number): number =>
  Math.max(...given.map((option) => (option.name === name ? Number(option.value) : 0)), 0) || otherwise;
