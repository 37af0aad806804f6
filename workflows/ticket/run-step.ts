import type { Step } from '../../src/domain/approval/proposal.js';
import type { StepAuthorization } from '../../src/domain/ticket/ticket.js';
import type { StepRef } from '../activity-contract.js';
import { isNewAction } from './action-limit.js';
import { executeStepOnce, type StepContext, type StepResult } from './execute-once.js';
import { acquireLease, releaseTicketLease } from './gate.js';
import type { TicketRun } from './run.js';

export interface DueStep extends Pick<StepContext, 'step' | 'followers' | 'undoes' | 'beganWithSymptoms'> {
  /** Position of the step in the plan, starting at 1. */
  readonly number: number;
  /** The plan's earlier steps, which decide whether this one counts as a new action. Omitted for a rollback. */
  readonly earlier?: readonly Step[];
}

const MAX_ATTEMPTS = 3;

/**
 * Runs one step of an authorized plan. If the worker is lost before the step starts, the journal proves that it never
 * will, and Medic tries again rather than leave a plan or a rollback half done. A plan's first step is not tried again,
 * because nothing is in effect yet and the diagnosis may be out of date.
 */
export async function runStep(run: TicketRun, permit: StepAuthorization, due: DueStep): Promise<StepResult> {
  for (let attempt = 1; ; attempt += 1) {
    const end = await attemptStep(run, permit, { ...due, attempt });
    const neverStarted = end.kind === 'not-run' ? end.unused : undefined;
    const isWanted = due.undoes ? !run.stopRequest || run.stopRequest.undo : !run.stopRequest && due.number > 1;
    if (!neverStarted || !isWanted || attempt === MAX_ATTEMPTS) return end;
    await releaseTicketLease(run, neverStarted);
  }
}

/**
 * Runs a step together with its followers. If they cannot all run, nothing has, and the step runs alone. Each then gets
 * the answer that it would have got by itself, such as being skipped. `end` applies to all of `steps`.
 */
export async function runBatch(
  run: TicketRun,
  permit: StepAuthorization,
  due: DueStep,
  followers: readonly Step[],
): Promise<{ readonly end: StepResult; readonly steps: readonly Step[] }> {
  if (followers.length > 0) {
    const end = await runStep(run, permit, { ...due, followers });
    if (end.kind !== 'changed' || run.stopRequest) return { end, steps: [due.step, ...followers] };
    await releaseTicketLease(run, end.unused);
  }
  return { end: await runStep(run, permit, due), steps: [due.step] };
}

async function attemptStep(
  run: TicketRun,
  permit: StepAuthorization,
  due: DueStep & { readonly attempt: number },
): Promise<StepResult> {
  const { step, followers, number, undoes, beganWithSymptoms, earlier = [], attempt } = due;
  const undoAttempt = attempt === 1 ? 'undo' : (`undo${attempt}` as const);
  const ref: StepRef = {
    ticket: run.ticket.id,
    ...run.place,
    proposal: permit.proposal.id,
    step: number,
    try: undoes ? undoAttempt : attempt,
    ...(followers && step.action !== null && { nextTargets: followers.map(({ target }) => target) }),
  };
  const at: StepContext = { permit, ref, step, followers, undoes, beganWithSymptoms };
  const gate = await acquireLease(run, at);
  if ('kind' in gate) return gate;
  const { firstActAt, lastActAt, spent } = run.ticket;
  // Rolling back structured changes, such as file edits, is part of the action that made them. It does not count again
  // towards the ticket's action limit.
  const isTypedRollback =
    undoes !== undefined &&
    run.ticket.proposals.some(({ number, changes }) => changes && number === permit.proposal.number);
  if (!step.isCheck)
    run.updateState({
      firstActAt: firstActAt ?? run.now(),
      lastActAt: run.now(),
      spent: { ...spent, acts: spent.acts + Number(!isTypedRollback && isNewAction(run, step, earlier)) },
    });
  for (const { call } of [step, ...(followers ?? [])]) run.startedSteps.push({ at: run.now(), call });
  run.isActing = true;
  try {
    const end = await executeStepOnce(run, at, gate);
    if ('unused' in end) run.updateState({ firstActAt, lastActAt, spent });
    return end;
  } finally {
    run.isActing = false;
  }
}
