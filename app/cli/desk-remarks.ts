import { maintenanceOf } from '../../src/domain/dispatch/desk.js';
import type { NamedDesk } from '../client/desk-states.js';
import { typedCommand } from './typed-command.js';

/** One line for each freeze and each open window: why less is filed or done than one would expect. */
export function deskRemarks(desks: readonly NamedDesk[], home: string): string[] {
  return desks.flatMap(({ subject, desk }) => [
    ...(desk.frozen ? [`${subject} is frozen by ${desk.frozen.by}: ${desk.frozen.reason}`] : []),
    ...maintenanceOf(desk).open.map(
      (window) =>
        `${subject} maintenance ${window.id} of ${window.target ?? 'all'} until ${window.until}: ${window.recorded.length} recorded, not filed (${typedCommand('maintenance list', home)})`,
    ),
  ]);
}
