import { expect, it } from '@jest/globals';
import { buildReport, printReport } from '../../../app/cli/investigate-report.js';
import { pipedTicketTable, ticketTable } from '../../../app/cli/tickets.js';
import { archivedStatus } from '../../../app/client/ticket-repository.js';
import type { Survey } from '../../../app/investigate/survey.js';
import { ticketId } from '../../../src/domain/ids.js';
import { fromStoredTicket } from '../../../src/domain/stored-keys.js';
import { FIRST_INQUIRY_NUMBER } from '../../../src/domain/ticket/inquiry.js';
import { QUERIES } from '../../../workflows/contract.js';
import {
  type AllActivities,
  createActivityCalls,
  createMockActivities,
  ticketInput,
} from '../../workflows/ticket-double.js';
import { withVirtualTicket } from '../../workflows/virtual-ticket.js';
import { createMockScreen } from './mock-screen.js';

const ANSWER = 'Three pods are running.';
const question = 'how many pods are running?';

it.each([
  ['a model', 'claude-test', ANSWER, 'answered'],
  ['the rules', null, expect.stringMatching(/^Not answered/), 'investigated'],
])('heads the reply of %s to a question, and lists it', (_, model, heading, status) => {
  const mocks = createMockActivities(createActivityCalls());
  const think: AllActivities['think'] = async (turn) => ({
    ...(await mocks.think(turn)),
    model,
    hypotheses: [],
    nextStep: { kind: 'escalate', why: ANSWER },
  });
  const base = ticketInput();
  const filing = { ...base.filing, id: ticketId('tikv', FIRST_INQUIRY_NUMBER) };
  const input = { ...base, filing, inquiry: { by: 'ana', question } };
  return withVirtualTicket({ activities: { ...mocks, think }, input }, async ({ advance, query }) => {
    await advance(60_000);
    const ticket = fromStoredTicket(await query(QUERIES.ticket));
    const incident = { ...filing, severity: 'medium', since: filing.at, alerts: [] } as const;
    const report = buildReport({ question } as Survey, [{ incident, ticket }]);
    const { screen, out } = createMockScreen();
    printReport(report, { home: '.medic', isQuestion: true }, screen);

    expect(out()[0]).toEqual(heading);
    expect(out().filter((line) => line.includes(ANSWER))).toHaveLength(1);
    expect(report.incidents[0]?.status).toBe('investigated');
    const row = archivedStatus({ ticket, closedAt: filing.at });
    expect(row.phase).toBe('closed-by-person');
    expect(ticketTable([row], 0).rows[0]?.[1]).toBe(status);
    expect(pipedTicketTable([row], 0).rows[0]?.[1]).toBe(model ? status : row.phase);
  });
});
