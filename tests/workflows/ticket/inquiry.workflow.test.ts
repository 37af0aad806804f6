import { describe, expect, it } from '@jest/globals';
import { ticketId } from '../../../src/domain/ids.js';
import { fromStoredTicket } from '../../../src/domain/stored-keys.js';
import { summariseTicket } from '../../../src/domain/summary/summary.js';
import { FIRST_INQUIRY_NUMBER } from '../../../src/domain/ticket/inquiry.js';
import { QUERIES } from '../../../workflows/contract.js';
import { type AllActivities, createActivityCalls, createMockActivities, ticketInput } from '../ticket-double.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const manualSteps = [{ text: 'start tikv-2', host: 'lab', commands: ['labctl start tikv-2'], diff: [] }];

it('gives the plan for an observed host as advice, and asks for no approval', () => {
  const calls = createActivityCalls();
  const mocks = createMockActivities(calls, { ruling: 'needs-approval' });
  const judge: AllActivities['judge'] = async (plan) => {
    const judged = await mocks.judge(plan);
    return { ...judged, manualSteps, ruling: { ...judged.ruling, code: 'MEDIC_POLICY_OBSERVE' } };
  };
  const base = ticketInput();
  const input = { ...base, filing: { ...base.filing, id: ticketId('host.db-1', 1), subject: 'host.db-1' } };
  return withVirtualTicket({ activities: { ...mocks, judge }, input }, async ({ advance, query }) => {
    await advance(60_000);
    const ticket = fromStoredTicket(await query(QUERIES.ticket));
    expect([ticket.phase, ticket.pending, calls.acts]).toEqual(['escalated', null, 0]);
    expect(summariseTicket(ticket).refusedPlan?.steps).toEqual(manualSteps);
  });
});

describe('a ticket that only explains', () => {
  it('tells a model which checks have no result yet', () => {
    const mocks = createMockActivities(createActivityCalls());
    const requests: unknown[] = [];
    const activities: AllActivities = {
      ...mocks,
      lookAtPicture: async (input) => ({ ...(await mocks.lookAtPicture(input)), unknown: ['a-rate'], asksEarly: true }),
      think(input) {
        requests.push(input.digest.picture.lines.at(-1));
        return mocks.think(input);
      },
    };
    const base = ticketInput();
    const filing = { ...base.filing, id: ticketId('tikv', FIRST_INQUIRY_NUMBER) };
    const input = { ...base, filing, inquiry: { by: 'ana', question: 'why?' } };
    return withVirtualTicket({ activities, input }, async ({ advance }) => {
      await advance(60_000);
      expect(requests[0]).toMatch(/without a result.*: a-rate$/);
    });
  });

  it.each(['pre-approved', 'needs-approval'] as const)(
    'closes with a %s plan as advice, and notifies no one',
    (ruling) => {
      const calls = createActivityCalls();
      const mocks = createMockActivities(calls, { ruling });
      const judge: AllActivities['judge'] = async (plan) => ({ ...(await mocks.judge(plan)), manualSteps });
      const base = ticketInput();
      const filing = { ...base.filing, id: ticketId('tikv', FIRST_INQUIRY_NUMBER) };
      const input = { ...base, filing, inquiry: { by: 'ana', question: 'why?' } };
      return withVirtualTicket({ activities: { ...mocks, judge }, input }, async ({ advance, query }) => {
        await advance(60_000);
        const ticket = fromStoredTicket(await query(QUERIES.ticket));
        expect(ticket).toMatchObject({
          phase: 'closed-by-person',
          pending: null,
          hints: [{ by: 'ana', text: 'why?' }],
        });
        expect(summariseTicket(ticket).refusedPlan?.steps).toEqual(manualSteps);
        expect(summariseTicket(ticket).advice[0]).not.toContain('refused');
        expect(calls).toMatchObject({ acts: 0, gates: 0, notices: [], archived: [expect.any(String)] });
      });
    },
  );
});
