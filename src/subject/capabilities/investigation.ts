import type { Expectation } from '../../domain/diagnosis/expectation.js';
import type { Call } from '../../domain/diagnosis/query.js';
import type { Target } from '../../domain/ids.js';
import type { Violation } from '../../domain/monitor/violation.js';

/** Optional hints that a service type gives for investigating its incidents, such as which queries to run first. */
export interface Investigation<P> {
  /**
   * Names of root causes that can make another, healthy component look overloaded. A query must rule out each of them
   * before a healthy component is restarted, moved or scaled up. If omitted, there are none.
   */
  readonly upstream?: readonly string[];
  /**
   * Returns the queries that an on-call engineer would run first for these violations, most informative first. At most
   * eight are run. They run before the diagnosis starts, so no model call is spent requesting them. If omitted,
   * there are none.
   */
  initialQueries?(violations: readonly Violation[], state: P): readonly Call[];
  /** Lists conditions in the cluster state that look wrong but are expected. If omitted, there are none. */
  expectations?(state: P): readonly Expectation[];
  /**
   * Lists health checks and their keywords, for use when a user asks about a node that passes all checks. Medic's
   * rule-based diagnosis picks the check whose keywords appear in the question, or else the first one, and investigates
   * as if that check had failed. If omitted, there are none.
   */
  checkAliases?(state: P, target: Target): readonly CheckAlias[];
  /**
   * Lists example host commands that show the model how to query a process's status, such as `labctl inspect NODE`.
   * Called again for each investigation round. If omitted, there are none.
   */
  exampleHostCommands?(): readonly string[];
}

/** A health check and the keywords that users refer to it by. */
export interface CheckAlias {
  /** Name of a health check. */
  readonly check: string;
  /** Lower-case words that refer to this check in a user's question. If omitted, no keyword is needed. */
  readonly keywords?: readonly string[];
}
