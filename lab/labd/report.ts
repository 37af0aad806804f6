/** A node is either a PD member or a store. */
export type NodeRole = 'pd' | 'store';

/** State of a node's process. `paused` means that the kernel reports the process as stopped (SIGSTOP). */
export type NodeState = 'running' | 'paused' | 'exited';

/**
 * labd's report on one node, as printed by `labctl ps --json` and `labctl inspect`. `stoppedByRequest` is true only if
 * the latest exit was requested, which distinguishes a stop from a crash.
 */
export interface NodeReport<Role extends string = NodeRole> {
  readonly name: string;
  readonly role: Role;
  readonly state: NodeState;
  readonly pid: number | null;
  /**
   * Process start time in kernel ticks since boot. Together with `pid`, it identifies the process. `null` on non-Linux
   * systems.
   */
  readonly processStart: string | null;
  /**
   * Exit code of the node's process. If a signal ended the process, this is 128 plus the signal number, as in shells
   * and Docker.
   */
  readonly exitCode: number | null;
  readonly signal: string | null;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  readonly stoppedByRequest: boolean;
  /** Number of times this node has been started since the lab was created. */
  readonly starts: number;
  /** `host:port` of the node's client port. */
  readonly address: string;
  readonly clientUrl?: string;
  readonly statusAddress?: string;
  readonly dataDir: string;
  /**
   * True if the data directory is not empty. A node that starts without data has no previous identity, and acts as a
   * new node.
   */
  readonly hasData: boolean;
  readonly argv: readonly string[];
}

/** Result of a start request. A running or paused node is left alone. */
export interface NodeStartResult<Role extends string = NodeRole> {
  readonly outcome: 'started' | 'already-running';
  readonly node: NodeReport<Role>;
}

/** Result of a stop request. `killed` means that the node did not exit within the grace period after SIGTERM. */
export interface NodeStopResult<Role extends string = NodeRole> {
  readonly outcome: 'stopped' | 'killed' | 'already-exited';
  readonly node: NodeReport<Role>;
}

/** Result of an unpause request. `not-running` means that there is no process to resume. */
export interface NodeUnpauseResult<Role extends string = NodeRole> {
  readonly outcome: 'resumed' | 'already-running' | 'not-running';
  readonly node: NodeReport<Role>;
}

/** The lab daemon's response to `GET /v1/lab`, which identifies the lab and the daemon's process. */
export interface LabIdentity {
  readonly labId: string;
  readonly dir: string;
  readonly pid: number;
}
