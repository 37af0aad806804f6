import { patched } from '@temporalio/workflow';
import type { TicketInput, TicketResult } from './contract.js';
import { loadFrozenTicket } from './frozen/ticket-0.6.0.js';
import { runTicket } from './ticket/ticket.js';

/**
 * The workflow type `ticket`. A run that version 0.6.0 or earlier began has no such marker, and stays on the frozen code
 * until it ends. If it continues as new, the next run gets the marker.
 */
export function ticket(input: TicketInput): Promise<TicketResult> {
  return patched('ticket-baseline-4') ? runTicket(input) : loadFrozenTicket()(input);
}
