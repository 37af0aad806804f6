import { uuid4 } from '@temporalio/workflow';
import { describeBatch, listFollowers } from '../../src/domain/approval/batch.js';
import { proposalId } from '../../src/domain/ids.js';
import { getRemainingPlan, prependStepsRun } from '../../src/domain/ticket/rest-of-plan.js';
import { formatManualRollback, recordAppliedStep } from '../../src/domain/ticket/undo.js';
import { checkActionLimit } from './action-limit.js';
import { escalate } from './escalate.js';
import type { StepResult } from './execute-once.js';
import { releaseTicketLease } from './gate.js';
import { dropProposal } from './pending.js';
import { concludeRepairInGit, reportLastStep } from './publish.js';
import type { StopRequest, TicketRun } from './run.js';
import { runBatch } from './run-step.js';

const MAX_REEVALUATIONS = 5;

/**
 * Runs the permitted plan one step at a time. Each step acquires the lease (the exclusive permission to change the
 * service) and then runs once. A step with an unknown outcome is never repeated. Instead, Medic reads the host's record
 * of the commands it ran, and checks whether the step took effect.
 */
export async function remediate(run: TicketRun): Promise<void> {
  const { pending } = run.ticket;
  if (!pending) return run.transition('notRun', 'no proposal is pending');
  const overLimit = checkActionLimit(run, pending.proposal.steps);
  if (overLimit !== null) {
    dropProposal(run, { end: 'not-run', note: "the plan exceeds the ticket's action limit" });
    return escalate(run, overLimit);
  }
  let beganWithSymptoms: boolean | undefined;
  let done = 0;
  for (const [index, step] of pending.proposal.steps.entries()) {
    if (index < done) continue;
    if (run.stopRequest?.stopsPlan)
      return stopPlan(run, index, buildStoppedResult(run.stopRequest, index + 1, pending.proposal.steps.length));
    const number = index + 1;
    const earlier = pending.proposal.steps.slice(0, index);
    const followers = listFollowers(pending.proposal.steps, pending.steps ?? [], index);
    const { end, steps } = await runBatch(run, pending, { step, number, earlier, beganWithSymptoms }, followers);
    done = index + steps.length;
    beganWithSymptoms ??= run.ticket.violations.length > 0;
    if (end.kind === 'applied' && end.isSkipped) continue;
    if (step.publish) {
      if (index > 0) {
        await reportLastStep(run, pending, { step, number, end });
        continue;
      }
      if (hasStarted(run, end)) return concludeRepairInGit(run, pending, { step, number, end });
    }
    if (end.kind !== 'applied' && end.kind !== 'uncertain') return stopPlan(run, index, end);
    for (const [at, one] of steps.entries())
      run.updateState(
        recordAppliedStep(run.ticket, { permit: pending, step: one, number: number + at, at: run.now() }),
      );
    if (end.kind === 'uncertain')
      return escalateUncertainStep(
        run,
        `${describeBatch(`step ${number} (${step.describe})`, steps.slice(1))} may be partly in effect: ${end.reason}`,
      );
  }
  await releaseTicketLease(run);
  dropProposal(run, { end: 'ran', note: '' });
  if (pending.proposal.steps.every(({ isCheck }) => isCheck))
    return run.transition('answered', 'the plan only ran read-only checks');
  run.updateState({ repairedCause: run.ticket.hypotheses.find(({ id }) => id === pending.proposal.hypothesis) });
  run.transition('acted', `${pending.proposal.steps.length} of ${pending.proposal.steps.length} steps ran`);
}

/** A step that the gate, the policy or the journal kept from starting can be decided on again. */
function hasStarted({ ticket }: TicketRun, end: StepResult): boolean {
  const last = ticket.trail.events.findLast(({ type }) => type === 'acted' || type === 'moved');
  return last?.type === 'acted' && !('unused' in end);
}

/** The step is treated as applied, so that a later rollback includes it. */
async function escalateUncertainStep(run: TicketRun, reason: string): Promise<void> {
  await releaseTicketLease(run);
  dropProposal(run, { end: 'not-run', note: reason });
  return escalate(
    run,
    `${reason}; nothing was rolled back; roll back manually: ${formatManualRollback(run.ticket.applied)}`,
  );
}

const buildStoppedResult = (
  { kind, by }: StopRequest,
  next: number,
  total: number,
): StepResult & { kind: 'not-run' } => ({
  kind: 'not-run',
  reason: `${kind} requested by ${by} before step ${next} of ${total}`,
});

/**
 * Stops the plan after `done` steps. If it stopped because conditions changed since it was authorized, policy
 * re-evaluates the remaining steps, up to `MAX_REEVALUATIONS` times. In every other case the plan ends.
 */
async function stopPlan(
  run: TicketRun,
  done: number,
  end: Exclude<StepResult, { kind: 'applied' | 'uncertain' }>,
): Promise<void> {
  await releaseTicketLease(run, 'unused' in end ? end.unused : undefined);
  const pending = run.ticket.pending && getRemainingPlan(run.ticket.pending, { done, id: proposalId(uuid4()) });
  run.updateState({ pending });
  if (end.kind === 'changed' && pending && pending.rejudged < MAX_REEVALUATIONS) {
    run.updateState({
      pending: {
        ...pending,
        rejudged: pending.rejudged + 1,
        approvedBy: null,
        approvals: [],
        changes: prependStepsRun(pending, end.changes),
      },
    });
    return run.transition('basisChanged', prependStepsRun(pending, [end.reason]).join('; '));
  }
  dropProposal(run, { end: 'not-run', note: end.reason });
  // `ran` includes the steps that ran before policy re-evaluated the rest of the plan.
  const ran = pending?.ran ?? done;
  if (end.kind === 'not-run' && !run.stopRequest && isPartiallyApplied(run, ran))
    return run.transition('interrupted', `the plan stopped after ${ran} of its steps: ${end.reason}`);
  if (end.kind === 'shut' || end.kind === 'changed') return escalate(run, end.reason);
  run.recordRepairFailure(end.reason);
  run.transition('notRun', end.reason);
}

/** A half-applied plan must not stay in effect, because the approval covered only the whole plan. */
export const isPartiallyApplied = ({ ticket: { applied } }: TicketRun, done: number): boolean =>
  applied.slice(Math.max(0, applied.length - done)).some(({ inverse }) => inverse.kind !== 'none');
