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
   * The available playbooks, if any. Each step of a playbook is also listed as one of the service's repair actions,
   * named `PLAYBOOK/1`, `PLAYBOOK/2` and so on.
   */
  readonly playbooks?: readonly Playbook[];
}

/** A reusable repair plan, loaded from a YAML file. */
export interface Playbook extends Omit<RepairPlan, 'steps'> {
  readonly name: string;
  /** The cause classes that the playbook repairs. */
  readonly cures: readonly string[];
  readonly steps: number;
  readonly sha256: string;
  /**
   * True for a playbook that comes with Medic. To repair a cause, Medic prefers a user's own playbook, then the repair
   * that its diagnosis rules define in code, and only then a built-in playbook.
   */
  readonly isShipped: boolean;
}
