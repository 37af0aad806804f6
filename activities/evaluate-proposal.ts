import { draftToManualStep, toManualStep } from '../src/changes/by-hand.js';
import { discoverDataGuard } from '../src/changes/data-dirs.js';
import { onlyRestoresHealthyValues } from '../src/changes/healthy-state.js';
import { prepareChanges } from '../src/changes/prepare.js';
import {
  getStrictestDecision,
  type PolicyDecision,
  type PolicyDecisionKind,
  type Step,
  type StepDraft,
  type StepPolicyDecision,
} from '../src/domain/approval/proposal.js';
import { getActionSubject, type TicketId } from '../src/domain/ids.js';
import type { Phase } from '../src/domain/ticket/phases.js';
import { getApprovalRequirement } from '../src/policy/authority.js';
import type { Refusal } from '../src/policy/changes/refusal.js';
import { type ClassificationRules, classify } from '../src/policy/classify.js';
import { evaluatePlanPolicy } from '../src/policy/evaluate.js';
import { checkCommandsExist, hasUnfilledCommand, withFittingActions } from '../src/subject/action-fit.js';
import { reuseRecentResponses } from '../src/subject/attach.js';
import { buildActionStep, expandPlan, findAction, findDetachedStep } from '../src/subject/plan.js';
import type { PolicyActivities, PolicyEvaluation, PolicyEvaluationInput } from '../workflows/activity-contract.js';
import { hashApprovalFacts, withCardHash } from './approval-facts-hash.js';
import { getCancellationSignal } from './cancellation.js';
import { listUpstreamCauses } from './capacity.js';
import { addDisruptions } from './disruption.js';
import { withDryRun } from './dry-run.js';
import { listFailingFingerprints } from './health.js';
import { withRunsAs } from './host-access.js';
import {
  buildPolicyInput,
  decideOnFreshState,
  getDecisionScope,
  loadApprovalRequest,
  type ObservedState,
  type PolicyDecisionDeps,
} from './policy-decision.js';
import { getCurrentRunId } from './run-id.js';
import { getClassifierRules, getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface PolicyActivityDeps extends PolicyDecisionDeps {
  readonly subjectContexts: SubjectContexts;
  readonly onPolicyDecision: (kind: PolicyDecisionKind) => void;
  readonly secrets: readonly string[];
  /** The directory in which Medic records the commands that it runs on a host, unless the host configures another. */
  readonly journalDir: string;
  /** A what-if replay has no access to hosts, so it overrides this to return the recorded steps. */
  readonly prepareChanges?: typeof prepareChanges;
  /** A what-if replay overrides this to return the recorded result. */
  readonly onlyRestoresHealthyValues?: typeof onlyRestoresHealthyValues;
  /** A what-if replay has only one recorded state, so it overrides this to avoid polling. */
  readonly decideOnFreshState?: typeof decideOnFreshState;
}

export function createPolicyActivities(deps: PolicyActivityDeps): PolicyActivities {
  return {
    async judge(evaluationInput): Promise<PolicyEvaluation> {
      const open = getSubjectContext(deps.subjectContexts, getActionSubject(evaluationInput));
      const context = evaluationInput.applied || evaluationInput.appliedBefore ? open : reuseRecentResponses(open);
      const input = { ...evaluationInput, drafts: expandPlan(context.subject, evaluationInput.drafts) };
      const refusal = checkStepNames(context, input);
      const judgement = refusal ? refuseProposal(input, refusal) : await prepareAndEvaluate(deps, context, input);
      deps.onPolicyDecision(judgement.ruling.kind);
      return {
        ...judgement,
        steps: await addDisruptions(deps, context, judgement),
        ...(input.drafts.length !== evaluationInput.drafts.length && { drafts: input.drafts }),
        ...listManualSteps(judgement, input.drafts, context),
      };
    },
  };
}

/** A plan that is wrong as written, or that is aimed at Medic itself, is not worth handing over. */
function listManualSteps(
  { ruling, proposal, steps: decisions }: PolicyEvaluation,
  drafts: readonly StepDraft[],
  context: SubjectContext,
): Pick<PolicyEvaluation, 'manualSteps'> {
  const isAimedAtMedic = decisions.some((step) => step.ruling.code === 'MEDIC_POLICY_SELF');
  if (isAimedAtMedic || (ruling.kind !== 'forbidden' && ruling.kind !== 'unproven')) return {};
  if (proposal.steps.length > 0) return { manualSteps: proposal.steps.map((step) => toManualStep(step, context)) };
  return ruling.code === 'MEDIC_POLICY_FORBIDDEN'
    ? { manualSteps: drafts.map((draft) => draftToManualStep(draft, context)) }
    : {};
}

/** Reads from the hosts before the cluster state, so that the state is still fresh for the decision. */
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
  if ('code' in changes) {
    const { drafts, proposal } = input;
    if (!drafts.some(({ kind }) => kind === 'action')) return refuseProposal(input, changes);
    const state = await open.observer.observe('vitals', signal);
    return refuseProposal(
      input,
      withFittingActions(changes, { service: open.subject, state, cause: proposal.cause, drafts }),
    );
  }
  const fileSteps = [...changes.values()];
  const [guard, origins = [], repeat] = await Promise.all([
    discoverDataGuard(open, input.drafts, signal),
    input.applied ? undefined : open.fileRepairs?.trace(fileSteps, signal),
    open.fileRepairs?.explainRepeat(fileSteps),
  ]);
  const request = { ...input, askFirst: input.askFirst ?? repeat };
  const commandClassifiers = [...open.subject.commandClassifiers, ...(guard ? [guard] : [])];
  const context = { ...open, subject: { ...open.subject, commandClassifiers } };
  const decide = deps.decideOnFreshState ?? decideOnFreshState;
  const scope = getDecisionScope(
    open,
    input.drafts.map((draft, at) => changes.get(at) ?? { action: draft.kind === 'action' ? draft.action : null }),
  );
  const evaluation = await decide(context, { now: deps.now, signal, scope }, (facts) =>
    evaluateProposal(deps, context, request, { facts, changes }),
  );
  const { upstream = [], proposal } = evaluation;
  // Other causes must be ruled out before a step that adds capacity, because extra capacity can mask them. A plan that
  // only restores values from when the node was healthy adds no capacity, so it is exempt.
  const onlyRestores = deps.onlyRestoresHealthyValues ?? onlyRestoresHealthyValues;
  const isExempt = upstream.length > 0 && proposal.probe && (await onlyRestores(open.observer, proposal.steps, signal));
  return { ...evaluation, ...(isExempt && { upstream: [] }), ...(origins.length > 0 && { origins }) };
}

async function evaluateProposal(
  deps: PolicyActivityDeps,
  subjectContext: SubjectContext,
  input: PolicyEvaluationInput,
  { facts, changes }: { readonly facts: ObservedState; readonly changes: ReadonlyMap<number, Step> },
): Promise<PolicyEvaluation> {
  const { ticket, agent, phase, proposal, drafts, why = [], askFirst, isUnderway } = input;
  const actions = { service: subjectContext.subject, state: facts.clusterState, cause: proposal.cause, drafts };
  const missing = checkCommandsExist(actions);
  if (missing) return refuseProposal(input, withFittingActions(missing, actions));
  const rules = getClassifierRules(subjectContext, deps.self);
  const steps = drafts.flatMap((draft, index) => {
    if (draft.kind === 'patch') return buildManualStep(ticket, draft);
    if (draft.kind === 'call') return withRunsAs(buildCallStep(draft, rules), subjectContext.hosts);
    const action = draft.kind === 'action' && findAction(subjectContext.subject, draft.action);
    return action && 'call' in action
      ? (buildActionStep(action, draft.target, facts.clusterState) ?? [])
      : (changes.get(index) ?? []);
  });
  const request = { phase: phase as Phase, cause: proposal.cause, agent, facts, askFirst };
  const planEvaluation = evaluatePlanPolicy(
    await Promise.all(steps.map((step) => buildPolicyInput(deps, subjectContext, { ...request, step }))),
  );
  const trialDeps = { secrets: deps.secrets, signal: getCancellationSignal() };
  const stepDecisions = await Promise.all(
    planEvaluation.steps.map(({ commands, ruling, stops }, at) =>
      withDryRun(
        subjectContext,
        {
          step: steps[at] as Step,
          ruled: { commands, ruling, ...(stops && { stops }) },
          clusterState: facts.clusterState,
        },
        trialDeps,
      ),
    ),
  );
  const policyDecision = getStrictestDecision([planEvaluation.ruling, ...stepDecisions.map((step) => step.ruling)]);
  const empty = isUnderway || policyDecision.kind === 'forbidden' ? null : checkEmptyPlan(steps, stepDecisions);
  if (empty) return refuseProposal(input, empty);
  const isApprovable = policyDecision.kind !== 'unproven' || !hasUnfilledCommand(actions);
  const approvalInput = { subject: subjectContext.subject.name, ruling: policyDecision.kind, steps };
  const { authority, approvalRequest } = await loadApprovalRequest(deps, approvalInput);
  const plan = {
    proposal: { ...proposal, steps },
    steps: stepDecisions,
    margin: planEvaluation.steps.find((step) => step.margin)?.margin ?? '',
  };
  const approvalFacts = withCardHash({ ...plan, basis: planEvaluation.approvalFacts }, why);
  return {
    ...plan,
    ruling: withFittingActions(policyDecision, actions),
    basis: approvalFacts,
    basisHash: hashApprovalFacts(approvalFacts),
    broken: listFailingFingerprints(subjectContext.subject, facts.clusterState),
    rate: planEvaluation.steps.find((step) => step.rate)?.rate ?? null,
    upstream: listUpstreamCauses({ subjectContext, rules, facts, steps }),
    run: getCurrentRunId(),
    ...(isApprovable && { need: getApprovalRequirement(authority, approvalRequest) }),
  };
}

/** Beside a real change, the start of a running unit is allowed, because it makes systemd read the unit's files again. */
function checkEmptyPlan(steps: readonly Step[], decisions: readonly StepPolicyDecision[]): Refusal | null {
  const changing = steps.filter((_, at) => decisions[at]?.ruling.kind !== 'read');
  if (!changing.every(startsRunningUnit)) return null;
  const unit = changing[0]?.change?.site?.unit;
  const why = unit ? `${unit.name} is already running, so` : 'run read-only commands as queries, and';
  return {
    code: 'MEDIC_POLICY_PRECONDITION',
    reason: `the plan changes nothing: ${why} propose a step that removes the cause`,
  };
}

const startsRunningUnit = ({ change: prepared }: Step): boolean =>
  prepared?.change.kind === 'control-unit' &&
  prepared.change.operation === 'start' &&
  prepared.site?.unit?.status === 'running';

const refuseProposal = ({ proposal }: PolicyEvaluationInput, refusal: Refusal | PolicyDecision): PolicyEvaluation => ({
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

function checkStepNames(
  { subject, patches }: SubjectContext,
  { drafts, applied = [] }: PolicyEvaluationInput,
): Refusal | null {
  const code = 'MEDIC_POLICY_SCOPE';
  const unknown = drafts.find((draft) =>
    draft.kind === 'action' ? !findAction(subject, draft.action) : draft.kind === 'patch' && !patches,
  );
  if (unknown) return { code, reason: `unknown action: ${getDraftName(unknown)}` };
  const detached = findDetachedStep(subject, drafts, applied.length > 0);
  return detached ? { code, reason: `${getDraftName(detached)} must follow the action's previous step` } : null;
}

const getDraftName = (draft: StepDraft): string => (draft.kind === 'action' ? draft.action : draft.describe);

/** Timeout for an ad hoc call. Predefined actions set their own. */
const CALL_TIMEOUT_MS = 30_000;

/** A rollback that the user supplied is shown to approvers but is untested, so two approvals are needed. */
function buildCallStep(
  { describe, call, target, undo }: Extract<StepDraft, { kind: 'call' }>,
  rules: ClassificationRules,
): Step {
  const step = { describe, action: null, target, call, timeoutMs: CALL_TIMEOUT_MS };
  const { worst } = classify(call, rules);
  if (worst.kind === 'read' || (worst.kind === 'mutate' && worst.query !== undefined))
    return { ...step, inverse: { kind: 'none', why: 'the step is a read-only query' }, isCheck: true };
  const why = undo ? `manual rollback: ${undo}` : 'no rollback was provided for this call';
  return { ...step, inverse: { kind: 'irreversible', why } };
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
  // The command keeps its released spelling, because approvals are bound to a step's text.
  call: { kind: 'shell', host: 'you', command: `medic patch ${ticket} x.patch && git apply --recount x.patch` },
  inverse: { kind: 'none', why: `Medic does not deploy patches; to roll back manually, redeploy ${patch.revision}` },
});
