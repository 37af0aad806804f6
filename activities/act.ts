import { checkLevel } from '../src/changes/permission.js';
import { getBatchTimeoutMs } from '../src/domain/approval/batch.js';
import { type ApprovalFacts, listChangedFacts, type Step } from '../src/domain/approval/proposal.js';
import { listServiceFacts, listStepServices } from '../src/domain/approval/services.js';
import type { Evidence } from '../src/domain/diagnosis/evidence.js';
import type { Probe } from '../src/domain/diagnosis/probe.js';
import type { ShellCall } from '../src/domain/diagnosis/query.js';
import { MedicError } from '../src/domain/errors.js';
import { evidenceId, getActionSubject, type Instant, instant, type TicketId } from '../src/domain/ids.js';
import { failure, type Result, success } from '../src/domain/result.js';
import { getStepApprovalFacts } from '../src/domain/ticket/rest-of-plan.js';
import { type DescribeDeps, describeEvidence } from '../src/evidence/describe.js';
import type { HttpJournal } from '../src/host/http-journal.js';
import { formatJournalKey, type JournalKey, type StepOutcome } from '../src/host/journal.js';
import { inRequestQueue } from '../src/kubernetes/throttle.js';
import { listNewDangers, serializeRollback, withoutHealth } from '../src/policy/approval-facts.js';
import { evaluateStepPolicy, type StepEvaluation } from '../src/policy/evaluate.js';
import type { ActionActivities, ActionInput, ActionOutcome } from '../workflows/activity-contract.js';
import { joinOutput, MAX_OUTPUT_CHARS, refusedOutcome, toHttpOutcome, toShellOutcome } from './act-outcome.js';
import { type BatchCandidate, findBatch, findBatches } from './batches.js';
import { getCancellationSignal, stopIfCancelled } from './cancellation.js';
import { checkSetting, findReachedGoal, withConfirmation } from './change-step.js';
import { startHeartbeat } from './heartbeats.js';
import { buildStepCommand, findJournal, getPodCommand } from './host-access.js';
import { listPlaces, listResidents } from './host-sight.js';
import { type Command, runAndLog, type StepLogDeps } from './logged-step.js';
import { getRefusalReason } from './permission.js';
import {
  buildPolicyInput,
  decideOnFreshState,
  getDecisionScope,
  type ObservedState,
  type PolicyDecisionDeps,
  scopeToOwner,
} from './policy-decision.js';
import { buildPublishCommand } from './publish-step.js';
import { readSecrets } from './query-route.js';
import { getCurrentRunId, journalKey } from './run-id.js';
import { addServiceConsent, checkNewReach } from './service-consent.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface ActDeps extends PolicyDecisionDeps, Omit<StepLogDeps, 'now'> {
  readonly subjectContexts: SubjectContexts;
  /** Directory of each host's journal, which records the steps started there so that none runs twice. */
  readonly journalDir: string;
  readonly httpJournal: HttpJournal;
  readonly evidence: DescribeDeps;
  /** Runs a plan's probe, and says whether it shows the cause now. */
  readonly showsCause: (ticket: TicketId, probe: Probe) => Promise<boolean>;
  /** Tells the monitor when a step last began or ended on each service. */
  readonly lastStepAt?: Map<string, Instant>;
}

/**
 * Interval between activity heartbeats, which let a cancellation reach the running command. A missed heartbeat cannot
 * make a repair step run twice, because each host records the steps that were started on it.
 */
const HEARTBEAT_INTERVAL_MS = 1_000;

/**
 * Creates the activity that runs one step at most once. It first checks that the ticket's lease (its exclusive
 * permission to act on the service) will outlast the step. It also re-evaluates policy on a fresh cluster state, and
 * checks that the approvals are valid and still cover the step. The step is recorded in a journal before it starts, so
 * that a retry cannot run it again. The steps of a batch pass the same checks, on one reading, and share an entry.
 */
export function createActActivities(deps: ActDeps): ActionActivities {
  return {
    async act(input) {
      const stop = startHeartbeat(HEARTBEAT_INTERVAL_MS);
      try {
        return await inRequestQueue('step', () => executeStep(deps, input));
      } finally {
        stop();
      }
    },
  };
}

/** @param isCauseShown - True if the plan's probe has just shown the cause. */
async function executeStep(deps: ActDeps, input: ActionInput, isCauseShown = false): Promise<ActionOutcome> {
  const subjectContext = getSubjectContext(deps.subjectContexts, input.plan.service ?? getActionSubject(input));
  const key = { run: getCurrentRunId(), proposal: input.proposal, step: input.step, try: input.try };
  const journal = formatJournalKey(key);
  const refused = (reason: string, changes?: readonly string[]) => refusedOutcome(journal, reason, changes);

  const leftMs = Date.parse(input.lease.until) - deps.now();
  const timeoutMs = getBatchTimeoutMs(input.plan, input.followers);
  if (leftMs < timeoutMs)
    return refused(
      `the ticket's permission to make changes expires in ${Math.round(leftMs / 1000)} s, which is less than the command's timeout`,
    );
  const batch = findBatch(subjectContext, input, { ...deps, journal });
  const command = input.plan.publish
    ? buildPublishCommand(subjectContext, input.plan, { ...deps, key, ticket: input.ticket })
    : buildCommand({ ...input.plan, timeoutMs }, { key, script: batch?.command }, subjectContext, deps);
  if (!command.ok) return refused(command.why);

  const { call } = input.plan;
  if (call.kind === 'shell') subjectContext.hosts.get(call.host)?.logInForSteps?.();
  const reached = isLaterStep(input) && !batch && (await findReachedGoal(subjectContext, input.plan));
  if (reached) return { outcome: 'ok', isSkipped: true, exit: null, journal, reason: `skipped: ${reached}`, tail: '' };
  const current = await recheckPolicy(deps, subjectContext, input);
  if (!current.ok) return refused(current.why);
  const seen = getStepApprovalFacts(input.basis, input.step);
  if (input.undoes) {
    if (!isApprovedRollback(seen, input.plan)) return refused('the command does not match the rollback in the plan');
  } else {
    const changes = listVoidingChanges(input, seen, current.value, isCauseShown);
    if (changes.length > 0) {
      const mayBeCured = listVoidingChanges(input, seen, current.value, true).length === 0;
      // The probe takes time, so everything is checked again after it.
      if (mayBeCured && input.probe && (await deps.showsCause(input.ticket, input.probe)))
        return executeStep(deps, input, true);
      return refused('the conditions under which this step was approved have changed', changes);
    }
  }

  const objection = await checkFollowers(deps, subjectContext, input, current.value);
  if (objection) return refused(objection);

  const setting = await checkSetting(subjectContext, input.plan, 'start');
  if (setting && setting.verdict !== 'yes') return refused(`Medic did not change the setting: ${setting.reason}`);

  noteStep(deps, input);
  const outcome = await runAndLog(command.value, input, { journal, environment: subjectContext.environment }, deps);
  noteStep(deps, input);
  await stopIfCancelled();
  return withConfirmation(subjectContext, { step: input.plan, batch, journal }, outcome);
}

/** Says why the rest of a batch cannot run with its first step. Each gets its own decision, on that step's reading. */
async function checkFollowers(
  deps: ActDeps,
  owner: SubjectContext,
  input: ActionInput,
  first: Recheck,
): Promise<string | null> {
  if (!input.followers) return null;
  const shared = { owner, state: first.facts.clusterState };
  const candidates: BatchCandidate[] = [{ ...shared, step: input.plan, stops: first.stops }];
  const checks = input.followers.map(async (plan, at): Promise<Result<BatchCandidate>> => {
    const own = { ...input, plan, step: input.step + at + 1 };
    const current = await recheckPolicy(deps, owner, own, first.facts);
    if (!current.ok) return current;
    const [change] = listVoidingChanges(own, getStepApprovalFacts(input.basis, own.step), current.value, false);
    const why = change ?? checkLevel(plan, owner.hosts)?.reason;
    return why ? failure(why) : success({ ...shared, step: plan, stops: current.value.stops });
  });
  for (const checked of await Promise.all(checks)) {
    if (!checked.ok) return checked.why;
    candidates.push(checked.value);
  }
  return findBatches(candidates).includes(false, 1) ? 'the steps can no longer run together' : null;
}

const isLaterStep = ({ step, undoes }: ActionInput): boolean => step > 1 && !undoes;

/**
 * Lists the changes that void a step's approval. Once a plan is under way, its target's condition may change. But if the
 * service recovered before the plan began, that was not the plan's doing, and a step that stops a member is now worse.
 * A restart by someone else, or a change in the target's health, counts only because the cause may be gone.
 */
function listVoidingChanges(
  input: ActionInput,
  approved: ApprovalFacts,
  { approvalFacts: current, stops }: Recheck,
  isCauseShown: boolean,
): string[] {
  const [seen, approvalFacts] = isCauseShown ? [withoutHealth(approved), withoutHealth(current)] : [approved, current];
  const mayStop = stops?.length !== 0;
  return isLaterStep(input) && (!mayStop || input.beganWithSymptoms)
    ? listNewDangers(seen, approvalFacts, { target: input.plan.target, mayStop })
    : listChangedFacts(seen, approvalFacts);
}

function noteStep({ lastStepAt, now }: ActDeps, input: ActionInput): void {
  for (const service of listStepServices([input.plan, ...(input.followers ?? [])], getActionSubject(input)))
    lastStepAt?.set(service, instant(now()));
}

/**
 * Checks whether a step is the rollback that was approved with the plan. Only the rollback itself is compared with the
 * approval, because the repair has since changed the other facts that the approver saw.
 */
const isApprovedRollback = (seen: ApprovalFacts, { describe, call }: Step): boolean =>
  seen.find(({ fact }) => fact === 'undo')?.value === serializeRollback({ kind: 'restore', describe, call });

/** @param script - For a batch, the command that takes the place of its first step's. */
function buildCommand(
  step: Step,
  { key, script }: { readonly key: JournalKey; readonly script?: string },
  owner: SubjectContext,
  deps: ActDeps,
): Result<Command> {
  const { observer, hosts } = owner;
  const { call, timeoutMs, isCheck, patch, change } = step;
  const journal = formatJournalKey(key);
  if (patch)
    return success(async () => () => ({ outcome: 'ok', exit: null, journal, reason: 'deployed manually', tail: '' }));
  if (call.kind === 'http')
    return success(async () => {
      const send = (signal: AbortSignal) => observer.http(call, signal);
      const once = await deps.httpJournal.sendOnce({ key, call, timeoutMs, send }, getCancellationSignal());
      return () => toHttpOutcome(once, journal);
    });
  const host = hosts.get(call.host);
  const onHost = findJournal(owner, call, deps);
  if (!onHost) return failure(`no host named ${call.host}`);
  const command = host ? buildStepCommand(step, script ?? call.command, host, hosts) : getPodCommand(step, call);
  if (!command.ok) return command;
  return success(async () => {
    const limits = { timeoutMs, ignoresDetached: change !== undefined };
    const once = await onHost.runOnce({ key, command: command.value, limits }, getCancellationSignal());
    const isWanted = once.kind === 'ran' && (isCheck || once.outcome.bytes > MAX_OUTPUT_CHARS);
    const residents = listResidents(deps.subjectContexts, listPlaces(owner, call.host));
    const known = await readSecrets({ owner, residents });
    const printed = isWanted && (await storeOutput(once.outcome, call, known, deps));
    return () => ({
      ...toShellOutcome(once, { journal, host: { name: call.host }, known }),
      ...(printed && { printed }),
    });
  });
}

/** Stores the output of a query, or output that is too long for a step's outcome, as evidence. */
async function storeOutput(
  outcome: StepOutcome,
  call: ShellCall,
  known: readonly string[],
  { evidence, now }: ActDeps,
): Promise<Omit<Evidence, 'id'>> {
  const { exitCode, durationMs } = outcome;
  const at = instant(now() - durationMs);
  const seen = { id: evidenceId(0), at, host: call.host, call, exit: exitCode, durationMs, body: joinOutput(outcome) };
  const { id: _, ...printed } = await describeEvidence(seen, { ...evidence, known: [...evidence.known, ...known] });
  return printed;
}

type Recheck = Pick<StepEvaluation, 'approvalFacts' | 'stops'> & { readonly facts: ObservedState };

/**
 * Returns the facts as they are now. Nothing may run while a configuration file is invalid.
 *
 * @param reading - For a follower, what has just been read for the first step of its batch.
 */
async function recheckPolicy(
  deps: ActDeps,
  context: SubjectContext,
  input: ActionInput,
  reading?: ObservedState,
): Promise<Result<Recheck>> {
  const { plan: step, followers = [], agent } = input;
  const own = getActionSubject(input);
  const scoped = { ...scopeToOwner(own, input.cause, step), isUnderway: isLaterStep(input) };
  const key = journalKey(getCurrentRunId(), input);
  const phase = input.undoes ? 'undoing' : 'remediating';
  try {
    // A rollback was approved with its step, and must not wait for the shared store or a restart.
    if (!input.undoes && !reading) await deps.confirmSettings?.(listStepServices([step, ...followers], own));
    const newReach = await checkNewReach(deps, context, step);
    if (newReach) return failure(newReach);
    const decide = async (facts: ObservedState) => ({
      ...evaluateStepPolicy(await buildPolicyInput(deps, context, { ...scoped, step, phase, agent, facts, key })),
      facts,
    });
    const options = { now: deps.now, signal: getCancellationSignal(), scope: getDecisionScope(context, [step]) };
    const { ruling, approvalFacts, stops, facts } = await (reading
      ? decide(reading)
      : decideOnFreshState(context, options, decide));
    const decision = await addServiceConsent(deps, { own, step, phase, agent }, ruling);
    const refusal = await getRefusalReason(deps, input, decision);
    return refusal === null
      ? success({ approvalFacts: [...listServiceFacts(step), ...approvalFacts], stops, facts })
      : failure(refusal);
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return failure(`the policy could not be evaluated: ${error.code} ${error.message}`);
  }
}
