import type { Instant } from '../ids.js';

/** What has to hold after a deploy: a bound for the median of a series. */
export interface Objective {
  /** Holds for every series with this in its name. */
  readonly series: string;
  /** PromQL that measures it. Absent: the metric of this name does. */
  readonly query?: string;
  readonly below?: number;
  readonly above?: number;
}

/** What a deploy is held against, and when that can be told. */
export interface Yardstick {
  /** From there to the deploy is as long as from the deploy to `until`. */
  readonly from: Instant;
  readonly until: Instant;
  readonly objectives: readonly Objective[];
  /** The service of medic.yaml that was deployed. Absent: none was named. */
  readonly subject?: string;
}

/** What Prometheus answered about one objective. */
export interface Measured {
  readonly objective: Objective;
  /** The body of its answer; absent: there was none. */
  readonly answer?: string;
  /** Why there was none. */
  readonly failure?: string;
  /** Where a person sees the same. */
  readonly seenAt?: string;
}
