import type { StepDraft } from '../approval/proposal.js';
import type { Instant, Target } from '../ids.js';
import type { Comparison, Difference } from './comparison.js';
import type { HostProcess } from './processes.js';

/** What happened before symptoms cleared without a step of Medic's. It is redacted, and is not a verified repair. */
export interface ObservedRecovery {
  /** When the last symptom cleared. */
  readonly at: Instant;
  readonly nodes: readonly NodeRecovery[];
  /** The typed steps that would repeat it, if all of it can be expressed so. */
  readonly steps?: readonly Extract<StepDraft, { kind: 'change' }>[];
}

export interface NodeRecovery {
  readonly service: string;
  readonly node: Target;
  readonly host: string | null;
  /** When the node was read during the fault. `null` if there were not two readings to compare. */
  readonly brokenAt: Instant | null;
  /** `current` is the value during the fault, and `healthy` the value after it. */
  readonly differences: readonly Difference[];
  readonly restarts: readonly UnitEvent[];
  /** Other programs that held something of the node's, such as its port, and have ended. */
  readonly ended: readonly HostProcess[];
  /** The node's processes that were stopped by a signal, and run again. */
  readonly resumed: readonly HostProcess[];
  readonly commands: readonly SudoCommand[];
  readonly notChecked: Comparison['notChecked'];
}

export interface UnitEvent {
  readonly at: Instant;
  readonly action: 'start' | 'stop' | 'restart' | 'reload';
  /** Without `.service`. For a node that has no unit, its name. */
  readonly unit: string;
  /** False for another unit on the node's host. */
  readonly isOwn: boolean;
  /** True if the service manager did it unasked. Omitted if that is unknown. */
  readonly isAutomatic?: boolean;
}

export interface SudoCommand {
  readonly at: Instant;
  readonly by: string;
  readonly command: string;
}
