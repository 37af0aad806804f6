/** @jest-sandbox The command name is chosen once, when its module loads. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';

process.argv = [process.execPath, '/opt/tools/medic'];
const { buildTicketMessage } = await import('../../app/slack/messages.js');
const { renderTicketReport } = await import('../../src/domain/render/report.js');
const { buildArchivedTicket } = await import('../support/killed-store.js');
const { withTestWeb } = await import('./web/test-web.js');

const createWeb = withTestWeb();
const archived = buildArchivedTicket();
const ticket = { ...archived.ticket, phase: 'escalated', brief: 'no cause was found' };
const record = { ...archived, ticket, phase: ticket.phase, report: renderTicketReport(ticket) };

function expectInvokedCommand(text) {
  expect(text).toContain(`/opt/tools/medic retry ${ticket.id}`);
  expect(text).not.toContain('./medic');
}

describe('an escalated ticket names the command that started Medic', () => {
  it.each(['/tickets', '/api/v1/tickets'])('at %s', async (path) => {
    const web = await createWeb();
    await web.archive.save(record);
    expectInvokedCommand((await web.get(`${path}/${ticket.id}`)).text);
  });

  it('in Slack', () => {
    expectInvokedCommand(JSON.stringify(buildTicketMessage(ticket, undefined).full));
  });

  it('in its archived report', async () => {
    const web = await createWeb();
    expectInvokedCommand(readFileSync(await web.archive.save(record), 'utf8'));
  });
});
