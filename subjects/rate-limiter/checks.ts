import type { Severity } from '../../src/domain/monitor/violation.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import type { HealthCheck } from '../../src/subject/health-check.js';
import { broken, buildCheck, checkEach, type Finding, LATE, PASSED, UNKNOWN } from '../shared/verdicts/check.js';
import type { ClientReport, LimiterNode, LimiterState } from './state.js';

export const nodeRespondsCheck: HealthCheck<LimiterState> = {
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

/** Above this latency, clients would be better off skipping the rate limiter than waiting for it. */
const MAX_P95_MS = 200;

const defineClientCheck = (
  name: string,
  title: string,
  evaluate: (clients: ClientReport, state: LimiterState) => Finding,
): HealthCheck<LimiterState> => ({
  name,
  title,
  use: 'files',
  check: (state) => buildCheck(name, null, state.clients.known ? evaluate(state.clients.value, state) : UNKNOWN),
});

/** Fails if a tenant has any calls of one kind, for example `calls allowed above the limit: acme (12 calls)`. */
const forbidCalls =
  (count: 'failed' | 'over' | 'wronglyRefused', severity: Severity, label: string) =>
  ({ tenants }: ClientReport): Finding => {
    const hit = tenants.filter((tenant) => tenant[count] > 0);
    const list = hit.map((tenant) => `${tenant.key} (${formatCountWithNoun(tenant[count], 'call')})`).join(', ');
    return hit.length === 0 ? PASSED : broken(severity, `${label}: ${list}`);
  };

export const callsDecidedCheck = defineClientCheck(
  'calls-decided',
  'every call gets an allow or reject decision',
  forbidCalls('failed', 'critical', 'calls that failed without being allowed or rejected'),
);

export const decisionLatencyCheck = defineClientCheck(
  'decides-quickly',
  `p95 decision latency is at most ${MAX_P95_MS} ms`,
  ({ p95Ms }, { redis }) => {
    if (p95Ms === null) return UNKNOWN;
    if (p95Ms <= MAX_P95_MS) return PASSED;
    if (redis.busy !== undefined) return LATE;
    return broken('medium', `p95 decision latency is ${p95Ms} ms, above the ${MAX_P95_MS} ms threshold`);
  },
);

export const CLIENT_CHECKS = [
  defineClientCheck(
    'limits-kept',
    'no tenant exceeds its limit',
    forbidCalls('over', 'high', 'calls allowed above the limit'),
  ),
  defineClientCheck(
    'calls-admitted',
    'no tenant is rejected below its limit',
    forbidCalls('wronglyRefused', 'high', 'calls rejected below the limit'),
  ),
  callsDecidedCheck,
  decisionLatencyCheck,
];
