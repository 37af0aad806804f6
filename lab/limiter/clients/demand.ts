import { isWithinLimit, type Tenant } from '../tenants.js';

/**
 * Client traffic patterns. `growing` ramps up from 10% to 100% of the usual call rate within a minute. In `hot-key`,
 * one client makes a third of all calls. `light` stays at 10% of the usual rate.
 */
export const DEMANDS = ['steady', 'light', 'growing', 'hot-key'] as const;
export type Demand = (typeof DEMANDS)[number];

const RAMP_UP_S = 60;
/**
 * Calls per second of the busiest tenant in the `hot-key` pattern. The rate is slightly below the tenant's limit,
 * because on a busy machine delayed calls can bunch up and would otherwise exceed the limit.
 */
const HOT_PER_SECOND = 8;
const COLD_PER_SECOND = 3;

/**
 * Returns a tenant's calls per second, `forS` seconds after the traffic pattern began. Patterns do not affect tenants
 * whose usual rate already exceeds their limit.
 */
export function getCallRate(tenant: Tenant, { is, forS }: { readonly is: Demand; readonly forS: number }): number {
  const { perSecond, key } = tenant;
  if (is === 'steady' || !isWithinLimit(tenant)) return perSecond;
  if (is === 'light') return perSecond * 0.1;
  if (is === 'growing') return perSecond * Math.min(1, 0.1 + (0.9 * forS) / RAMP_UP_S);
  return key === HOT_TENANT_KEY ? HOT_PER_SECOND : COLD_PER_SECOND;
}

const HOT_TENANT_KEY = 'acme';
