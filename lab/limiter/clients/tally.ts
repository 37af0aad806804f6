import type { RecentCounters } from '../recent-counters.js';
import type { Tenant } from '../tenants.js';

/** Outcome of one call. Times are in milliseconds on the client's clock. */
export interface Call {
  readonly sentAt: number;
  readonly answeredAt: number;
  readonly end: 'allowed' | 'refused' | 'failed';
}

/**
 * Names of the counters kept per tenant. `over` counts calls allowed beyond the limit. `wronglyRefused` counts calls
 * refused below it.
 */
export const TENANT_COUNTERS = ['calls', 'failed', 'over', 'wronglyRefused'] as const;
export type TenantCounter = (typeof TENANT_COUNTERS)[number];

/** Tolerance for rounding errors, because the client and the limiter both read their clocks in whole milliseconds. */
const CLOCK_TOLERANCE_MS = 5;

/**
 * Checks one tenant's responses against its agreed limit. It reports only definite errors, and accepts anything that
 * clock error or delay could explain.
 */
export interface TenantTally {
  recordRequest(): void;
  recordResponse(call: Call): void;
}

export function createTenantTally(
  { limit, windowMs }: Tenant,
  { counts, startedAt }: { readonly counts: RecentCounters<TenantCounter>; readonly startedAt: number },
): TenantTally {
  /** Calls that Redis may have counted against the limit, in the order in which their responses arrived. */
  let counted: readonly Call[] = [];
  let waiting = 0;

  /**
   * Checks whether the limiter definitely allowed too many calls. That is the case if `limit + 1` allowed calls were
   * all sent and answered within one window, because Redis must then have decided all of them in that window.
   */
  function isOver(): boolean {
    const last = counted.filter(({ end }) => end === 'allowed').slice(-limit - 1);
    const first = Math.min(...last.map(({ sentAt }) => sentAt));
    return last.length > limit && (last.at(-1)?.answeredAt ?? 0) - first < windowMs - CLOCK_TOLERANCE_MS;
  }

  /**
   * Checks whether the tenant was certainly below its limit when a call was sent. Assumes that Redis counted every call
   * with an unknown outcome.
   */
  function wasUnderLimit({ sentAt }: Call): boolean {
    const isKnown = sentAt - startedAt > windowMs;
    const inWindow = counted.filter(({ answeredAt }) => answeredAt > sentAt - windowMs - CLOCK_TOLERANCE_MS);
    return isKnown && inWindow.length + waiting < limit;
  }

  return {
    recordRequest() {
      waiting += 1;
      counts.add('calls');
    },
    recordResponse(call) {
      waiting -= 1;
      if (call.end === 'failed') counts.add('failed');
      if (call.end === 'refused') {
        if (wasUnderLimit(call)) counts.add('wronglyRefused');
        return;
      }
      counted = [...counted, call].slice(-2 * limit - 2);
      if (call.end === 'allowed' && isOver()) counts.add('over');
    },
  };
}
