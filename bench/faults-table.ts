/** Fields of a `bench/results/faults.json` row that appear in the documentation. */
export interface FaultRow {
  readonly fault: string;
  readonly rightEnd: string;
  readonly right: string;
  /** Runs in chronological order. */
  readonly runs: readonly { readonly right: boolean }[];
  readonly at: string;
  readonly commit: string;
  /**
   * Medians across the runs, with times in seconds since the fault was confirmed. `null` if most runs did not reach
   * that stage.
   */
  readonly median: Readonly<Record<'detected' | 'repaired' | 'proven' | 'acts', number | null>>;
}

const HEAD = [
  '| fault | expected outcome | passed | detected | repaired | verified | actions | commit | date |',
  '|---|---|---|---|---|---|---|---|---|',
];

/** Renders the table committed in `docs/results.md`. Times are medians, in seconds since the fault was confirmed. */
export function faultsTable(rows: readonly FaultRow[]): string {
  return [...HEAD, ...rows.map(lineOf), ''].join('\n');
}

function lineOf({ fault, rightEnd, right, at, commit, median }: FaultRow): string {
  const { detected, repaired, proven, acts } = median;
  const cells = [fault, rightEnd, right, ...[detected, repaired, proven].map(seconds), acts ?? '-', commit, day(at)];
  return `| ${cells.join(' | ')} |`;
}

const seconds = (value: number | null): string => (value === null ? '-' : `${value} s`);
const day = (at: string): string => at.slice(0, 10);
