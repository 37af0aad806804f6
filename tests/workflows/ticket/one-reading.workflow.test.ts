import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { listViolations } from '../../../activities/health.js';
import { createQueryActivities } from '../../../activities/query.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { printTicket } from '../../../app/cli/show.js';
import { buildTicketMessage } from '../../../app/slack/messages.js';
import { ALERT_QUERY } from '../../../src/domain/diagnosis/alert-reading.js';
import type { AlertReading } from '../../../src/domain/diagnosis/evidence.js';
import type { NextStep } from '../../../src/domain/diagnosis/next-step.js';
import { ticketId } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { fromStoredInput, fromStoredTicket } from '../../../src/domain/stored-keys.js';
import { buildFollowUpInput } from '../../../src/domain/ticket/follow-up.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { createOverlayStore } from '../../../src/evidence/overlay-store.js';
import { renderReasonerInput } from '../../../src/reasoner/claude/input-text.js';
import type { ServiceNode } from '../../../subjects/service/state.js';
import { createServiceSubject } from '../../../subjects/service/subject.js';
import { createLampContext } from '../../activities/lamp-subject.js';
import { createMockScreen } from '../../app/cli/mock-screen.js';
import { withTestWeb } from '../../app/web/test-web.js';
import { buildState, DEAD, NOW, REFUSED, RUNNING } from '../../subjects/service/states.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { withVirtualTime } from '../../support/temporal-virtual-time.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  evidence,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { withVirtualTicket } from '../virtual-ticket.js';

/* The workflow, the service, the reading of its state and every renderer are real. The hosts and Prometheus are not. */

const createWeb = withTestWeb();
const ORIGIN = { at: NOW, source: 'test' };
const SINCE = '2026-01-01T11:56:22.000Z';

/** What a node can be doing, and the words that are true of it and of no other. */
const CONDITIONS = {
  up: { node: {}, words: null },
  unread: { node: { process: gap('timed out', ORIGIN), connection: gap('timed out', ORIGIN) }, words: null },
  dead: { node: DEAD, words: 'exited with code 137' },
  looping: { node: { recentRestarts: 6 }, words: 'was restarted 6 times' },
  frozen: { node: { process: known({ ...RUNNING, state: 'paused' }, ORIGIN) }, words: 'paused' },
  stopped: {
    node: {
      connection: REFUSED,
      process: known({ ...RUNNING, state: 'exited', exitCode: 0, finishedAt: NOW, stoppedByRequest: true }, ORIGIN),
    },
    words: 'exited with code 0, stopped by request',
  },
} satisfies Record<string, { node: Partial<ServiceNode>; words: string | null }>;

type Condition = keyof typeof CONDITIONS;
const FAULTS = ['dead', 'looping', 'frozen', 'stopped'] as const;

interface World {
  /** The ticket is about core-0. */
  readonly fault: (typeof FAULTS)[number];
  readonly peers: readonly Condition[];
  readonly alert: 'none' | 'firing' | 'over';
}

const ALERT: Violation = {
  ...violation('alert:PortalFailing', 'core-0'),
  severity: 'medium',
  message: 'PortalFailing: the portal does not load',
  alert: { labels: { alertname: 'PortalFailing', job: 'portal' } },
};

const readAlert = (isTrue: boolean): AlertReading => ({
  fingerprint: ALERT.fingerprint,
  expression: { text: 'probe_success == 0', from: 'rule', isTrue },
  graph: {
    of: 'probe_success',
    series: 'portal',
    fromMs: Date.parse(SINCE),
    stepMs: 60_000,
    values: [1, 0, isTrue ? 0 : 1],
    threshold: { operator: '==', values: [0, 0, 0] },
  },
  related: [],
});

function openService({ fault, peers }: World) {
  const nodes = [fault, ...peers].map((one, at) => [`core-${at}`, CONDITIONS[one].node] as const);
  const hosts = nodes.map(([name]) => `  - { name: ${name}, address: ${name}.test, transport: ssh }`);
  const state = buildState(Object.fromEntries(nodes), ['hosts:', ...hosts, 'unit: db', 'port: 5000']);
  const subject = createServiceSubject(state);
  const lamp = createLampContext({ on: true, serial: '' }, '');
  const context = { ...lamp, subject, observer: { ...lamp.observer, observe: async () => state } } as SubjectContext;
  const { lookAtPicture } = createQueryActivities({
    subjectContexts: new Map([['db', context]]),
    evidence: createOverlayStore({}),
    secrets: [],
    now: Date.now,
    getRefusalReason: () => null,
    onQuery: () => {},
  });
  return { lookAtPicture, failures: listViolations(subject, state, SINCE).filter(({ target }) => target === 'core-0') };
}

/** Runs a ticket whose first turn ends with `step`, and returns what the model and people were shown. */
async function runTicket(world: World, step: NextStep) {
  const { lookAtPicture, failures } = openService(world);
  const alerts = world.alert === 'none' ? [] : [ALERT];
  const seen: { request: string; notice: string; ticket?: Ticket } = { request: '', notice: '' };
  const activities: AllActivities = {
    ...createMockActivities(createActivityCalls()),
    lookAtPicture: async (asked) => ({ ...(await lookAtPicture(asked)), firstLooks: alerts.map(() => ALERT_QUERY) }),
    look: async ({ id, call }) => evidence(id, { call, alert: readAlert(world.alert === 'firing') }),
    async think({ digest }) {
      seen.request = renderReasonerInput(fromStoredInput(digest), { detail: 'excerpts', seenUpTo: 0 }).observations;
      return { ...buildReasonerResult(step, false), hypotheses: [] };
    },
    async notify({ text }) {
      seen.notice = text;
    },
    async archive({ ticket }) {
      seen.ticket = fromStoredTicket(ticket);
      return { path: 'report.md' };
    },
  };
  const base = ticketInput();
  const filing = { ...base.filing, id: ticketId('db', 1), subject: 'db', violations: [...failures, ...alerts] };
  await withVirtualTicket({ activities, input: { ...base, filing } }, (running) => running.advance(1_000));
  if (!seen.ticket) throw new Error('the ticket was not archived');
  return {
    ticket: seen.ticket,
    activities,
    request: seen.request,
    screens: [seen.notice, ...(await renderScreens(seen.ticket))],
  };
}

async function renderScreens(ticket: Ticket): Promise<string[]> {
  const { screen, out } = createMockScreen();
  printTicket({ status: { waitsFor: '', pending: null }, ticket, home: '.medic', now: Date.now() }, screen);
  const web = await createWeb({ subjects: ['db'] });
  await web.archive.save({ ...buildArchivedTicket(), ticket, phase: ticket.phase, trail: ticket.trail.events });
  const page = (await web.get(`/tickets/${ticket.id}`)).text.replace(/<[^>]*>/g, '');
  return [out().join('\n'), page, JSON.stringify(buildTicketMessage(ticket, undefined))];
}

const getSection = (request: string, heading: string): string =>
  request.split('\n\n').find((section) => section.startsWith(heading)) ?? '';

function expectNodes({ fault, peers }: World, text: string): void {
  expect(text.toLowerCase()).toContain(`db on core-0 ${CONDITIONS[fault].words}`);
  for (const [at, condition] of [fault, ...peers].entries())
    for (const other of FAULTS.filter((one) => one !== condition))
      expect(text).not.toContain(`core-${at} ${CONDITIONS[other].words}`);
  expect(text).not.toMatch(/(?<!db on )core-\d (exited|was restarted|paused|is not accepting)/i);
  const count = (wanted: Condition) => peers.filter((one) => one === wanted).length;
  const findAll = (pattern: RegExp) => [...new Set(text.match(pattern))];
  expect(findAll(/\d of \d nodes/g)).toEqual([`${count('up')} of ${peers.length + 1} nodes`]);
  expect(findAll(/(?<= )\d(?= unknown| could not be checked)/g)).toEqual(
    count('unread') > 0 ? [`${count('unread')}`] : [],
  );
}

it('tells the model and every screen the same true things about a random state', () =>
  fc.assert(
    fc.asyncProperty(
      fc.record<World>({
        fault: fc.constantFrom(...FAULTS),
        peers: fc.array(fc.constantFrom('up', 'up', 'unread', ...FAULTS), { minLength: 1, maxLength: 4 }),
        alert: fc.constantFrom('none', 'firing', 'over'),
      }),
      async (world) => {
        const { request, screens } = await runTicket(world, { kind: 'escalate', why: 'it needs a person' });
        for (const text of [request, ...screens]) expectNodes(world, text);
        const violated = getSection(request, 'VIOLATED NOW');
        expect(violated).toContain(`since ${SINCE}`);
        expect(violated.includes(ALERT.message)).toBe(world.alert === 'firing');
        expect(getSection(request, 'UNRESOLVED ALERTS').includes(ALERT.message)).toBe(world.alert === 'over');
        expect(request).not.toMatch(/not faults|planned|expected|on purpose/i);
        for (const text of screens) {
          expect(text).not.toMatch(/measured \d/);
          expect(text.includes(`${ALERT.message}, as of`)).toBe(world.alert === 'firing');
          expect(text.includes('PortalFailing was no longer met')).toBe(world.alert === 'over');
        }
      },
    ),
    { seed: 1, numRuns: 40 },
  ));

it('says on every screen that a ticket closed with its node still stopped', async () => {
  const { screens } = await runTicket(
    { fault: 'stopped', peers: ['up', 'up'], alert: 'none' },
    { kind: 'conclude', conclusion: 'expected', expectation: 'planned-stop', why: 'maintenance', evidence: ['e1'] },
  );
  for (const text of screens) expect(text).toMatch(/left stopped/i);
});

it("dates a failure in a question's request as its ticket does", async () => {
  const step = { kind: 'escalate', why: 'it needs a person' } as const;
  const { ticket, activities: ofTicket } = await runTicket({ fault: 'dead', peers: ['up'], alert: 'none' }, step);
  const input = { ticket: ticket.id, number: 1, by: 'ana', text: 'since when?', at: NOW };
  const starts: string[] = [];
  const think: AllActivities['think'] = async ({ digest }) => {
    starts.push(...digest.violations.map(({ since }) => since));
    return buildReasonerResult(step, false);
  };
  const openQuestion = async () => ({
    input: buildFollowUpInput(ticket, input, [], NOW),
    scope: { about: ['core-0'] },
  });
  const activities = { ...ofTicket, think, openQuestion, saveAnswer: async () => {} };
  await withVirtualTime({ workflowType: 'question', workflowId: 'question', input, activities }, (running) =>
    running.advance(1_000),
  );
  expect(starts).toEqual([SINCE, SINCE]);
});
