import { describe, expect, it } from '@jest/globals';
import { withTemporal } from '../../support/temporal.js';
import {
  type AllActivities,
  activityDoubles,
  BRIEF_PROOF,
  goodSample,
  noCounts,
  thought,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { closeByHand, inPhase, moves, trail, withTicket } from '../ticket-run.js';

const temporal = withTemporal();

describe('a proof', () => {
  const proofOf = (sample: ReturnType<typeof goodSample>, counts = noCounts()) => {
    const activities = activityDoubles(counts);
    activities.sample = async () => ({ ...sample, at: new Date().toISOString() });
    const think = activities.think;
    activities.think = async (input) =>
      input.digest.proposals.some((p) => p.end === 'ran')
        ? thought({ kind: 'escalate', why: 'the cure did not help' }, true)
        : think(input);
    return activities;
  };
  const endOf = (activities: AllActivities) =>
    withTicket(temporal, { activities, input: ticketInput(BRIEF_PROOF) }, async (ticket) => {
      const now = await inPhase(ticket, 'escalated');
      const events = await trail(ticket);
      await closeByHand(ticket);
      return { now, moves: moves(events) };
    });

  it('escalates and never resolves if its result stays unknown', async () => {
    const { now, moves: why } = await endOf(
      proofOf({ ...goodSample(), causeGone: 'unknown', reason: 'no host status' }),
    );
    expect(now.proof).toMatchObject({ result: 'unknown', causeGone: 'unknown' });
    expect(now.brief).toContain('no host status');
    expect(why).not.toContain('proven');
  });

  it('returns to the reasoner if nothing improved', async () => {
    const { moves: why } = await endOf(
      proofOf({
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
    const { moves: why } = await endOf(
      proofOf({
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
