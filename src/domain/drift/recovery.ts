import type { StepDraft } from '../approval/proposal.js';
import type { LoggedChange } from '../change-log/logged-change.js';
import type { Instant, Target } from '../ids.js';
import type { Comparison, Difference } from './comparison.js';
import type { HostProcess } from './processes.js';

/** What happened before symptoms cleared without a step of Medic's. It is redacted, and is not a verified repair. */
export interface ObservedRecovery {
  /** When the last symptom cleared. */
  readonly at: Instant;
  readonly nodes: readonly NodeRecovery[];
  /** What Medic did to those nodes' hosts for other tickets during the fault, oldest first. */
  readonly repairs?: readonly Pick<LoggedChange, 'ticket' | 'summary' | 'host'>[];
  /** The typed steps that would repeat it, if all of it can be expressed so. */
  readonly steps?: readonly Extract<StepDraft, { kind: 'change' }>[];
}

/** How a plan that did not run compares with what was done instead. It never counts as a verified repair. */
export type Agreement = 'same' | 'partly' | 'different';

export interface NodeRecovery {
  readonly service: string;
  readonly node: Target;
  readonly host: string | null;
  /** Set for a workload: the names under which checks and plans knew its pods during the fault. */
  readonly members?: readonly Target[];
  /** For each action that restores an earlier version, how what was done compares with it. */
  readonly restores?: Readonly<Record<string, Agreement>>;
  /** When the node was read during the fault. `null` if there were not two readings to compare. */
  readonly brokenAt: Instant | null;
  /** `current` is the value during the fault, and `healthy` the value after it. */
  readonly differences: readonly Difference[];
  readonly restarts: readonly UnitEvent[];
  /** Processes that were stopped, or held something of the node's such as its port, and have ended. */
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

export interface RecoveredNode {
  readonly recovery: NodeRecovery;
  /** What a plan needs to know about the node. Omitted unless `recovery` has every difference. */
  readonly comparison?: Pick<Comparison, 'dependencies' | 'canReload'>;
}

export const describeUnreadNode = (
  place: Pick<NodeRecovery, 'service' | 'node' | 'host'>,
  what: string,
  why: string,
): NodeRecovery => ({
  ...place,
  brokenAt: null,
  differences: [],
  restarts: [],
  ended: [],
  resumed: [],
  commands: [],
  notChecked: [{ what, why }],
});

/** `kubectl rollout restart` works by setting an annotation. */
export const isRolloutRestart = ({ kind, name, current, healthy }: Difference): boolean =>
  kind === 'object' &&
  (name.includes('/restartedAt') || (current === null && /^\{"[\w.]+\/restartedAt":"[^"]*"\}$/.test(healthy ?? '')));
