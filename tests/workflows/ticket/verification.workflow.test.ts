import { describe, expect, it } from '@jest/globals';
import type { TicketStatus } from '../../../workflows/contract.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  FAST_VERIFICATION,
  goodSample,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { listTransitions } from '../ticket-run.js';
import { withVirtualTicket } from '../virtual-ticket.js';

describe('a proof', () => {
  const runVerification = (sample: ReturnType<typeof goodSample>, counts = createActivityCalls()) => {
    const activities = createMockActivities(counts);
    activities.sample = async () => ({ ...sample, at: new Date().toISOString() });
    const originalThink = activities.think;
    activities.think = async (input) =>
      input.digest.proposals.some((p) => p.end === 'ran')
        ? buildReasonerResult({ kind: 'escalate', why: 'the cure did not help' }, true)
        : originalThink(input);
    return activities;
  };
  async function runToEnd(activities: AllActivities) {
    let end!: { now: TicketStatus; moves: ReturnType<typeof listTransitions> };
    const input = ticketInput(FAST_VERIFICATION);
    await withVirtualTicket({ activities, input }, async (ticket) => {
      await ticket.advance(10 * input.times.proof.deadlineMs);
      end = { now: await ticket.status(), moves: listTransitions(await ticket.timeline()) };
    });
    expect(end.now.phase).toBe('escalated');
    return end;
  }

  it('escalates and never resolves if its result stays unknown', async () => {
    const { now, moves: why } = await runToEnd(
      runVerification({ ...goodSample(), causeGone: 'unknown', reason: 'no host status' }),
    );
    expect(now.proof).toMatchObject({ result: 'unknown', causeGone: 'unknown' });
    expect(now.brief).toContain('no host status');
    expect(why).not.toContain('proven');
  });

  it('returns to the reasoner if nothing improved', async () => {
    const { moves: why } = await runToEnd(
      runVerification({
        ...goodSample(),
        healthy: 'no',
        broken: [violation().fingerprint],
        causeGone: 'no',
        reason: 'still dead',
      }),
    );
    expect(why).toContain('notBetter');
  });

  it('rolls the repair back if it finds a new violation', async () => {
    const { moves: why } = await runToEnd(
      runVerification({
        ...goodSample(),
        healthy: 'no',
        broken: ['tikv:store-up:tikv-3'],
        causeGone: 'no',
        reason: 'tikv-3 fell',
      }),
    );
    expect(why).toContain('worse');
    expect(why).toContain('undone');
  });
});
