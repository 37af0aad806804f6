import { NOT_COVERED, type NotCoveredReason } from './not-covered.js';
import type { Recording, Scenario } from './recordings.js';

/**
 * Class of a recorded PD response. Tier 1 is the core responses that Medic depends on. Tier 2 is every other response
 * that is compared with the simulator's. Tier 3 is not compared.
 */
export type Tier = 1 | 2 | 3;

/**
 * The recorded scenarios that contain the core PD responses that Medic depends on. These responses depend only on
 * cluster state, so the simulator must match their values as well as their structure.
 */
const CORE_SCENARIOS: readonly Scenario[] = [
  'not-bootstrapped',
  'healthy',
  'healthy-follower',
  'store-silent',
  'pd-leader-killed',
];

/**
 * Routes that Medic reads constantly (members, stores, regions, settings and schedulers), plus metrics and etcd's own
 * paths.
 */
const CORE_ROUTES: readonly RegExp[] = [
  /^\/(health|livez|readyz|version|metrics)$/,
  /^\/pd\/(health|ping)$/,
  /^\/pd\/api\/v1\/(members|leader|health|ping|status|version)$/,
  /^\/pd\/api\/v1\/(stores|store\/[^/]+|stats\/region)$/,
  /^\/pd\/api\/v1\/(regions|regions\/count|region\/id\/[^/]+|regions\/store\/[^/]+)$/,
  /^\/pd\/api\/v1\/regions\/check\/(miss|down|pending)-peer$/,
  /^\/pd\/api\/v1\/(config|config\/schedule|config\/replicate|schedulers|operators)$/,
  /^\/pd\/api\/v2\/ready$/,
];

/** Classifies a recorded PD response: 1 if Medic depends on it, 3 if the simulator need not match it, or else 2. */
export function getTier({ name, scenario, request }: Recording): Tier {
  if (getNotCoveredReason(name) !== undefined) return 3;
  const path = request.path.split('?')[0] ?? '';
  const isSpine = request.method === 'GET' && CORE_ROUTES.some((route) => route.test(path));
  return isSpine && CORE_SCENARIOS.includes(scenario) ? 1 : 2;
}

/** Returns why the simulator need not match a recorded PD response, or `undefined` if it must match. */
export function getNotCoveredReason(name: string): NotCoveredReason | undefined {
  const reasons = Object.keys(NOT_COVERED) as NotCoveredReason[];
  return reasons.find((reason) => (NOT_COVERED[reason] as readonly string[]).includes(name));
}
