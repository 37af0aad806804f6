import type { Instant, Target } from '../../domain/ids.js';
import type { Reading } from '../../domain/monitor/reading.js';

/** Optional list of a service's nodes. Checks that are defined in YAML are evaluated once for each node. */
export interface NodeListing<P> {
  /** Lists the nodes that are supposed to be in service. If omitted, only checks of the whole cluster can be defined. */
  nodes?(state: P): readonly SubjectNode[];
  /**
   * Returns the status of a node's process. It lets verification end as soon as a repaired process exits. If omitted,
   * verification waits until its deadline.
   */
  processStatus?(state: P, node: Target): Reading<NodeProcess>;
}

interface NodeProcess {
  readonly state: string;
  /** True if the state is `exited` because someone stopped the process. */
  readonly stoppedByRequest: boolean;
  readonly startedAt: Instant | null;
}

export interface SubjectNode {
  readonly name: Target;
  /**
   * The node's role, such as `store`, `pd` or `replica`. A health check or a data source can be limited to some roles.
   */
  readonly role: string;
  /**
   * Values for the `{{placeholders}}` in a data source, such as `address` (`host:port`), `hostname` and `port`. `host`
   * is the name of the entry in `hosts` that runs the node. Unknown values are left out.
   */
  readonly parameters: Readonly<Record<string, string>>;
}
