import type { Instant, Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/diagnosis-rule.js';
import {
  assessDead,
  assessFrozen,
  assessStopped,
  assessUnreachable,
  type NodeFacts,
} from '../../shared/processes/assess.js';
import { describeCrashLoop, withDownSince } from '../../shared/processes/crash-loop.js';
import { LABCTL } from '../../shared/processes/labctl.js';
import { getReportedLog, getReportedStatus } from '../../shared/processes/reported.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { open, refuted, supported } from '../../shared/verdicts/assessment.js';
import { getProcessCommands } from '../processes.js';
import { findNode, getNodeStatus } from '../state/lookup.js';
import type { LimiterState } from '../state.js';

export type LimiterFacts = Facts<LimiterState>;
type LimiterCandidate = CandidateCause<LimiterState>;

/** Lists the mutually exclusive reasons why a node may not be responding, most likely first. */
export function listNodeCandidates(node: Target): readonly LimiterCandidate[] {
  const { status, log } = getProcessCommands(node);
  const candidate = (
    name: string,
    claim: string,
    assess: (facts: NodeFacts, at: Instant) => Assessment,
  ): LimiterCandidate => ({
    cause: { class: name, target: node },
    claim,
    queries: [status],
    assess: (facts) => assess(getNodeFacts(facts, node), facts.state.at),
  });
  return [
    { ...candidate('process-dead', `the ${node} process died`, assessDead), repair: buildStartRepair(node) },
    {
      ...candidate('stopped-by-request', `${node} was stopped on purpose`, assessStopped),
      outcome: {
        conclusion: 'expected',
        expectation: 'planned-stop',
        why: `${node} was stopped by request; the operator who stopped it should restart it`,
      },
    },
    {
      ...candidate('process-frozen', `the ${node} process is frozen`, assessFrozen),
      repair: buildResumeRepair(node),
    },
    {
      cause: { class: 'crash-loop', target: node },
      claim: `${node} exits soon after each start`,
      queries: [status, log],
      assess: (facts) => assessCrashLoop(facts, node),
    },
    candidate('cut-off', `${node} is running, but is not responding to Medic`, assessUnreachable),
  ];
}

function getNodeFacts(facts: LimiterFacts, node: Target): NodeFacts {
  const found = findNode(facts.state, node);
  return {
    node,
    stateId: facts.stateId,
    host: getReportedStatus(facts, LABCTL, getProcessCommands(node).status),
    doesAnswer: found !== null && getNodeStatus(found) !== null,
  };
}

function assessCrashLoop(facts: LimiterFacts, node: Target): Assessment {
  const { host } = getNodeFacts(facts, node);
  if (!host.value) return open(0.2, host.why);
  const message = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const crash = describeCrashLoop(host.value);
  if (crash === null) return refuted(message, { against: [host.id] });
  const log = getReportedLog(facts, LABCTL, getProcessCommands(node).log);
  const last = log.value?.lines.at(-1)?.slice(0, 200) ?? log.why;
  return withDownSince(
    supported(0.95, `${message}, ${crash}; last log line: ${last}`, { for: [host.id, log.id] }),
    host.value,
  );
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
