import type { Target } from '../../src/domain/ids.js';
import { isFullyEvaluated } from '../../src/domain/monitor/violation.js';
import type { CheckVerdict, HealthCheck } from '../../src/subject/health-check.js';
import { liftCause } from '../../src/subject/lift.js';
import type { CauseClass } from '../../src/subject/released.js';
import { CAUSES as OF_REDIS } from '../redis/causes.js';
import { describeProcessStatus } from '../shared/processes/status.js';
import { allOf, no, unknown, yes } from '../shared/verdicts/verdict.js';
import { HEALTH_CHECKS } from './checks.js';
import {
  describeLimitChanges,
  findNode,
  getChangedLimits,
  getNodeStatus,
  hasClockSkew,
  isCacheFull,
  listRespondingNodes,
} from './state/lookup.js';
import type { LimiterState } from './state.js';

type Cause = CauseClass<LimiterState>;

/** The rate limiter's own cause names, in addition to those of Redis. */
export type CauseName = 'cache-broken' | 'limits-changed' | 'clock-off' | 'keys-immortal' | 'too-few-nodes';

const cacheBroken: Cause = {
  class: 'cache-broken',
  title: 'rejections are not being cached, so every call goes to Redis',
  isGone(state) {
    const full = listRespondingNodes(state).filter(({ nodeStatus }) => isCacheFull(nodeStatus));
    if (full.length > 0) return no(`the cache is full on ${full.map(({ name }) => name).join(' and ')}`);
    const unread = state.nodes.filter((node) => !node.isSpare && getNodeStatus(node) === null).map(({ name }) => name);
    if (unread.length > 0) return unknown(`the cache could not be checked on ${unread.join(' and ')}`);
    return allOf(yes('no cache is full'), evaluateCheck(state, 'decides-quickly'));
  },
};

const limitsChanged: Cause = {
  class: 'limits-changed',
  title: 'a rate limit was changed at run time',
  isGone(state) {
    const changes = getChangedLimits(state);
    if (changes === null) return unknown('no node is reporting its limits');
    return changes.length === 0 ? yes('all limits match the deployed values') : no(describeLimitChanges(changes));
  },
};

const clockSkew: Cause = {
  class: 'clock-off',
  title: "a node's clock is skewed, which shifts its rate-limit windows",
  isGone(state, target) {
    const node = findNode(state, target);
    const nodeStatus = node && getNodeStatus(node);
    if (!nodeStatus) return unknown(`${target} is not reporting its time`);
    const message = `the clock on ${target} is off by ${Math.abs(nodeStatus.clockAheadMs)} ms`;
    return hasClockSkew(nodeStatus) ? no(message) : yes(message);
  },
};

const keysWithoutExpiry: Cause = {
  class: 'keys-immortal',
  title: 'a client is writing keys that never expire',
  isGone: (state) => evaluateCheck(state, 'keys-expire'),
};

const tooFewNodes: Cause = {
  class: 'too-few-nodes',
  title: 'the nodes are receiving more calls than they can handle',
  isGone: (state) => allOf(evaluateCheck(state, 'decides-quickly'), evaluateCheck(state, 'calls-decided')),
};

function evaluateCheck(state: LimiterState, name: string): CheckVerdict {
  const { title, check } = HEALTH_CHECKS.find((one) => one.name === name) as HealthCheck<LimiterState>;
  const result = check(state);
  const [found] = result.broken;
  if (found) return no(found.message);
  return isFullyEvaluated(result) ? yes(title) : unknown(`it is not known whether ${title}`);
}

/**
 * Extends a failure cause defined for Redis, such as a dead or frozen process, to limiter nodes. A limiter node has
 * recovered once it is serving again. Any other target uses the Redis recovery check.
 */
function extendToLimiterNodes(cause: Cause): Cause {
  const isGone: Cause['isGone'] = (state, target) =>
    findNode(state, target) ? checkNodeServing(state, target) : cause.isGone(state, target);
  return { ...cause, isGone };
}

function checkNodeServing(state: LimiterState, target: Target): CheckVerdict {
  const node = findNode(state, target);
  if (!node?.witness.known) return unknown(`the host did not report the process status of ${target}`);
  const message = `${target} ${describeProcessStatus(node.witness.value)}`;
  if (node.witness.value.state !== 'running') return no(message);
  if (!node.status.known) return unknown(`${message}; ${node.status.reason}`);
  return getNodeStatus(node)
    ? yes(`${message}, and the node is responding`)
    : no(`${message}, but the node is not responding`);
}

/** Every kind of root cause that Medic can diagnose for the rate limiter. */
export const CAUSES: readonly Cause[] = [
  cacheBroken,
  limitsChanged,
  clockSkew,
  keysWithoutExpiry,
  tooFewNodes,
  ...OF_REDIS.map((cause) => extendToLimiterNodes(liftCause(cause, ({ redis }: LimiterState) => redis))),
];

/**
 * Causes that look like a shortage of nodes, and must be ruled out before a node is added. If one of them is present,
 * adding nodes would only increase the load on Redis.
 */
export const UPSTREAM_CAUSES: readonly CauseName[] = ['cache-broken'];
