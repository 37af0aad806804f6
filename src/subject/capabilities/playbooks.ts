import type { Target } from '../../domain/ids.js';
import type { RepairPlan } from '../diagnosis-rule.js';

/** Optional support for repairs that are defined in playbook files. */
export interface PlaybookSupport<P> {
  /**
   * Returns a target's playbook parameters, such as its `host`, `unit` and `address`. Unknown values are left out.
   * Without this method, only the target's name is known.
   */
  getParameters?(state: P, target: Target): Readonly<Record<string, string>>;
  /**
   * The installation's playbooks. Their steps are listed among the actions as `NAME/1`, `NAME/2` and so on. If omitted,
   * there are none.
   */
  readonly playbooks?: readonly Playbook[];
}

/** A repair plan for certain causes, defined in a file of the installation. */
export interface Playbook extends Omit<RepairPlan, 'steps'> {
  readonly name: string;
  /** The cause classes that the playbook repairs. */
  readonly cures: readonly string[];
  readonly steps: number;
  readonly sha256: string;
  /**
   * True for a built-in playbook, which is used only if the service's rules have no repair for the cause. A user's own
   * playbook takes precedence over both built-in playbooks and the rules' repairs.
   */
  readonly isShipped: boolean;
}
