import { describe, expect, it } from '@jest/globals';
import { ApplicationFailure } from '@temporalio/common';
import type { NextStep } from '../../../src/domain/diagnosis/next-step.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { buildDiffCall } from '../../../src/domain/drift/comparison.js';
import { instant } from '../../../src/domain/ids.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { withVirtualTemporal } from '../../support/temporal-virtual-time.js';
import { until } from '../../support/until.js';
import {
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  evidence,
  PROPOSE_STEP,
  ticketInput,
} from '../ticket-double.js';
import { queryTimeline, waitForPhase, withTicket } from '../ticket-run.js';

const temporal = withVirtualTemporal();

const QUICK: Call = { kind: 'shell', host: 'lab', command: 'uptime' };
const SLOW: Call = { kind: 'shell', host: 'far', command: 'uptime' };
const HAND_OVER: NextStep = { kind: 'escalate', why: 'no cause found' };

/** The model takes `steps`, and then proposes the repair. `SLOW` ends only when the test releases it. */
function setUp(firstLooks: readonly Call[], steps: readonly NextStep[]) {
  const counts = createActivityCalls();
  const activities = createMockActivities(counts);
  const { lookAtPicture } = activities;
  const asked: Call[] = [];
  const turns: { ready: string[]; running: string[]; left: number }[] = [];
  let isReleased = false;
  const release = () => {
    isReleased = true;
  };
  activities.lookAtPicture = async (input) => ({ ...(await lookAtPicture(input)), firstLooks, asksEarly: true });
  activities.look = async ({ id, call }) => {
    // Virtual time passes between an activity's attempts, but not during one.
    if (call.kind === 'shell' && call.host === 'far' && !isReleased) throw new Error('not yet');
    asked.push(call);
    return evidence(id, { call });
  };
  activities.think = async ({ digest: { evidence: found, running = [], left, turn } }) => {
    const ready = found.flatMap(({ id, call }) => (call ? id : []));
    turns.push({ ready, running: running.map(({ id }) => id), left: left.looks });
    return { ...buildReasonerResult(steps[turn - 1] ?? PROPOSE_STEP, ready.length > 0), model: 'mock' };
  };
  const reachTurn = (turn: number) => until(`turn ${turn}`, () => turns[turn - 1]);
  return { activities, counts, asked, turns, release, reachTurn };
}

describe('a slow query', () => {
  it.each<NextStep>([
    { kind: 'wait', why: 'for e3', forMs: 600_000 },
    { kind: 'look', why: 'again', calls: [SLOW] },
    { kind: 'conclude', conclusion: 'transient', why: 'gone', evidence: [] },
    { kind: 'ask', question: 'what now?' },
    HAND_OVER,
  ])('runs once and reaches the next turn after the step $kind', async (step) => {
    const { activities, counts, asked, turns, release, reachTurn } = setUp([QUICK, SLOW], [step]);
    await withTicket(temporal, { activities }, async (ticket) => {
      await reachTurn(1);
      release();
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
    });
    expect(turns).toEqual([
      { ready: ['e2'], running: ['e3'], left: 18 },
      { ready: ['e2', 'e3'], running: [], left: 18 },
    ]);
    expect(asked).toHaveLength(2);
    expect(counts.notices).not.toContain('escalated');
  });

  it("holds up neither the model's other queries nor a repair", async () => {
    const { activities, turns } = setUp([], [{ kind: 'look', why: 'both', calls: [QUICK, SLOW] }]);
    await withTicket(temporal, { activities }, async (ticket) => {
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
    });
    expect(turns[1]).toMatchObject({ ready: ['e2'], running: ['e3'] });
  });

  it('is reported to the next turn if it fails while the model thinks', async () => {
    const other: Call = { ...QUICK, command: 'free' };
    const { activities } = setUp([QUICK, SLOW], [{ kind: 'look', why: 'more', calls: [other] }]);
    const { look, think } = activities;
    let isThinking = false;
    let hasFailed = false;
    let refusals: readonly string[] = [];
    activities.look = async (input) => {
      if (input.id !== 'e3' || !isThinking) return look(input);
      hasFailed = true;
      throw ApplicationFailure.nonRetryable('no route');
    };
    activities.think = async (input) => {
      isThinking = true;
      if (!hasFailed) throw new Error('not yet');
      refusals = input.digest.refusals;
      return think(input);
    };
    await withTicket(temporal, { activities }, (ticket) => ticket.result());
    expect(refusals).toContainEqual(expect.stringContaining('no route'));
  });

  it('pages no one if a retry comes while it delays a handover', async () => {
    const { activities, counts, reachTurn } = setUp([QUICK, SLOW], []);
    const { think } = activities;
    activities.think = async (input) => {
      const result = await think(input);
      if (input.digest.turn === 1) throw ApplicationFailure.nonRetryable('no model');
      return result;
    };
    await withTicket(temporal, { activities }, async (ticket) => {
      await reachTurn(1);
      await ticket.signal(MESSAGES.retry, { by: 'ana' });
      await reachTurn(2);
      expect(counts.notices).not.toContain('escalated');
    });
  });

  it.each([{ turns: 1 }, { looks: 2 }])('keeps the advice of a handover at the limit %j', async (limit) => {
    const { activities, release, reachTurn } = setUp(
      [QUICK, SLOW],
      [{ kind: 'escalate', why: 'disk', advice: 'swap it' }],
    );
    const { admission, ...rest } = ticketInput();
    const input = { ...rest, admission: { ...admission, limits: { ...admission.limits, ...limit } } };
    await withTicket(temporal, { activities, input }, async (ticket) => {
      await reachTurn(1);
      release();
      await waitForPhase(ticket, 'escalated');
      const events = (await queryTimeline(ticket)).filter(({ type }) => type === 'looked' || type === 'escalated');
      expect(events.slice(-2)).toMatchObject([{ evidence: [{ id: 'e3' }] }, { advice: 'swap it' }]);
    });
  });

  it('is started again after a retry', async () => {
    const { activities, reachTurn } = setUp([QUICK, SLOW], [HAND_OVER, HAND_OVER]);
    await withTicket(temporal, { activities }, async (ticket) => {
      await reachTurn(1);
      await ticket.signal(MESSAGES.retry, { by: 'ana' });
      expect(await reachTurn(2)).toMatchObject({ ready: ['e5'], running: ['e6'] });
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'enough' });
      expect(await ticket.result()).toMatchObject({ phase: 'aborted' });
    });
  });
});

it("reruns the queries of a failed step's host and of APIs, and keeps those of other hosts", async () => {
  const diff = buildDiffCall('tikv-2');
  const { activities, asked, release, reachTurn } = setUp([QUICK, SLOW, diff], [PROPOSE_STEP, HAND_OVER]);
  activities.act = async () => ({ outcome: 'failed', exit: 1, journal: 'j', reason: 'exit 1', tail: '' });
  release();
  await withTicket(temporal, { activities }, () => reachTurn(2));
  expect(new Set(asked.slice(3))).toEqual(new Set([QUICK, diff]));
});

it.each([
  ['is repeated once after its host has answered', 'lab', 2],
  ['is not repeated while only other hosts answer', 'other', 1],
])('a first query without an answer %s', async (_, host, times) => {
  const look = (command: string): NextStep => ({
    kind: 'look',
    why: 'more',
    calls: [{ kind: 'shell', host, command }],
  });
  const { activities, asked, reachTurn } = setUp([QUICK], [look('id'), look('free'), look('df')]);
  const { lookAtPicture } = activities;
  const broken = ticketInput().filing.violations;
  activities.lookAtPicture = async (input) => ({ ...(await lookAtPicture(input)), broken });
  activities.look = async ({ id, call }) => {
    const isLost = call.kind === 'shell' && call.command === 'uptime';
    const at = instant(asked.push(call) * 1_000);
    return evidence(id, { call, at, host: isLost ? 'lab' : host, exit: isLost ? null : 0 });
  };
  await withTicket(temporal, { activities }, () => reachTurn(4));
  expect(asked.filter((call) => call.kind === 'shell' && call.command === 'uptime')).toHaveLength(times);
});
