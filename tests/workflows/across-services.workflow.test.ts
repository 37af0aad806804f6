import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createActActivities } from '../../activities/act.js';
import { createAuthoriseActivities } from '../../activities/authorise.js';
import { createPolicyActivities } from '../../activities/evaluate-proposal.js';
import { createGateActivities } from '../../activities/gate.js';
import { withTouchedServices } from '../../activities/touched-services.js';
import type { StepDraft } from '../../src/domain/approval/proposal.js';
import type { NextStep } from '../../src/domain/diagnosis/next-step.js';
import { createDispatcherState, type DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { grantLease, releaseLease } from '../../src/domain/dispatch/lease.js';
import { NO_MAINTENANCE, openWindow } from '../../src/domain/dispatch/maintenance.js';
import { getActionSubject, instant, isImplicitSubject, ticketId } from '../../src/domain/ids.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { openFolder } from '../../src/evidence/folder.js';
import { createHttpJournal } from '../../src/host/http-journal.js';
import { createLocalHost } from '../../src/host/local.js';
import type { GatePort } from '../../workflows/contract.js';
import { CAT, createSharedHost, LEA, TOM } from '../activities/shared-host.js';
import type { PersonWithKey } from '../src/policy/people.js';
import { withVirtualTemporal } from '../support/temporal-virtual-time.js';
import { until } from '../support/until.js';
import { abortTicket, decide, signedBy, tryDecision } from './ticket-answers.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  FAST_VERIFICATION,
  PROPOSE_STEP,
  QUERY_STEP,
  ticketInput,
} from './ticket-double.js';
import { queryTimeline, type TicketHandle, waitForApprovalRequest, withTicket } from './ticket-run.js';

const temporal = withVirtualTemporal();
const now = () => instant(Date.now());

let folder: string;
let estate: ReturnType<typeof createSharedHost>;
let dispatchers: Map<string, DispatcherState>;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'medic-estate-'));
  const script = `#!/bin/sh\nif [ "$1" = show ]; then echo "Id=$5"; else echo "$@" >> ${folder}/ran; fi\n`;
  writeFileSync(join(folder, 'systemctl'), script, { mode: 0o755 });
  writeFileSync(join(folder, 'ran'), '');
  estate = createSharedHost(createLocalHost({ name: 'web-1', path: `${folder}:/usr/bin:/bin` }));
  dispatchers = new Map();
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const listCommands = () => readFileSync(join(folder, 'ran'), 'utf8').split('\n').slice(0, -1);
const read = (service: string) => dispatchers.get(service) ?? createDispatcherState(1);
const update = (service: string, part: Partial<DispatcherState>) =>
  void dispatchers.set(service, { ...read(service), ...part });

function withPlan(
  steps: readonly StepDraft[],
  work: (ticket: TicketHandle) => Promise<unknown>,
  input = ticketInput(FAST_VERIFICATION),
) {
  const policy = async (name: string) => ({
    ...(await estate.deps.policy()),
    ...(isImplicitSubject(name) && { autonomy: 'observe' as const, preApproved: [] }),
  });
  const deps = { ...estate.deps, policy, journalDir: join(folder, 'journal') };
  const mocks = createMockActivities(createActivityCalls());
  const { proposal } = PROPOSE_STEP as Extract<NextStep, { kind: 'propose' }>;
  const propose: NextStep = { kind: 'propose', proposal: { ...proposal, steps } };
  const activities: AllActivities = {
    ...mocks,
    think: async ({ digest: { turn } }) => buildReasonerResult(turn === 1 ? QUERY_STEP : propose, turn > 1),
    ...createPolicyActivities(deps),
    ...createAuthoriseActivities(deps),
    ...withTouchedServices(deps.subjectContexts, mocks),
    ...createActActivities({
      ...deps,
      httpJournal: createHttpJournal({ objects: openFolder(folder), now: Date.now }),
      evidence: { store: createFileStore({ home: folder }), known: [] },
    }),
    ...createGateActivities({
      ...deps,
      gate: { requestSlot: async () => null, tell: async () => {} } as unknown as GatePort,
      dispatcher: {
        read: async (service) => read(service),
        release: async ({ subject, ...release }) => update(subject, releaseLease(read(subject), release)),
        async lease(request) {
          const { dispatcher, answer } = grantLease(read(getActionSubject(request)), request, now());
          update(getActionSubject(request), dispatcher);
          return answer;
        },
      },
    }),
  };
  return withTicket(temporal, { activities, input }, work);
}

const waitForEvent = (ticket: TicketHandle, wanted: Record<string, unknown>) =>
  until(JSON.stringify(wanted), async () =>
    (await queryTimeline(ticket)).find((event) => expect.objectContaining(wanted).asymmetricMatch(event)),
  );

async function approve(ticket: TicketHandle, people: readonly PersonWithKey[]) {
  const question = await waitForApprovalRequest(ticket);
  for (const person of people) await decide(ticket, signedBy(person, question));
}

const bounce = (service: string, action = 'bounce'): StepDraft => ({
  kind: 'action',
  action,
  target: `${service}-1`,
  service,
});

it('does not run an approved step that has come to reach another service', () =>
  withPlan([bounce('cache')], async (ticket) => {
    await waitForApprovalRequest(ticket);
    update('cache', { frozen: { by: 'cat', reason: 'wait', at: now() } });
    await approve(ticket, [CAT]);
    await waitForEvent(ticket, { type: 'gate', granted: false });
    const path = join(folder, 'systemctl');
    writeFileSync(path, readFileSync(path, 'utf8').replace('then', 'then echo Names=links.service;'));
    update('cache', { frozen: null });
    await waitForEvent(ticket, { type: 'acted', outcome: 'refused', reason: expect.stringContaining('links') });
    await abortTicket(ticket);
    expect(listCommands()).toEqual([]);
  }));

describe.each([
  ['labelled with its owner', bounce('cache'), [CAT], /on cache: the plan cannot be verified as safe/],
  ['labelled with another service', bounce('links', 'bounce-cache'), [LEA, CAT], /forbidden: cache: group cache/],
])('a step on cache, %s,', (_, step, people, noQuorum) => {
  const window = { target: 'cache-1', forMs: 600_000, by: 'cat', reason: 'upgrade' };
  const refused = (reason: RegExp) => ({ type: 'acted', outcome: 'refused', reason: expect.stringMatching(reason) });
  const held = (reason: RegExp) => ({ type: 'gate', granted: false, reason: expect.stringMatching(reason) });

  it.each([
    ['quorum', () => estate.down.add('cache-2'), refused(noQuorum)],
    ['freeze', () => update('cache', { frozen: { by: 'cat', reason: 'sale', at: now() } }), held(/^cache: frozen/)],
    ['maintenance', () => update('cache', openWindow(NO_MAINTENANCE, window, now())), held(/^cache: maintenance/)],
  ])('cannot get round its %s after an approval', (_rule, arrange, event) =>
    withPlan([step], async (ticket) => {
      await waitForApprovalRequest(ticket);
      arrange();
      await approve(ticket, people);
      await waitForEvent(ticket, event);
      await abortTicket(ticket);
      expect(listCommands()).toEqual([]);
    }),
  );

  it.each(['cache', 'tikv'])('does not run once %s only observes', (service) =>
    withPlan([step], async (ticket) => {
      const question = await waitForApprovalRequest(ticket);
      estate.autonomy[service] = 'observe';
      expect(await tryDecision(ticket, signedBy(CAT, question))).toBe('MEDIC_POLICY_OBSERVE');
      estate.autonomy[service] = 'ask';
      update('tikv', { frozen: { by: 'tom', reason: 'wait', at: now() } });
      await approve(ticket, people);
      await waitForEvent(ticket, held(/^tikv: frozen/));
      estate.autonomy[service] = 'observe';
      update('tikv', { frozen: null });
      await waitForEvent(ticket, refused(new RegExp(`${service} has .autonomy: observe`)));
      await abortTicket(ticket);
      expect(listCommands()).toEqual([]);
    }),
  );

  it('cannot get round its approvers', () =>
    withPlan([step], async (ticket) => {
      const question = await waitForApprovalRequest(ticket);
      expect(await tryDecision(ticket, signedBy(TOM, question))).toBe('MEDIC_DECIDE_NOT_ALLOWED');
      expect(await tryDecision(ticket, signedBy(LEA, question))).toMatch(/NOT_ALLOWED|another approver for cache/);
      await abortTicket(ticket);
      expect(listCommands()).toEqual([]);
    }));
});

describe('a plan across two other services', () => {
  const plan = [bounce('links'), bounce('cache')];

  it('runs once both have approved, is recorded in each, and leaves no lease', () =>
    withPlan(plan, async (ticket) => {
      await approve(ticket, [CAT, LEA]);
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      expect(listCommands()).toEqual(['restart links', 'restart cache']);
      expect(['tikv', 'links', 'cache'].map(read)).toMatchObject([
        { lease: null, acts: [] },
        { lease: null, acts: [{ action: 'bounce', target: 'links-1' }], disturbed: [{ target: 'links-1' }] },
        { lease: null, acts: [{ action: 'bounce', target: 'cache-1' }] },
      ]);
    }));

  it("is rolled back if one of them gets worse, although the ticket's symptom has cleared", () => {
    const { observer } = estate.deps.subjectContexts.get('links') ?? {};
    const observe = async () => (listCommands().length > 0 ? estate.down.add('links-1') : {});
    estate.configure('links', { observer: observer && { ...observer, observe } });
    return withPlan(plan, async (ticket) => {
      await approve(ticket, [CAT, LEA]);
      await waitForEvent(ticket, { type: 'moved', why: 'undone' });
      await abortTicket(ticket);
      expect(listCommands()).toEqual(['restart links', 'restart cache', 'try-restart cache', 'try-restart links']);
      expect([read('links').lease, read('cache').lease]).toEqual([null, null]);
    });
  });
});

describe.each(['alerts.other', 'host.web-1'])('a ticket of %s, which has no autonomy of its own,', (subject) => {
  let count = 0;
  function withAlert(steps: readonly StepDraft[], work: (ticket: TicketHandle) => Promise<unknown>, env = 'prod') {
    const { subjectContexts } = estate.deps;
    const own = subjectContexts.get('tikv')!;
    subjectContexts.delete('tikv');
    estate.configure(subject, { ...own, subject: { ...own.subject, name: subject } });
    const { filing, ...input } = ticketInput(FAST_VERIFICATION);
    const alert = { labels: { instance: 'http://portal.example/', env } };
    const violations = filing.violations.map((one) => ({ ...one, alert }));
    count += 1;
    return withPlan(steps, work, {
      ...input,
      filing: { ...filing, id: ticketId(subject, count), subject, violations },
    });
  }
  const expectRefusal = (code: string) => async (ticket: TicketHandle) => {
    await waitForEvent(ticket, { ruling: expect.objectContaining({ code }) });
    await waitForEvent(ticket, { type: 'moved', to: 'escalated' });
    await abortTicket(ticket);
    expect(listCommands()).toEqual([]);
  };

  it("repairs a service once that service's approver agrees, although its policy pre-approves the step", () =>
    withAlert([bounce('cache')], async (ticket) => {
      const question = await waitForApprovalRequest(ticket);
      expect(await tryDecision(ticket, signedBy(LEA, question))).toBe('MEDIC_DECIDE_NOT_ALLOWED');
      expect(listCommands()).toEqual([]);
      await approve(ticket, [CAT]);
      expect(await ticket.result()).toMatchObject({ phase: 'resolved' });
      expect(listCommands()).toEqual(['restart cache']);
    }));

  it.each(['links', 'cache', subject])('runs nothing if %s is set to observe', (name) => {
    estate.autonomy[name] = 'observe';
    return withAlert([bounce('links', 'bounce-cache')], expectRefusal('MEDIC_POLICY_OBSERVE'));
  });

  it('runs nothing if the plan also has a step of no service', () =>
    withAlert([bounce('cache'), { ...bounce('tikv'), service: undefined }], expectRefusal('MEDIC_POLICY_OBSERVE')));

  it('runs nothing for an alert from another environment', () =>
    withAlert([bounce('cache')], expectRefusal('MEDIC_POLICY_SCOPE'), 'staging'));

  it('runs nothing on a private service', () => {
    estate.configure('cache', { isPrivate: true });
    return withAlert([bounce('cache')], expectRefusal('MEDIC_POLICY_SCOPE'));
  });

  it('runs nothing while the service is frozen, or once it only observes', () =>
    withAlert([bounce('cache')], async (ticket) => {
      update('cache', { frozen: { by: 'cat', reason: 'sale', at: now() } });
      await approve(ticket, [CAT]);
      await waitForEvent(ticket, { type: 'gate', granted: false });
      estate.autonomy.cache = 'observe';
      update('cache', { frozen: null });
      await waitForEvent(ticket, { type: 'acted', outcome: 'refused' });
      await abortTicket(ticket);
      expect(listCommands()).toEqual([]);
    }));
});
