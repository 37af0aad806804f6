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

export interface DeployCriteria {
  /** Start of the measurement window. The deploy is halfway between `from` and `until`. */
  readonly from: Instant;
  readonly until: Instant;
  readonly objectives: readonly Objective[];
  readonly subject?: string;
}

export interface ObjectiveMeasurement {
  readonly objective: Objective;
  /** The response body. Omitted if there was no response. */
  readonly answer?: string;
  readonly failure?: string;
  /** URL at which a person can view this query's result. */
  readonly seenAt?: string;
}
