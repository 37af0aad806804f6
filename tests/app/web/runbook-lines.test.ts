import { expect, it } from '@jest/globals';
import { buildTicketMessage } from '../../../app/slack/messages.js';
import { EMPTY_KNOWLEDGE } from '../../../src/domain/diagnosis/memory.js';
import { listNextCommands } from '../../../src/domain/render/next-commands.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { RULE, recoveredNode } from '../../src/drift/recovered-node.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { getShownText, listButtons } from '../../support/slack.js';
import { buildWaitingTicket, RESOLVED_TICKET } from '../slack/fixtures.js';
import { withTestWeb } from './test-web.js';

const createWeb = withTestWeb();

async function render(ticket: Ticket): Promise<string[]> {
  const web = await createWeb();
  await web.archive.save({ ...buildArchivedTicket(), history: null, ticket, phase: ticket.phase });
  const { full, short } = buildTicketMessage(ticket, undefined);
  return [(await web.get('/tickets/tikv/7')).text, getShownText(full ?? short)];
}

it.each(['investigating', 'awaiting-approval', 'escalated', 'resolved'] as const)(
  'names the runbook on the page and in Slack while a ticket is %s',
  async (phase) => {
    const memory = { ...EMPTY_KNOWLEDGE, runbooks: [{ name: 'lag', namedBy: 'alert' } as const] };
    const ticket = phase === 'awaiting-approval' ? buildWaitingTicket() : { ...RESOLVED_TICKET, pending: null };
    const [page, message] = await render({ ...ticket, phase, memory });
    expect(page).toContain('<b>Runbook:</b> lag');
    expect(message).toContain('lag, named by the alert');
  },
);

it('shows what was observed under the heading "recovered"', async () => {
  const recovery = { at: RESOLVED_TICKET.openedAt, nodes: [recoveredNode({ differences: [RULE] }).recovery] };
  for (const text of await render({ ...RESOLVED_TICKET, phase: 'self-cleared', recovery })) {
    expect(text).toContain(`${RULE.name}: present`);
    expect(text).toMatch(/>recovered<|RECOVERED/);
  }
});

it('offers no approval in observe-only mode', async () => {
  const waiting = buildWaitingTicket();
  const need = { people: 1, unsigned: false, who: [], isObserveOnly: true } as const;
  const ticket = { ...waiting, pending: waiting.pending && { ...waiting.pending, need } };
  expect(listButtons(buildTicketMessage(ticket, undefined).full ?? { blocks: [] })).toMatchObject([
    { action_id: 'deny' },
  ]);
  expect(listNextCommands(ticket).filter(({ args }) => /approve|decide/.test(args))).toEqual([]);
  const [page] = await render(ticket);
  expect(page).toContain('observe-only');
  expect(page).not.toContain('btn-success flex-grow-1');
});
