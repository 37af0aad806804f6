import type { ProfileName } from '../../src/domain/profile.js';
import type { NodePlan } from './topology.js';

/**
 * A type of service that the lab daemon (labd) can run. `Shape` describes the lab's size, which is fixed at creation.
 * `Role` lists the node roles.
 */
export interface LabKind<Shape extends object, Role extends string> {
  /** Service name stored in `lab.json`. */
  readonly subject: string;
  readonly usualShape: Shape;
  /**
   * Determines the lab's nodes and their addresses. The same size (`shape`) and base port always give the same result.
   */
  plan(options: { readonly dir: string; readonly basePort: number; readonly shape: Shape }): readonly NodePlan<Role>[];
  /** Returns the program and arguments that start a node. Called at each start. */
  command(node: NodePlan<Role>, lab: PlannedLab<Shape, Role>): readonly string[];
  /** Writes any files that the nodes need, before the first node starts. */
  prepare?(lab: PlannedLab<Shape, Role>): void;
}

/** A lab whose ports have been assigned. */
export interface PlannedLab<Shape extends object, Role extends string> {
  readonly dir: string;
  readonly profile: ProfileName;
  readonly shape: Shape;
  readonly nodes: readonly NodePlan<Role>[];
}
