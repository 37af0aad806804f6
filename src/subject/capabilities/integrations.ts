/** Optional links to monitoring systems and other external tools. */
export interface Integrations {
  /**
   * Matches the names of the usual alerts for this type of service, so that they are routed to the service even if they
   * have no `medic_subject` label.
   */
  readonly alertNames?: RegExp;
  /**
   * Metrics and alerts in external monitoring systems that are evidence of specific causes. They are used only if such
   * a system is connected. If omitted, there are none.
   */
  readonly signals?: readonly MetricSignal[];
  /** Names of external tools that can be queried like the service's own APIs. If omitted, there are none. */
  readonly tools?: readonly string[];
}

/**
 * A PromQL query and a list of alerts that are evidence of a cause. The signal is present if the query exceeds its
 * threshold or one of the alerts fires.
 */
export interface MetricSignal {
  /** The cause class that the signal indicates. */
  readonly cause: string;
  /**
   * A PromQL expression. `{{host}}` is replaced with the address of the target's host, escaped for a regular
   * expression.
   */
  readonly query?: string;
  /** The signal is present if any value exceeds this threshold. */
  readonly above?: number;
  /** Label printed before the value, such as `ms that a write takes:`. */
  readonly label: string;
  /** Set if a value at or below the threshold refutes the cause. */
  readonly refutes?: true;
  /** Names of alerts that indicate the cause when their `instance` label is on the target's host. */
  readonly alerts?: readonly string[];
}
