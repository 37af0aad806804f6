import { createHash } from 'node:crypto';
import type { NextStep, ReasonerResult } from '../domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../domain/drift/comparison.js';
import type { Target } from '../domain/ids.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { Subject } from '../subject/protocol.js';
import type { Reasoner, ReasonerTools } from './reasoner.js';
import { chooseNodesToCompare, planComparison, planWiderSearch } from './rules/compared-nodes.js';
import { decideNextStep } from './rules/decide.js';
import { addDifference, waitForNextExit, withdrawDifferences } from './rules/differences.js';
import { selectHypothesesToQuery } from './rules/expected.js';
import { gatherFacts } from './rules/facts.js';
import { addObservations } from './rules/handover.js';
import { assessCandidates, type Hypotheses, toHypothesisUpdates } from './rules/hypotheses.js';
import { findMatchingRule } from './rules/matching.js';
import { concludeIfHealthy, waitForClear } from './rules/no-violations.js';
import { listCandidateQueries, planNextQueries } from './rules/queries.js';
import { discountEarlierCrashes } from './rules/retry.js';

/** The parts of a service's definition that the rule engine needs. */
export type RuleSet<P> = Pick<Subject<P>, 'rules' | 'checks' | 'rulesVersion' | 'playbooks' | 'tools' | 'nodes'> &
  Partial<Pick<Subject<P>, 'causes' | 'actions' | 'upstream'>>;

/**
 * Creates the rule engine, which diagnoses a ticket without a model. It follows the first rule that matches the failing
 * checks, runs every query that could refute a candidate cause, and proposes the repair for the cause that the evidence
 * supports. If no cause is supported, two are tied, or the repair was already tried, it escalates and reports what was
 * ruled out.
 *
 * The cluster state must be stored as JSON in the ticket's evidence.
 */
export function createRulesReasoner<P>(ruleSet: RuleSet<P>): Reasoner {
  const promptSha = hashRulesVersion(ruleSet.rulesVersion);
  return {
    name: 'rules',
    async reason(reasonerInput, tools) {
      const step = await runRules({ ruleSet, reasonerInput, tools });
      return { ...step, promptSha, ...NO_MODEL };
    },
  };
}

/**
 * Returns the hash that identifies a version of the rules in workflow histories, as a prompt hash identifies a prompt.
 */
export const hashRulesVersion = (version: string): string =>
  createHash('sha256').update(`rules:${version}`).digest('hex');

export const NO_MODEL = {
  reasoner: 'rules',
  model: null,
  requestId: null,
  usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
} as const;

interface Turn<P> {
  readonly ruleSet: RuleSet<P>;
  readonly reasonerInput: ReasonerInput;
  readonly tools: ReasonerTools;
}

async function runRules<P>({
  ruleSet,
  reasonerInput,
  tools,
}: Turn<P>): Promise<Pick<ReasonerResult, 'nextStep' | 'hypotheses'>> {
  const clusterState = JSON.parse(await tools.body(reasonerInput.picture.evidence)) as P;
  if (reasonerInput.violations.length > 0 && reasonerInput.violations.every(({ unknown }) => unknown))
    return { nextStep: { kind: 'escalate', why: describeUnknownChecks(reasonerInput) }, hypotheses: [] };

  const symptoms = getSymptoms(reasonerInput);
  const followed = findMatchingRule(ruleSet.rules, symptoms);
  const target = followed?.target ?? null;
  const nodes = chooseNodesToCompare(ruleSet, clusterState, { target, symptoms });
  const { affected, others } = nodes;
  const candidates = (followed?.rule.candidates(followed.target, clusterState, symptoms) ?? []).map((candidate) => ({
    advice: ruleSet.causes?.find((one) => one.class === candidate.cause.class)?.advice,
    ...candidate,
  }));
  const facts = await gatherFacts({
    reasonerInput,
    clusterState,
    calls: [...listCandidateQueries(candidates), ...[affected ?? [], others].flat().map(buildDiffCall)],
    body: tools.body,
  });
  const known = discountEarlierCrashes(assessCandidates(candidates, facts), reasonerInput);
  const healthyConclusion = concludeIfHealthy({ reasonerInput, checks: ruleSet.checks, clusterState, board: known });
  if (healthyConclusion) return { nextStep: healthyConclusion, hypotheses: [] };

  const compared = {
    ...nodes,
    reasonerInput,
    facts,
    playbooks: ruleSet.playbooks ?? [],
    actions: ruleSet.actions ?? [],
  };
  const hypotheses = addDifference(known, compared);
  const step = chooseNextStep({ ruleSet, reasonerInput, clusterState, target }, hypotheses);
  return {
    nextStep:
      (affected === null ? null : planComparison(reasonerInput, affected, step, facts)) ??
      planWiderSearch(step, nodes, { reasonerInput, facts, hypotheses }) ??
      waitForNextExit(step, hypotheses, compared) ??
      addObservations(step, hypotheses, compared),
    hypotheses: [...toHypothesisUpdates(hypotheses, reasonerInput), ...withdrawDifferences(hypotheses, reasonerInput)],
  };
}

interface AssessedTurn<P> extends Omit<Turn<P>, 'tools'> {
  readonly clusterState: P;
  /** The node or other part of the service that a diagnosis rule matched, or `null` if no rule matched. */
  readonly target: Target | null;
}

function chooseNextStep<P>(
  { ruleSet, reasonerInput, clusterState, target }: AssessedTurn<P>,
  board: Hypotheses<P>,
): NextStep {
  const about = target ?? board[0]?.candidate.cause.target;
  if (about === undefined) return { kind: 'escalate', why: describeNoMatchingRule(reasonerInput) };
  const step =
    planNextQueries({ reasonerInput, board: selectHypothesesToQuery(board, reasonerInput.expects, ruleSet) }) ??
    waitForClear({ reasonerInput, checks: ruleSet.checks, clusterState, board }) ??
    decideNextStep({ reasonerInput, board, target: about, playbooks: ruleSet.playbooks ?? [] });
  // Do not escalate until every available query has been run.
  return step.kind === 'escalate' ? (planNextQueries({ reasonerInput, board }) ?? step) : step;
}

/** Returns the check failures to investigate: the active ones or, if there are none, those that have cleared. */
const getSymptoms = ({ violations, cleared }: ReasonerInput): readonly Violation[] =>
  violations.length > 0 ? violations : cleared.map(({ violation }) => violation);

function describeUnknownChecks({ violations }: ReasonerInput): string {
  const checks = violations.map(({ invariant }) => invariant).join(', ');
  return `Medic has no data for ${checks}, so it would not detect a failure in those checks. Check the service and Medic's access to it; \`medic doctor\` lists the failing data sources`;
}

function describeNoMatchingRule({ violations, picture: stateSummary }: ReasonerInput): string {
  const symptoms = violations.map(({ message }) => message).join('; ') || 'a health check could not be evaluated';
  return `no diagnostic rule explains these symptoms: ${symptoms}. Cluster state (${stateSummary.evidence}): ${stateSummary.lines[0] ?? 'empty'}`;
}
