import type { Step } from '../approval/proposal.js';
import { describeStep } from '../changes/describe-step.js';
import { describeCall } from '../diagnosis/query.js';
import { MedicError } from '../errors.js';
import type { TicketId } from '../ids.js';
import type { Verdict } from '../monitor/reading.js';

/** A ticket whose workflow cannot continue, as far as its history describes it. */
export interface StuckTicket {
  readonly ticket: TicketId;
  readonly reason: string;
  /** The steps that ran and were not rolled back, in the order in which to undo them. */
  readonly applied: readonly RemainingStep[];
}

export interface RemainingStep {
  readonly step: string;
  /** `unknown` if the step or its rollback started, and the history does not say how it ended. */
  readonly inEffect: 'yes' | 'unknown';
  readonly undo:
    | { readonly kind: 'run'; readonly command: string }
    | { readonly kind: 'none' | 'irreversible'; readonly why: string };
}

export const STUCK_ADVICE =
  'The ticket resumes if you fix the cause. Otherwise undo or finish the repair by hand, and terminate the workflow in Temporal.';

/** The error for reading a stuck ticket. The steps are not in its message, where their commands would run together. */
export class StuckTicketError extends MedicError {
  constructor(readonly stuck: StuckTicket) {
    super('MEDIC_TICKET_STUCK', `${stuck.ticket} is stuck: ${stuck.reason}`);
  }
}

export interface StepObservation {
  readonly proposal: string;
  readonly number: number;
  /** The step itself. Omitted if the observation comes from its rollback. */
  readonly step?: Step;
  readonly inEffect: Verdict;
}

/** Lists the steps that are or may be in effect, newest first. The last observation of each step decides. */
export function listRemainingSteps(observations: readonly StepObservation[]): RemainingStep[] {
  const latest = new Map<string, Pick<StepObservation, 'step' | 'inEffect'>>();
  for (const { proposal, number, step, inEffect } of observations) {
    const key = `${proposal} ${number}`;
    latest.set(key, { step: step ?? latest.get(key)?.step, inEffect });
  }
  return [...latest.values()].reverse().flatMap(({ step, inEffect }): RemainingStep[] => {
    if (!step || step.isCheck || inEffect === 'no') return [];
    const { inverse } = step;
    const undo = inverse.kind === 'restore' ? { kind: 'run' as const, command: describeCall(inverse.call) } : inverse;
    return [{ step: describeStep(step), inEffect, undo }];
  });
}

/** Says what a stuck ticket has left in effect and how to undo it, in one line for each fact. */
export function describeRemainingSteps({ applied }: StuckTicket): string[] {
  if (applied.length === 0) return ['No step is in effect.'];
  return applied.flatMap(({ step, inEffect, undo }, index) => [
    `${index + 1}. ${inEffect === 'yes' ? 'In effect' : 'May be in effect'}: ${step}`,
    `   ${describeUndo(undo)}`,
  ]);
}

function describeUndo(undo: RemainingStep['undo']): string {
  if (undo.kind === 'run') return `To undo: ${undo.command}`;
  return `${undo.kind === 'none' ? 'Nothing to undo' : 'Cannot be undone'}: ${undo.why}`;
}
