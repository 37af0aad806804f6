import { formatMsAsSeconds } from '../../src/domain/render/format-values.js';
import type { ChildEvent } from '../instance/process/supervisor.js';

/** Describes an event of a child process, such as `worker died (SIGKILL) after 12.1 s`. */
export function describeChildEvent(event: ChildEvent): string {
  if (event.what === 'fetching') return event.words;
  const exitReason = event.signal ?? `exit ${event.code}`;
  switch (event.what) {
    case 'died':
      return `${event.name} died (${exitReason}) after ${formatMsAsSeconds(event.afterMs)}; restarting the process`;
    case 'restarted':
      return `${event.name} is back up after ${formatMsAsSeconds(event.afterMs)}`;
    case 'gave-up':
      return `${event.name} keeps crashing (${exitReason}) and will not be restarted; see its log`;
  }
}
