import { median } from '../../util/statistics.js';
import type { Series } from '../series/series.js';

/** The values of one series in equally long periods before and after a deploy. */
export interface Comparison extends Pick<Series, 'name' | 'kind' | 'unit'> {
  readonly before: readonly number[];
  readonly after: readonly number[];
}

export interface Assessment {
  readonly says: 'worse' | 'well' | 'unknown';
  readonly because: string;
  /** True if a `worse` result is uncertain enough that a person should review it before the deploy is rolled back. */
  readonly needsReview?: boolean;
}

export const OUTCOME_ORDER: readonly Assessment['says'][] = ['worse', 'unknown', 'well'];

export const byOutcome = (a: Assessment, b: Assessment): number =>
  OUTCOME_ORDER.indexOf(a.says) - OUTCOME_ORDER.indexOf(b.says);

/** Number of consecutive bad values that count as an outage rather than a spike. */
export const MIN_OUTAGE_POINTS = 3;

export const countTrailing = (values: readonly number[], isBad: (value: number) => boolean): number =>
  values.length - 1 - values.findLastIndex((value) => !isBad(value));

export const formatValue = (value: number, { unit }: Pick<Series, 'unit'>): string =>
  `${Number(value.toPrecision(3))}${unit ? ` ${unit.symbol}` : ''}`;

export const describeMedians = (comparison: Comparison): string =>
  `${formatValue(median(comparison.before), comparison)} before, ${formatValue(median(comparison.after), comparison)} after`;
