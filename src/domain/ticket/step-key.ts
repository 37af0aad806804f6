import type { StepDraft } from '../approval/proposal.js';
import { describeChange } from '../changes/describe.js';
import { formatCause } from '../diagnosis/cause.js';
import type { NextStep } from '../diagnosis/next-step.js';
import { describeCall } from '../diagnosis/query.js';

/**
 * The key used to compare the next steps that the model or the rules choose. It consists of a step's kind and target,
 * so differences in wording are ignored.
 */
export interface StepKey {
  readonly kind: NextStep['kind'];
  /**
   * A description of what the step applies to, such as `process-dead/tikv-2: start-store tikv-2`, the sorted calls of a
   * query step, or a conclusion.
   */
  readonly target: string;
}

export function getStepKey(step: NextStep): StepKey {
  switch (step.kind) {
    case 'look':
      return { kind: step.kind, target: step.calls.map(describeCall).sort().join(' · ') };
    case 'propose': {
      const steps = step.proposal.steps.map(describeDraftStep);
      return { kind: step.kind, target: `${formatCause(step.proposal.cause)}: ${steps.join(' · ')}` };
    }
    case 'conclude':
      return { kind: step.kind, target: step.conclusion };
    case 'wait':
      return { kind: step.kind, target: 'time' };
    case 'ask':
    case 'escalate':
      return { kind: step.kind, target: 'a person' };
  }
}

function describeDraftStep(step: StepDraft): string {
  if (step.kind === 'call') return describeCall(step.call);
  if (step.kind === 'change') return `${step.target}: ${describeChange(step.change, step.target)}`;
  return `${step.kind === 'action' ? step.action : step.kind} ${step.target}`;
}

export const isSameStep = (a: StepKey, b: StepKey): boolean => a.kind === b.kind && a.target === b.target;
