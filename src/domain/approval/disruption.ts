import type { Target } from '../ids.js';

/**
 * What one step interrupts, in any monitored service. It informs the approver. The policy does not read it, and an
 * approval is not bound to it.
 */
export interface Disruption {
  /** The running units and containers that the step stops or restarts. */
  readonly units: readonly DisruptedUnit[];
  /** The nodes that the step takes out of service, unless they are known to be down already. */
  readonly nodes: readonly { readonly service: string; readonly node: Target }[];
  /** The services that the step could stop, as far as its effect is not known. */
  readonly mayStop: readonly string[];
  /** True if the step is known to stop nothing besides `units` and `nodes`. */
  readonly isComplete: boolean;
}

export interface DisruptedUnit {
  /** Such as `haproxy.service` or `the container db`. */
  readonly name: string;
  readonly host: string;
  readonly operation: 'restart' | 'stop';
  /** For a restart, whether Medic has seen the unit work after an earlier one. Omitted if the record cannot be read. */
  readonly hasRestarted?: boolean;
  readonly smallerStep?: SmallerStep;
}

export type SmallerStep =
  | { readonly kind: 'reload' }
  | { readonly kind: 'end-process'; readonly process: string; readonly deletedFile: string };

interface EvaluatedStep {
  readonly stops?: readonly Target[];
  readonly disruption?: Disruption;
  readonly joinsPrevious?: true;
}

/** Leaves only what an approval request is bound to. */
export const omitDisruptions = (steps: readonly EvaluatedStep[] = []): readonly EvaluatedStep[] =>
  steps.map(({ disruption: _, joinsPrevious: _joins, ...decision }) => decision);
