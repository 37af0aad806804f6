import { expect, it } from '@jest/globals';
import { summariseTicket } from '../../../src/domain/summary/summary.js';
import { buildWaitingTicket } from '../../app/slack/fixtures.js';

it("shows neither an earlier plan's approval nor its verification beside a plan that waits", () => {
  const first = buildWaitingTicket();
  const approve = (proposal: number, by: string) => {
    return { type: 'decided', at: first.openedAt, proposal, by, answer: 'approve', reason: 'looks right' };
  };
  const ticket = {
    ...first,
    pending: { ...first.pending, proposal: { ...first.pending.proposal, number: 2 } },
    proof: { result: 'failed', causeGone: true },
    trail: { ...first.trail, events: [...first.trail.events, approve(1, 'ana'), approve(2, 'ben')] },
  };
  expect(summariseTicket(ticket)).toMatchObject({ notes: [{ by: 'ben' }], verification: null });
  expect(summariseTicket({ ...ticket, phase: 'escalated', pending: null })).toMatchObject({
    notes: [{ by: 'ana' }, { by: 'ben' }],
    verification: 'failed; cause gone: yes',
  });
});
