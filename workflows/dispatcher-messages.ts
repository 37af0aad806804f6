import { reopenTicket, type Separation, type Unfreeze } from '../src/domain/dispatch/dispatcher.js';
import {
  endDisturbance,
  grantLease,
  type LeaseRelease,
  type LeaseRequest,
  releaseLease,
} from '../src/domain/dispatch/lease.js';
import type { EndMaintenanceRequest, MaintenanceRequest } from '../src/domain/dispatch/maintenance.js';
import type { Report } from '../src/domain/monitor/violation.js';
import { MESSAGES, type TicketClosed, type TicketReopened } from './contract.js';
import type { DispatcherContext } from './dispatcher-context.js';
import { handleUnfreezeSignal, unfreeze } from './freeze.js';
import { endMaintenanceWindow, openMaintenanceWindow, refuseMisshapen, validateWindowEnd } from './maintenance.js';
import { Handlers } from './messages/handlers.js';
import * as payloads from './messages/payloads.js';
import { hasPatch } from './patches.js';

/** A message that the dispatcher's main loop handles, in order of arrival. */
export type WaitingMessage =
  | { readonly report: Report }
  | { readonly closure: TicketClosed }
  | { readonly reset: TicketReopened }
  | { readonly separation: Separation };

export function registerDispatcherHandlers(context: DispatcherContext, waiting: WaitingMessage[]): void {
  const { get, update, now } = context;
  const handlers = new Handlers({
    hasUncheckedHistories: true,
    onRejected: ({ message, reason }) =>
      update((dispatcher) => ({ ...dispatcher, refused: `${now()} the signal ${message} was rejected: ${reason}` })),
  });
  handlers.signal(MESSAGES.report, {
    shapes: [payloads.report],
    // Earlier versions took a report without `watch` for a closure, and their histories must replay.
    handle: (data: Report | TicketClosed) => void waiting.push('watch' in data ? { report: data } : { closure: data }),
  });
  handlers.signal(MESSAGES.closed, {
    shapes: [payloads.closed],
    handle: (closure: TicketClosed) => void waiting.push({ closure }),
  });
  handlers.signal(MESSAGES.reopened, {
    shapes: [payloads.reopened],
    handle(message: TicketReopened) {
      if (message.needsSymptoms) waiting.push({ reset: message });
      else update((dispatcher) => reopenTicket(dispatcher, message));
    },
  });
  handlers.signal(MESSAGES.separate, {
    shapes: [payloads.separation],
    handle: (separation: Separation) => void waiting.push({ separation }),
  });
  handlers.signal(MESSAGES.freeze, {
    shapes: [],
    help: { description: 'Blocks all repairs on this service.', data: '{"by":"NAME","reason":"TEXT"}, or nothing' },
    handle: (data: unknown) =>
      update((dispatcher) => ({ ...dispatcher, frozen: { ...payloads.readFreeze(data), at: now() } })),
  });
  handlers.signal(MESSAGES.release, {
    shapes: [payloads.release],
    handle: (release: LeaseRelease) =>
      update((dispatcher) => endDisturbance(releaseLease(dispatcher, release), release, now())),
  });
  handlers.update(MESSAGES.lease, {
    shapes: [payloads.lease],
    handle(request: LeaseRequest) {
      const granted = grantLease(get(), request, now(), () => hasPatch('silences-hold-other-tickets'));
      update(() => granted.dispatcher);
      return granted.answer;
    },
  });
  handlers.signal(MESSAGES.unfreeze, {
    shapes: [payloads.userMessage],
    help: {
      description:
        'Unfreezes the service so that repairs can run again. For tools that can only send signals. A rejected request appears in the workflow details.',
      data: '{"by":"NAME"}',
    },
    handle: (request: Unfreeze) => handleUnfreezeSignal(context, request),
  });
  handlers.update(MESSAGES.unfreeze, {
    shapes: [payloads.userMessage],
    help: { description: 'Unfreezes the service so that repairs can run again.', data: '{"by":"NAME"}' },
    handle: (request: Unfreeze) => unfreeze(context, request),
  });
  handlers.update(MESSAGES.maintain, {
    shapes: [payloads.maintenance],
    code: 'MEDIC_MAINTENANCE_SHAPE',
    help: {
      description:
        'Starts a maintenance window, during which failing checks are recorded but no tickets are opened and no actions run.',
      data: '{"target":null,"forMs":3600000,"by":"NAME","reason":"TEXT"}',
    },
    validate: (request: MaintenanceRequest) => refuseMisshapen(context, request),
    handle: (request) => openMaintenanceWindow(context, request),
  });
  handlers.update(MESSAGES.endMaintenance, {
    shapes: [payloads.endMaintenance],
    code: 'MEDIC_MAINTENANCE_SHAPE',
    help: {
      description: 'Ends a maintenance window and opens tickets for checks that still fail.',
      data: '{"id":"m1","by":"NAME"}',
    },
    validate: (end: EndMaintenanceRequest) => validateWindowEnd(context, end),
    handle: (end) => endMaintenanceWindow(context, end),
  });
  handlers.rejectOtherSignals();
}
