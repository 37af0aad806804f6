import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import type { Knowledge } from '../../../src/subject/lift.js';
import { liftContribution } from '../../../src/subject/lift.js';
import { REDIS_PROCESSES } from '../../redis/modes/processes.js';
import { listPlannedStop } from '../../shared/processes/actions.js';
import type { NodeFacts } from '../../shared/processes/assess.js';
import {
  assessCrashLoop,
  assessDead,
  assessFrozen,
  assessStopped,
  assessUnreachable,
  buildPlannedStopOutcome,
  gatherNodeFacts,
} from '../../shared/processes/assess.js';
import { describeRepeatedExit } from '../../shared/processes/condition.js';
import { LABCTL } from '../../shared/processes/labctl.js';
import type { ProcessCommands } from '../../shared/processes/manager.js';
import { buildPlaceholderCommands } from '../../shared/processes/manager.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { COUNTER_STORE } from '../diagnosis.js';
import { findNode, getNodeStatus } from '../state/lookup.js';
import type { LimiterState } from '../state.js';

/** Returns the shell commands that inspect, start, resume and stop a node's process. */
export const getProcessCommands = (node: Target): ProcessCommands =>
  LABCTL.commands(node) ?? buildPlaceholderCommands(node);

const RESTORATIVE = { kind: 'none', why: 'the action only returns a node to service' } as const;

const startNode: Action<LimiterState> = {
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

const resumeNode: Action<LimiterState> = {
  name: 'resume-node',
  describe: (target) => `resume the ${target} process`,
  cures: ['process-frozen'],
  precondition: (clusterState, target) => checkProcessStatus(clusterState, target, ({ state }) => state === 'paused'),
  call: (target) => getProcessCommands(target).resume,
  inverse: () => RESTORATIVE,
  isDone: checkProcessRunning,
  timeoutMs: 15_000,
};

export function checkProcessStatus(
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

export function checkProcessRunning(clusterState: LimiterState, target: Target): CheckVerdict {
  return checkProcessStatus(clusterState, target, ({ state }) => state === 'running');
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

/** Lists the mutually exclusive reasons why a node may not be responding, most likely first. */
function listNodeCandidates(node: Target): readonly CandidateCause<LimiterState>[] {
  const { status, log } = getProcessCommands(node);
  const candidate = (
    name: string,
    claim: string,
    assess: (facts: NodeFacts) => Assessment,
  ): CandidateCause<LimiterState> => ({
    cause: { class: name, target: node },
    claim,
    queries: [status],
    assess: (facts) => assess(getNodeFacts(facts, node)),
  });
  return [
    { ...candidate('process-dead', `the ${node} process died`, assessDead), repair: buildStartRepair(node) },
    {
      ...candidate('stopped-by-request', `${node} was stopped on purpose`, assessStopped),
      outcome: buildPlannedStopOutcome(node),
    },
    {
      ...candidate('process-frozen', `the ${node} process is frozen`, assessFrozen),
      repair: buildResumeRepair(node),
    },
    { ...candidate('crash-loop', `${node} exits soon after each start`, assessCrashLoop), queries: [status, log] },
    candidate('cut-off', `${node} is running, but is not responding to Medic`, assessUnreachable),
  ];
}

function getNodeFacts(facts: Facts<LimiterState>, node: Target): NodeFacts {
  const found = findNode(facts.state, node);
  return gatherNodeFacts(facts, {
    node,
    manager: LABCTL,
    commands: getProcessCommands(node),
    sampled: found?.witness,
    doesAnswer: found !== null && getNodeStatus(found) !== null,
  });
}

const buildStartRepair = (node: Target): RepairPlan => ({
  title: `start the node ${node}`,
  wouldHaveRefuted: `a ${node} process that is running, or that was stopped by request`,
  effect: `${node} serves calls again, with an empty cache`,
  risk: 'none for other nodes: the counters are stored in Redis',
  steps: [{ kind: 'action', action: 'start-node', target: node }],
});

const buildResumeRepair = (node: Target): RepairPlan => ({
  title: `resume the ${node} process`,
  wouldHaveRefuted: `a ${node} process that the host shows as running`,
  effect: `${node} continues from where it was paused`,
  risk: 'none for other nodes; calls already waiting on this node still get a late response',
  steps: [{ kind: 'action', action: 'resume-node', target: node }],
});

const redis = liftContribution(REDIS_PROCESSES, COUNTER_STORE);

/** Redis's process modes, extended to the limiter's own nodes. */
export const LIMITER_PROCESSES: Knowledge<LimiterState> = {
  name: 'processes',
  actions: [startNode, resumeNode],
  modes: redis.modes?.map((mode) => ({
    ...mode,
    explains: ['limiter-silent', 'node-silent'],
    diagnose: (inquiry) =>
      inquiry.symptom === 'limiter-silent'
        ? listNodeCandidates(inquiry.target).filter(({ cause }) => cause.class === mode.id)
        : (mode.diagnose?.(inquiry) ?? []),
    isGone: (state, target) => (findNode(state, target) ? checkNodeServing(state, target) : mode.isGone(state, target)),
  })),
  expectations: (state) => [
    ...state.nodes.flatMap(({ name, witness }) => listPlannedStop(name, witness)),
    ...(redis.expectations?.(state) ?? []),
  ],
};
