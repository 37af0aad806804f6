import { createHash } from 'node:crypto';
import type { NextStep, ReasonerResult } from '../domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../domain/drift/comparison.js';
import type { Target } from '../domain/ids.js';
import type { Violation } from '../domain/monitor/violation.js';
import { parseState, type ServiceDefinition } from '../subject/definition.js';
import { findSymptom, listCandidates } from '../subject/diagnosis.js';
import { findOutage } from '../subject/health.js';
import type { Reasoner, ReasonerTools } from './reasoner.js';
import { chooseNodesToCompare, planComparison, planUnreadNodes, planWiderSearch } from './rules/compared-nodes.js';
import { decideNextStep } from './rules/decide.js';
import { addDifference, type Blamed, waitForNextExit, withdrawDifferences } from './rules/differences.js';
import { selectHypothesesToQuery } from './rules/expected.js';
import { gatherFacts } from './rules/facts.js';
import { addLoggedErrors, addObservations } from './rules/handover.js';
import { assessCandidates, type Hypotheses, toHypothesisUpdates } from './rules/hypotheses.js';
import { concludeIfHealthy, waitForClear } from './rules/no-violations.js';
import { hasExpired, listCandidateQueries, planNextQueries, renewTogether } from './rules/queries.js';
import { discountEarlierCrashes } from './rules/retry.js';

/**
 * Creates the rule engine, which diagnoses a ticket without a model. It follows the first symptom that matches the failing
 * checks, runs every query that could refute a candidate cause, and proposes the repair for the cause that the evidence
 * supports. If no cause is supported, two are tied, or the repair was already tried, it escalates and reports what was
 * ruled out.
 *
 * The cluster state must be stored as JSON in the ticket's evidence.
 */
export function createRulesReasoner<P>(service: ServiceDefinition<P>): Reasoner {
  const promptSha = hashRulesVersion(service.rulesVersion);
  return {
    name: 'rules',
    async reason(reasonerInput, tools) {
      const step = await runRules({ service, reasonerInput, tools });
      return { ...step, promptSha, ...NO_MODEL };
    },
  };
}

/** Identifies a version of the rules in workflow histories, as a prompt hash identifies a prompt. */
export const hashRulesVersion = (version: string): string =>
  createHash('sha256').update(`rules:${version}`).digest('hex');

export const NO_MODEL = {
  reasoner: 'rules',
  model: null,
  requestId: null,
  usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
} as const;

interface Turn<P> {
  readonly service: ServiceDefinition<P>;
  readonly reasonerInput: ReasonerInput;
  readonly tools: ReasonerTools;
}

async function runRules<P>({
  service,
  reasonerInput,
  tools,
}: Turn<P>): Promise<Pick<ReasonerResult, 'nextStep' | 'hypotheses'>> {
  const clusterState = parseState(service, await tools.body(reasonerInput.picture.evidence));
  if (reasonerInput.violations.length > 0 && reasonerInput.violations.every(({ unknown }) => unknown))
    return { nextStep: { kind: 'escalate', why: describeUnknownChecks(reasonerInput) }, hypotheses: [] };

  const symptoms = getSymptoms(reasonerInput);
  const target = findSymptom(service.symptoms, symptoms)?.target ?? null;
  const nodes = chooseNodesToCompare(service, clusterState, { target, symptoms });
  const { affected, others } = nodes;
  const candidates = listCandidates({ service, state: clusterState, violations: symptoms });
  const facts = await gatherFacts({
    reasonerInput,
    clusterState,
    calls: [...listCandidateQueries(candidates), ...[affected ?? [], others].flat().map(buildDiffCall)],
    body: tools.body,
  });
  const known = discountEarlierCrashes(assessCandidates(candidates, facts), reasonerInput);
  const healthyConclusion = concludeIfHealthy({
    reasonerInput,
    checks: service.checks,
    clusterState,
    hypotheses: known,
  });
  if (healthyConclusion) return { nextStep: healthyConclusion, hypotheses: [] };

  const compared = {
    ...nodes,
    reasonerInput,
    facts,
    playbooks: service.playbooks ?? [],
    actions: service.actions,
    managedFiles: service.managedFiles,
  };
  const decide = (blames: Blamed) => {
    const hypotheses = addLoggedErrors(addDifference(known, compared, blames), compared);
    return { hypotheses, step: chooseNextStep({ service, reasonerInput, clusterState, target }, hypotheses) };
  };
  // A failure mode that is still measuring the traffic may have a pre-approved repair for a block on another host.
  const own = decide('own-host');
  const { hypotheses, step } = own.step.kind === 'escalate' ? decide('any-host') : own;
  const nextStep =
    (affected === null ? null : planComparison(reasonerInput, affected, step, facts)) ??
    planUnreadNodes(step, nodes, { reasonerInput, facts }) ??
    planWiderSearch(step, nodes, { reasonerInput, facts, hypotheses }) ??
    waitForNextExit(step, hypotheses, compared) ??
    addObservations(step, hypotheses, compared);
  const diffCalls = affected === null ? [] : [buildDiffCall(affected)];
  // A comparison that has only expired says nothing against the change that it found.
  const isRenewing = nextStep.kind === 'look' && diffCalls.some((call) => hasExpired(reasonerInput, call));
  const withdrawn = isRenewing ? [] : withdrawDifferences(hypotheses, reasonerInput);
  return {
    nextStep: renewTogether(nextStep, reasonerInput, [...diffCalls, ...listCandidateQueries(candidates)]),
    hypotheses: [...toHypothesisUpdates(hypotheses, reasonerInput), ...withdrawn],
  };
}

interface AssessedTurn<P> extends Omit<Turn<P>, 'tools'> {
  readonly clusterState: P;
  /** The node or other part of the service that a diagnosis rule matched, or `null` if no rule matched. */
  readonly target: Target | null;
}

function chooseNextStep<P>(
  { service, reasonerInput, clusterState, target }: AssessedTurn<P>,
  hypotheses: Hypotheses<P>,
): NextStep {
  const about = target ?? hypotheses[0]?.candidate.cause.target;
  if (about === undefined) return { kind: 'escalate', why: describeNoMatchingRule(reasonerInput) };
  const step =
    planNextQueries({
      reasonerInput,
      hypotheses: selectHypothesesToQuery(hypotheses, reasonerInput.expects, service),
    }) ??
    waitForClear({ reasonerInput, checks: service.checks, clusterState, hypotheses }) ??
    decideNextStep({
      reasonerInput,
      hypotheses,
      target: about,
      playbooks: service.playbooks ?? [],
      disabledPlaybooks: service.disabledPlaybooks,
      outage: findOutage(service, clusterState),
    });
  // Do not escalate until every available query has been run.
  return step.kind === 'escalate' ? (planNextQueries({ reasonerInput, hypotheses }) ?? step) : step;
}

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
