import type { Target } from '../../src/domain/ids.js';
import { negateVerdict } from '../../src/domain/monitor/reading.js';
import type { Action } from '../../src/subject/action.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import { liftAction } from '../../src/subject/lift.js';
import { ACTIONS as OF_REDIS } from '../redis/actions.js';
import { describeRepeatedExit } from '../shared/processes/crash-loop.js';
import { describeProcessStatus, type ProcessStatus } from '../shared/processes/status.js';
import { no, unknown, yes } from '../shared/verdicts/verdict.js';
import { CAUSES } from './causes.js';
import { getProcessCommands } from './processes.js';
import { buildClearCacheCall, buildRestoreLimitsCall, buildSetLimitsCall } from './services.js';
import { findNode, getChangedLimits, getNodeStatus, isCacheFull } from './state/lookup.js';
import type { LimiterState } from './state.js';

type LimiterAction = Action<LimiterState>;

const RESTORATIVE = { kind: 'none', why: 'restorative: it takes nothing away' } as const;

const startNode: LimiterAction = {
  name: 'start-node',
  describe: (target) => `start the node ${target}`,
  cures: ['process-dead'],
  precondition: (clusterState, target) =>
    checkProcessStatus(clusterState, target, ({ state, stoppedByRequest }) => state === 'exited' && !stoppedByRequest),
  askFirst(clusterState, target, runs) {
    const witness = findNode(clusterState, target)?.witness;
    const words = witness?.known
      ? describeRepeatedExit(witness.value, Math.max(witness.value.starts ?? 1, 1 + runs))
      : null;
    return words && `${target} was ${words}: a further start needs a person`;
  },
  call: (target) => getProcessCommands(target).start,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
};

const resumeNode: LimiterAction = {
  name: 'resume-node',
  describe: (target) => `let the process of ${target} go on`,
  cures: ['process-frozen'],
  precondition: (clusterState, target) => checkProcessStatus(clusterState, target, ({ state }) => state === 'paused'),
  call: (target) => getProcessCommands(target).resume,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};

/** Available to a reasoner that concludes that there are too few nodes. See `UPSTREAM`. */
const addNode: LimiterAction = {
  name: 'add-node',
  describe: (target) => `add the node ${target}`,
  cures: ['too-few-nodes'],
  precondition: (clusterState, target) =>
    findNode(clusterState, target)?.isSpare
      ? checkProcessStatus(clusterState, target, ({ state }) => state === 'exited')
      : no(`${target} is no spare`),
  call: (target) => getProcessCommands(target).start,
  inverse: (_, target) => ({ kind: 'restore', describe: 'take it away again', call: getProcessCommands(target).stop }),
  isDone: checkProcessRunning,
  timeoutMs: 30_000,
  capacity: 'always',
};

const emptyCache: LimiterAction = {
  name: 'clear-cache',
  describe: (target) => `empty the cache of ${target}`,
  cures: ['cache-broken'],
  precondition: (state, target) => hasFullCache(state, target),
  call: buildClearCacheCall,
  inverse: () => ({ kind: 'none', why: 'what it kept Redis knows, too' }),
  isDone: (state, target) => negateVerdict(hasFullCache(state, target)),
  timeoutMs: 10_000,
};

const restoreLimitsAction: LimiterAction = {
  name: 'restore-limits',
  describe: () => 'put the limits back as they were deployed',
  cures: ['limits-changed'],
  precondition: (state) => negateVerdict(areLimitsDeployed(state)),
  call: buildRestoreLimitsCall,
  inverse: (state) => ({
    kind: 'restore',
    describe: 'set them again as they were changed',
    call: buildSetLimitsCall(getChangedLimits(state) ?? []),
  }),
  isDone: (state) => areLimitsDeployed(state),
  timeoutMs: 15_000,
};

function areLimitsDeployed(state: LimiterState): CheckVerdict {
  const cause = CAUSES.find((one) => one.class === 'limits-changed');
  return cause?.isGone(state, 'cluster') ?? unknown('nobody tells');
}

function hasFullCache(state: LimiterState, target: Target): CheckVerdict {
  const node = findNode(state, target);
  const said = node && getNodeStatus(node);
  if (!said) return unknown(`${target} does not tell how its cache is`);
  const words = `${said.cache.entries} of ${said.cache.capacity} entries of the cache of ${target} are taken`;
  return isCacheFull(said) ? yes(words) : no(words);
}

function checkProcessStatus(
  state: LimiterState,
  target: Target,
  isSo: (status: ProcessStatus) => boolean,
): CheckVerdict {
  const node = findNode(state, target);
  if (!node) return no(`${target} is no node of the limiter`);
  if (!node.witness.known) return unknown(`no host status of ${target}: ${node.witness.reason}`);
  const words = `${target} ${describeProcessStatus(node.witness.value)}`;
  return isSo(node.witness.value) ? yes(words) : no(words);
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
