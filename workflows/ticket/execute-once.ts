import { ActivityFailure, CancellationScope, isCancellation, sleep } from '@temporalio/workflow';
import { type Batched, describeBatch, getBatchTimeoutMs } from '../../src/domain/approval/batch.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import { describeStep } from '../../src/domain/changes/describe-step.js';
import type { Lease } from '../../src/domain/dispatch/dispatcher.js';
import type { Instant } from '../../src/domain/ids.js';
import { escapeMarkdown, formatInlineCode } from '../../src/domain/text/markdown.js';
import type { StepAuthorization } from '../../src/domain/ticket/ticket.js';
import type { TimelineEventData } from '../../src/domain/ticket/timeline.js';
import type { ActionOutcome, StepReconciliation, StepRef } from '../activity-contract.js';
import { catchActivityFailure, createActionActivities, queryActivities } from '../activity-options.js';
import { updateProposalRecord } from './pending.js';
import type { TicketRun } from './run.js';
import { describeApprovalRun } from './signed-run.js';

interface UnusedStep {
  /** A step that was permitted but definitely did not run. It does not count towards action limits. */
  readonly unused?: StepRef;
}

export type StepResult =
  /** A skipped step's goal had been reached already, so it changed nothing and has nothing to roll back. */
  | { readonly kind: 'applied'; readonly isSkipped?: true }
  | ({ readonly kind: 'not-run'; readonly reason: string } & UnusedStep)
  | ({ readonly kind: 'changed'; readonly reason: string; readonly changes: readonly string[] } & UnusedStep)
  /** The step may be wholly or partly in effect. */
  | { readonly kind: 'uncertain'; readonly reason: string }
  | { readonly kind: 'shut'; readonly reason: string };

export interface StepContext extends Batched {
  readonly permit: StepAuthorization;
  readonly ref: StepRef;
  readonly step: Step;
  /** For a rollback step, the time at which the original step ran. */
  readonly undoes?: Instant;
  /** For a later step, whether the ticket still had symptoms when the first one ran. */
  readonly beganWithSymptoms?: boolean;
}

/** Runs the step once. If the outcome is unknown, checks what happened instead of retrying. */
export async function executeStepOnce(run: TicketRun, at: StepContext, lease: Lease): Promise<StepResult> {
  const outcome = await executeStep(run, at, lease);
  if (!outcome) return reconcileStep(run, at);
  const result = handleOutcome(run, at, outcome);
  return result.kind === 'not-run' && (at.step.change?.site || at.followers) && mustKnowEffect(at)
    ? checkFailedChange(run, at, result.reason)
    : result;
}

/** Even a partly applied reversible change, such as a file edit, has to be included in a later rollback. */
const mustKnowEffect = ({ step, followers, undoes }: StepContext): boolean =>
  (step.change ?? followers) !== undefined && !undoes && step.inverse.kind === 'restore';

/** A failed change can still be in effect if the step timed out or could not restore the previous state. */
async function checkFailedChange(
  run: TicketRun,
  { ref, step, followers }: StepContext,
  failure: string,
): Promise<StepResult> {
  const settled = await CancellationScope.nonCancellable(() =>
    catchActivityFailure(
      queryActivities.settle.executeWithOptions({ summary: `check the outcome of: ${escapeMarkdown(step.describe)}` }, [
        { ...ref, plan: step, followers },
      ]),
    ),
  );
  if (!settled.ok) return { kind: 'uncertain', reason: `${failure}; ${settled.why}` };
  const { done, journal, reason } = settled.value;
  if (done === 'no') return { kind: 'not-run', reason: failure };
  run.recordEvent({ type: 'settled', journal, done: done === 'yes', reason });
  return { kind: 'uncertain', reason: `${failure}; ${reason}` };
}

/** Runs the step's activity. Returns `null` if it is unknown whether or how the step ran. */
async function executeStep(
  run: TicketRun,
  { permit, ref, step, followers, undoes, beganWithSymptoms }: StepContext,
  lease: Lease,
): Promise<ActionOutcome | null> {
  const { proposal, approvalFacts, approvedBy, approvals } = permit;
  const command = describeBatch(describeStep(step), followers);
  run.publishStatus(`${undoes ? 'rolling back' : 'running'}: ${command}`);
  try {
    return await createActionActivities(getBatchTimeoutMs(step, followers)).act.executeWithOptions(
      { summary: `${undoes ? 'roll back' : 'repair'}: ${formatInlineCode(command)}` },
      [
        {
          ...ref,
          agent: run.ticket.agent,
          cause: proposal.cause,
          plan: step,
          followers,
          lease,
          basis: approvalFacts,
          approvedBy,
          approvals,
          ...describeApprovalRun(run, permit.run),
          undoes,
          beganWithSymptoms,
          probe: run.ticket.pending?.proposal.probe,
        },
      ],
    );
  } catch (error) {
    if (!isCancellation(error) && !(error instanceof ActivityFailure)) throw error;
    return null;
  }
}

type Outcome = Pick<Extract<TimelineEventData, { type: 'acted' }>, 'outcome' | 'exit' | 'journal' | 'reason'>;

function recordOutcome(
  run: TicketRun,
  { permit, ref, step, followers = [], undoes }: StepContext,
  outcome: Outcome,
): void {
  const stepInfo = { proposal: permit.proposal.number, step: ref.step, command: describeStep(step) };
  if (!undoes) {
    for (const [at, one] of [step, ...followers].entries())
      run.recordEvent({ type: 'acted', ...stepInfo, step: ref.step + at, command: describeStep(one), ...outcome });
    return;
  }
  const outcomeText = `${outcome.outcome} (${outcome.reason})`;
  run.recordEvent({ type: 'undid', ...stepInfo, outcome: outcomeText, journal: outcome.journal });
}

function handleOutcome(run: TicketRun, at: StepContext, outcome: ActionOutcome): StepResult {
  const { step, ref } = at;
  const { journal, reason } = outcome;
  // The steps of a refused batch are tried again, and get their own outcomes.
  if (outcome.outcome !== 'refused' || !at.followers)
    recordOutcome(run, at, {
      outcome: outcome.outcome,
      journal,
      reason,
      exit: outcome.outcome === 'refused' ? null : outcome.exit,
    });
  if (outcome.outcome !== 'refused' && outcome.printed) run.storeEvidence('command output', [outcome.printed]);
  switch (outcome.outcome) {
    case 'ok':
      if (!at.undoes) recordOutput(run, at, outcome);
      return { kind: 'applied', isSkipped: outcome.isSkipped };
    case 'failed':
      // An ad hoc read-only command is run only for its output, so a non-zero exit status does not fail the step.
      if (step.isCheck && step.action === null) return { kind: 'applied' };
      if (isScripted(step) && !at.undoes) updateProposalRecord(run, { hasFailedScript: true });
      return {
        kind: 'not-run',
        reason: `${describeBatch(step.describe, at.followers)} failed: ${outcome.reason} ${outcome.tail}`.trim(),
      };
    case 'refused':
      return {
        kind: 'changed',
        reason: [outcome.reason, ...outcome.changes].join('; '),
        changes: outcome.changes.length > 0 ? outcome.changes : [outcome.reason],
        unused: ref,
      };
  }
}

/** The action of a playbook's step is `PLAYBOOK/STEP`. */
const isScripted = ({ change, action, isCheck }: Step): boolean =>
  change ? change.change.kind === 'run-statement' : !isCheck && action?.includes('/') === true;

/** If the plan does not help, what its steps printed may tell the model why. */
function recordOutput(
  run: TicketRun,
  { permit, step, followers }: StepContext,
  { reason, tail }: { readonly reason: string; readonly tail: string },
): void {
  const { outputs = [] } = run.ticket.proposals.find(({ number }) => number === permit.proposal.number) ?? {};
  updateProposalRecord(run, {
    outputs: [...outputs, `${describeBatch(step.describe, followers)} -> ${reason}: ${tail || 'no output'}`],
  });
}

/** Polling interval for a command that is still running after its worker was lost. */
const RECONCILE_POLL_MS = 1_000;

async function reconcileStep(run: TicketRun, at: StepContext): Promise<StepResult> {
  const { ref, step } = at;
  const reason =
    'the Medic worker stopped responding or the step was interrupted: Medic will not repeat the step, and is checking whether it ran and took effect';
  recordOutcome(run, at, { outcome: 'unknown', exit: null, journal: '-', reason });
  const settled = await CancellationScope.nonCancellable(() => pollUntilFinished(at));
  const done = settled.done === 'yes';
  run.recordEvent({ type: 'settled', journal: settled.journal, done, reason: settled.reason });
  if (done) return { kind: 'applied' };
  if (
    settled.done === 'unknown' &&
    settled.entry !== 'none' &&
    (step.publish || mustKnowEffect(at) || wasCutShort(at, settled))
  )
    return { kind: 'uncertain', reason: settled.reason };
  return { kind: 'not-run', reason: settled.reason, ...(settled.entry === 'none' && { unused: ref }) };
}

/** Checks whether a step that leaves an effect started and never reported an end, so that it may be partly applied. */
const wasCutShort = ({ step, undoes }: StepContext, { exit }: StepReconciliation): boolean =>
  exit === null && !undoes && step.inverse.kind !== 'none';

async function pollUntilFinished({ ref, step, followers }: StepContext): Promise<StepReconciliation> {
  const until = Date.now() + getBatchTimeoutMs(step, followers);
  for (;;) {
    const settled = await queryActivities.settle.executeWithOptions(
      { summary: `check the outcome of: ${escapeMarkdown(step.describe)}` },
      [{ ...ref, plan: step, followers, isGivenUp: true }],
    );
    const waiting = settled.entry === 'running' || (settled.entry === 'finished' && settled.done !== 'yes');
    // Only its worker can record the result of a `publish` command.
    if (!waiting || step.publish || Date.now() >= until) return settled;
    await sleep(RECONCILE_POLL_MS, { summary: 'waiting because the command may still be running' });
  }
}
