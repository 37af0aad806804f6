import type { Instant } from '../ids.js';

/** A bound that the median of a series must meet after a deploy. */
export interface Objective {
  /** The objective applies to every series whose name contains this text. */
  readonly series: string;
  /** PromQL that measures the objective. Defaults to the metric named by `series`. */
  readonly query?: string;
  readonly below?: number;
  readonly above?: number;
}

/** A deploy's objectives and measurement window. */
export interface DeployCriteria {
  /** Start of the measurement window. The deploy is halfway between `from` and `until`. */
  readonly from: Instant;
  readonly until: Instant;
  readonly objectives: readonly Objective[];
  /** The name of the deployed service in medic.yaml, if one was given. */
  readonly subject?: string;
}

/** The Prometheus response for one objective. */
export interface ObjectiveMeasurement {
  readonly objective: Objective;
  /** The response body. Omitted if there was no response. */
  readonly answer?: string;
  /** The reason that there was no response. */
  readonly failure?: string;
  /** URL at which a person can view this query's result. */
  readonly seenAt?: string;
}
