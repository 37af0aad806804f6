import { pickQuote } from '../../../src/domain/diagnosis/quote.js';
import { msBetween, type Target } from '../../../src/domain/ids.js';
import { toOneLine } from '../../../src/domain/text/plain-text.js';
import type { QuorumState } from '../../../src/policy/quorum-state.js';
import type { NamedAction } from '../../../src/subject/action.js';
import type { Assessment } from '../../../src/subject/candidate.js';
import type { FailureMode, Inquiry, ModeCandidate } from '../../../src/subject/failure-mode.js';
import type { CauseVerdict } from '../../../src/subject/health-check.js';
import { findErrorLine, findLastLine, shortenLogLine } from '../processes/log-errors.js';
import { addClues, type Clue, tooEarly, undecided } from '../verdicts/assessment.js';
import { no, unknown, yes } from '../verdicts/verdict.js';
import {
  describePod,
  findPod,
  formatWorkload,
  isProblem,
  listAffectedWorkloads,
  namePod,
  type PodInWorkload,
} from './lookup.js';
import type { PodActionName } from './names.js';
import { buildReportQuery, getPodFacts, listLogQueries, type PodFacts } from './queries.js';
import { buildRepairPlan, describeDefinition } from './repair/describe.js';
import { isRolloutStuck, type PlannedRepair, planRepair } from './repair/plan.js';
import type { Pod, PodEvent, PodHealth, WithPods, Workload } from './state.js';

/** A failure mode that Kubernetes data can reveal, whichever service runs in the pod. */
export interface PodMode {
  readonly id: string;
  readonly title: string;
  /** A phrase that follows the pod's name. */
  readonly claim: string;
  /** The pod states that this mode can be behind. `ready` counts only if the node in the pod is not responding. */
  readonly behind: readonly PodHealth['kind'][] | ((found: PodInWorkload) => boolean);
  /** @param nodeProblem - What is wrong with the node in the pod, if it is not responding. */
  assess(facts: PodFacts, nodeProblem: string): Assessment;
  advise(names: AdviceNames): string;
  readonly action?: PodActionName;
  /** Returns false if the action would not help in this state of the pod. */
  canRepair?(pod: Pod): boolean;
  /** Set if the action restarts the pod without removing a known cause. */
  readonly isRestartAGuess?: true;
}

interface AdviceNames extends PodInWorkload {
  /** The object in which the workload is defined. */
  readonly definition: string;
  readonly container: string | undefined;
  /** The command that describes the pod, or its workload if the pod does not exist. */
  readonly describe: string;
  kubectl(args: string): string;
}

export const toFailureMode = (mode: PodMode, actions: readonly NamedAction<WithPods>[]): FailureMode<WithPods> => ({
  id: mode.id,
  title: mode.title,
  explains: 'any',
  actions: actions.filter(({ name }) => name === mode.action),
  diagnose: (inquiry) => diagnose(mode, inquiry) ?? [],
  isGone: checkReady,
});

const BARE_POD_ADVICE =
  'The pod has no controller, so Medic never removes it. To change or replace it, apply its manifest with `kubectl replace --force -f FILE`';

function diagnose(mode: PodMode, { service, state, target }: Inquiry<WithPods>): ModeCandidate<WithPods> | null {
  const { behind, action } = mode;
  const found = findPod(state, target);
  if (!found || !(typeof behind === 'function' ? behind(found) : behind.includes(found.pod.health.kind))) return null;
  const { pod, workload } = found;
  const { namespace } = state.kubernetes;
  const quorum = service.quorum(state);
  const nodeProblem = findUnresponsiveNode(target, quorum);
  if (pod.health.kind === 'ready' && nodeProblem === null) return null;
  const isBare = workload.kind === 'pod';
  const earlier = mode.isRestartAGuess ? checkEarlierRestart(workload, quorum) : undefined;
  const planned: PlannedRepair | undefined =
    action && !isBare && (mode.canRepair?.(pod) ?? true)
      ? (earlier ?? planRepair(action, { ...found, quorum }))
      : undefined;
  return {
    claim: `${namePod(pod)} ${mode.claim}`,
    queries: [buildReportQuery(pod), ...listLogQueries(namespace, pod)],
    advice: [
      mode.advise(getAdviceNames(namespace, found)),
      ...(isBare && !workload.owner ? [BARE_POD_ADVICE] : []),
    ].join('. '),
    ...(planned?.repair && { repair: buildRepairPlan(planned.repair, workload, target) }),
    // Several causes can be true at once, such as a bad rollout and the missing image that it introduced. The most
    // likely one is then accepted as the root cause.
    ...(isProblem(pod.health) && { explainsOthers: true }),
    assess(facts) {
      const podFacts = getPodFacts(facts, pod);
      if (!podFacts)
        return undecided(`${namePod(pod)} has not been read`, { checkNext: getAdviceNames(namespace, found).describe });
      if (podFacts.pod.health.kind !== pod.health.kind || podFacts.pod.uid !== pod.uid)
        return tooEarly(0.3, `the status has just changed: ${describePod(pod)}`);
      const assessed = mode.assess(podFacts, nodeProblem ?? '');
      const refusal = assessed.status === 'supported' && planned?.refusal;
      if (refusal && earlier?.isPending) return waitFor(refusal, podFacts);
      return refusal ? addClues(assessed, [{ text: refusal, id: podFacts.reportId }]) : assessed;
    },
  };
}

/** The pods of a workload are alike, so a restart that did not cure one is not tried on any of them again. */
function checkEarlierRestart({ restartedAt, pods }: Workload, quorum: QuorumState) {
  if (!restartedAt) return undefined;
  // Kubernetes rounds creation times down to the second.
  const newer = pods.filter(({ createdAt }) => !createdAt || msBetween(restartedAt, createdAt) > -1_000);
  const isFailing = ({ health, nodes }: Pod) =>
    health.kind === 'ready'
      ? health.isStable && nodes.some((node) => findUnresponsiveNode(node, quorum))
      : isProblem(health);
  const done = 'Medic has already restarted a pod of this workload';
  if (newer.some(isFailing)) return { refusal: `${done}, and that did not help`, isPending: false };
  const isPending = newer.some(({ health }) => health.kind === 'starting');
  return isPending ? { refusal: `${done}, and its replacement is not ready yet`, isPending } : undefined;
}

function getAdviceNames(namespace: string, { pod, workload }: PodInWorkload): AdviceNames {
  const kubectl = (args: string) => `\`kubectl -n ${namespace} ${args}\``;
  const container = (isProblem(pod.health) && pod.health.container) || pod.containers[0]?.name;
  const describe = kubectl(pod.uid ? `describe pod ${pod.name}` : `describe ${formatWorkload(workload)}`);
  return { pod, workload, definition: describeDefinition(workload), container, describe, kubectl };
}

/**
 * Describes the target's problem if it is a service node that is not confirmed to be alive. Returns `null` if there are
 * several voting members and none is confirmed alive, because Medic then probably cannot reach the pod network.
 */
function findUnresponsiveNode(target: Target, { members }: QuorumState): string | null {
  const voters = members.filter(({ votes }) => votes !== false);
  if (voters.length > 1 && voters.every(({ alive }) => alive !== 'yes')) return null;
  return members.find(({ id, alive }) => id === target && alive !== 'yes')?.impaired ?? null;
}

/** A Deployment's replacement pod has a different name, so all of the Deployment's pods must then be ready. */
export function checkReady(state: WithPods, target: Target): CauseVerdict {
  const { workloads } = state.kubernetes;
  if (!workloads.known) return unknown(`Kubernetes cannot be read: ${workloads.reason}`);
  const found = findPod(state, target);
  // A repair evicts such a pod itself, unless its worker dies first or Kubernetes refuses.
  if (found && isRolloutStuck(found)) {
    const reason = `${formatWorkload(found.workload)} was corrected, but has not replaced pod ${found.pod.name}`;
    return { ...no(reason), needsFurtherStep: true };
  }
  const own = found?.pod;
  const pods = own ? [own] : listAffectedWorkloads(state, target).flatMap((workload) => workload.pods);
  if (pods.length === 0) return unknown(`${target} has no pod`);
  for (const pod of pods) {
    if (pod.health.kind !== 'ready') return no(describePod(pod));
    if (pod.health.hasJustRestarted) return no(`a container of pod ${pod.name} has just restarted`);
  }
  return yes(own ? describePod(own) : `${pods.length} of ${pods.length} pods are ready`);
}

/** Confidence in a diagnosis that only restates the pod's status. One that explains the status ranks higher. */
export const SYMPTOM = 0.75;

export function describeExit({ pod, log }: PodFacts): string {
  const line = findExitLine(log);
  if (line) return `${describePod(pod)}; ${introduce(log)} "${toOneLine(shortenLogLine(line), 300)}"`;
  return `${describePod(pod)}${log ? '; its log is empty' : ''}`;
}

const introduce = (log: PodFacts['log']): string =>
  log && findErrorLine(log.lines) ? 'its log says' : 'Medic recognises no error in its log, which ends with';

const findExitLine = (log: PodFacts['log']) => log && (findErrorLine(log.lines) ?? findLastLine(log.lines));

/** Quotes the line of a pod's log that best explains its exit, or else gives the pod's status. */
export function quoteLog({ pod, log, reportId }: PodFacts, chosen?: string | null): Clue {
  const line = chosen === undefined ? findExitLine(log) : chosen;
  return log && line
    ? { text: chosen ? 'its log says' : introduce(log), quote: pickQuote(line), id: log.id }
    : { text: describePod(pod), id: reportId };
}

export const waitFor = (why: string, { pod, reportId }: PodFacts): Assessment => ({
  ...tooEarly(0.6, `waiting for Kubernetes: ${why}`, { for: [reportId] }),
  decidedBy: `whether ${namePod(pod)} becomes ready (${why})`,
});

export const findRecentEvent = ({ events, at }: PodFacts, withinMs: number, test: (event: PodEvent) => boolean) =>
  events.find((event) => msBetween(event.at, at) < withinMs && test(event));
