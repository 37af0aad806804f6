import type { CauseClass } from '../../src/subject/released.js';
import { checkStatus, isRunning } from '../shared/processes/actions.js';
import { allOf, ifAvailable, no, unknown, yes } from '../shared/verdicts/verdict.js';
import { describeOutage, findNode } from './state/nodes.js';
import type { ServiceState } from './state.js';

const TITLES = {
  'process-dead': 'the process died',
  'process-frozen': 'the process is frozen',
  'crash-loop': 'the process fails to start, or crashes soon after every start',
  'stopped-by-request': 'the process was stopped on purpose',
  'cut-off': 'the process is running, but Medic cannot connect to its port',
} as const;

export type CauseName = keyof typeof TITLES;

/**
 * Checks that a node's process is running and that its port is open. Each part is checked only if medic.yaml gives
 * Medic the necessary access.
 */
const checkServing: CauseClass<ServiceState>['isGone'] = (state, target) => {
  const node = findNode(state, target);
  if (!node) return unknown(`${target} is not a node of ${state.name}`);
  const outage = describeOutage(node);
  if (outage !== null) return no(outage);
  const { process, connection } = node;
  return allOf(
    ...ifAvailable(process, checkStatus(target, process, isRunning)),
    ...ifAvailable(connection, connection.known ? yes(`${target} accepts connections`) : unknown(connection.reason)),
  );
};

export const CAUSES: readonly CauseClass<ServiceState>[] = Object.entries(TITLES).map(([name, title]) => ({
  class: name,
  title,
  isGone: checkServing,
}));
