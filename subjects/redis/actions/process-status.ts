import type { Target } from '../../../src/domain/ids.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { getProcessStatus } from '../state/lookup.js';
import type { RedisState } from '../state.js';

/** Tests a node's process status as reported by its host. The verdict is unknown if the host has not reported one. */
export function checkProcessStatus(
  state: RedisState,
  node: Target,
  holds: (status: ProcessStatus) => boolean,
): CheckVerdict {
  const witness = getProcessStatus(state, node);
  if (!witness.known) return unknown(`no host status for ${node}: ${witness.reason}`);
  const words = `${node} ${describeProcessStatus(witness.value)}`;
  return holds(witness.value) ? yes(words) : no(words);
}

export const checkProcessRunning = (clusterState: RedisState, node: Target): CheckVerdict =>
  checkProcessStatus(clusterState, node, ({ state }) => state === 'running');
