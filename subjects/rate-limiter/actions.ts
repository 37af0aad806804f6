import type { Target } from '../../src/domain/ids.js';
import { negateVerdict } from '../../src/domain/monitor/reading.js';
import type { Action } from '../../src/subject/action.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import { liftAction } from '../../src/subject/lift.js';
import { ACTIONS as OF_REDIS } from '../redis/actions.js';
import { describeRepeatedExit } from '../shared/processes/condition.js';
import { describeProcessStatus, type ProcessStatus } from '../shared/processes/status.js';
import { no, unknown, yes } from '../shared/verdicts/verdict.js';
import { CAUSES } from './causes.js';
import { getProcessCommands } from './processes.js';
import { buildClearCacheCall, buildRestoreLimitsCall, buildSetLimitsCall } from './services.js';
import { findNode, getChangedLimits, getNodeStatus, isCacheFull } from './state/lookup.js';
import type { LimiterState } from './state.js';

type LimiterAction = Action<LimiterState>;

const RESTORATIVE = { kind: 'none', why: 'the action only returns a node to service' } as const;

const startNode: LimiterAction = {
  name: 'start-node',
  describe: (target) => `start the node ${target}`,
  cures: ['process-dead'],
  precondition: (clusterState, target) =>
    checkProcessStatus(clusterState, target, ({ state, stoppedByRequest }) => state === 'exited' && !stoppedByRequest),
  requiresApproval(clusterState, target, runs) {
    const processStatus = findNode(clusterState, target)?.witness;
    const repeatedExitText = processStatus?.known
      ? describeRepeatedExit(processStatus.value, Math.max(processStatus.value.starts ?? 1, 1 + runs))
      : null;
    return repeatedExitText && `${target} was ${repeatedExitText}, so another restart needs a person's approval`;
  },
  call: (target) => getProcessCommands(target).start,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
};

const resumeNode: LimiterAction = {
  name: 'resume-node',
  describe: (target) => `resume the ${target} process`,
  cures: ['process-frozen'],
  precondition: (clusterState, target) => checkProcessStatus(clusterState, target, ({ state }) => state === 'paused'),
  call: (target) => getProcessCommands(target).resume,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};

/**
 * The action that starts a spare node, used when the diagnosis is that there are too few nodes. The causes in
 * `UPSTREAM_CAUSES` must be ruled out first.
 */
const addNode: LimiterAction = {
  name: 'add-node',
  describe: (target) => `add the node ${target}`,
  cures: ['too-few-nodes'],
  precondition: (clusterState, target) =>
    findNode(clusterState, target)?.isSpare
      ? checkProcessStatus(clusterState, target, ({ state }) => state === 'exited')
      : no(`${target} is not a spare node`),
  call: (target) => getProcessCommands(target).start,
  inverse: (_, target) => ({ kind: 'restore', describe: 'stop the added node', call: getProcessCommands(target).stop }),
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
  capacity: 'always',
};

const emptyCache: LimiterAction = {
  name: 'clear-cache',
  describe: (target) => `clear the cache on ${target}`,
  cures: ['cache-broken'],
  precondition: (state, target) => hasFullCache(state, target),
  call: buildClearCacheCall,
  inverse: () => ({ kind: 'none', why: 'the cached data is also in Redis' }),
  isDone: (state, target) => negateVerdict(hasFullCache(state, target)),
  timeoutMs: 10_000,
};

const restoreLimitsAction: LimiterAction = {
  name: 'restore-limits',
  describe: () => 'restore the deployed limits',
  cures: ['limits-changed'],
  precondition: (state) => negateVerdict(areLimitsDeployed(state)),
  call: buildRestoreLimitsCall,
  inverse: (state) => ({
    kind: 'restore',
    describe: 'reapply the changed limits',
    call: buildSetLimitsCall(getChangedLimits(state) ?? []),
  }),
  isDone: (state) => areLimitsDeployed(state),
  timeoutMs: 15_000,
};

function areLimitsDeployed(state: LimiterState): CheckVerdict {
  const cause = CAUSES.find((one) => one.class === 'limits-changed');
  return cause?.isGone(state, 'cluster') ?? unknown('the current limits are unknown');
}

function hasFullCache(state: LimiterState, target: Target): CheckVerdict {
  const node = findNode(state, target);
  const nodeStatus = node && getNodeStatus(node);
  if (!nodeStatus) return unknown(`${target} is not reporting its cache status`);
  const message = `${target} is using ${nodeStatus.cache.entries} of ${nodeStatus.cache.capacity} cache entries`;
  return isCacheFull(nodeStatus) ? yes(message) : no(message);
}

function checkProcessStatus(
  state: LimiterState,
  target: Target,
  matches: (status: ProcessStatus) => boolean,
): CheckVerdict {
  const node = findNode(state, target);
  if (!node) return no(`${target} is not a rate limiter node`);
  if (!node.witness.known)
    return unknown(`the host did not report the process status of ${target}: ${node.witness.reason}`);
  const message = `${target} ${describeProcessStatus(node.witness.value)}`;
  return matches(node.witness.value) ? yes(message) : no(message);
}

function checkProcessRunning(clusterState: LimiterState, target: Target): CheckVerdict {
  return checkProcessStatus(clusterState, target, ({ state }) => state === 'running');
}

/** Actions that Medic can take on a rate limiter and its Redis. */
export const ACTIONS: readonly LimiterAction[] = [
  startNode,
  resumeNode,
  addNode,
  emptyCache,
  restoreLimitsAction,
  ...OF_REDIS.map((action) => liftAction(action, ({ redis }: LimiterState) => redis)),
];
