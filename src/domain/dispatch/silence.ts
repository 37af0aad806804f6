import type { Instant, Target } from '../ids.js';
import type { Report, Severity } from '../monitor/violation.js';

/** What an Alertmanager silence covers in one service. A list that is omitted sets no limit. */
export interface SilenceScope {
  /** Nodes, and the hosts all of whose nodes are covered. */
  readonly targets?: readonly Target[];
  /** Medic's own checks, or alerts as `alert:NAME`. */
  readonly checks?: readonly string[];
  readonly severities?: readonly Severity[];
}

export interface Silence extends SilenceScope {
  /** Alertmanager's ID. */
  readonly id: string;
  readonly until: Instant;
  readonly by: string;
  readonly reason: string;
}

/** Silences travel as a report, because that message starts a dispatcher that is not running yet. */
export interface DispatcherReport extends Report {
  /** All the active silences that match the service. Such a report carries nothing else. */
  readonly silences?: readonly Silence[];
  /** The task queue of the service's owner. Set only if there may be several workers. */
  readonly ownerQueue?: string;
}
