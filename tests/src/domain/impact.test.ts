import { expect, it } from '@jest/globals';
import { summariseTicket } from '../../../src/domain/summary/summary.js';
import { openTicket } from '../../../src/domain/ticket/ticket.js';
import { ticketInput, violation } from '../../workflows/ticket-double.js';

it.each([
  [violation().invariant, 'Reads are stale.'],
  ['replica-lag', 'Another check, replica-lag, also fails: Reads are stale.'],
])("says whether the impact of %s is the ticket's own", (check, text) => {
  const { filing, admission } = ticketInput();
  const clients = { tone: 'bad', text: 'Reads are stale.', check } as const;
  const impact = { clients, quorum: { tone: 'ok', text: '' }, at: filing.at } as const;
  expect(summariseTicket(openTicket(filing, admission), { impact }).impact?.clients).toEqual({ tone: 'bad', text });
});
