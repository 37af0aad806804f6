import type { Target } from '../../src/domain/ids.js';
import type { Action } from '../../src/subject/action.js';
import { buildResumeAction, buildStartAction, type ProcessLookup } from '../shared/processes/actions.js';
import { getProcessCommands } from './processes.js';
import { findNode, getProcessStatus } from './state/nodes.js';
import type { ServiceState } from './state.js';

const PROCESSES: ProcessLookup<ServiceState> = { getStatus: getProcessStatus, getCommands: getProcessCommands };
const START = buildStartAction(PROCESSES);

export const ACTIONS: readonly Action<ServiceState>[] = [
  {
    ...START,
    name: 'start-node',
    requiresApproval: (state, target, runs) =>
      explainMissingData(state, target) ?? START.requiresApproval(state, target, runs),
    // `systemctl start` waits until the service is ready, and systemd allows 90 seconds for that by default.
    timeoutMs: 100_000,
  },
  buildResumeAction(PROCESSES),
];

/**
 * Returns a reason to require approval if a node's data directory is missing, empty or unreadable, and otherwise
 * `null`. A node that starts without its data may create an empty database, and then serve or replicate it.
 */
function explainMissingData(state: ServiceState, target: Target): string | null {
  const { emptyDataDirs: [empty] = [], unlistedDataDirs: [unlisted] = [] } = findNode(state, target) ?? {};
  if (empty) return `the data directory ${empty} is missing or empty, so ${target} would start without its data`;
  return unlisted ? `Medic could not list ${unlisted}, so it does not know whether ${target} still has its data` : null;
}
