import type { StepDraft } from '../approval/proposal.js';
import { describeChange } from '../changes/describe.js';
import { formatCause } from '../diagnosis/cause.js';
import type { NextStep } from '../diagnosis/next-step.js';
import { describeCall } from '../diagnosis/query.js';

/** Used to check whether two investigations chose the same step, even if they worded it differently. */
export interface StepKey {
  readonly kind: NextStep['kind'];
  /**
   * The step's content as text. For a proposed repair, it is the cause and the actions, such as
   * `process-dead/tikv-2: start-store tikv-2`. For queries, it is the sorted commands and requests. For a concluding
   * step, it is the conclusion.
   */
  readonly target: string;
}

export function getStepKey(step: NextStep): StepKey {
  switch (step.kind) {
    case 'look':
      return { kind: step.kind, target: step.calls.map(describeCall).sort().join(' · ') };
    case 'propose': {
      const steps = step.proposal.steps.map(
        (one) => `${one.service ? `${one.service} ` : ''}${describeDraftStep(one)}`,
      );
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

export const formatStepKey = ({ kind, target }: StepKey): string => `${kind} ${target}`;

export const isSameStep = (a: StepKey, b: StepKey): boolean => a.kind === b.kind && a.target === b.target;
