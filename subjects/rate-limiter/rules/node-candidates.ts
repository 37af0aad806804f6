import type { Instant, Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/diagnosis-rule.js';
import {
  assessDead,
  assessFrozen,
  assessStopped,
  assessUnreachable,
  type NodeFacts,
} from '../../shared/processes/assess.js';
import { describeCrashLoop } from '../../shared/processes/crash-loop.js';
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
    ...{ cause: { class: name, target: node }, claim, looks: [status] },
    assess: (facts) => assess(getNodeFacts(facts, node), facts.picture.at),
  });
  return [
    { ...candidate('process-dead', `the process of ${node} died`, assessDead), cure: buildStartRepair(node) },
    {
      ...candidate('stopped-by-request', `somebody stopped ${node} on purpose`, assessStopped),
      ending: {
        conclusion: 'expected',
        expectation: 'planned-stop',
        why: `${node} was stopped by request; whoever stopped it starts it again`,
      },
    },
    {
      ...candidate('process-frozen', `the process of ${node} is there but does not run`, assessFrozen),
      cure: buildResumeRepair(node),
    },
    {
      cause: { class: 'crash-loop', target: node },
      claim: `${node} ends by itself soon after each start`,
      looks: [status, log],
      assess: (facts) => assessCrashLoop(facts, node),
    },
    candidate('cut-off', `${node} runs, but does not answer here`, assessUnreachable),
  ];
}

function getNodeFacts(facts: LimiterFacts, node: Target): NodeFacts {
  const found = findNode(facts.picture, node);
  return {
    ...{ node, pictureId: facts.pictureId },
    host: getReportedStatus(facts, LABCTL, getProcessCommands(node).status),
    doesAnswer: found !== null && getNodeStatus(found) !== null,
  };
}

function assessCrashLoop(facts: LimiterFacts, node: Target): Assessment {
  const { host } = getNodeFacts(facts, node);
  if (!host.value) return open(0.2, host.why);
  const words = `the host shows ${node} ${describeProcessStatus(host.value)}`;
  const crash = describeCrashLoop(host.value);
  if (crash === null) return refuted(words, { against: [host.id] });
  const log = getReportedLog(facts, LABCTL, getProcessCommands(node).log);
  const last = log.value?.lines.at(-1)?.slice(0, 200) ?? log.why;
  return supported(0.95, `${words}, ${crash}; its log: ${last}`, { for: [host.id, log.id] });
}

const buildStartRepair = (node: Target): RepairPlan => ({
  title: `start the node ${node}`,
  wouldHaveRefuted: `a process of ${node} that runs, or that was stopped by request`,
  effect: `${node} decides again, with an empty cache`,
  risk: 'none for the others: what was counted stands in Redis',
  steps: [{ kind: 'action', action: 'start-node', target: node }],
});

const buildResumeRepair = (node: Target): RepairPlan => ({
  title: `let the process of ${node} go on`,
  wouldHaveRefuted: `a process of ${node} that the host shows running`,
  effect: `${node} goes on where it stopped`,
  risk: 'none for the others: calls that waited there are answered too late, as they are now',
  steps: [{ kind: 'action', action: 'resume-node', target: node }],
});
