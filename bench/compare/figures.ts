/** One value for this checkout, and one for the checkout that it is compared with. */
export interface Pair<T> {
  readonly current: T;
  readonly baseline: T;
}

/** The directories of the two checkouts. */
export type Checkouts = Pair<string>;

/** The figures of one run, by name. */
export type Figures = Readonly<Record<string, Pair<number>>>;

export const roundToTenths = (value: number): number => Math.round(10 * value) / 10;

export const mapPair = <T, U>({ current, baseline }: Pair<T>, map: (one: T) => U): Pair<U> => ({
  current: map(current),
  baseline: map(baseline),
});
