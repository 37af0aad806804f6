import type { Cause } from '../domain/diagnosis/cause.js';
import type { QueryFailure } from '../domain/diagnosis/evidence.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Instant, Target } from '../domain/ids.js';

/**
 * Level of detail of an observation. `vitals` has the cheap facts collected in every sample. `placement` adds data
 * placement and readings from hosts that are not polled continuously, and is used only for tickets.
 */
export type ObservationTier = 'vitals' | 'placement';

/** The cause that was just repaired. It is passed to `observe` each time Medic checks whether the repair worked. */
export interface CauseUnderVerification extends Cause {
  /** Start time of the repair's last step. It is the same in all samples of one verification. */
  readonly since?: Instant;
  /** The nodes or other parts of the service that the ticket is about. */
  readonly targets?: readonly Target[];
}

/**
 * Narrows an observation to the facts that a policy decision reads: the members, their quorum groups and the checks.
 * What only a diagnosis needs, such as an inspection of the hosts' firewalls and disks, can be left out.
 */
export interface DecisionScope {
  /** Set if the decision needs no quorum groups, and the state of the processes only on these hosts. */
  readonly hosts?: readonly string[];
}

/** Reads a monitored service's state over the network. The service's checks, rules and actions do no I/O themselves. */
export interface SubjectObserver<P> {
  /**
   * Reads the cluster state. Never throws if the cluster is not responding, because missing readings are part of the
   * state.
   *
   * @param proving - The cause whose repair this sample verifies, if any. Hosts that are irrelevant to that cause can
   *   be skipped.
   * @param scope - An observer may ignore it, and read everything.
   * @param suspects - Set for a turn of an investigation: its nodes. Slow reads that add little can be left as unknown.
   */
  observe(
    tier: ObservationTier,
    signal?: AbortSignal,
    proving?: CauseUnderVerification,
    scope?: DecisionScope,
    suspects?: readonly Target[],
  ): Promise<P>;
  /**
   * Sends an HTTP call that is read-only or that policy has allowed. The endpoint comes from the inventory.
   *
   * @param secrets - Values to mask before a filter in the call sees the response. The caller still redacts the result.
   */
  http(call: Extract<Call, { kind: 'http' }>, signal?: AbortSignal, secrets?: readonly string[]): Promise<HttpResult>;
  close(): Promise<void>;
}

/**
 * The result of an HTTP call. If there was no response, `status` is `null` and `failure` gives the reason, such as
 * `connect ECONNREFUSED` or `no answer within 900 ms`.
 */
export interface HttpResult extends QueryFailure {
  readonly status: number | null;
  readonly body: string;
  /** Set if the request was certainly not delivered, because every connection was refused. */
  readonly sent?: false;
  /** The system's code for a request that got no response, such as `ECONNRESET`. */
  readonly code?: string;
  /** Shown in place of the status, if that is Medic's own and would mislead. */
  readonly outcome?: string;
  /** The member that responded. */
  readonly node: string | null;
}

export const noResponse = (failure: string): HttpResult => ({ status: null, body: '', failure, node: null });
