import { discoverDataGuard } from '../src/changes/data-dirs.js';
import { onlyRestoresHealthyValues } from '../src/changes/healthy-state.js';
import { prepareChanges } from '../src/changes/prepare.js';
import {
  getStrictestDecision,
  type Inverse,
  type PolicyDecisionKind,
  type Proposal,
  type Step,
  type StepDraft,
} from '../src/domain/approval/proposal.js';
import type { Call } from '../src/domain/diagnosis/query.js';
import { getActionSubject, type TicketId } from '../src/domain/ids.js';
import type { Phase } from '../src/domain/ticket/phases.js';
import { getApprovalRequirement } from '../src/policy/authority.js';
import type { Refusal } from '../src/policy/changes/refusal.js';
import { type ClassificationRules, classify } from '../src/policy/classify.js';
import { evaluatePlanPolicy } from '../src/policy/evaluate.js';
import type { PolicyActivities, PolicyEvaluation, PolicyEvaluationInput } from '../workflows/activity-contract.js';
import { hashApprovalFacts, withCardHash } from './approval-facts-hash.js';
import { getCancellationSignal } from './cancellation.js';
import { listUpstreamCauses } from './capacity.js';
import { withDryRun } from './dry-run.js';
import { listFailingFingerprints } from './health.js';
import {
  buildPolicyInput,
  decideOnFreshState,
  loadApprovalRequest,
  type ObservedState,
  type PolicyDecisionDeps,
} from './policy-decision.js';
import { getCurrentRunId } from './run-id.js';
import { getClassifierRules, getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface PolicyActivityDeps extends PolicyDecisionDeps {
  readonly subjectContexts: SubjectContexts;
  readonly onPolicyDecision: (kind: PolicyDecisionKind) => void;
  /** Values to redact wherever they appear. */
  readonly secrets: readonly string[];
  /** The directory in which Medic records the commands that it runs on a host, unless the host configures another. */
  readonly journalDir: string;
  /**
   * Builds the runnable steps for typed changes (structured changes, such as file edits). A what-if replay has no
   * access to hosts, so it overrides this function to return the recorded steps.
   */
  readonly prepareChanges?: typeof prepareChanges;
  /**
   * Checks whether a plan only restores values that the nodes had when they were healthy. A what-if replay overrides
   * this function to return the recorded result.
   */
  readonly onlyRestoresHealthyValues?: typeof onlyRestoresHealthyValues;
  /**
   * Reads the cluster state and makes the policy decision. A what-if replay has only one recorded state, so it
   * overrides this function to avoid polling.
   */
  readonly decideOnFreshState?: typeof decideOnFreshState;
}

/**
 * Creates the activity that expands a plan's draft steps into runnable steps and evaluates them against the
 * current policy and a fresh cluster state.
 */
export function createPolicyActivities(deps: PolicyActivityDeps): PolicyActivities {
  return {
    async judge(evaluationInput): Promise<PolicyEvaluation> {
      const context = getSubjectContext(deps.subjectContexts, getActionSubject(evaluationInput));
      const input = {
        ...evaluationInput,
        drafts: evaluationInput.drafts.flatMap((draft) => expandPlaybook(context, draft)),
      };
      const unknown = input.drafts.find((draft) => isUnknownAction(context, draft));
      const judgement = unknown
        ? refuseProposal(input, { code: 'MEDIC_POLICY_SCOPE', reason: `unknown action: ${getDraftName(unknown)}` })
        : await prepareAndEvaluate(deps, context, input);
      deps.onPolicyDecision(judgement.ruling.kind);
      return input.drafts.length === evaluationInput.drafts.length ? judgement : { ...judgement, drafts: input.drafts };
    },
  };
}

/**
 * Prepares a plan and evaluates it against policy. Data from the hosts is read before the cluster state, so that the
 * state is still fresh when the decision is made.
 */
async function prepareAndEvaluate(
  deps: PolicyActivityDeps,
  open: SubjectContext,
  input: PolicyEvaluationInput,
): Promise<PolicyEvaluation> {
  const signal = getCancellationSignal();
  const planId = `${getCurrentRunId()} ${input.proposal.id}`;
  const changes = await (deps.prepareChanges ?? prepareChanges)(input.drafts, {
    ...deps,
    open,
    planId,
    applied: input.applied,
    appliedBefore: input.appliedBefore,
    signal,
  });
  if ('code' in changes) return refuseProposal(input, changes);
  const guard = await discoverDataGuard(open, input.drafts, signal);
  const commandClassifiers = [...open.subject.commandClassifiers, ...(guard ? [guard] : [])];
  const context = { ...open, subject: { ...open.subject, commandClassifiers } };
  const decide = deps.decideOnFreshState ?? decideOnFreshState;
  const evaluation = await decide(context, { now: deps.now, signal }, (facts) =>
    evaluateProposal(deps, context, input, { facts, changes }),
  );
  const { upstream = [], proposal } = evaluation;
  // Other causes must be ruled out before a step that adds capacity, because extra capacity can mask them. A plan that
  // only restores values from when the node was healthy adds no capacity, so it is exempt.
  const onlyRestores = deps.onlyRestoresHealthyValues ?? onlyRestoresHealthyValues;
  const isExempt = upstream.length > 0 && proposal.probe && (await onlyRestores(open.observer, proposal.steps, signal));
  return isExempt ? { ...evaluation, upstream: [] } : evaluation;
}

async function evaluateProposal(
  deps: PolicyActivityDeps,
  subjectContext: SubjectContext,
  { ticket, agent, phase, proposal, drafts, why = [], askFirst }: PolicyEvaluationInput,
  { facts, changes }: { readonly facts: ObservedState; readonly changes: ReadonlyMap<number, Step> },
): Promise<PolicyEvaluation> {
  const rules = getClassifierRules(subjectContext, deps.self);
  const steps = drafts
    .map((draft, index) => {
      if (draft.kind === 'change') return changes.get(index) ?? null;
      return draft.kind === 'patch' ? buildManualStep(ticket, draft) : toStep(subjectContext, facts, draft, rules);
    })
    .filter((step): step is Step => step !== null);
  const planEvaluation = evaluatePlanPolicy(
    await buildPolicyInputs(deps, subjectContext, { steps, phase: phase as Phase, proposal, agent, facts, askFirst }),
  );
  const trialDeps = { secrets: deps.secrets, signal: getCancellationSignal() };
  const stepDecisions = await Promise.all(
    planEvaluation.steps.map(({ commands, ruling }, at) =>
      withDryRun(
        subjectContext,
        { step: steps[at] as Step, ruled: { commands, ruling }, clusterState: facts.clusterState },
        trialDeps,
      ),
    ),
  );
  const policyDecision = getStrictestDecision([planEvaluation.ruling, ...stepDecisions.map((step) => step.ruling)]);
  const approvalInput = { subject: subjectContext.subject.name, ruling: policyDecision.kind, steps };
  const { authority, approvalRequest } = await loadApprovalRequest(deps, approvalInput);
  const plan = {
    proposal: { ...proposal, steps },
    steps: stepDecisions,
    margin: planEvaluation.steps.find((step) => step.margin)?.margin ?? '',
  };
  const approvalFacts = withCardHash({ ...plan, basis: planEvaluation.basis }, why);
  return {
    ...plan,
    ruling: policyDecision,
    basis: approvalFacts,
    basisHash: hashApprovalFacts(approvalFacts),
    broken: listFailingFingerprints(subjectContext.subject, facts.clusterState),
    rate: planEvaluation.steps.find((step) => step.rate)?.rate ?? null,
    upstream: listUpstreamCauses({ subjectContext, rules, facts, steps }),
    run: getCurrentRunId(),
    need: getApprovalRequirement(authority, approvalRequest),
  };
}

const refuseProposal = ({ proposal }: PolicyEvaluationInput, refusal: Refusal): PolicyEvaluation => ({
  proposal: { ...proposal, steps: [] },
  ruling: { kind: 'forbidden', ...refusal },
  steps: [],
  basis: [],
  basisHash: '',
  margin: '',
  broken: [],
  rate: null,
  upstream: [],
});

/** Replaces a proposed step that names a playbook with the playbook's individual steps. */
function expandPlaybook({ subject }: SubjectContext, draft: StepDraft): readonly StepDraft[] {
  const playbook = draft.kind === 'action' && subject.playbooks?.find(({ name }) => name === draft.action);
  if (!playbook) return [draft];
  return Array.from({ length: playbook.steps }, (_, at) => ({ ...draft, action: `${playbook.name}/${at + 1}` }));
}

const isUnknownAction = ({ subject, patches }: SubjectContext, draft: StepDraft): boolean =>
  draft.kind === 'patch'
    ? patches === undefined
    : draft.kind === 'action' && !subject.actions.some((action) => action.name === draft.action);

const getDraftName = (draft: StepDraft): string => (draft.kind === 'action' ? draft.action : draft.describe);

function buildPolicyInputs(
  deps: PolicyActivityDeps,
  context: SubjectContext,
  request: {
    readonly steps: readonly Step[];
    readonly phase: Phase;
    readonly proposal: Omit<Proposal, 'steps'>;
    readonly agent: string;
    readonly facts: ObservedState;
    readonly askFirst: string | undefined;
  },
) {
  const { steps, proposal, ...rest } = request;
  return Promise.all(steps.map((step) => buildPolicyInput(deps, context, { ...rest, step, cause: proposal.cause })));
}

/** Timeout for an ad hoc call. Predefined actions set their own. */
const CALL_TIMEOUT_MS = 30_000;

/** Converts a proposed step to a runnable one. Returns `null` if it names an unknown action. */
function toStep(
  { subject }: SubjectContext,
  { clusterState }: ObservedState,
  draft: Exclude<StepDraft, { kind: 'patch' | 'change' }>,
  rules: ClassificationRules,
): Step | null {
  if (draft.kind === 'call') {
    const { describe, call, target, undo } = draft;
    const inverse = buildRollback(call, rules, undo);
    const checkFlag = inverse.kind === 'none' ? { isCheck: true as const } : {};
    return { describe, action: null, target, call, inverse, timeoutMs: CALL_TIMEOUT_MS, ...checkFlag };
  }
  const action = subject.actions.find((a) => a.name === draft.action);
  return (
    (action && {
      describe: action.describe(draft.target),
      action: action.name,
      target: draft.target,
      call: action.call(draft.target, clusterState),
      inverse: action.inverse(clusterState, draft.target),
      timeoutMs: action.timeoutMs,
      ...(action.playbookStep?.isCheck ? { isCheck: true as const } : {}),
    }) ??
    null
  );
}

/** Builds a step that gives the user a command for applying a code patch in their own repository. */
const buildManualStep = (
  ticket: TicketId,
  { describe, patch, target }: Extract<StepDraft, { kind: 'patch' }>,
): Step => ({
  describe,
  action: null,
  target,
  patch,
  timeoutMs: CALL_TIMEOUT_MS,
  call: { kind: 'shell', host: 'you', command: `medic patch ${ticket} x.patch && git apply --recount x.patch` },
  inverse: { kind: 'none', why: `Medic does not deploy patches; to roll back manually, redeploy ${patch.revision}` },
});

/**
 * Returns the rollback for an ad hoc call. If the user supplied the rollback, it is shown to approvers, but the step
 * still needs two approvals because that rollback is untested.
 */
function buildRollback(call: Call, rules: ClassificationRules, undo?: string): Inverse {
  const { worst } = classify(call, rules);
  const isQuery = worst.kind === 'read' || (worst.kind === 'mutate' && worst.query !== undefined);
  return isQuery
    ? { kind: 'none', why: 'the step is a read-only query' }
    : { kind: 'irreversible', why: undo ? `manual rollback: ${undo}` : 'no rollback was provided for this call' };
}
