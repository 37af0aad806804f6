import type { Trigger } from '../dispatch/event.js';
import type { Limits } from '../ticket/limits.js';

/** The definition of an agent that works on tickets, with its scope and limits. */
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
  /** The agent's procedure, in Markdown. */
  readonly runbook: string;
}

/**
 * What an agent may query. `apis` lists service APIs by name, such as `pd` or `redis`. `programs` lists the programs
 * that the agent may run on hosts, in addition to the defaults for the service.
 */
export interface AllowedQueries {
  readonly apis: readonly string[];
  readonly programs: readonly string[];
}
