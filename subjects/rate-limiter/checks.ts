import type { Reading } from '../../src/domain/monitor/reading.js';
import type { Severity } from '../../src/domain/monitor/violation.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { HealthCheck } from '../../src/subject/health-check.js';
import { liftHealthCheck } from '../../src/subject/lift.js';
import { SERVER_HEALTH_CHECKS as OF_REDIS } from '../redis/checks.js';
import { listPrimaries, listReplicaSets } from '../redis/state/lookup.js';
import { broken, buildCheck, checkEach, type Finding, LATE, PASSED, UNKNOWN } from '../shared/verdicts/check.js';
import { MAX_P95_MS } from './profiles.js';
import type { ClientReport, LimiterNode, LimiterState, Tenant } from './state.js';

type LimiterHealthCheck = HealthCheck<LimiterState>;

const nodeRespondsCheck: LimiterHealthCheck = {
  name: 'node-answers',
  title: 'every node responds',
  use: 'files',
  check: ({ nodes }) => checkEach('node-answers', nodes.filter(isExpectedToRun), checkNodeResponds),
};

/** Checks whether a node is expected to be running. A spare that has not been started is not a failure. */
const isExpectedToRun = ({ isSpare, witness }: LimiterNode): boolean =>
  !isSpare || (witness.known && witness.value.state !== 'exited');

function checkNodeResponds({ name, status }: LimiterNode): Finding {
  if (!status.known) return UNKNOWN;
  return 'silent' in status.value ? broken('high', `${name} is not responding (${status.value.silent})`) : PASSED;
}

/** Builds a health check for a client-visible symptom, whichever component causes it. */
const buildClientCheck = (
  { name, title, severity }: { readonly name: string; readonly title: string; readonly severity: Severity },
  /** Returns a failure message or a finding, or `null` if the check passes. */
  evaluate: (clients: ClientReport, state: LimiterState) => string | Finding | null,
): LimiterHealthCheck => ({
  name,
  title,
  use: 'files',
  check(state) {
    const { clients }: { readonly clients: Reading<ClientReport> } = state;
    const found = clients.known ? (evaluate(clients.value, state) ?? PASSED) : UNKNOWN;
    return buildCheck(name, null, typeof found === 'string' ? broken(severity, found) : found);
  },
});

/** Lists the affected tenants, for example `acme (12 calls), birch (3 calls)`. Returns `null` if there are none. */
function describeAffectedTenants(
  { tenants }: ClientReport,
  count: 'failed' | 'over' | 'wronglyRefused',
): string | null {
  const hit = tenants.filter((tenant: Tenant) => tenant[count] > 0);
  return hit.length === 0
    ? null
    : hit.map((tenant) => `${tenant.key} (${formatCountWithNoun(tenant[count], 'call')})`).join(', ');
}

const limitsEnforcedCheck = buildClientCheck(
  { name: 'limits-kept', title: 'no tenant exceeds its limit', severity: 'high' },
  (clients) => {
    const message = describeAffectedTenants(clients, 'over');
    return message && `calls allowed above the limit: ${message}`;
  },
);

const callsAdmittedCheck = buildClientCheck(
  { name: 'calls-admitted', title: 'no tenant is rejected below its limit', severity: 'high' },
  (clients) => {
    const message = describeAffectedTenants(clients, 'wronglyRefused');
    return message && `calls rejected below the limit: ${message}`;
  },
);

const callsDecidedCheck = buildClientCheck(
  { name: 'calls-decided', title: 'every call gets an allow or reject decision', severity: 'critical' },
  (clients) => {
    const message = describeAffectedTenants(clients, 'failed');
    return message && `calls that failed without being allowed or rejected: ${message}`;
  },
);

const decisionLatencyCheck = buildClientCheck(
  { name: 'decides-quickly', title: `p95 decision latency is at most ${MAX_P95_MS} ms`, severity: 'medium' },
  ({ p95Ms }, { redis }) => {
    if (p95Ms === null) return UNKNOWN;
    if (p95Ms <= MAX_P95_MS) return null;
    return redis.busy === undefined
      ? `p95 decision latency is ${p95Ms} ms, above the ${MAX_P95_MS} ms threshold`
      : LATE;
  },
);

/** Maximum number of keys without an expiry that is tolerated. A few may have been written by hand. */
const MAX_KEYS_WITHOUT_EXPIRY = 100;

/** Checks for keys without an expiry, which are never cleaned up. The service itself writes none. */
const keysExpireCheck: LimiterHealthCheck = {
  name: 'keys-expire',
  title: 'counter keys expire',
  use: 'files',
  check: ({ redis }) =>
    checkEach(
      'keys-expire',
      listReplicaSets(redis).flatMap((set) => listPrimaries(redis, set)),
      ({ name, info }) => {
        if (!info.known) return UNKNOWN;
        const immortal = info.value.keys - info.value.expiring;
        return immortal <= MAX_KEYS_WITHOUT_EXPIRY
          ? PASSED
          : broken('medium', `${immortal} keys on ${name} never expire`);
      },
    ),
};

/** Health checks for a rate limiter and the Redis that stores its counters. */
export const HEALTH_CHECKS: readonly LimiterHealthCheck[] = [
  nodeRespondsCheck,
  limitsEnforcedCheck,
  callsAdmittedCheck,
  callsDecidedCheck,
  decisionLatencyCheck,
  keysExpireCheck,
  ...OF_REDIS.map((healthCheck) => liftHealthCheck(healthCheck, ({ redis }: LimiterState) => redis)),
];
