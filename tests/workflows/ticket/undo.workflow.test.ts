import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ApplicationFailure } from '@temporalio/common';
import type { Inverse, Step } from '../../../src/domain/approval/proposal.js';
import { ticketWorkflowId } from '../../../src/domain/ids.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { buildAuthority } from '../../src/policy/people.js';
import { withVirtualTemporal } from '../../support/temporal-virtual-time.js';
import { until } from '../../support/until.js';
import { createLampHarness, type LampHarness } from '../lamp-harness.js';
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
import {
  closeManually,
  listTransitions,
  queryStatus,
  queryTimeline,
  type TicketHandle,
  waitForApprovalRequest,
  waitForPhase,
  withTicket,
} from '../ticket-run.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const temporal = withVirtualTemporal();

/** Makes every repair cause a new violation without removing its cause, after which the mock model escalates. */
function withHarmfulRepairs(activities: AllActivities): AllActivities {
  const { think } = activities;
  const broken = [violation('store-up', 'tikv-3').fingerprint];
  return Object.assign(activities, {
    sample: async () => ({ ...goodSample(), healthy: 'no', causeGone: 'no', broken, reason: 'tikv-3 fell' }),
    think: async (input) =>
      input.digest.proposals.some(({ end }) => end === 'ran' || end === 'undone')
        ? buildReasonerResult({ kind: 'escalate', why: 'the cure did harm' }, true)
        : think(input),
  } satisfies Partial<AllActivities>);
}

const listUndoneSteps = async (ticket: TicketHandle) =>
  (await queryTimeline(ticket)).flatMap((e) => (e.type === 'undid' ? [`${e.step} ${e.command} -> ${e.outcome}`] : []));

describe('a repair that made things worse', () => {
  const back: Inverse = {
    kind: 'restore',
    describe: 'switch it off',
    call: { kind: 'shell', host: 'house', command: 'switch off tikv-2' },
  };
  let house: LampHarness;
  /** Runs between the repair and its verification. */
  let meanwhile = () => {};
  beforeEach(() => {
    house = createLampHarness();
    house.authority = buildAuthority([]);
    house.policy = { ...house.policy, environment: 'lab' };
    house.inverse = back;
    const { act } = house.activities;
    house.activities.act = async (input) => {
      const outcome = await act(input);
      if (outcome.outcome === 'ok') house.lamp.on = input.try !== 'undo';
      meanwhile();
      return outcome;
    };
    withHarmfulRepairs(house.activities);
  });
  afterEach(() => house.close());

  const approve = async (ticket: TicketHandle): Promise<void> => {
    const { proposal, basisHash } = await waitForApprovalRequest(ticket);
    const expiresAt = new Date(Date.now() + 20_000).toISOString();
    const decision = { proposal: proposal.id, answer: 'approve', by: 'ana', note: 'go', basisHash, expiresAt };
    await ticket.signal(MESSAGES.decide, decision);
  };

  it('is rolled back once by the rollback approved with it, even if the approval has since expired', () =>
    withTicket(temporal, { activities: house.activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      meanwhile = () => {
        house.aheadMs = 30_000;
      };
      await approve(ticket);
      const { brief } = await waitForPhase(ticket, 'escalated');
      expect(house.commands()).toEqual(['on tikv-2', 'off tikv-2']);
      expect(listTransitions(await queryTimeline(ticket))).toEqual(expect.arrayContaining(['worse', 'undone']));
      expect(await listUndoneSteps(ticket)).toEqual(['1 house$ switch off tikv-2 -> ok (exit 0)']);
      expect(brief).toContain('undone, health checks that started failing after the repair: tikv:store-up:tikv-3');
      await closeManually(ticket);
    }));

  it('records the proposal of a step that needs no rollback, so that the audit export can name its approver', () => {
    house.inverse = { kind: 'none', why: 'the step takes nothing out of service' };
    return withTicket(
      temporal,
      { activities: house.activities, input: ticketInput(FAST_VERIFICATION) },
      async (ticket) => {
        await approve(ticket);
        await waitForPhase(ticket, 'escalated');
        const rollbacks = (await queryTimeline(ticket)).filter(({ type }) => type === 'undid');
        expect(rollbacks).toMatchObject([{ proposal: 1, step: 1 }]);
        await closeManually(ticket);
      },
    );
  });

  it('is escalated with the exact remaining steps if policy now forbids the rollback', () =>
    withTicket(temporal, { activities: house.activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      meanwhile = () => {
        house.authority = { ...house.authority, autonomy: { tikv: 'observe' } };
      };
      await approve(ticket);
      const { brief } = await waitForPhase(ticket, 'escalated');
      expect(house.commands()).toEqual(['on tikv-2']);
      expect(brief).toContain('roll back manually: house$ switch off tikv-2');
      expect(brief).toContain('observe-only');
      await closeManually(ticket);
    }));
});

describe('a multi-step plan that made things worse', () => {
  const none: Inverse = { kind: 'none', why: 'it takes nothing away' };
  const final: Inverse = { kind: 'irreversible', why: 'nobody knows what it was' };
  const restore = (n: number): Inverse => ({ kind: 'restore', describe: `put ${n} back`, call: command(`back ${n}`) });
  const command = (messageText: string) => ({ kind: 'shell', host: 'lab', command: messageText }) as const;

  /**
   * Builds activities for a plan that has one step for each rollback in `inverses`. `ran` collects the commands in
   * order.
   */
  function createPlanActivities(inverses: readonly Inverse[], ran: string[] = []): AllActivities {
    const activities = withHarmfulRepairs(createMockActivities(createActivityCalls()));
    const { judge, act } = activities;
    const steps = inverses.map(
      (inverse, i): Step => ({
        describe: `step ${i + 1}`,
        action: 'start-store',
        target: 'tikv-2',
        timeoutMs: 1_000,
        call: command(`do ${i + 1}`),
        inverse,
      }),
    );
    activities.judge = async (input) => {
      const evaluation = await judge(input);
      return { ...evaluation, proposal: { ...evaluation.proposal, steps } };
    };
    activities.act = async (input) => {
      ran.push(`${input.step}.${input.try} ${input.plan.call.kind === 'shell' ? input.plan.call.command : ''}`);
      return act(input);
    };
    return activities;
  }

  const runToEnd = (activities: AllActivities) =>
    withTicket(temporal, { activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      const { brief } = await waitForPhase(ticket, 'escalated');
      const events = await queryTimeline(ticket);
      await closeManually(ticket);
      return { brief, moves: listTransitions(events) };
    });

  it('is rolled back in reverse order, skipping steps that need no rollback', async () => {
    const ran: string[] = [];
    const { moves: why } = await runToEnd(createPlanActivities([restore(1), none, restore(3)], ran));
    expect(ran).toEqual(['1.1 do 1', '2.1 do 2', '3.1 do 3', '3.undo back 3', '1.undo back 1']);
    expect(why).toContain('undone');
  });

  describe('whose last three steps run together', () => {
    const lose = () => Promise.reject(ApplicationFailure.nonRetryable('the worker was lost'));
    const answer = (outcome: string) => async () => ({
      outcome,
      exit: 1,
      journal: 'j',
      reason: outcome,
      tail: '',
      changes: [],
    });
    const UNDONE = '4.undo 3.undo 2.undo 1.undo';

    it.each([
      ['succeed', answer('ok'), {}, `1.1 2.1+2 ${UNDONE}`, 'undone'],
      ['are refused together', answer('refused'), {}, `1.1 2.1+2 2.1 3.1+1 3.1 4.1 ${UNDONE}`, 'undone'],
      ['fail, and the host takes them back', answer('failed'), { done: 'no' }, '1.1 2.1+2 1.undo', 'undone'],
      ['outlive their worker', lose, { done: 'yes' }, `1.1 2.1+2 ${UNDONE}`, 'undone'],
      [
        'are killed half-way',
        answer('failed'),
        { done: 'unknown' },
        '1.1 2.1+2',
        'lab$ back 4; lab$ back 3; lab$ back 2; lab$ back 1',
      ],
    ])('accounts for each if they %s', async (...[, runTogether, settled, expected, told]) => {
      const ran: string[] = [];
      const activities = createPlanActivities([1, 2, 3, 4].map(restore));
      const { judge, act, settle } = activities;
      activities.judge = async (input) => {
        const evaluation = await judge(input);
        const alone = { commands: [], ruling: evaluation.ruling };
        const joined = { ...alone, joinsPrevious: true };
        return { ...evaluation, steps: [alone, alone, joined, joined] };
      };
      activities.act = (input) => {
        ran.push(`${input.step}.${input.try}${input.followers ? `+${input.followers.length}` : ''}`);
        return input.followers ? runTogether() : act(input);
      };
      activities.settle = async (input) => ({
        ...(await settle(input)),
        ...(input.followers && { entry: 'finished', ...settled }),
      });
      const { brief } = await runToEnd(activities);
      expect(ran.join(' ')).toBe(expected);
      expect(brief).toContain(told);
    });
  });

  it('is rolled back as far as the first irreversible step, and the rest is escalated', async () => {
    const ran: string[] = [];
    const { brief, moves: why } = await runToEnd(createPlanActivities([restore(1), final, restore(3)], ran));
    expect(ran.slice(3)).toEqual(['3.undo back 3']);
    expect(why).not.toContain('undone');
    expect(brief).toContain('step 2: nobody knows what it was');
    expect(brief).toContain('roll back manually: step 2 (irreversible); lab$ back 1');
    expect(brief).toContain('#1 start the store tikv-2 (process-dead/tikv-2): ran');
  });

  it.each(['yes', 'no'] as const)(
    'recommends a retry only if an interrupted step caused the rollback (took effect: %s)',
    async (done) => {
      const ran: string[] = [];
      const activities = createPlanActivities([restore(1), none], ran);
      const { act } = activities;
      activities.act = async (input) => {
        if (input.step === 2) throw ApplicationFailure.nonRetryable('the worker was lost');
        return act(input);
      };
      activities.settle = async ({ step }) => ({
        journal: 'j',
        entry: 'finished',
        exit: null,
        reason: 'checked',
        done: step === 2 ? done : 'no',
      });
      const { brief } = await runToEnd(activities);
      expect(ran).toEqual(['1.1 do 1', '1.undo back 1']);
      expect(/Step 2 of plan #1 was interrupted.*medic retry/.test(brief ?? '')).toBe(done === 'no');
    },
  );

  it('is rolled back before a retry if it stopped part of the way', async () => {
    const ran: string[] = [];
    const activities = createPlanActivities([restore(1), restore(2)], ran);
    const { act, judge } = activities;
    activities.act = async (input) =>
      input.step === 2 ? { outcome: 'refused', journal: 'j', reason: 'changed', changes: ['a fact'] } : act(input);
    activities.judge = async (input) => ({
      ...(await judge(input)),
      ...(ran.length > 0 && { ruling: { kind: 'needs-approval', reason: 'the facts changed' } }),
    });
    await withVirtualTicket({ activities }, async (ticket) => {
      expect((await ticket.status()).phase).toBe('awaiting-approval');
      await ticket.signal(MESSAGES.retry, { by: 'ana' });
      expect(ran).toEqual(['1.1 do 1', '1.undo back 1']);
      expect(listTransitions(await ticket.timeline()).join(' ')).toContain('interrupted undone retried');
    });
  });

  it('is verified and rolled back before a retry that arrived while it ran, even if the retry is repeated', async () => {
    const ran: string[] = [];
    const activities = createPlanActivities([restore(1)], ran);
    const sendRetryFirst = (activity) => async (input) => {
      if (ran.length < 2) await temporal.client.workflow.getHandle(workflowId).signal(MESSAGES.retry, { by: 'ana' });
      return activity(input);
    };
    Object.assign(activities, { act: sendRetryFirst(activities.act), sample: sendRetryFirst(activities.sample) });
    const input = ticketInput(FAST_VERIFICATION);
    const workflowId = ticketWorkflowId(input.filing.id);
    await withTicket(temporal, { activities, input }, async (ticket) => {
      await until('the retry', async () => (await queryStatus(ticket)).retries);
      expect(listTransitions(await queryTimeline(ticket)).join(' ')).toContain('worse undone retried');
      await ticket.terminate();
    });
  });

  it('needs no rollback if it has already been reverted', async () => {
    const ran: string[] = [];
    const activities = createPlanActivities([restore(1)], ran);
    activities.settle = async () => ({ journal: 'j', entry: 'none', exit: null, done: 'yes', reason: 'it is off' });
    expect((await runToEnd(activities)).moves).toContain('undone');
    expect(ran).toEqual(['1.1 do 1']);
  });

  it.each(['yes', 'no'] as const)(
    'checks the effect when a worker is lost during a rollback step (reverted: %s)',
    async (done) => {
      const ran: string[] = [];
      const activities = createPlanActivities([restore(1)], ran);
      const { act } = activities;
      activities.act = async (input) => {
        const outcome = await act(input);
        if (input.try === 'undo') throw ApplicationFailure.nonRetryable('the worker was lost');
        return outcome;
      };
      activities.settle = async () => ({
        journal: 'j',
        entry: 'finished',
        exit: 0,
        reason: `gone: ${done}`,
        done: ran.length > 1 ? done : 'no',
      });
      const { brief, moves: why } = await runToEnd(activities);
      expect(ran).toEqual(['1.1 do 1', '1.undo back 1']);
      expect(why.includes('undone')).toBe(done === 'yes');
      if (done === 'no') expect(brief).toContain('roll back manually: lab$ back 1');
    },
  );

  it('stops rolling back after the running step when an operator takes over, and reports what remains', async () => {
    const ran: string[] = [];
    const activities = createPlanActivities([restore(1), restore(2)], ran);
    const { act } = activities;
    let goOn = () => {};
    const held = new Promise<void>((resolve) => {
      goOn = resolve;
    });
    activities.act = async (input) => {
      const outcome = await act(input);
      if (input.try === 'undo') await held;
      return outcome;
    };
    await withTicket(temporal, { activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      await until('the undo', async () => ran.length > 2 || undefined);
      await ticket.signal(MESSAGES.take, { by: 'ana', reason: 'mine' });
      goOn();
      const { brief } = await waitForPhase(ticket, 'escalated');
      expect(brief).toContain('taken over by ana: mine; steps run so far: step 1');
      expect(ran.slice(2)).toEqual(['2.undo back 2']);
      await closeManually(ticket);
    });
  });

  it('is not rolled back by a plain abort, which lists what remains in effect', async () => {
    const { ran, end } = await abortDuringVerification([restore(1), restore(2)], {});
    expect(ran).toEqual(['1.1 do 1', '2.1 do 2']);
    expect(end).toEqual(['aborted', 'enough; some steps are still in effect; to roll back: lab$ back 2; lab$ back 1']);
  });

  it('is rolled back before the ticket closes when the abort requests it', async () => {
    const { ran, end } = await abortDuringVerification([restore(1), restore(2)], { undo: true });
    expect(ran.slice(2)).toEqual(['2.undo back 2', '1.undo back 1']);
    expect(end).toEqual(['aborted', 'enough']);
  });

  it('is escalated when an abort requests a rollback that cannot be completed', async () => {
    const { ran, end } = await abortDuringVerification([final, restore(2)], { undo: true });
    expect(ran.slice(2)).toEqual(['2.undo back 2']);
    expect(end).toEqual(['closed-by-person', 'by hand']);
  });

  /**
   * Aborts a ticket while its repair is being verified, and closes the ticket manually if it then escalates. Returns
   * the commands that ran (`ran`), and the ticket's final phase and closing note (`end`).
   */
  async function abortDuringVerification(inverses: readonly Inverse[], abortOptions: { readonly undo?: boolean }) {
    const ran: string[] = [];
    const activities = createPlanActivities(inverses, ran);
    const end = await withTicket(temporal, { activities }, async (ticket) => {
      await waitForPhase(ticket, 'verifying');
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'enough', ...abortOptions });
      const now = await until('its end', async () => {
        const { phase, brief } = await queryStatus(ticket);
        return phase === 'aborted' || phase === 'escalated' ? { phase, brief } : undefined;
      });
      if (now.phase === 'escalated') {
        expect(now.brief).toContain('abort by ana: enough; step 1: nobody knows what it was; roll back manually');
        await closeManually(ticket);
      }
      await ticket.result();
      return (await queryTimeline(ticket)).flatMap((e) => (e.type === 'closed' ? [e.phase, e.note] : []));
    });
    return { ran, end };
  }
});
