import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { MAX_CALLS_PER_QUERY, type NextStep } from '../../domain/diagnosis/next-step.js';
import { serializeCall } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { buildDiffCall, DIFF_API, failsConfigCheck, getInterruption } from '../../domain/drift/comparison.js';
import { getComparison, type Responses } from '../../domain/drift/recorded.js';
import type { Target } from '../../domain/ids.js';
import type { Violation } from '../../domain/monitor/violation.js';
import { findNodeToCompare } from '../../drift/diff-api.js';
import type { ServiceDefinition } from '../../subject/definition.js';
import { getLatestEvidence } from './facts.js';
import type { Hypotheses } from './hypotheses.js';
import { hasTurnsToSpare } from './queries.js';

export interface ComparedNodes {
  /** The node being diagnosed, or else the first node with symptoms. `null` if the symptoms name no node. */
  readonly affected: Target | null;
  /** Other nodes whose hosts could be blocking traffic and so causing the failure. Nodes with symptoms come first. */
  readonly others: readonly Target[];
}

export function chooseNodesToCompare<P>(
  service: Pick<ServiceDefinition<P>, 'tools' | 'nodes' | 'describeNodes' | 'processStatus' | 'contributions'>,
  state: P,
  { target, symptoms }: { readonly target: Target | null; readonly symptoms: readonly Violation[] },
): ComparedNodes {
  if (!service.tools?.includes(DIFF_API)) return { affected: null, others: [] };
  const named = [target, ...symptoms.map((symptom) => symptom.target)];
  // A workload's pods share its objects, so one comparison covers them all.
  const [workload] = service.contributions.flatMap((one) => one.chooseCompared?.(service, state, named) ?? []);
  if (workload) return { affected: workload, others: [] };
  const names = service.nodes?.(state).map(({ name }) => name) ?? [];
  const ordered = [...new Set([...named.flatMap((one) => names.filter((name) => name === one)), ...names])];
  const lead = target === null ? [] : [{ target, severity: 'info' as const }];
  const affected = names.length > 0 ? findNodeToCompare(service, state, names, [...lead, ...symptoms]) : null;
  return { affected, others: ordered.filter((name) => name !== affected).slice(0, MAX_CALLS_PER_QUERY - 1) };
}

/** Includes failed attempts, but none from before the ticket was reopened. */
export const listComparisons = ({ evidence, reopenedAt = '' }: ReasonerInput, node: Target): readonly Evidence[] =>
  evidence.filter(
    ({ call, at }) => at >= reopenedAt && call && serializeCall(call) === serializeCall(buildDiffCall(node)),
  );

/** A comparison that breaks off is repeated until the node has had this many. */
const MAX_PARTIAL_COMPARISONS = 3;

/**
 * Plans a query that compares the node with its healthy state, unless there is a recent and complete result. The
 * process may have logged an error since, so a result from an earlier investigation round is too old in two cases:
 * - Medic is about to escalate.
 * - Medic is about to propose a repair, and the node was restarting during the last comparison.
 */
export function planComparison(
  reasonerInput: ReasonerInput,
  node: Target,
  step: NextStep,
  facts: Responses,
): NextStep | null {
  const call = buildDiffCall(node);
  const latest = getLatestEvidence(reasonerInput, call);
  const previousTurn = reasonerInput.evidence.findLastIndex(
    (one) => one.call === null && one.id !== reasonerInput.picture.evidence,
  );
  const { comparison } = getComparison(facts, node) ?? {};
  const wasStarting = comparison?.startup !== undefined && !failsConfigCheck(comparison);
  const isPartial =
    comparison?.needsMoreTime ||
    (comparison &&
      getInterruption(comparison) &&
      listComparisons(reasonerInput, node).length < MAX_PARTIAL_COMPARISONS);
  const needsLatest = step.kind === 'escalate' || (step.kind === 'propose' && wasStarting);
  const isStale = !latest || isPartial || (needsLatest && reasonerInput.evidence.indexOf(latest) < previousTurn);
  if (!isStale || step.kind === 'wait' || step.kind === 'conclude' || !hasTurnsToSpare(reasonerInput)) return null;
  if (step.kind !== 'look') return { kind: 'look', why: `comparing ${node} with its healthy state`, calls: [call] };
  const calls = [call, ...step.calls.filter((one) => serializeCall(one) !== serializeCall(call))];
  return { ...step, calls: calls.slice(0, MAX_CALLS_PER_QUERY) };
}

interface SearchInput<P> {
  readonly reasonerInput: ReasonerInput;
  readonly facts: Responses;
  readonly hypotheses: Hypotheses<P>;
}

/** Comparisons for each node other than the affected one. A long-running ticket may need a fresh result. */
const MAX_SEARCHES = 2;

const canSearch = (reasonerInput: ReasonerInput, node: Target): boolean =>
  !getLatestEvidence(reasonerInput, buildDiffCall(node)) && listComparisons(reasonerInput, node).length < MAX_SEARCHES;

/** Before a revert is proposed, plans to compare the nodes that were too slow to answer. They may need it too. */
export function planUnreadNodes(
  step: NextStep,
  { affected, others }: ComparedNodes,
  { reasonerInput, facts }: Omit<SearchInput<unknown>, 'hypotheses'>,
): NextStep | null {
  if (step.kind !== 'propose' || !step.proposal.probe || affected === null) return null;
  const unread = getComparison(facts, affected)?.comparison.unreadNodes ?? [];
  const calls = others.filter((node) => unread.includes(node) && canSearch(reasonerInput, node)).map(buildDiffCall);
  return calls.length > 0 && hasTurnsToSpare(reasonerInput)
    ? { kind: 'look', why: 'checking the nodes that were slow to answer for the same change', calls }
    : null;
}

/**
 * Before an escalation, plans to compare the other nodes with their healthy state, because a route or firewall rule on
 * one host can cut off another host. This is skipped if the affected node's process is failing, or if the problem is
 * cluster-wide and its cause is already known.
 */
export function planWiderSearch<P>(
  step: NextStep,
  { affected, others }: ComparedNodes,
  { reasonerInput, facts, hypotheses }: SearchInput<P>,
): NextStep | null {
  const supported = hypotheses.filter(({ assessment }) => assessment.status === 'supported');
  const mayBeElsewhere =
    affected === null
      ? supported.length === 0
      : getComparison(facts, affected)?.comparison.process === 'running' &&
        !supported.some(({ candidate }) => candidate.explainsOthers || candidate.isSymptom);
  const left = others.filter((node) => canSearch(reasonerInput, node));
  if (step.kind !== 'escalate' || !mayBeElsewhere || left.length === 0 || !hasTurnsToSpare(reasonerInput)) return null;
  // Compare the affected node again too, so that its result is still fresh in the next investigation round.
  const calls = [...(affected === null ? [] : [affected]), ...left].map(buildDiffCall);
  return { kind: 'look', why: 'checking the other nodes for changes that block traffic', calls };
}
