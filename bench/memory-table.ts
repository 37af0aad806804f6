/** Fields of a `bench/results/memory.json` run that appear in the documentation. */
export interface MemoryRun {
  readonly end: string;
  readonly right: boolean;
  /** Number of queries. */
  readonly looks: number;
  /** Names of the knowledge base entries, such as post-mortems, that the ticket recalled. */
  readonly cited: readonly string[];
}

/**
 * Results of three benchmark runs of one fault. Medic has no earlier post-mortem in `first`, the correct one in
 * `again`, and one that names a different cause in `other`.
 */
export interface MemoryRow {
  readonly fault: string;
  readonly at: string;
  readonly commit: string;
  readonly first: MemoryRun;
  readonly again: MemoryRun;
  readonly other: MemoryRun & { readonly remembered: string };
}

const TABLE_HEADER = [
  '| fault | first run | repeat run | with a misleading post-mortem | misleading cause | outcomes | commit | run on |',
  '|---|---|---|---|---|---|---|---|',
];

/** Renders the table of queries per ticket that is committed in `docs/memory.md`. */
export const renderMemoryTable = (rows: readonly MemoryRow[]): string =>
  [...TABLE_HEADER, ...rows.map(formatRow), ''].join('\n');

function formatRow({ fault, at, commit, first, again, other }: MemoryRow): string {
  const ends = [...new Set([first, again, other].map(({ end }) => end))].join(', ');
  const cells = [
    fault,
    first.looks,
    again.looks,
    other.looks,
    other.remembered.split('/')[0],
    ends,
    commit,
    at.slice(0, 10),
  ];
  return `| ${cells.join(' | ')} |`;
}

/**
 * Checks that having an earlier post-mortem did no harm. Neither the correct post-mortem nor the misleading one may
 * increase the number of queries, the correct one must be cited, and every run must have the expected outcome.
 */
export const isNoWorse = ({ first, again, other }: MemoryRow): boolean =>
  again.looks <= first.looks &&
  again.cited.length > 0 &&
  other.looks <= first.looks &&
  [first, again, other].every(({ right }) => right);
