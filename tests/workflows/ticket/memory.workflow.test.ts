import { describe, expect, it } from '@jest/globals';
import { EMPTY_KNOWLEDGE, type RecalledKnowledge } from '../../../src/domain/diagnosis/memory.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { withVirtualTemporal } from '../../support/temporal-virtual-time.js';
import { until } from '../../support/until.js';
import {
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  QUERY_STEP,
  violation,
} from '../ticket-double.js';
import { queryTimeline, waitForPhase, withTicket } from '../ticket-run.js';

const temporal = withVirtualTemporal();

const RECALLED_KNOWLEDGE: RecalledKnowledge = {
  ...EMPTY_KNOWLEDGE,
  likely: 'process-dead',
  recurring: [
    {
      cause: { class: 'process-dead', target: 'tikv-2' },
      names: ['tikv/1', 'tikv/2', 'tikv/3'],
      cures: ['start-store'],
    },
  ],
};

describe('a ticket', () => {
  it('reports a recurring cause first, checks it first, and asks for approval before repeating the repair', async () => {
    const activities = createMockActivities(createActivityCalls());
    const recordedMessages: string[] = [];
    const [expected, asked, digests]: [unknown[], unknown[], unknown[]] = [[], [], []];
    const { lookAtPicture, judge, think, notify } = activities;
    activities.recall = async () => RECALLED_KNOWLEDGE;
    activities.notify = async (notice) => {
      recordedMessages.push(notice.text);
      return notify(notice);
    };
    activities.lookAtPicture = async (input) => {
      expected.push(input.expects);
      return lookAtPicture(input);
    };
    activities.think = async (input) => {
      digests.push([input.digest.expects, input.digest.memory?.recurring.length]);
      return think(input);
    };
    activities.judge = async (input) => {
      asked.push(input.askFirst);
      return judge(input);
    };
    const events = await withTicket(temporal, { activities }, async (ticket) => {
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      return queryTimeline(ticket);
    });
    expect(events.slice(0, 2).map(({ type }) => type)).toEqual(['filed', 'recalled']);
    expect(recordedMessages[0]).toBe(
      'process-dead/tikv-2 was confirmed 3 times within 7 days (tikv/1, tikv/2, tikv/3): if the cause is the same now, this is occurrence 4. tikv-2: store-reachable',
    );
    expect(expected).toEqual(['process-dead', 'process-dead']);
    expect(digests).toEqual([
      ['process-dead', 1],
      ['process-dead', 1],
    ]);
    expect(asked).toEqual([expect.stringMatching(/^process-dead\/tikv-2 has occurred for the 4th time within 7 days/)]);
  });

  it('opens the runbook of a symptom that joins later, before the next turn and only once', async () => {
    const activities = createMockActivities(createActivityCalls());
    const call = { kind: 'http', api: 'knowledge', method: 'GET', path: '/open?name=lag' } as const;
    let hasJoined = false;
    const opened: number[] = [];
    let recalls = 0;
    activities.recall = async ({ violations }) => {
      recalls += 1;
      await until('the later symptom', async () => hasJoined);
      const runbooks = violations.flatMap(({ runbook: name }) =>
        name ? { name, namedBy: 'check' as const, call } : [],
      );
      return { ...EMPTY_KNOWLEDGE, isSearchable: true, runbooks };
    };
    activities.think = async (input) => {
      opened.push(input.digest.evidence.filter((one) => one.call?.kind === 'http' && one.call.api === call.api).length);
      return buildReasonerResult(opened.length === 1 ? QUERY_STEP : { kind: 'escalate', why: 'unknown' }, false);
    };
    await withTicket(temporal, { activities }, async (ticket) => {
      await until('the first lookup', async () => recalls > 0);
      const late = { ...violation('lag'), runbook: 'lag' };
      await ticket.signal(MESSAGES.sighting, { at: late.since, added: [late], cleared: [] });
      hasJoined = true;
      await waitForPhase(ticket, 'escalated');
    });
    expect([recalls, opened]).toEqual([2, [1, 1]]);
  });

  it('drafts a post-mortem, and still closes if it cannot be written', async () => {
    const activities = createMockActivities(createActivityCalls());
    const phases: string[] = [];
    activities.learn = async ({ ticket }) => {
      phases.push(ticket.phase);
      throw new Error('a folder that nobody may write');
    };
    activities.recall = async () => {
      throw new Error('a folder that nobody may read');
    };
    const events = await withTicket(temporal, { activities }, async (ticket) => {
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      return queryTimeline(ticket);
    });
    expect(new Set(phases)).toEqual(new Set(['resolved']));
    expect(events.flatMap((event) => (event.type === 'recalled' ? [event.failure] : []))).toEqual([
      'a folder that nobody may read',
    ]);
    expect(events.flatMap((event) => (event.type === 'drafted' ? [event.note] : []))).toEqual([
      'no post-mortem was drafted: a folder that nobody may write',
    ]);
  });
});
