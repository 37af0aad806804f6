import { describe, expect, it } from '@jest/globals';
import { evidenceId } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { describeStatus } from '../../../src/domain/ticket/status.js';
import { MESSAGES } from '../../../workflows/contract.js';
import {
  type AllActivities,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  goodSample,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { listTransitions } from '../ticket-run.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const ALERT = violation('alert:CheckoutFails');
const MINUTE_MS = 60_000;
const STABILITY_MS = ticketInput().times.stabilityMs;
const PROOF = { samples: 3, windowMs: 15_000, sampleMs: 5_000, deadlineMs: 3 * MINUTE_MS };

type Scenario = Parameters<Parameters<typeof withVirtualTicket>[1]>[0] & {
  readonly calls: ReturnType<typeof createActivityCalls>;
  report(change: { added?: Violation[]; cleared?: Violation[] }): Promise<void>;
  moves(): Promise<string[]>;
};

/** Runs a ticket whose repair passes all of Medic's own checks. */
function runTicket(
  {
    violations = [ALERT],
    override,
  }: { violations?: Violation[]; override?: (mocks: AllActivities) => Partial<AllActivities> },
  work: (ticket: Scenario) => Promise<void>,
) {
  const calls = createActivityCalls();
  const mocks = createMockActivities(calls);
  let samples = 0;
  const sample = async () => ({ ...goodSample(), at: new Date(++samples * PROOF.sampleMs).toISOString() });
  const base = ticketInput({ proof: PROOF, remindMs: 600 * MINUTE_MS });
  const input = { ...base, filing: { ...base.filing, violations } };
  return withVirtualTicket({ activities: { ...mocks, sample, ...override?.(mocks) }, input }, (ticket) =>
    work({
      ...ticket,
      calls,
      moves: async () => listTransitions(await ticket.timeline()),
      async report(change) {
        const at = new Date(Date.parse((await ticket.timeline()).at(-1)?.at ?? '') + 1).toISOString();
        await ticket.signal(MESSAGES.sighting, { at, added: [], cleared: [], ...change });
      },
    }),
  );
}

describe('a repair on a ticket with a firing alert', () => {
  it.each([
    ['opened the ticket', [ALERT], []],
    ['joined the ticket of a stopped process', [{ ...violation(), isStopped: true }], [ALERT]],
  ])('is not verified until the alert that %s resolves', (_, violations, added) =>
    runTicket({ violations }, async (ticket) => {
      await ticket.report({ added });
      await ticket.advance(10 * MINUTE_MS);
      const status = await ticket.status();
      expect(status).toMatchObject({ phase: 'verifying', proof: { result: 'unknown', blockedBy: 'alert' } });
      expect(describeStatus(status)).toBe('repaired, not verified');
      await ticket.report({ cleared: [ALERT] });
      await ticket.advance(MINUTE_MS);
      expect(await ticket.status()).toMatchObject({ phase: 'resolved', proof: { result: 'healthy' } });
      expect(ticket.calls.acts).toBe(1);
      expect(ticket.calls.notices).not.toContain('escalated');
    }),
  );

  it.each([
    [30, ['filed', 'closed']],
    [90, ['filed', 'filed', 'closed']],
  ])('is announced as not verified only if the alert outlasts one poll: %i s', (seconds, notices) =>
    runTicket({}, async (ticket) => {
      await ticket.advance(seconds * 1000);
      expect(describeStatus(await ticket.status())).toBe('repaired, not verified');
      await ticket.report({ cleared: [ALERT] });
      await ticket.advance(MINUTE_MS);
      expect(ticket.calls.notices).toEqual(notices);
    }),
  );

  it('investigates an alert that nobody has explained, once it has outlasted the repair', () =>
    runTicket({ violations: [violation()] }, async (ticket) => {
      await ticket.report({ added: [ALERT] });
      await ticket.advance(2 * MINUTE_MS);
      expect(await ticket.moves()).toEqual(expect.arrayContaining(['notBetter', 'reopened']));
      expect((await ticket.status()).phase).not.toBe('resolved');
    }));

  it.each([
    [15, 'resolved'],
    [180, 'self-cleared'],
  ])('stays in place and pages once; if the alert resolves after %i minutes, the ticket is %s', (minutes, phase) =>
    runTicket({}, async (ticket) => {
      await ticket.advance(minutes * MINUTE_MS);
      expect(await ticket.status()).toMatchObject({ phase: 'escalated', proof: { blockedBy: 'alert' } });
      await ticket.report({ cleared: [ALERT] });
      await ticket.advance(MINUTE_MS);
      expect((await ticket.status()).phase).toBe(phase);
      expect(await ticket.moves()).not.toContain('undone');
      expect(ticket.calls.notices.filter((kind) => kind === 'escalated')).toHaveLength(1);
    }),
  );

  it.each([1, 15, 180])('is not verified by an alert that expires after %i minutes', (minutes) =>
    runTicket({}, async (ticket) => {
      await ticket.advance(minutes * MINUTE_MS);
      await ticket.report({ cleared: [{ ...ALERT, expired: true }] });
      await ticket.advance(120 * MINUTE_MS);
      expect((await ticket.status()).phase).toBe('escalated');
      await ticket.signal(MESSAGES.close, { by: 'ana', reason: 'checkout works' });
      expect((await ticket.status()).phase).toBe('closed-by-person');
    }),
  );

  it('waits for the last of several alerts', () => {
    const other = violation('alert:SlowCheckout');
    return runTicket({ violations: [ALERT, other] }, async (ticket) => {
      await ticket.report({ cleared: [ALERT] });
      await ticket.advance(20 * MINUTE_MS);
      expect((await ticket.status()).phase).toBe('escalated');
    });
  });

  it('is investigated again as soon as a person retries', () =>
    runTicket({}, async (ticket) => {
      await ticket.advance(MINUTE_MS);
      await ticket.signal(MESSAGES.retry, { by: 'ana' });
      expect(await ticket.moves()).toContain('retried');
    }));

  it('is investigated again as soon as a worse alert starts to fire', () =>
    runTicket({}, async (ticket) => {
      await ticket.advance(MINUTE_MS);
      const since = new Date().toISOString();
      await ticket.report({ added: [{ ...violation('alert:SiteDown'), severity: 'critical', since }] });
      expect((await ticket.moves()).join(' ')).toContain('acted notBetter reopened');
    }));
});

describe('a ticket without a repair', () => {
  const withPassingChecks = (mocks: AllActivities): Partial<AllActivities> => ({
    lookAtPicture: async (input) => ({ ...(await mocks.lookAtPicture(input)), broken: [] }),
  });

  it.each(['transient', 'monitoring-fault'] as const)('is not closed as %s while its alert fires', (conclusion) => {
    const think = async () =>
      buildReasonerResult({ kind: 'conclude', conclusion, why: 'all checks pass', evidence: [evidenceId(1)] }, false);
    return runTicket({ override: (mocks) => ({ ...withPassingChecks(mocks), think }) }, async (ticket) => {
      expect((await ticket.status()).phase).toBe('escalated');
      expect(await ticket.timeline()).toContainEqual(
        expect.objectContaining({ about: 'conclusion', missing: [expect.stringContaining(ALERT.message)] }),
      );
    });
  });

  it('is not closed as fixed by hand if an alert fires during the verification', () => {
    const think = async () => buildReasonerResult({ kind: 'escalate', why: 'no idea' }, false);
    const override = (mocks: AllActivities) => ({ ...withPassingChecks(mocks), think });
    return runTicket({ violations: [violation()], override }, async (ticket) => {
      await ticket.signal(MESSAGES.retry, { by: 'ana', text: 'fixed the config' });
      expect((await ticket.status()).phase).toBe('verifying');
      await ticket.report({ added: [ALERT], cleared: [violation()] });
      await ticket.advance(5 * MINUTE_MS);
      expect((await ticket.status()).phase).toBe('escalated');
      await ticket.report({ cleared: [ALERT] });
      await ticket.advance(MINUTE_MS);
      expect(await ticket.status()).toMatchObject({ phase: 'resolved', fixedBy: { by: 'ana' } });
    });
  });
});

describe('a repair on a ticket whose alert has an expression', () => {
  const MEASURED = { ...ALERT, alert: { labels: { alertname: 'CheckoutFails' } } };

  it.each<[string, (sample: number) => 'over' | 'firing' | 'unknown', Violation[], string]>([
    ['stops matching at once', () => 'over', [], 'resolved'],
    ['stops matching minutes later', (sample) => (sample > 10 ? 'over' : 'firing'), [], 'resolved'],
    ['keeps matching', () => 'firing', [], 'escalated'],
    ['flaps', (sample) => (sample % 2 ? 'over' : 'firing'), [], 'escalated'],
    ['has lost its series', () => 'unknown', [], 'escalated'],
    ['stops matching while another alert has none', () => 'over', [violation('alert:Other')], 'escalated'],
  ])('is decided without Alertmanager if the expression %s', (_, getState, others, phase) => {
    let count = 0;
    const sample: AllActivities['sample'] = async ({ alerts }) => ({
      ...goodSample(),
      at: new Date(++count * PROOF.sampleMs).toISOString(),
      alerts: alerts?.map(({ fingerprint }) => ({ fingerprint, state: getState(count) })),
    });
    return runTicket({ violations: [MEASURED, ...others], override: () => ({ sample }) }, async (ticket) => {
      await ticket.advance(14 * MINUTE_MS);
      expect(await ticket.status()).toMatchObject({ phase });
      expect(ticket.calls.acts).toBe(1);
    });
  });
});

describe('an escalated ticket whose alert has been resolved', () => {
  const alert = { ...ALERT, alert: { labels: { alertname: 'CheckoutFails' } } };
  const afterResolving = (state: 'firing' | 'over' | 'unknown', work: (ticket: Scenario) => Promise<void>) =>
    runTicket(
      {
        violations: [alert],
        override: () => ({
          think: async () => buildReasonerResult({ kind: 'escalate', why: 'no idea' }, false),
          sample: async ({ alerts = [] }) => ({
            ...goodSample(),
            alerts: alerts.map(({ fingerprint }) => ({ fingerprint, state })),
          }),
        }),
      },
      async (ticket) => {
        await ticket.advance(MINUTE_MS);
        await ticket.report({ cleared: [alert] });
        await ticket.advance(2 * STABILITY_MS);
        await work(ticket);
      },
    );

  it.each(['over', 'unknown'] as const)('closes if the state of its expression is `%s`', (state) =>
    afterResolving(state, async (ticket) => expect((await ticket.status()).phase).toBe('self-cleared')),
  );

  it('stays open while the expression matches again, and takes the alert when it arrives', () =>
    afterResolving('firing', async (ticket) => {
      await ticket.report({ added: [alert] });
      await ticket.advance(10 * STABILITY_MS);
      expect(await ticket.moves()).not.toContain('selfCleared');
    }));

  it('closes in the end if the alert is never sent, and says that the expression matches', () =>
    afterResolving('firing', async (ticket) => {
      await ticket.advance(10 * STABILITY_MS);
      expect(await ticket.timeline()).toContainEqual(
        expect.objectContaining({ to: 'self-cleared', because: expect.stringContaining('expression matches') }),
      );
    }));
});
