import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import {
  assessCrashLoop,
  assessDead,
  assessFrozen,
  assessStopped,
  assessUnreachable,
  buildPlannedStopOutcome,
  gatherNodeFacts,
  type NodeFacts,
} from '../../shared/processes/assess.js';
import { LABCTL } from '../../shared/processes/labctl.js';
import { getProcessCommands } from '../processes.js';
import { findNode, getNodeStatus } from '../state/lookup.js';
import type { LimiterState } from '../state.js';

export type LimiterFacts = Facts<LimiterState>;
type LimiterCandidate = CandidateCause<LimiterState>;

/** Lists the mutually exclusive reasons why a node may not be responding, most likely first. */
export function listNodeCandidates(node: Target): readonly LimiterCandidate[] {
  const { status, log } = getProcessCommands(node);
  const candidate = (name: string, claim: string, assess: (facts: NodeFacts) => Assessment): LimiterCandidate => ({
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

function getNodeFacts(facts: LimiterFacts, node: Target): NodeFacts {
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
