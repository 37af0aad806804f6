import { describe, expect, it } from '@jest/globals';
import { createIncidentActivities } from '../../activities/incident.js';
import { createNotifyActivities } from '../../activities/notify.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { PolicyDecisionKind } from '../../src/domain/approval/proposal.js';
import { getTicketSubject, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import { isPage } from '../../src/domain/ticket/notification.js';
import type { TicketNotice } from '../../workflows/activity-contract.js';
import { MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import { withVirtualTemporal } from '../support/temporal-virtual-time.js';
import { until } from '../support/until.js';
import { openGate } from './real-gate.js';
import {
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  ticketInput,
  violation,
} from './ticket-double.js';

const temporal = withVirtualTemporal();
const USES: Record<string, string[]> = { proxy: ['shop'], shop: ['db'], db: [], cache: [] };
const DOWN = { isDown: true, isStopped: true } as const;

/** Four services on one host. The gate, the dispatchers and the grouping are real. */
function createEstate(rulings: Record<string, PolicyDecisionKind> = {}, stabilityMs = 2_000) {
  const world = {
    failing: new Map<string, Violation[]>(),
    pending: new Set<string>(),
    ended: [] as string[],
    pages: [] as TicketNotice[],
    /** The related tickets that each ticket's reasoner was last told of. */
    reasoned: new Map<string, string[]>(),
    acted: [] as string[],
  };
  const toContext = (name: string) =>
    ({
      environment: 'production',
      kind: 'service none',
      machines: new Map([['web-1', 'web-1']]),
      listDependencies: async () => USES[name]?.map((service) => ({ service })),
      observer: { observe: async () => ({}) },
      subject: {
        name,
        checks: [{ name, use: 'files', check: () => ({ broken: [], pending: world.pending.has(name) ? [name] : [] }) }],
      },
    }) as unknown as SubjectContext;
  const subjectContexts = new Map(Object.keys(USES).map((name) => [name, toContext(name)]));
  const { client: gate, dispatcher, withWorker } = openGate(temporal, subjectContexts);
  const deps = { subjectContexts, gate, dispatcher, now: () => Date.now(), pagesForAlerts: async () => false };
  const calls = createActivityCalls();
  const doubles = createMockActivities(calls);
  const proof = { samples: 2, windowMs: 1, sampleMs: 100, deadlineMs: 5_000 };
  const { admission, times } = ticketInput({ stabilityMs, proof });
  const activities = {
    ...doubles,
    ...createIncidentActivities(deps),
    ...createNotifyActivities({ ...deps, sendNotice: async (one) => void (isPage(one.kind) && world.pages.push(one)) }),
    admit: async () => ({ ...admission, times, joinsIncidents: true }),
    listEndedTickets: async () => world.ended,
    judge: (input) => createMockActivities(calls, { ruling: rulings[getTicketSubject(input.ticket)] }).judge(input),
    think(input) {
      world.reasoned.set(input.digest.ticket, input.digest.related?.map(({ ticket }) => ticket) ?? []);
      return doubles.think(input);
    },
    act(input) {
      world.acted.push(input.ticket);
      return doubles.act(input);
    },
  } satisfies typeof doubles & Record<string, unknown>;

  let seq = 0;
  function report(subject: string, active: Violation[]) {
    world.failing.set(subject, active);
    seq += 1;
    const at = new Date().toISOString();
    return dispatcher.report({ subject, watch: 'w', seq, at, active, suspect: [], judged: [subject] });
  }
  const handle = (ticket: string) => temporal.client.workflow.getHandle(ticketWorkflowId(ticket as TicketId));
  const waitFor = (ticket: string, isReached: (status: TicketStatus) => unknown) =>
    until(`${ticket}: ${isReached}`, () =>
      handle(ticket)
        .query<TicketStatus>(QUERIES.status)
        .then(
          (status) => [status].find(isReached),
          () => undefined,
        ),
    );
  async function fail(service: string, part: Partial<Violation> = {}) {
    const added = { ...violation(part.invariant ?? service, service), since: new Date().toISOString(), ...part };
    await report(service, [...(world.failing.get(service) ?? []), added]);
    await waitFor(`${service}/1`, ({ phase }) => phase !== 'filed');
  }
  const run = (work: () => Promise<void>, mocks = {}) => withWorker({ ...activities, ...mocks }, work);
  return {
    ...world,
    think: activities.think,
    calls,
    gate,
    dispatcher,
    run,
    fail,
    handle,
    waitFor,
    heal: (name: string) => report(name, []),
  };
}

const isResolved = ({ phase }: TicketStatus) => phase === 'resolved';

describe('an incident', () => {
  it('is investigated once, from upstream, although the downstream tickets open first', async () => {
    // The effects have to recover within this time of their lead, also on a busy machine.
    const estate = createEstate({}, 5_000);
    await estate.run(async () => {
      await estate.heal('db');
      estate.pending.add('db');
      await estate.fail('proxy', { severity: 'critical' });
      await estate.fail('shop');
      await estate.fail('db', DOWN);
      const lead = await estate.waitFor('db/1', ({ proof }) => proof);
      expect(lead).toMatchObject({ phase: 'verifying', severity: 'critical', effects: ['proxy/1', 'shop/1'] });
      expect((await estate.gate.read()).failing).toEqual(['db']);

      for (const service of ['shop', 'proxy']) await estate.heal(service);
      for (const ticket of ['db/1', 'shop/1', 'proxy/1']) await estate.handle(ticket).result();
      expect([...estate.reasoned]).toEqual([['db/1', ['proxy/1', 'shop/1']]]);
      expect([estate.acted, estate.pages]).toEqual([['db/1'], []]);
      expect(estate.calls.archived[0]).toContain('proxy -> shop -> db');
      expect(await estate.handle('proxy/1').query(QUERIES.ticket)).toMatchObject({
        phase: 'self-cleared',
        incident: { lead: { ticket: 'db/1', repair: 'start the store tikv-2' } },
      });
      expect((await estate.dispatcher.read('shop')).filed).toEqual([]);
    });
  });

  it.each(['pre-approved', 'needs-approval'] as const)('leaves an unrelated fault to be repaired (%s)', async (db) => {
    const estate = createEstate({ db });
    await estate.run(async () => {
      await estate.fail('db', DOWN);
      await estate.fail('cache');
      await estate.waitFor('cache/1', ({ effectOf }) => effectOf === 'db/1');
      await estate.waitFor('cache/1', isResolved);
      expect(estate.acted).toEqual(db === 'pre-approved' ? ['db/1', 'cache/1'] : ['cache/1']);
    });
  });

  it('tells the model that a new symptom, and not a recovery, kept a ticket from being a duplicate', async () => {
    const estate = createEstate({ db: 'needs-approval' });
    async function think(input) {
      if (input.digest.ticket === 'db/1') return estate.think(input);
      if (input.digest.turn === 1) {
        await estate.fail('cache', { invariant: 'later' });
        await until('the new symptom', async () => {
          const { violations } = await estate.handle('cache/1').query(QUERIES.ticket);
          return violations[1];
        });
      }
      const evidence = input.digest.evidence.map(({ id }) => id);
      return buildReasonerResult(
        { kind: 'conclude', conclusion: 'duplicate', of: 'db/1', why: 'same', evidence },
        false,
      );
    }
    await estate.run(
      async () => {
        await estate.fail('db', DOWN);
        await estate.waitFor('db/1', ({ phase }) => phase === 'awaiting-approval');
        await estate.fail('cache');
        await estate.waitFor('cache/1', ({ effectOf }) => effectOf === 'db/1');
        const events = await estate.handle('cache/1').query(QUERIES.trail);
        expect(events.flatMap(({ missing }) => missing ?? [])).toEqual([expect.stringContaining('a new symptom')]);
      },
      { think },
    );
  });

  it.each(['its lead is terminated', 'it gets a hint'])('lets an effect go on when %s', async (event) => {
    const estate = createEstate({ db: 'needs-approval' });
    await estate.run(async () => {
      await estate.fail('db', DOWN);
      await estate.fail('shop');
      if (event === 'it gets a hint') await estate.handle('shop/1').signal(MESSAGES.hint, { by: 'ana', text: 'look' });
      else {
        await estate.handle('db/1').terminate();
        estate.ended.push('db/1');
      }
      expect(await until('its repair', () => estate.acted[0], { deadlineMs: 10_000 })).toBe('shop/1');
    });
  });

  it.each([
    ['high', ['high', 'critical']],
    ['medium', ['medium', 'critical']],
  ] as const)('pages again when a late effect or alert raises the severity (%s)', async (severity, pages) => {
    const estate = createEstate({ db: 'needs-approval' });
    await estate.run(async () => {
      await estate.fail('db', { severity });
      await until('the page', () => estate.pages[0]);
      if (severity === 'high') await estate.fail('db', { invariant: 'alert:DbDown', severity: 'critical' });
      await estate.fail('shop', { severity: 'critical' });
      await estate.fail('proxy');
      const { pending } = await estate.waitFor(
        'db/1',
        ({ effects }) => effects?.includes('proxy/1') && effects.includes('shop/1'),
      );
      await until('the second page', () => estate.pages[1]);
      expect([pending?.proposal.number, estate.pages.map((page) => page.severity)]).toEqual([1, pages]);
    });
  });
});
