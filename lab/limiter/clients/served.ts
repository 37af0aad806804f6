import type { Call, TenantCounter } from './tally.js';

/**
 * Statistics that the rate limiter's load generator returns for `POST /served`, covering the time since the previous
 * such request. The call counts and the latency cover only tenants that stay within their limits. `wrong` lists the
 * wrongly allowed or refused calls of all tenants.
 */
export interface ServedReport {
  readonly asked: number;
  /** Number of calls that failed without being either allowed or refused by the rate limiter. */
  readonly failed: number;
  /** p99 decision latency, or `null` if there were no decisions. */
  readonly p99Ms: number | null;
  readonly wrong: readonly { readonly key: string; readonly trouble: WrongDecision; readonly times: number }[];
}

/** Kinds of incorrect decision, namely a call allowed above the limit or refused below it. */
export type WrongDecision = Extract<TenantCounter, 'over' | 'wronglyRefused'>;

/** Maximum number of latency samples retained. The newest are kept. */
const MAX_LATENCY_SAMPLES = 10_000;

export interface ServedCounter {
  recordResponse(call: Call): void;
  recordWrongAnswer(key: string, trouble: WrongDecision): void;
  /** Returns the report and resets the counters. */
  takeReport(): ServedReport;
}

export function createServedCounter(): ServedCounter {
  const fresh = () => ({
    asked: 0,
    failed: 0,
    times: [] as number[],
    wrong: new Map<string, ServedReport['wrong'][0]>(),
  });
  let since = fresh();
  return {
    recordResponse({ end, sentAt, answeredAt }) {
      since.asked += 1;
      if (end === 'failed') since.failed += 1;
      else since.times[(since.asked - since.failed - 1) % MAX_LATENCY_SAMPLES] = answeredAt - sentAt;
    },
    recordWrongAnswer(key, problem) {
      const { times = 0 } = since.wrong.get(`${key} ${problem}`) ?? {};
      since.wrong.set(`${key} ${problem}`, { key, trouble: problem, times: times + 1 });
    },
    takeReport() {
      const { asked, failed, times, wrong } = since;
      since = fresh();
      const p99Ms = times.sort((a, b) => a - b)[Math.ceil(0.99 * times.length) - 1];
      return { asked, failed, p99Ms: p99Ms === undefined ? null : Math.round(p99Ms), wrong: [...wrong.values()] };
    },
  };
}
