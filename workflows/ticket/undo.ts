import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import type { AppliedStep } from '../../src/domain/ticket/ticket.js';
import {
  buildRollbackStep,
  countKeptSteps,
  countRepairSteps,
  formatManualRollback,
  getRollbackReason,
  listPlansInEffect,
  listRestoredPaths,
  markUndone,
} from '../../src/domain/ticket/undo.js';
import { catchActivityFailure, queryActivities } from '../activity-options.js';
import { escalate } from './escalate.js';
import { releaseTicketLease } from './gate.js';
import type { StopRequest, TicketRun } from './run.js';
import { runStep } from './run-step.js';
import { takeSample } from './verify.js';

/**
 * Rolls back the applied steps in reverse order. Each rollback command goes through the same locking, policy check and
 * journaling as a repair step. If a step cannot be rolled back, the rollback stops and the ticket is escalated. Earlier
 * steps stay in effect, because that step may depend on them.
 */
export async function undo(run: TicketRun): Promise<void> {
  const because = getRollbackReason(run.ticket);
  // Only a person's request rolls back a repair that removed a fault.
  const kept = run.stopRequest?.undo && hasKeptRepair(run) ? 0 : countKeptSteps(run.ticket);
  const steps = run.ticket.applied.slice(kept);
  const plans = listPlansInEffect({ ...run.ticket, applied: steps });
  if (await keepIfRollbackIsFutile(run, steps, because)) return;
  for (const last of steps.reverse()) {
    if (shouldStopUndo(run.stopRequest)) return;
    const rollbackFailure = await rollBackStep(run, last);
    if (rollbackFailure !== null) {
      const rest = formatManualRollback(run.ticket.applied.slice(hasKeptRepair(run) ? kept : 0));
      // Drop the operator's request to abort with a rollback, because it can no longer be completed.
      if (run.stopRequest?.undo) run.stopRequest = null;
      return escalate(run, `${because}; ${rollbackFailure}; roll back manually: ${rest}`);
    }
    run.updateState({ applied: run.ticket.applied.slice(0, -1) });
  }
  run.updateState({ proposals: markUndone(run.ticket, { plans, note: because }) });
  run.recordRepairFailure(`the repair was rolled back: ${because}`);
  run.transition('undone', 'every applied step was rolled back or needed no rollback');
}

/**
 * Leaves a plan's file changes in place if they removed its cause, and its node is down for another reason, such as a
 * start script that cannot run twice. A rollback that a person asked for always runs.
 */
async function keepIfRollbackIsFutile(
  run: TicketRun,
  steps: readonly AppliedStep[],
  because: string,
): Promise<boolean> {
  const { id, proposals, permits, retryRequest } = run.ticket;
  const plan = proposals.find(({ number }) => number === permits?.at(-1)?.proposal.number);
  const changedPaths = listRestoredPaths(steps);
  if (run.stopRequest || retryRequest || !plan?.probe || changedPaths.length === 0) return false;
  const { cause } = plan;
  const probe = { ...plan.probe, id: run.allocateEvidenceId() };
  const sample = await catchActivityFailure(
    takeSample(run, 'check whether a rollback can help', { cause, probe, changedPaths }),
  );
  if (!sample.ok || !sample.value.isRollbackFutile) return false;
  const { probed, broken } = sample.value;
  if (probed) run.addEvidence('probe for the fault before the rollback', [probed]);
  const kept = `removed its cause and stays in place; ${cause.target} is down, and no error points to the changed files`;
  const note = `${kept}. To roll back anyway: ./medic ticket abort ${id} --undo --reason TEXT`;
  run.updateState({
    proposals: run.ticket.proposals.map((past) =>
      past.number === plan.number ? { ...past, isKept: true, note } : past,
    ),
    brokenBefore: [...new Set([...run.ticket.brokenBefore, ...broken])],
  });
  run.recordRepairFailure(`the repair ${kept}; ${because}`);
  run.transition('kept', `the repair ${kept}`);
  return true;
}

const hasKeptRepair = ({ ticket }: TicketRun): boolean => countRepairSteps(ticket) > 0;

/**
 * Checks whether a stop request interrupts a rollback. A takeover interrupts it, and so does an abort that did not
 * itself request the rollback. A close request waits for the rollback to finish.
 */
export const shouldStopUndo = (stopRequest: StopRequest | null): boolean =>
  stopRequest !== null && stopRequest.kind !== 'close' && !stopRequest.undo;

/** Returns the reason why the step could not be rolled back, or `null` if none of its effect remains. */
async function rollBackStep(run: TicketRun, applied: AppliedStep): Promise<string | null> {
  const { inverse, describe, ran } = applied;
  if (inverse.kind === 'none') return recordNothingToUndo(run, applied, inverse.why);
  if (inverse.kind === 'irreversible') return `${describe}: ${inverse.why}`;
  const permit = run.ticket.permits?.find(({ proposal }) => proposal.id === ran?.proposal);
  if (!ran || !permit)
    return `${describe}: this step was run by an older version of Medic and cannot be rolled back automatically`;
  const due = { step: buildRollbackStep(applied, inverse), number: ran.step, undoes: ran.at };
  const found = await catchActivityFailure(
    queryActivities.settle.executeWithOptions(
      { summary: `check whether the step is still in effect: ${escapeMarkdown(describe)}` },
      [{ ticket: run.ticket.id, ...run.place, proposal: ran.proposal, step: ran.step, try: 'undo', plan: due.step }],
    ),
  );
  if (!found.ok) return `${describe}: it is not known whether this step is still in effect: ${found.why}`;
  if (found.value.done === 'yes') return recordNothingToUndo(run, applied, found.value.reason);
  const end = await runStep(run, permit, due);
  await releaseTicketLease(run, 'unused' in end ? end.unused : undefined);
  return end.kind === 'applied' ? null : end.reason;
}

function recordNothingToUndo(run: TicketRun, { describe, ran }: AppliedStep, why: string): null {
  const permit = run.ticket.permits?.find(({ proposal }) => proposal.id === ran?.proposal);
  run.recordEvent({
    type: 'undid',
    ...(permit && { proposal: permit.proposal.number }),
    step: ran?.step ?? 1,
    command: describe,
    outcome: `nothing to roll back: ${why}`,
  });
  return null;
}
