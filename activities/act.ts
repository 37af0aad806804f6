import { type ApprovalFacts, listChangedFacts, type Step } from '../src/domain/approval/proposal.js';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import type { ShellCall } from '../src/domain/diagnosis/query.js';
import { MedicError } from '../src/domain/errors.js';
import { evidenceId, getActionSubject, instant } from '../src/domain/ids.js';
import { getStepApprovalFacts } from '../src/domain/ticket/rest-of-plan.js';
import { type DescribeDeps, describeEvidence } from '../src/evidence/describe.js';
import type { HttpJournal } from '../src/host/http-journal.js';
import { createJournal, formatJournalKey, type JournalKey, type StepOutcome } from '../src/host/journal.js';
import { serializeRollback } from '../src/policy/approval-facts.js';
import { evaluateStepPolicy, type StepEvaluation } from '../src/policy/evaluate.js';
import type { ActionActivities, ActionInput, ActionOutcome } from '../workflows/activity-contract.js';
import { joinOutput, MAX_OUTPUT_CHARS, toHttpOutcome, toShellOutcome } from './act-outcome.js';
import { getCancellationSignal, stopIfCancelled } from './cancellation.js';
import { findSettingConflict, withConfirmation } from './change-step.js';
import { startHeartbeat } from './heartbeats.js';
import { getRefusalReason } from './permission.js';
import { buildPolicyInput, decideOnFreshState, type PolicyDecisionDeps } from './policy-decision.js';
import { getCurrentRunId, journalKey } from './run-id.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface ActDeps extends PolicyDecisionDeps {
  readonly subjectContexts: SubjectContexts;
  /** Directory of each host's journal, which records the steps started there so that none runs twice. */
  readonly journalDir: string;
  /** Journal for the HTTP calls that Medic sends itself. */
  readonly httpJournal: HttpJournal;
  readonly evidence: DescribeDeps;
}

/**
 * Interval between activity heartbeats, which let a cancellation reach the running command. A missed heartbeat cannot
 * make a repair step run twice, because each host records the steps that were started on it.
 */
const HEARTBEAT_INTERVAL_MS = 1_000;

/**
 * Creates the activity that runs one step at most once. It first checks that the ticket's lease (its exclusive
 * permission to act on the service) will outlast the step. It also re-evaluates policy on a fresh cluster state, and
 * checks that the approvals are valid and the facts shown to the approvers have not changed. The step is recorded in a
 * journal before it starts, so that a retry cannot run it again.
 */
export function createActActivities(deps: ActDeps): ActionActivities {
  return {
    async act(input) {
      const stop = startHeartbeat(HEARTBEAT_INTERVAL_MS);
      try {
        return await executeStep(deps, input);
      } finally {
        stop();
      }
    },
  };
}

async function executeStep(deps: ActDeps, input: ActionInput): Promise<ActionOutcome> {
  const subjectContext = getSubjectContext(deps.subjectContexts, getActionSubject(input));
  const key = { run: getCurrentRunId(), proposal: input.proposal, step: input.step, try: input.try };
  const journal = formatJournalKey(key);
  const refused = (reason: string, changes: readonly string[] = []): ActionOutcome => ({
    outcome: 'refused',
    journal,
    reason,
    changes,
  });

  const leftMs = Date.parse(input.lease.until) - deps.now();
  if (leftMs < input.plan.timeoutMs)
    return refused(
      `the ticket's permission to make changes expires in ${Math.round(leftMs / 1000)} s, which is less than the command's timeout`,
    );
  const carryOut = buildCommand({ deps, subjectContext, key }, input.plan);
  if (typeof carryOut === 'string') return refused(carryOut);

  const { basis, forbidden } = await recheckPolicy(deps, subjectContext, input);
  if (forbidden) return refused(forbidden);
  const seen = getStepApprovalFacts(input.basis, input.step);
  if (input.undoes) {
    if (!isApprovedRollback(seen, input.plan)) return refused('the command does not match the rollback in the plan');
  } else {
    const changes = listChangedFacts(seen, basis);
    if (changes.length > 0) return refused('the conditions under which this step was approved have changed', changes);
  }

  const conflict = await findSettingConflict(subjectContext, input.plan);
  if (conflict) return refused(conflict);

  const outcome = await carryOut();
  await stopIfCancelled();
  return withConfirmation(subjectContext, { step: input.plan, journal }, outcome);
}

/**
 * Checks whether a step is the rollback that was approved with the plan. Only the rollback itself is compared with the
 * approval, because the repair has since changed the other facts that the approver saw.
 */
const isApprovedRollback = (seen: ApprovalFacts, { describe, call }: Step): boolean =>
  seen.find(({ fact }) => fact === 'undo')?.value === serializeRollback({ kind: 'restore', describe, call });

interface StepContext {
  readonly deps: ActDeps;
  readonly subjectContext: SubjectContext;
  readonly key: JournalKey;
}

/**
 * Returns a function that runs the step at most once, or a string with the reason why the step cannot run. The returned
 * function resolves to a getter for the step's outcome.
 */
function buildCommand(
  { deps, subjectContext, key }: StepContext,
  { call, timeoutMs, isCheck, patch, change }: Step,
): (() => Promise<() => ActionOutcome>) | string {
  const journal = formatJournalKey(key);
  if (patch) return async () => () => ({ outcome: 'ok', exit: null, journal, reason: 'deployed manually', tail: '' });
  if (call.kind === 'http') {
    const send = (signal: AbortSignal) => subjectContext.observer.http(call, signal);
    return async () => {
      const once = await deps.httpJournal.sendOnce({ key, call, timeoutMs, send }, getCancellationSignal());
      return () => toHttpOutcome(once, journal);
    };
  }
  const host = subjectContext.hosts.get(call.host);
  if (!host) return `no host named ${call.host}`;
  return async () => {
    const onHost = createJournal({ host, dir: deps.journalDir });
    const limits = { timeoutMs, ignoresDetached: change !== undefined };
    const once = await onHost.runOnce({ key, command: call.command, limits }, getCancellationSignal());
    const isWanted = once.kind === 'ran' && (isCheck || once.outcome.bytes > MAX_OUTPUT_CHARS);
    const known = (await subjectContext.readSecrets?.()) ?? [];
    const printed = isWanted ? await storeOutput(once.outcome, { call, deps, known }) : null;
    return () => ({
      ...toShellOutcome(once, { journal, host, known }),
      ...(printed ? { printed } : {}),
    });
  };
}

/**
 * Stores a step's output as evidence. Used when the step is a query, or when its output is too long to include in the
 * step's outcome, as with an Ansible play.
 */
async function storeOutput(
  outcome: StepOutcome,
  {
    call,
    deps: { evidence, now },
    known,
  }: { readonly call: ShellCall; readonly deps: ActDeps; readonly known: readonly string[] },
): Promise<Omit<Evidence, 'id'>> {
  const { exitCode, durationMs } = outcome;
  const at = instant(now() - durationMs);
  const seen = { id: evidenceId(0), at, host: call.host, call, exit: exitCode, durationMs, body: joinOutput(outcome) };
  const { id: _, ...printed } = await describeEvidence(seen, { ...evidence, known: [...evidence.known, ...known] });
  return printed;
}

/**
 * Rechecks policy and approvals against the current configuration. Nothing may run while a configuration file is
 * invalid.
 */
async function recheckPolicy(
  deps: ActDeps,
  context: SubjectContext,
  input: ActionInput,
): Promise<{ readonly basis: ApprovalFacts; readonly forbidden: string | null }> {
  try {
    const { ruling, approvalFacts: basis } = await reevaluateStep(deps, context, input);
    return { basis, forbidden: await getRefusalReason(deps, input, ruling) };
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { basis: [], forbidden: `the policy could not be evaluated: ${error.code} ${error.message}` };
  }
}

function reevaluateStep(deps: ActDeps, context: SubjectContext, input: ActionInput): Promise<StepEvaluation> {
  const { plan: step, cause, agent } = input;
  const key = journalKey(getCurrentRunId(), input);
  const phase = input.undoes ? 'undoing' : 'remediating';
  return decideOnFreshState(context, { now: deps.now, signal: getCancellationSignal() }, async (facts) =>
    evaluateStepPolicy(await buildPolicyInput(deps, context, { step, phase, cause, agent, facts, key })),
  );
}
