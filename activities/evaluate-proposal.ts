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
import { type ClassificationRules, classify } from '../src/policy/classify.js';
import { evaluatePlanPolicy } from '../src/policy/evaluate.js';
import type { PolicyActivities, PolicyEvaluation, PolicyEvaluationInput } from '../workflows/activity-contract.js';
import { hashApprovalFacts, withCardHash } from './approval-facts-hash.js';
import { getCancellationSignal } from './cancellation.js';
import { listUpstreamCauses } from './capacity.js';
import { withDryRun } from './dry-run.js';
import { listViolations } from './health.js';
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
}

/**
 * Creates the activity that expands drafts into steps and evaluates them against the current policy and fresh facts.
 */
export function createPolicyActivities(deps: PolicyActivityDeps): PolicyActivities {
  return {
    async judge(asked): Promise<PolicyEvaluation> {
      const context = getSubjectContext(deps.subjectContexts, getActionSubject(asked));
      const input = { ...asked, drafts: asked.drafts.flatMap((draft) => expandPlaybook(context, draft)) };
      const unknown = input.drafts.find((draft) => isUnknownAction(context, draft));
      const judgement = unknown
        ? refuseProposal(input, `unknown action: ${getDraftName(unknown)}`)
        : await decideOnFreshState(context, { now: deps.now, signal: getCancellationSignal() }, (facts) =>
            evaluateProposal(deps, context, input, facts),
          );
      deps.onPolicyDecision(judgement.ruling.kind);
      return input.drafts.length === asked.drafts.length ? judgement : { ...judgement, drafts: input.drafts };
    },
  };
}

async function evaluateProposal(
  deps: PolicyActivityDeps,
  room: SubjectContext,
  { ticket, agent, phase, proposal, drafts, why = [], askFirst }: PolicyEvaluationInput,
  facts: ObservedState,
): Promise<PolicyEvaluation> {
  const rules = getClassifierRules(room, deps.self);
  const steps = drafts
    .map((draft) => (draft.kind === 'patch' ? buildManualStep(ticket, draft) : toStep(room, facts, draft, rules)))
    .filter((step): step is Step => step !== null);
  const judged = evaluatePlanPolicy(
    await buildPolicyInputs(deps, room, { steps, phase: phase as Phase, proposal, agent, facts, askFirst }),
  );
  const trialDeps = { secrets: deps.secrets, signal: getCancellationSignal() };
  const ruled = await Promise.all(
    judged.steps.map(({ commands, ruling }, at) =>
      withDryRun(room, { step: steps[at] as Step, ruled: { commands, ruling }, picture: facts.picture }, trialDeps),
    ),
  );
  const ruling = getStrictestDecision([judged.ruling, ...ruled.map((step) => step.ruling)]);
  const asked = { subject: room.subject.name, ruling: ruling.kind, steps };
  const { authority, matter } = await loadApprovalRequest(deps, asked);
  const plan = {
    proposal: { ...proposal, steps },
    steps: ruled,
    margin: judged.steps[0]?.margin ?? '',
  };
  const basis = withCardHash({ ...plan, basis: judged.basis }, why);
  return {
    ...plan,
    ruling,
    basis,
    basisHash: hashApprovalFacts(basis),
    broken: listViolations(room.subject, facts.picture, facts.at).map((v) => v.fingerprint),
    rate: judged.steps.find((step) => step.rate)?.rate ?? null,
    upstream: listUpstreamCauses({ room, rules, facts, steps }),
    run: getCurrentRunId(),
    need: getApprovalRequirement(authority, matter),
  };
}

const refuseProposal = ({ proposal }: PolicyEvaluationInput, reason: string): PolicyEvaluation => ({
  proposal: { ...proposal, steps: [] },
  ruling: { kind: 'forbidden', reason, code: 'MEDIC_POLICY_SCOPE' },
  steps: [],
  basis: [],
  basisHash: '',
  margin: '',
  broken: [],
  rate: null,
  upstream: [],
});

/** Expands a draft that names a playbook into all of the playbook's steps. */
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
  ask: {
    readonly steps: readonly Step[];
    readonly phase: Phase;
    readonly proposal: Omit<Proposal, 'steps'>;
    readonly agent: string;
    readonly facts: ObservedState;
    readonly askFirst: string | undefined;
  },
) {
  const { steps, proposal, ...rest } = ask;
  return Promise.all(steps.map((step) => buildPolicyInput(deps, context, { ...rest, step, cause: proposal.cause })));
}

/** Timeout for an ad hoc call. Catalogue actions define their own. */
const CALL_TIMEOUT_MS = 30_000;

/** Converts a draft to a step. Returns `null` if the action is not in the catalogue. */
function toStep(
  { subject }: SubjectContext,
  { picture }: ObservedState,
  draft: Exclude<StepDraft, { kind: 'patch' }>,
  rules: ClassificationRules,
): Step | null {
  if (draft.kind === 'call') {
    const { describe, call, target, undo } = draft;
    const inverse = buildRollback(call, rules, undo);
    const asks = inverse.kind === 'none' ? { isCheck: true as const } : {};
    return { describe, action: null, target, call, inverse, timeoutMs: CALL_TIMEOUT_MS, ...asks };
  }
  const action = subject.actions.find((a) => a.name === draft.action);
  return (
    (action && {
      describe: action.describe(draft.target),
      action: action.name,
      target: draft.target,
      call: action.call(draft.target, picture),
      inverse: action.inverse(picture, draft.target),
      timeoutMs: action.timeoutMs,
      ...(action.playbookStep?.isCheck ? { isCheck: true as const } : {}),
    }) ??
    null
  );
}

/** Builds the manual step for a code patch. Its call is the command that the user runs in their own repository. */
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
  inverse: { kind: 'none', why: `Medic changes nothing; to roll back manually, redeploy ${patch.revision}` },
});

/**
 * Returns the rollback for an ad hoc call. A user-supplied rollback is displayed but untested, so the step still needs
 * two approvers.
 */
function buildRollback(call: Call, rules: ClassificationRules, undo?: string): Inverse {
  const { worst } = classify(call, rules);
  const isQuery = worst.kind === 'read' || (worst.kind === 'mutate' && worst.query !== undefined);
  return isQuery
    ? { kind: 'none', why: 'it is only a query' }
    : { kind: 'irreversible', why: undo ? `manual rollback: ${undo}` : 'no rollback was provided for this call' };
}
