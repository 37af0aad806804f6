import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import { parseVolumes } from '../../shared/host-diagnostics/volume.js';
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
import type { Clue } from '../../shared/processes/exit-reason.js';
import { refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { listDiskQueries, listLogQueries } from '../commands.js';
import { createProcessManager, getProcessCommands } from '../processes.js';
import { findNode } from '../state/nodes.js';
import { explainUnsafeStart, listGuards } from '../state/unsafe-start.js';
import type { ServiceNode, ServiceState } from '../state.js';

type Candidate = CandidateCause<ServiceState>;

/** Lists the mutually exclusive reasons why a node may be down, most likely first. */
export function listNodeCandidates(target: Target, state: ServiceState): readonly Candidate[] {
  const node = findNode(state, target);
  if (!node) return [];
  const { status, log } = getProcessCommands(state, target);
  const candidate = (name: CauseName, claim: string): Candidate => ({
    cause: { class: name, target },
    claim,
    queries: node.service ? [status] : [],
    assess: (facts) => assessCause(name, facts, findNode(facts.state, target) ?? node),
  });
  const unsafeStart = explainUnsafeStart(state, target);
  const risk = describeRisk(state, node);
  const withRepair = (cause: Candidate, repair: RepairPlan): Candidate =>
    unsafeStart === null ? { ...cause, repair } : leaveDown(cause, unsafeStart);
  return [
    withRepair(candidate('process-dead', `the ${target} process died`), buildStartRepair(target, risk)),
    {
      ...candidate('stopped-by-request', `${target} was stopped on purpose`),
      outcome: buildPlannedStopOutcome(target),
    },
    withRepair(candidate('process-frozen', `the ${target} process is frozen`), buildResumeRepair(target, risk)),
    {
      ...candidate('crash-loop', `${target} fails to start, or exits soon after each start`),
      queries: node.service ? [status, log, ...listLogQueries(node), ...listDiskQueries(node)] : [],
    },
    candidate('cut-off', `${target} is running, but Medic cannot connect to it`),
  ];
}

/** Hands a cause over to a person with the reason that the node must stay down, in place of any repair or playbook. */
const leaveDown = (candidate: Candidate, reason: string): Candidate => ({
  ...candidate,
  isNeeded: true,
  advice: `Keep ${candidate.cause.target} down until you know that no other node has taken over its role, or until it is set up to follow that node. \`unsafeStart\` in medic.yaml sets which checks prevent a start.`,
  assess(facts) {
    const assessment = candidate.assess(facts);
    if (assessment.status !== 'supported') return assessment;
    return supported(assessment.confidence, `${reason}; ${assessment.because}`, {
      for: [...assessment.for, facts.stateId],
    });
  },
});

function assessCause(name: CauseName, facts: Facts<ServiceState>, node: ServiceNode): Assessment {
  if (!node.service) return assessWithoutProcess(name, facts, node);
  const nodeFacts = getNodeFacts(facts, node);
  const { host, quoteExit } = nodeFacts;
  switch (name) {
    case 'crash-loop':
      return addClues(assessCrashLoop(nodeFacts), listFullDisks(facts, node));
    case 'process-dead':
      // The log cannot explain a SIGKILL, and would only show an unrelated error.
      return addClues(
        assessDead(nodeFacts),
        host.value?.signal === 'SIGKILL' ? [] : [quoteExit(), ...listFullDisks(facts, node)],
      );
    case 'stopped-by-request':
      return assessStopped(nodeFacts);
    case 'process-frozen':
      return host.value?.state === 'running'
        ? refuted(`no signal has stopped the ${node.name} process`, { against: [host.id] })
        : assessFrozen(nodeFacts);
    case 'cut-off':
      return nodeFacts.doesAnswer || !node.connection.known
        ? refuted(`no connection to ${node.name} has failed`, { against: [facts.stateId] })
        : assessUnreachable(nodeFacts);
  }
}

const getNodeFacts = (facts: Facts<ServiceState>, node: ServiceNode): NodeFacts =>
  gatherNodeFacts(facts, {
    node: node.name,
    manager: createProcessManager(facts.state),
    commands: getProcessCommands(facts.state, node.name),
    sampled: node.process,
    doesAnswer: node.connection.known && node.connection.value.kind === 'open',
    recentRestarts: node.recentRestarts,
    logQueries: listLogQueries(node),
  });

/** Adds clues about why a node exited to a cause that the evidence supports. */
const addClues = (assessment: Assessment, clues: readonly Clue[]): Assessment =>
  assessment.status === 'supported'
    ? {
        ...assessment,
        because: [assessment.because, ...clues.map(({ text }) => text)].join('; '),
        for: [...new Set([...assessment.for, ...clues.flatMap(({ id }) => id ?? [])])],
      }
    : assessment;

const FULL_DISK_FREE_RATIO = 0.01;

const listFullDisks = (facts: Facts<ServiceState>, node: ServiceNode): readonly Clue[] =>
  listDiskQueries(node)
    .flatMap((query) => facts.getResponse(query) ?? [])
    .flatMap(({ body, evidence }) =>
      parseVolumes(body, node.dataDirs)
        .filter(({ data, free, size }) => data.length > 0 && free < FULL_DISK_FREE_RATIO * size)
        .slice(0, 1)
        .map(({ mount }) => ({ text: `the data disk ${mount} has less than 1% free`, id: evidence.id })),
    );

/**
 * Assesses a possible cause of a node's outage when the process status is not available. A refused connection rules out
 * a frozen process, whose port would stay open. A person has to check the other causes.
 */
function assessWithoutProcess(name: CauseName, { stateId }: Facts<ServiceState>, node: ServiceNode): Assessment {
  if (name === 'process-frozen' && node.connection.known && node.connection.value.kind === 'refused')
    return refuted(`${node.name} refuses connections`, { against: [stateId] });
  return undecided("this cause can only be checked on the node's host", {
    checkNext: `the process and log of ${node.name} on its host`,
  });
}

function describeRisk(state: ServiceState, node: ServiceNode): string {
  const passed = [...new Set(listGuards(state, node).map(({ id }) => id))];
  return passed.length > 0
    ? `nothing is taken out of service; the checks that guard a start of ${node.name} pass: ${passed.join(', ')}`
    : `nothing is taken out of service; Medic does not know whether another node has taken over the role of ${node.name}`;
}

const buildStartRepair = (node: Target, risk: string): RepairPlan => ({
  title: `start ${node}`,
  wouldHaveRefuted: `a status that shows ${node} running, or stopped by request`,
  effect: `${node} runs again`,
  risk,
  steps: [{ kind: 'action', action: 'start-node', target: node }],
});

const buildResumeRepair = (node: Target, risk: string): RepairPlan => ({
  title: `resume the ${node} process`,
  wouldHaveRefuted: `a status that shows ${node} running`,
  effect: `${node} continues where it stopped`,
  risk,
  steps: [{ kind: 'action', action: 'resume-process', target: node }],
});
