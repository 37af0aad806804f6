import { describe, expect, it } from '@jest/globals';
import type { TicketNotice } from '../../../workflows/activity-contract.js';
import { buildReasonerResult, createActivityCalls, createMockActivities, ticketInput } from '../ticket-double.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const MINUTE_MS = 60_000;

describe('an unanswered proposal', () => {
  it('sends a reminder, notifies the next in the chain, and expires without running anything', async () => {
    const notices: TicketNotice[] = [];
    const counts = createActivityCalls();
    const activities = createMockActivities(counts, { ruling: 'needs-approval' });
    const { think } = activities;
    activities.notify = async (notice) => void notices.push(notice);
    activities.think = async (input) =>
      input.digest.proposals.some(({ end }) => end === 'expired')
        ? buildReasonerResult({ kind: 'escalate', why: 'no decision' }, true)
        : think(input);
    const escalation = [{ afterMs: 45 * MINUTE_MS, tell: ['pager'] }];
    const input = ticketInput({ remindMs: 40 * MINUTE_MS, expireMs: 60 * MINUTE_MS, escalation });

    await withVirtualTicket({ activities, input }, async (ticket) => {
      const { status } = ticket;
      const noticesInNext = async (minutes: number) => {
        notices.length = 0;
        await ticket.advance(minutes * MINUTE_MS);
        return notices;
      };
      expect(notices.at(-1)).toMatchObject({ kind: 'needs-you' });
      expect((await status()).ahead?.map(({ what }) => what)).toEqual(['remind', 'tell', 'expire']);

      expect(await noticesInNext(39)).toEqual([]);
      expect(await noticesInNext(1)).toMatchObject([{ kind: 'reminder' }]);
      expect(await noticesInNext(5)).toMatchObject([
        { kind: 'needs-you', to: ['pager'], text: expect.stringContaining('#1 start the store tikv-2') },
      ]);
      expect(await noticesInNext(14)).toEqual([]);
      expect(await status()).toMatchObject({ phase: 'awaiting-approval' });

      await ticket.advance(MINUTE_MS);
      expect(await status()).toMatchObject({ phase: 'escalated', pending: null });

      // When the ticket is handed to a person, notifications start again from the first level of the escalation chain.
      expect((await noticesInNext(45)).filter(({ to }) => to)).toMatchObject([{ kind: 'escalated', to: ['pager'] }]);
      const timeline = await ticket.timeline();
      expect(timeline.filter(({ type }) => type === 'told')).toMatchObject([
        { who: ['pager'], waitingFor: 'a decision on #1' },
        { who: ['pager'], waitingFor: 'a person' },
      ]);
    });
    expect(counts.acts).toBe(0);
  });
});
