import type { DispatcherState } from '../dispatch/dispatcher.js';
import type { MaintenanceWindow } from '../dispatch/maintenance.js';
import { formatUtcTime } from './format-time.js';

export interface OpenWindow extends Pick<MaintenanceWindow, 'id' | 'target' | 'until' | 'by' | 'reason'> {
  readonly subject: string;
}

const MAX_LINES = 5;

export const listOpenWindows = (dispatchers: readonly { subject: string; desk: DispatcherState }[]): OpenWindow[] =>
  dispatchers.flatMap(({ subject, desk }) =>
    (desk.maintenance?.open ?? []).map(({ id, target, until, by, reason }) => ({
      subject,
      id,
      target,
      until,
      by,
      reason,
    })),
  );

export function formatOpenWindows(windows: readonly OpenWindow[]): string[] {
  const lines = windows
    .slice(0, MAX_LINES)
    .map(
      ({ subject, id, target, until, by, reason }) =>
        `${subject} ${id} on ${target ?? 'all nodes'} until ${formatUtcTime(until)}, by ${by}: ${reason}`,
    );
  return windows.length > MAX_LINES ? [...lines, `and ${windows.length - MAX_LINES} more`] : lines;
}
