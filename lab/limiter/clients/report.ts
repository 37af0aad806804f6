import type { TenantCounter } from './tally.js';

/** The load generator's response to `GET /`, covering the last two seconds. */
export interface ClientsReport {
  readonly tenants: readonly TenantReport[];
  /** p95 latency for tenants that stay within their limits, or `null` if they made no calls. */
  readonly p95Ms: number | null;
}

export interface TenantReport extends Readonly<Record<TenantCounter, number>> {
  readonly key: string;
}
