import { instant } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import { nodesIn } from './labctl.js';
import type { StatusOf } from './look.js';

export interface WitnessLook {
  /**
   * All nodes of the host, as `labctl ps --json` shows them; rejects without an answer. Asked in every sample, so it must not
   * start a process: a new Node each second would cost more than all the rest of watching.
   */
  readonly nodes: () => Promise<unknown>;
  /** Who answers. */
  readonly source: string;
  readonly clock: () => number;
}

/** Asks the host of a lab about all its nodes at once. */
export async function lookAtHost({ nodes, source, clock }: WitnessLook): Promise<StatusOf> {
  const answer = await nodes().then(
    (listed) => nodesIn(listed) ?? 'it lists no nodes',
    (error: Error) => error.message,
  );
  const seen = { at: instant(clock()), source };
  if (typeof answer === 'string') return () => gap(answer, seen);
  return (name) => {
    const status = answer.get(name);
    return status ? known(status, seen) : gap(`the host knows no node ${name}`, seen);
  };
}
