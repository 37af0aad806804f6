import { MedicError } from '../src/domain/errors.js';
import type { ProfileName } from '../src/domain/profile.js';
import type { LabShape } from '../src/subject/onboarding.js';

/** Methods that contact the lab's daemon (labd) throw `MEDIC_LAB_NOT_RUNNING` if it is not responding. */
export interface Lab {
  readonly dir: string;
  /** Set if each node has a host of its own. */
  readonly hosts?: object;
  /** Asks the lab's daemon for the ID and folder of the lab that it is running. */
  identity(): Promise<{ readonly labId: string; readonly dir: string }>;
  ps(): Promise<readonly LabNode[]>;
  /** With `leaders: 'spread'`, also waits until the load is balanced across the nodes, as in a new lab. */
  waitHealthy(options: { readonly deadlineMs: number; readonly leaders: 'spread' | 'anywhere' }): Promise<LabHealth>;
}

export type LabHealth =
  | { readonly healthy: true; readonly tookMs: number }
  | { readonly healthy: false; readonly tookMs: number; readonly missing: readonly string[] };

/** Waits until the lab is healthy. Throws `MEDIC_LAB_UNHEALTHY`. */
export async function requireHealthy(lab: Lab, deadlineMs: number, leaders: 'spread' | 'anywhere'): Promise<void> {
  const health = await lab.waitHealthy({ deadlineMs, leaders });
  if (!health.healthy)
    throw new MedicError('MEDIC_LAB_UNHEALTHY', `the lab is not healthy yet: ${health.missing.join('; ')}`);
}

export interface LabNode {
  readonly name: string;
  readonly role: string;
  /** State of the node's process. `paused` means that the process is frozen. */
  readonly state: 'running' | 'paused' | 'exited';
  readonly pid: number | null;
  readonly exitCode: number | null;
  readonly stoppedByRequest: boolean;
  readonly starts: number;
  readonly address: string;
}

export interface LabOptions {
  readonly dir: string;
  readonly profile?: ProfileName;
  readonly shape?: LabShape;
}

/**
 * The client load pattern. `growing` increases tenfold within a minute. `hot-key` sends most requests to a single key.
 * `light` sends a small fraction of the usual requests, for a machine with few cores.
 */
export type LoadPattern = 'steady' | 'light' | 'growing' | 'hot-key';

export interface RequestStats {
  readonly asked: number;
  readonly failed: number;
  /** The p99 latency of successful requests, or `null` if there were none. */
  readonly p99Ms: number | null;
  /** Descriptions of incorrect responses that a client must never get. */
  readonly wrong?: readonly string[];
}

/** Client applications that use the test cluster continuously while a fault is injected and repaired. */
export interface LabClients {
  /** Returns the statistics since the previous call. */
  takeStats(): Promise<RequestStats>;
  /**
   * Stops the clients and describes each service guarantee that was violated, such as a lost write. Repeated calls
   * return the same result.
   */
  stop(): Promise<readonly string[]>;
}

export interface LaunchedLab {
  /** Resolves once the lab responds and its nodes have started. They may not be healthy yet. */
  readonly ready: Promise<Lab>;
  stop(): Promise<void>;
}

/**
 * Names of faults that are easy to misdiagnose. They reveal whether the operator under test really diagnoses faults or
 * has only memorised the usual ones.
 */
export interface Decoys {
  /** Groups of faults that have similar symptoms but need different responses. */
  readonly alike: readonly (readonly string[])[];
  /** Faults that clear on their own or need no repair. */
  readonly passing: readonly string[];
}
