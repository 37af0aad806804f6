/** Maximum number of calls in any window of the given length. */
export interface Limit {
  readonly limit: number;
  readonly windowMs: number;
}

/** A customer of the service, with its agreed limit and its call rate. */
export interface Tenant extends Limit {
  readonly key: string;
  readonly perSecond: number;
}

export const isWithinLimit = ({ limit, windowMs, perSecond }: Tenant): boolean =>
  (perSecond * windowMs) / 1_000 <= limit;

const DAY_MS = 86_400_000;

const buildOrdinaryTenant = (key: string): Tenant => ({ key, limit: 10, windowMs: 1_000, perSecond: 4 });

/**
 * The simulated customers. Six stay within their limits. `scraper` calls at 30 times its limit, so the limiter nodes
 * answer most of its calls with cached refusals. `trial` soon uses up its daily quota, and would wrongly be allowed
 * more calls if Redis lost its data.
 */
export const TENANTS: readonly Tenant[] = [
  ...['acme', 'birch', 'cobalt', 'dune', 'ember', 'fjord'].map(buildOrdinaryTenant),
  { key: 'scraper', limit: 5, windowMs: 1_000, perSecond: 150 },
  { key: 'trial', limit: 20, windowMs: DAY_MS, perSecond: 1 },
];

/** Blocks all calls for keys that start with `blocked:`. */
export const BLOCKED_LIMIT: Limit & { readonly key: string } = { key: 'blocked:*', limit: 0, windowMs: DAY_MS };

/** The customer that the load generator simulates with `--flood`. It calls at 15 times its rate limit. */
export const FLOOD_TENANT: Tenant = { key: 'flood', limit: 10, windowMs: 1_000, perSecond: 150 };
