import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { Assessment, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import type { Inquiry, ModeCandidate } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import type { Knowledge } from '../../../src/subject/lift.js';
import type { ProcessLookup } from '../../shared/processes/actions.js';
import {
  buildResumeAction,
  buildStartAction,
  checkStatus,
  isRunning,
  listPlannedStop,
} from '../../shared/processes/actions.js';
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
import { refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, ifAvailable, no, yes } from '../../shared/verdicts/verdict.js';
import { respondsCheck } from '../checks.js';
import { buildRedisCall } from '../commands.js';
import type { RedisMode } from '../diagnosis.js';
import { whenPassing } from '../diagnosis.js';
import { getProcessCommands, getProcessManager } from '../processes.js';
import { getFailoverStatus } from '../state/failover.js';
import { findNode, findServer, getProcessStatus, isResponding } from '../state/lookup.js';
import { explainUnsafeStart } from '../state/persistence.js';
import type { RedisState } from '../state.js';

type RedisFacts = Facts<RedisState>;

const PROCESSES: ProcessLookup<RedisState> = { getStatus: getProcessStatus, getCommands: getProcessCommands };
const START = buildStartAction(PROCESSES);

/** Starts a server or a Sentinel. */
export const startServer: Action<RedisState> = {
  ...START,
  name: 'start-server',
  precondition: (state, target) => allOf(START.precondition(state, target), checkNoDataLoss(state, target)),
};

function checkNoDataLoss(state: RedisState, target: Target): CheckVerdict {
  const server = findServer(state, target);
  const why = server && explainUnsafeStart(state, server);
  return why ? no(why) : yes(`starting ${target} causes no data loss`);
}

/** Checks that the server responds, and that its host shows the process running if Medic has access to that host. */
const checkServing: RedisMode['isGone'] = (state, node) =>
  allOf(
    ...ifAvailable(getProcessStatus(state, node), checkStatus(node, getProcessStatus(state, node), isRunning)),
    whenPassing(respondsCheck)(state, node),
  );

function buildCandidate(
  { state, target }: Inquiry<RedisState>,
  claim: string,
  assess: (node: NodeFacts, facts: RedisFacts) => Assessment,
  needsListener = false,
): ModeCandidate<RedisState> {
  const { status } = getProcessCommands(state, target);
  return {
    claim,
    queries: [status, buildRedisCall(target, 'PING')],
    assess: (facts) =>
      facts.getResponse(status)?.evidence.unavailable
        ? assessWithoutHost(facts, target, needsListener)
        : assess(getNodeFacts(facts, target), facts),
  };
}

const MODES: readonly Omit<RedisMode, 'isGone'>[] = [
  {
    id: 'process-dead',
    title: 'a server process exited unexpectedly',
    advice:
      "Read the node's log to find out why it exited, then start the node. If it is a primary without an AOF, let a replica take over first.",
    actions: [startServer],
    diagnose: (inquiry) => ({
      ...buildCandidate(inquiry, `the ${inquiry.target} process died`, (node, { state }) =>
        warnOfDataLoss(state, node.node, awaitFailover(state, node.node, assessDead(node))),
      ),
      repair: buildStartRepair(inquiry.target),
    }),
  },
  {
    id: 'stopped-by-request',
    title: 'the server was stopped on purpose',
    advice: 'Start the server when the maintenance is over.',
    diagnose: (inquiry) => ({
      ...buildCandidate(inquiry, `${inquiry.target} was stopped on purpose`, assessStopped),
      outcome: buildPlannedStopOutcome(inquiry.target),
    }),
  },
  {
    id: 'process-frozen',
    title: 'the process is frozen',
    advice: 'Resume the process with `kill -CONT`, or restart it once a replica has taken over.',
    actions: [buildResumeAction(PROCESSES)],
    diagnose: (inquiry) => ({
      ...buildCandidate(
        inquiry,
        `the ${inquiry.target} process is frozen`,
        (node, { state }) => awaitFailover(state, node.node, assessFrozen(node)),
        true,
      ),
      repair: buildResumeRepair(inquiry.target),
    }),
  },
  {
    id: 'crash-loop',
    title: 'a process exits soon after each start',
    advice:
      "Check the server's log to find out why the server exits. A damaged AOF or snapshot can be checked with redis-check-aof or redis-check-rdb.",
    diagnose(inquiry) {
      const { status, log } = getProcessCommands(inquiry.state, inquiry.target);
      const claim = `${inquiry.target} exits soon after each start`;
      return { ...buildCandidate(inquiry, claim, assessCrashLoop), queries: [status, log] };
    },
  },
  {
    id: 'cut-off',
    title: 'a server is running, but its port is not responding to Medic',
    advice: 'Check the firewall between Medic and the server, and the `bind` and `protected-mode` settings.',
    diagnose: (inquiry) =>
      buildCandidate(inquiry, `${inquiry.target} is running, but is not responding to Medic`, assessUnreachable, true),
  },
];

export const REDIS_PROCESSES: Knowledge<RedisState> = {
  name: 'processes',
  modes: MODES.map((mode) => ({ ...mode, explains: ['node-silent'], isGone: checkServing })),
  expectations: ({ servers, sentinels }) =>
    [...servers, ...sentinels].flatMap(({ name, witness }) => listPlannedStop(name, witness)),
};

/**
 * Collects the facts about one server or Sentinel: its process status from the host, and whether it responds to Medic's
 * client.
 */
function getNodeFacts(facts: RedisFacts, node: Target): NodeFacts {
  const { state } = facts;
  const found = findNode(state, node);
  return gatherNodeFacts(facts, {
    node,
    manager: getProcessManager(state),
    commands: getProcessCommands(state, node),
    sampled: found?.witness,
    doesAnswer: found !== null && isResponding(found),
  });
}

/** Defers the diagnosis while an automatic failover is expected, so that no repair disrupts the failover. */
function awaitFailover(state: RedisState, node: Target, assessed: Assessment): Assessment {
  const server = findServer(state, node);
  if (assessed.status !== 'supported' || !server) return assessed;
  const failover = getFailoverStatus(state, server.set);
  if (failover.kind !== 'awaited') return assessed;
  return tooEarly(0.6, `${assessed.because}; ${failover.why}`, { for: assessed.for });
}

/** Lowers the confidence if starting the server would destroy data that only its replicas hold. */
function warnOfDataLoss(state: RedisState, node: Target, assessed: Assessment): Assessment {
  const server = findServer(state, node);
  const why = assessed.status === 'supported' && server && explainUnsafeStart(state, server);
  return why ? supported(0.7, `${assessed.because}; ${why}`, { for: assessed.for }) : assessed;
}

/** Without access to the host, a refused connection rules out some causes, and a person has to check the rest. */
function assessWithoutHost({ state, stateId }: RedisFacts, node: Target, needsListener: boolean): Assessment {
  const reach = findNode(state, node)?.reach;
  const isListening = reach?.known && reach.value.kind !== 'silent';
  if (isListening) return refuted(`${node} responds to Medic`, { against: [stateId] });
  const isRefused = reach?.known && reach.value.kind === 'silent' && reach.value.why === 'connection refused';
  if (isRefused && needsListener)
    return refuted(`${node} refuses connections, so no process is listening on its port`, { against: [stateId] });
  return undecided("this cause can only be checked on the node's host", {
    checkNext: `the process and log of ${node} on its host${describeRemoval(state)}`,
  });
}

/**
 * Returns advice on how to make the cluster or the Sentinels forget a node that is permanently gone. Until they do,
 * Medic keeps discovering the node in their member lists.
 */
function describeRemoval({ cluster, sentinels }: RedisState): string {
  if (cluster !== null) return ' (if the node is gone for good, run CLUSTER FORGET on every other node)';
  return sentinels.length > 0 ? ' (if the node is gone for good, run SENTINEL RESET on each Sentinel)' : '';
}

const buildStartRepair = (node: Target): RepairPlan => ({
  title: `start ${node}`,
  wouldHaveRefuted: `a ${node} process that is running, or that was stopped by request`,
  effect: `${node} runs again, and replicates from the primary if there is one`,
  risk: 'none for other nodes: nothing is taken out of service, and no replica loses data',
  steps: [{ kind: 'action', action: 'start-server', target: node }],
});

const buildResumeRepair = (node: Target): RepairPlan => ({
  title: `resume the ${node} process`,
  wouldHaveRefuted: `a ${node} process that the host shows as running`,
  effect: `${node} continues from where it was paused`,
  risk: 'if another server has taken over as primary, any writes that the resumed server accepts are lost when it becomes a replica',
  steps: [{ kind: 'action', action: 'resume-process', target: node }],
});
