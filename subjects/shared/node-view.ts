import type { Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { CheckVerdict } from '../../src/subject/health-check.js';
import type { ProcessStatus } from './processes/status.js';

/** What a service tells the shared process and host failure modes about its nodes. `P` is its cluster state. */
export interface NodeView<P> {
  find(state: P, node: Target): NodeStatus | null;
  /** Checks that a repaired node works again, by every source that Medic has access to. */
  checkServing(state: P, node: Target): CheckVerdict;
}

export interface NodeStatus {
  /** See `SubjectNode`. */
  readonly label?: string;
  readonly process: Reading<ProcessStatus>;
  readonly contact: Contact;
  /** Omitted if the service does not track it. */
  readonly unresponsiveMs?: number;
  /** Automatic restarts in quick succession, if the monitor counts them. */
  readonly recentRestarts?: number;
  /** Set if the node is not known to have been up for long, so that a response does not rule out a crash loop. */
  readonly mayHaveRestarted?: boolean;
}

/**
 * What happened when Medic last contacted a node.
 *
 * - `serves`, `rejects`: the process replied, normally or with an error.
 * - `accepts`: the port is open, which is also true of a frozen process.
 * - `refused`, `silent`: the connection was refused, or it failed in another way.
 */
export type Contact = 'serves' | 'rejects' | 'accepts' | 'refused' | 'silent' | 'unknown';

export const isDown = ({ process }: NodeStatus): boolean => process.known && process.value.state !== 'running';

export const isReachable = (contact: Contact): boolean => contact === 'serves' || contact === 'accepts';

/** Names a node in a sentence. A target, a command or a key needs its own name. */
export const getNodeLabel = <P>(view: NodeView<P>, state: P | undefined, node: Target): string =>
  (state && view.find(state, node)?.label) || node;
