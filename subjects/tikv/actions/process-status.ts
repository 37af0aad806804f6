import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getProcessStatus } from '../state/lookup.js';
import type { TikvState } from '../state.js';

/**
 * Tests the process status that the host reports for a node. The result is unknown if there is no status. Does not
 * depend on PD.
 */
export function checkProcessStatus(
  state: TikvState,
  node: Target,
  holds: (witness: ProcessStatus) => boolean,
): CheckVerdict {
  const witness = getProcessStatus(state, node);
  if (!witness.known) return unknown(`no process status for ${node}: ${witness.reason}`);
  const words = `${node} ${describeProcessStatus(witness.value)}`;
  return holds(witness.value) ? yes(words) : no(words);
}

/** Checks whether the node's process is running, regardless of whether it responds. */
export const checkProcessRunning = (clusterState: TikvState, node: Target): CheckVerdict =>
  checkProcessStatus(clusterState, node, ({ state }) => state === 'running');

/** Checks whether the process exited without being asked to. A node that an operator stopped must stay down. */
export const checkProcessDied = (clusterState: TikvState, node: Target): CheckVerdict =>
  checkProcessStatus(clusterState, node, ({ state, stoppedByRequest }) => state === 'exited' && !stoppedByRequest);
