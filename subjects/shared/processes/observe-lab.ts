import { instant } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import { failure, success } from '../../../src/domain/result.js';
import { parseNodeStatuses } from './labctl.js';
import type { ProcessStatusLookup } from './observe.js';

export interface LabHostQuery {
  /**
   * Lists all nodes on the host in the format of `labctl ps --json`. Rejects if there is no response. This is called
   * for every sample, so it must not run `labctl` itself: starting a Node.js process every second would cost more than
   * all other monitoring.
   */
  readonly nodes: () => Promise<unknown>;
  /** Name of the data source that lists the nodes, which is recorded with each reading. */
  readonly source: string;
  readonly clock: () => number;
}

export async function observeLabHost({ nodes, source, clock }: LabHostQuery): Promise<ProcessStatusLookup> {
  const answer = await nodes().then(
    (listed) => success(parseNodeStatuses(listed)),
    (error: Error) => failure(error.message),
  );
  const seen = { at: instant(clock()), source };
  return (name) => {
    if (!answer.ok) return gap(answer.why, seen);
    if (!answer.value) return gap('the lab host returned an invalid node list', seen);
    const status = answer.value.get(name);
    return status ? known(status, seen) : gap(`the host has no node named ${name}`, seen);
  };
}
