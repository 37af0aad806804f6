import type { Trigger } from '../dispatch/event.js';
import type { Limits } from '../ticket/limits.js';

export interface Agent {
  readonly name: string;
  /** Incremented on every change to the runbook or scope. */
  readonly version: number;
  /** Hash of the agent's definition file, recorded in policy decisions and archives. */
  readonly sha256: string;
  /** The type of service that the agent handles, such as `tikv`. If omitted, the agent only analyses input files. */
  readonly subject?: string;
  /** The events routed to the agent. If omitted, it only runs manually. */
  readonly triggers?: readonly Trigger[];
  /** The actions that the agent may propose. If omitted, it may propose all that the service declares. */
  readonly actions?: readonly string[];
  readonly looks: AllowedQueries;
  readonly limits: Limits;
  readonly runbook: string;
}

/** `apis` has names such as `pd`. `programs` adds to the programs that the service allows by default. */
export interface AllowedQueries {
  readonly apis: readonly string[];
  readonly programs: readonly string[];
}
