import type { ProfileName } from '../src/domain/profile.js';
import type { LabShape } from '../src/subject/onboarding.js';

/** One lab. What asks its daemon throws `MEDIC_LAB_NOT_RUNNING` when that does not answer. */
export interface Lab {
  readonly dir: string;
  /** Who answers there: `dir` is the folder whose lab it runs. */
  identity(): Promise<{ readonly labId: string; readonly dir: string }>;
  /** All its nodes. */
  ps(): Promise<readonly LabNode[]>;
  /** `spread`: also until the load is even, as in a new lab. */
  waitHealthy(options: { readonly deadlineMs: number; readonly leaders: 'spread' | 'anywhere' }): Promise<LabHealth>;
}

export type LabHealth =
  | { readonly healthy: true; readonly tookMs: number }
  | { readonly healthy: false; readonly tookMs: number; readonly missing: readonly string[] };

export interface LabNode {
  readonly name: string;
  readonly role: string;
  /** `paused`: its process is frozen. */
  readonly state: 'running' | 'paused' | 'exited';
  readonly pid: number | null;
  readonly exitCode: number | null;
  /** Of an end: it was asked for. */
  readonly stoppedByRequest: boolean;
  /** How many times a process was started for it. */
  readonly starts: number;
  readonly address: string;
}

export interface LabOptions {
  readonly dir: string;
  readonly profile?: ProfileName;
  readonly shape?: LabShape;
}

/** How much the applications of a service want of it. `growing`: tenfold within a minute. `hot-key`: mostly of one and the same. */
export type Demand = 'steady' | 'growing' | 'hot-key';

/** How applications fared for a while. */
export interface Served {
  readonly asked: number;
  readonly failed: number;
  /** Of those that were served; `null`: there was none. */
  readonly p99Ms: number | null;
  /** Answers that nobody may ever get, in words. */
  readonly wrong?: readonly string[];
}

/** Applications that use a lab's service all the time while it is tried. */
export interface LabClients {
  /** How they fared since this was last asked. */
  served(): Promise<Served>;
  /** They are done: what was promised to them and is not so, in words; the same when it is asked again. */
  end(): Promise<readonly string[]>;
}

/** A lab on its way. */
export interface LaunchedLab {
  /** It answers and its nodes are started, not yet healthy. */
  readonly ready: Promise<Lab>;
  stop(): Promise<void>;
}

/** Names of faults that are good against an operator that knows the usual ones by heart. */
export interface Decoys {
  /** Those of one list show themselves alike, and something else has to be done about each. */
  readonly alike: readonly (readonly string[])[];
  /** Over by itself, or nothing that anybody has to mend. */
  readonly passing: readonly string[];
}
