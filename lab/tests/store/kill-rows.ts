/**
 * The state of a killed store at one moment, as seen by PD, clients and other stores in a real or simulated cluster.
 */
export interface KillRow {
  /** Seconds since the store was killed. Times from a sped-up lab are converted to a real cluster's speed. */
  readonly s: number;
  /** Store state according to PD. */
  readonly state: string;
  /** Timestamp of the store's last heartbeat according to PD. Recordings do not include it. */
  readonly lastHeartbeat?: string | undefined;
  readonly leaders: number;
  readonly pending: number;
  readonly slowScore: number;
  readonly isBusy: boolean;
  /** True if any other store reports a slow network connection to the killed store. */
  readonly networkSlow: boolean;
  /** Result of requesting `/status` from the killed store. */
  readonly status: 'ok' | 'refused' | 'other';
  /** True if client connections to the killed store were refused since the previous observation. */
  readonly clientRefused: boolean;
  /** True if other stores recorded failures to reach the killed store since the previous observation. */
  readonly peersReport: boolean;
}

/** An event that can be detected in the series of observations of a killed store. */
export type KillEvent =
  | 'status refused'
  | 'clients refused'
  | 'peers report failures'
  | 'first leader elsewhere'
  | 'first pending peer'
  | 'Disconnected'
  | 'last leader elsewhere'
  | 'status answers'
  | 'nothing pending'
  | 'Up and busy'
  | 'not busy';

/** Time at which each event was first seen. Events that were not seen are omitted. */
export type KillTimes = Partial<Record<KillEvent, number>>;

/**
 * Returns each event's time, taken from the first observation (row) that shows the event. For an event that can only
 * happen after the kill, the restart or another event, rows before that point are ignored.
 */
export function extractKillTimes(rows: readonly KillRow[], healedAtS: number): KillTimes {
  const dead = rows.filter(({ s }) => s >= 0 && s < healedAtS);
  const back = rows.filter(({ s }) => s >= healedAtS);
  const before = rows[0]!;
  const upAt = back.find(({ state }) => state === 'Up')?.s ?? Number.POSITIVE_INFINITY;
  return {
    'status refused': dead.find(({ status }) => status === 'refused')?.s,
    'clients refused': dead.find(({ clientRefused }) => clientRefused)?.s,
    'peers report failures': dead.find(({ peersReport }) => peersReport)?.s,
    'first leader elsewhere': dead.find(({ leaders }) => leaders < before.leaders)?.s,
    'first pending peer': dead.find(({ pending }) => pending > before.pending)?.s,
    Disconnected: dead.find(({ state }) => state === 'Disconnected')?.s,
    'last leader elsewhere': dead.find(({ leaders }) => leaders === 0)?.s,
    'status answers': back.find(({ status }) => status === 'ok')?.s,
    'nothing pending': back.find(({ pending }) => pending === 0)?.s,
    'Up and busy': back.find(({ state, isBusy }) => state === 'Up' && isBusy)?.s,
    'not busy': back.find(({ s, isBusy }) => s >= upAt && !isBusy)?.s,
  };
}

/**
 * Groups events in chronological order. Events less than `closerThan` seconds apart have no reliable order, so they
 * share a group and are sorted alphabetically.
 */
export function orderKillEvents(times: KillTimes, closerThan: number): KillEvent[][] {
  const sorted = (Object.entries(times) as [KillEvent, number][]).sort(([, a], [, b]) => a - b);
  const groups: [KillEvent, number][][] = [];
  for (const entry of sorted) {
    const last = groups.at(-1);
    if (last !== undefined && entry[1] - last.at(-1)![1] < closerThan) last.push(entry);
    else groups.push([entry]);
  }
  return groups.map((group) => group.map(([event]) => event).sort());
}

interface RecordedRow {
  s: number;
  stores?: Record<string, [string, number, number, number, number, number, { is_busy?: boolean; network?: unknown }?]>;
  status_ms?: (number | string)[];
  err?: Record<string, number>;
  m?: Record<string, object>;
}

/** Expands the recording's rows, which omit unchanged values, into complete rows. */
export function expandRecordedRows(recording: { rows: RecordedRow[] }, target: string): KillRow[] {
  let row: KillRow = {
    s: 0,
    state: 'Up',
    leaders: 0,
    pending: 0,
    slowScore: 1,
    isBusy: false,
    networkSlow: false,
    status: 'ok',
    clientRefused: false,
    peersReport: false,
  };
  return recording.rows.map(({ s, stores, status_ms, err, m }) => {
    const [state, leaders, , pending, slowScore, , others] = stores?.[target] ?? [
      row.state,
      row.leaders,
      0,
      row.pending,
      row.slowScore,
      0,
      { is_busy: row.isBusy },
    ];
    row = {
      s,
      state,
      leaders,
      pending,
      slowScore,
      isBusy: others?.is_busy ?? false,
      networkSlow: others?.network !== undefined,
      status: parseRecordedStatus(status_ms?.[0]),
      clientRefused: Object.keys(err ?? {}).some((kind) => kind.includes('connection refused')),
      peersReport: Object.keys(m ?? {}).length > 0,
    };
    return row;
  });
}

function parseRecordedStatus(recorded: number | string | undefined): KillRow['status'] {
  if (typeof recorded === 'number') return 'ok';
  return recorded === 'refused' ? 'refused' : 'other';
}
