/**
 * A store in PD's list: state, leaders, regions, pending peers, slow_score (0 if absent), seconds since the last
 * heartbeat, and extra fields that appear only when abnormal.
 */
export type StoreCell = readonly [
  state: string,
  leaders: number,
  regions: number,
  pendingPeers: number,
  slowScore: number,
  heartbeatAgeS: number,
  others?: { readonly network_slow_score?: Readonly<Record<string, number>>; readonly is_busy?: boolean },
];

/** Placeholder for data that PD did not return. */
export const NO_ANSWER = 'no answer';

/** One external observation of a cluster. */
export interface Row {
  /** Seconds after the fault. If the simulator runs at five times normal speed, each elapsed second counts as five. */
  readonly s: number;
  /** Stores keyed by ID. */
  readonly stores: Readonly<Record<string, StoreCell>> | typeof NO_ANSWER;
  /** The leader that PD reports, or one response per member if they disagree. */
  readonly pd: string | readonly string[];
  /** Members that PD's `/health` reports as unhealthy. */
  readonly unhealthy: readonly string[];
  /**
   * One process state letter per store, in store order. `-` means that the process is gone, `T` that it is stopped, and
   * `Z` that it was just killed.
   */
  readonly proc: string;
  /** Counts from `/regions/check/...`. Zero counts are omitted. */
  readonly check: Readonly<Record<string, number>> | typeof NO_ANSWER;
  /** Counts of running PD operators by name. */
  readonly ops: Readonly<Record<string, number>> | typeof NO_ANSWER;
  /** Result of `GET /status` per store, in store order. Each is a latency in milliseconds, `refused` or `timeout`. */
  readonly status_ms: readonly (number | string)[];
  /** Load client statistics: operations completed since the previous row, p50 ms, p99 ms and operations in flight. */
  readonly c: readonly (number | null)[];
  /**
   * Failed attempts since the previous row, by kind. If the store is known, the kind is prefixed with `sN `, where N is
   * its ID.
   */
  readonly err: Readonly<Record<string, number>>;
}

/** A row as stored. Fields unchanged since the previous row are omitted, and so is an empty `err`. */
export type CompressedRow = Partial<Row> & { readonly s: number };

/** The observations around one fault. */
export interface Recording {
  readonly scenario: string;
  readonly what: string;
  /** Seconds from the injection of the fault to its removal. Omitted if there was no fault. */
  readonly healed_at_s?: number;
  /** Store names by id. */
  readonly stores_by_id: Readonly<Record<string, string>>;
  readonly pd_leader_before: string;
  /** When each store disappeared from PD's store list, in seconds after the fault, keyed by store ID. */
  readonly unlisted_from_s?: Readonly<Record<string, number>>;
  readonly rows: readonly CompressedRow[];
}

const EMPTY_ROW: Omit<Row, 's'> = {
  stores: {},
  pd: '',
  unhealthy: [],
  proc: '',
  check: {},
  ops: {},
  status_ms: [],
  c: [],
  err: {},
};

/** Expands a recording's stored rows to complete rows. */
export function expandRows({ rows, unlisted_from_s = {} }: Recording): Row[] {
  let row: Omit<Row, 's'> = EMPTY_ROW;
  return rows.map((lean): Row => {
    row = {
      ...row,
      err: {},
      ...lean,
      stores: dropUnlistedStores(mergeStores(row.stores, lean.stores), lean.s, unlisted_from_s),
    };
    return { ...row, s: lean.s };
  });
}

function mergeStores(before: Row['stores'], now: CompressedRow['stores']): Row['stores'] {
  if (now === undefined) return before;
  if (now === NO_ANSWER || before === NO_ANSWER) return now;
  return { ...before, ...now };
}

/**
 * Drops the stores that PD no longer lists at second `s` because they became Tombstone. The rows themselves do not
 * record a store's removal.
 */
function dropUnlistedStores(
  stores: Row['stores'],
  s: number,
  unlistedFromS: Readonly<Record<string, number>>,
): Row['stores'] {
  if (stores === NO_ANSWER) return stores;
  return Object.fromEntries(
    Object.entries(stores).filter(([id]) => s < (unlistedFromS[id] ?? Number.POSITIVE_INFINITY)),
  );
}

/**
 * Returns when each store disappeared from PD's store list, in seconds after the fault, keyed by store ID. Ignores rows
 * in which PD did not respond.
 */
export function findUnlistedTimes(rows: readonly Row[]): Record<string, number> {
  const answered = rows.filter(({ stores }) => stores !== NO_ANSWER);
  const listedIn = (row: Row) => Object.keys(row.stores);
  const ids = new Set(answered.flatMap(listedIn));
  return Object.fromEntries(
    [...ids].flatMap((id) => {
      const lastWith = answered.findLastIndex((row) => listedIn(row).includes(id));
      const next = answered[lastWith + 1];
      return next === undefined ? [] : [[id, next.s]];
    }),
  );
}

/**
 * Once a store's last heartbeat is this many seconds old, the store is included in every compressed row, even if
 * nothing else about it changed.
 */
const STALE_HEARTBEAT_AGE_S = 12;

/**
 * Compresses rows by omitting unchanged fields. A store's heartbeat age does not count as a change while it is below 12
 * seconds.
 */
export function compressRows(rows: readonly Row[]): CompressedRow[] {
  return rows.map((row, index): CompressedRow => {
    const before = rows[index - 1];
    const changed = Object.entries(row).filter(
      ([part, value]) => part === 's' || !isSame(value, before?.[part as keyof Row]),
    );
    const { err, stores, ...lean } = Object.fromEntries(changed) as CompressedRow;
    return { ...lean, ...(isSame(row.err, {}) ? {} : { err: row.err }), ...compressStores(row, before) };
  });
}

function compressStores({ stores }: Row, before: Row | undefined): Pick<CompressedRow, 'stores'> {
  if (stores === NO_ANSWER) return before?.stores === NO_ANSWER ? {} : { stores };
  const known = before === undefined || before.stores === NO_ANSWER ? {} : before.stores;
  const notableStores = Object.entries(stores).filter(
    ([id, cell]) => cell[5] >= STALE_HEARTBEAT_AGE_S || !isSame(withoutAge(cell), known[id] && withoutAge(known[id])),
  );
  return notableStores.length === 0 ? {} : { stores: Object.fromEntries(notableStores) };
}

const withoutAge = ([state, leaders, regions, pending, slow, , others]: StoreCell) => [
  ...[state, leaders, regions, pending, slow],
  others,
];

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
