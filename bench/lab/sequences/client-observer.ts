import type { FailureKind } from '../../../lab/store/client.js';
import type { Load, LoadCounters } from '../../../lab/store/load.js';
import type { Row } from './rows.js';

/** Maps the lab client's failure kinds to the wording of a real cluster's client. */
const FAILURE_MESSAGES: Readonly<Record<FailureKind, string>> = {
  refused: 'rpc Unavailable: connection refused',
  closed: 'rpc Unavailable: other',
  timeout: 'rpc DeadlineExceeded',
  NotLeader: 'NotLeader',
  StaleCommand: 'StaleCommand',
  RegionNotFound: 'RegionNotFound',
  KeyNotInRegion: 'KeyNotInRegion',
  ServerIsBusy: 'ServerIsBusy',
  'no-region': 'no region',
};

/**
 * Creates a function that reports the load generator's statistics. `c` is
 * `[successes, p50 ms, p99 ms, requests in flight]`, and `err` counts failures by message. Successes and failures are
 * counted since the previous call.
 */
export function createClientObserver(load: Load): () => Pick<Row, 'c' | 'err'> {
  let last = load.counters();
  return () => {
    const now = load.counters();
    const c = [now.ok - last.ok, roundMs(now.p50Ms), roundMs(now.p99Ms), now.inFlight];
    const err = { ...countNewFailures(last, now), ...countNewlyAbandoned(last, now) };
    last = now;
    return { c, err };
  };
}

function countNewFailures({ failedAttempts: before }: LoadCounters, { failedAttempts: now }: LoadCounters) {
  return Object.fromEntries(
    (Object.entries(now) as [FailureKind, number][])
      .map(([kind, count]): [string, number] => [FAILURE_MESSAGES[kind], count - (before[kind] ?? 0)])
      .filter(([, count]) => count > 0),
  );
}

function countNewlyAbandoned(before: LoadCounters, now: LoadCounters): Record<string, number> {
  const sum = ({ failed }: LoadCounters) => Object.values(failed).reduce((total, count) => total + count, 0);
  const count = sum(now) - sum(before);
  return count > 0 ? { 'GAVE UP': count } : {};
}

const roundMs = (ms: number | null): number | null => (ms === null ? null : Math.round(ms * 10) / 10);
