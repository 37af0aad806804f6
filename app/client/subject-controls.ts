import type { Client } from '@temporalio/client';
import type { DispatcherState, Freeze, Unfreeze } from '../../src/domain/dispatch/dispatcher.js';
import type {
  EndMaintenanceRequest,
  MaintenanceRequest,
  MaintenanceWindow,
} from '../../src/domain/dispatch/maintenance.js';
import { getDispatcherId, MESSAGES, QUERIES } from '../../workflows/contract.js';
import { throwRefusal, throwUnknownSubject } from './refusal.js';

/** Each operation throws `MEDIC_SUBJECT_UNKNOWN`, or the error with which the dispatcher refused it. */
export function getSubjectControls(client: Client, subject: string) {
  const dispatcher = client.workflow.getHandle(getDispatcherId(subject));
  const update = <R>(name: string, message: object) =>
    dispatcher
      .executeUpdate<R, [object]>(name, { args: [message] })
      .catch(throwRefusal)
      .catch(throwUnknownSubject(subject));
  return {
    read: () => dispatcher.query<DispatcherState>(QUERIES.desk).catch(throwUnknownSubject(subject)),
    freeze: (request: Omit<Freeze, 'at'>) =>
      dispatcher.signal(MESSAGES.freeze, request).catch(throwUnknownSubject(subject)),
    unfreeze: (request: Unfreeze) => update<string>(MESSAGES.unfreeze, request),
    beginMaintenance: (request: MaintenanceRequest) => update<MaintenanceWindow>(MESSAGES.maintain, request),
    endMaintenance: (request: EndMaintenanceRequest) => update<MaintenanceWindow>(MESSAGES.endMaintenance, request),
  };
}
