import { getMaintenanceState } from '../../src/domain/dispatch/dispatcher.js';
import type { NamedDispatcher } from '../client/dispatcher-states.js';
import { formatCliCommand } from './format-command.js';

/**
 * Returns one line per freeze and per open maintenance window, to explain why there are fewer tickets or actions than
 * expected.
 */
export function listDispatcherNotices(desks: readonly NamedDispatcher[], home: string): string[] {
  return desks.flatMap(({ subject, desk }) => [
    ...(desk.frozen ? [`${subject} is frozen by ${desk.frozen.by}: ${desk.frozen.reason}`] : []),
    ...getMaintenanceState(desk).open.map(
      (window) =>
        `${subject} maintenance ${window.id} on ${window.target ?? 'all'} until ${window.until}: ${window.recorded.length} recorded without a ticket (${formatCliCommand('maintenance list', home)})`,
    ),
  ]);
}
