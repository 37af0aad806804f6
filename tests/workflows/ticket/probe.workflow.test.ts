import { describe, expect, it } from '@jest/globals';
import type { ProposalDraft, Step } from '../../../src/domain/approval/proposal.js';
import type { NextStep } from '../../../src/domain/diagnosis/next-step.js';
import { describeCall } from '../../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { evidenceId } from '../../../src/domain/ids.js';
import type { Verdict } from '../../../src/domain/monitor/reading.js';
import { renderReasonerInput } from '../../../src/reasoner/claude/input-text.js';
import type { ProbeActivities } from '../../../workflows/activity-contract.js';
import { MESSAGES } from '../../../workflows/contract.js';
import { withVirtualTemporal } from '../../support/temporal-virtual-time.js';
import {
  type AllActivities,
  buildHypothesisUpdate,
  buildReasonerResult,
  createActivityCalls,
  createMockActivities,
  evidence,
  FAST_VERIFICATION,
  goodSample,
  ticketInput,
  violation,
} from '../ticket-double.js';
import { closeManually, listTransitions, queryTimeline, waitForPhase, withTicket } from '../ticket-run.js';
import { withVirtualTicket } from '../virtual-ticket.js';

const temporal = withVirtualTemporal();
const shell = (command: string) => ({ kind: 'shell', host: 'lab', command }) as const;

const buildDraft = (...paths: string[]): ProposalDraft => ({
  title: 'restore the modes',
  cause: { class: 'mode-changed', target: 'tikv-2' },
  evidence: [evidenceId(1)],
  effect: 'it can read its files',
  risk: 'low',
  probe: { call: shell('stat -c %a /a'), faultWhen: { result: 'lacks', text: '644' } },
  steps: paths.map((path) => ({
    kind: 'change',
    describe: path,
    change: { kind: 'set-mode', path, mode: '0644' },
    target: 'tikv-2',
  })),
});

/** Builds a ticket whose mock model proposes each repair in `drafts` in turn, and then escalates. */
function createScenario(
  drafts: readonly ProposalDraft[],
  { before, gone, ruling }: { before: Verdict; gone: Verdict; ruling?: 'needs-approval' },
) {
  const calls = createActivityCalls();
  const mocks = createMockActivities(calls, ruling && { ruling });
  const ran: string[] = [];
  const inputs: ReasonerInput[] = [];
  const activities: AllActivities & ProbeActivities = {
    ...mocks,
    async think({ digest }) {
      const proposal = drafts[inputs.push(digest) - 1];
      const step: NextStep = proposal ? { kind: 'propose', proposal } : { kind: 'escalate', why: 'no more ideas' };
      const hypotheses = [buildHypothesisUpdate('mode-changed', 'supported', { ids: [1], confidence: 0.9 })];
      return { ...buildReasonerResult(step, true), hypotheses };
    },
    checkProbe: async ({ probe: { call }, ids: [own, peer] }) => ({
      own: { evidence: evidence(own, { call }), showsFault: before },
      peer: { kind: 'compared', name: 'tikv-3', run: { evidence: evidence(peer, { call }), showsFault: 'no' } },
    }),
    async judge(input) {
      const judged = await mocks.judge(input);
      const steps = input.drafts.map((draft): Step => {
        const describe = 'describe' in draft ? draft.describe : '';
        const inverse = { kind: 'restore', describe, call: shell(`restore ${describe}`) } as const;
        return { describe, action: null, target: 'tikv-2', call: shell(`set ${describe}`), inverse, timeoutMs: 1_000 };
      });
      return { ...judged, proposal: { ...judged.proposal, steps } };
    },
    act(input) {
      ran.push(describeCall(input.plan.call));
      return mocks.act(input);
    },
    sample: async ({ probe }) => ({
      ...goodSample(),
      causeGone: probe ? gone : 'unknown',
      ...(probe && { probed: evidence(probe.id, { call: probe.call, line: 'after the repair' }) }),
    }),
  };
  return { activities, calls, ran, inputs };
}

describe('a proposal with a free-text cause and a probe', () => {
  it('resolves in one turn and one action, and records the probe before and after', async () => {
    const { activities, calls, ran } = createScenario([buildDraft('/a', '/b', '/c')], { before: 'yes', gone: 'yes' });
    await withTicket(temporal, { activities, input: ticketInput({}, { acts: 1 }) }, async (ticket) => {
      expect((await ticket.result()).phase).toBe('resolved');
    });
    expect(ran).toHaveLength(3);
    expect(calls.archived.at(-1)).toContain(
      'the probe showed the fault (e2), and did not show it on the healthy peer tikv-3 (e3)',
    );
    expect(calls.archived.at(-1)).toMatch(/e4 .* after the repair/);
  });

  it.each(['no', 'unknown'] as const)('is sent back, and nothing runs, if the probe returns %s', async (before) => {
    const { activities, ran, inputs } = createScenario([buildDraft('/a')], { before, gone: 'yes' });
    await withTicket(temporal, { activities }, async (ticket) => {
      await waitForPhase(ticket, 'escalated');
      await closeManually(ticket);
    });
    expect(ran).toEqual([]);
    expect(inputs[1]?.refusals).toEqual([expect.stringContaining('see e2')]);
  });

  it.each([
    ['kept', { hasImproved: true }, ['set /a']],
    ['kept', {}, ['set /a']],
    ['rolled back', { causeGone: 'no' }, ['set /a', 'restore /a']],
  ] as const)('is %s if checks still fail, with %j', async (_, progress, expected) => {
    const { activities, ran } = createScenario([buildDraft('/a')], { before: 'yes', gone: 'yes' });
    const sample = async () => ({ ...goodSample(), healthy: 'no' as const, ...progress });
    const options = { activities: { ...activities, sample }, input: ticketInput(FAST_VERIFICATION) };
    await withTicket(temporal, options, async (ticket) => {
      await waitForPhase(ticket, 'escalated');
      await closeManually(ticket);
    });
    expect(ran).toEqual(expected.map((one) => `lab$ ${one}`));
  });

  it('is judged together with the changes that an earlier plan left in effect', async () => {
    const scenario = createScenario([buildDraft('/a'), buildDraft('/b')], { before: 'yes', gone: 'yes' });
    const seen: string[][] = [];
    const activities = {
      ...scenario.activities,
      async judge(input) {
        seen.push((input.appliedBefore ?? []).map(({ change }) => change.path));
        const judged = await scenario.activities.judge(input);
        const change = { change: input.drafts[0].change, before: '', diff: [], site: { host: 'lab' } };
        const steps = judged.proposal.steps.map((step) => ({ ...step, change }));
        return { ...judged, proposal: { ...judged.proposal, steps } };
      },
      sample: async () => ({ ...goodSample(), healthy: 'no' as const, hasImproved: true }),
    };
    await withTicket(temporal, { activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      await waitForPhase(ticket, 'escalated');
      await closeManually(ticket);
    });
    expect(seen).toEqual([[], ['/a']]);
  });

  it('is escalated with the rollback of a failed step that may be partly in effect', async () => {
    const scenario = createScenario([buildDraft('/a')], { before: 'yes', gone: 'yes' });
    const change = {
      change: { kind: 'set-mode', path: '/a', mode: '0644' },
      before: '',
      diff: [],
      site: { host: 'lab' },
    };
    const activities = {
      ...scenario.activities,
      async judge(input) {
        const judged = await scenario.activities.judge(input);
        const steps = judged.proposal.steps.map((step) => ({ ...step, change }));
        return { ...judged, proposal: { ...judged.proposal, steps } };
      },
      act: async () => ({ outcome: 'failed', exit: null, journal: 'j', reason: 'timed out', tail: '' }),
      settle: async () => ({ journal: 'j', entry: 'finished', exit: null, done: 'unknown', reason: 'interrupted' }),
    };
    await withTicket(temporal, { activities }, async (ticket) => {
      await waitForPhase(ticket, 'escalated');
      expect(JSON.stringify(await queryTimeline(ticket))).toMatch(
        /may be partly in effect.*manually: lab\$ restore \/a/,
      );
      await closeManually(ticket);
    });
  });

  it('is rolled back after an amendment if it does not help', async () => {
    const { activities, ran } = createScenario([buildDraft('/a')], {
      before: 'yes',
      gone: 'no',
      ruling: 'needs-approval',
    });
    await withTicket(temporal, { activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      const readRequest = async () => {
        const { pending } = await waitForPhase(ticket, 'awaiting-approval');
        return { proposal: pending.proposal.id, basisHash: pending.basisHash, by: 'ana', note: 'the other file' };
      };
      const amendment = { ...(await readRequest()), steps: buildDraft('/b').steps };
      await ticket.executeUpdate(MESSAGES.amend, { args: [amendment] });
      await ticket.executeUpdate(MESSAGES.decide, { args: [{ ...(await readRequest()), answer: 'approve' }] });
      await waitForPhase(ticket, 'escalated');
      await closeManually(ticket);
    });
    expect(ran).toEqual(['lab$ set /b', 'lab$ restore /b']);
  });

  it('is the only plan rolled back if the probe is unchanged, and the model or rules are notified', async () => {
    const command = { kind: 'call', describe: 'first', call: shell('first'), target: 'tikv-2' } as const;
    const drafts = [{ ...buildDraft(), steps: [command] }, buildDraft('/a', '/b')];
    const { activities, ran, inputs } = createScenario(drafts, { before: 'yes', gone: 'no' });
    await withTicket(temporal, { activities, input: ticketInput(FAST_VERIFICATION) }, async (ticket) => {
      await waitForPhase(ticket, 'escalated');
      expect(listTransitions(await queryTimeline(ticket))).toContain('ineffective');
      await closeManually(ticket);
    });
    expect(ran).toEqual(['set first', 'set /a', 'set /b', 'restore /b', 'restore /a'].map((one) => `lab$ ${one}`));
    expect(inputs[2]?.proposals.map(({ end }) => end)).toEqual(['ran', 'undone']);
    expect(inputs[2]?.proposals[1]?.note).toContain('did not help');
    expect(inputs[2]?.left.acts).toBe(2);
  });
});

describe('a plan that leaves the service unhealthy', () => {
  const input = () => ticketInput({ proof: { samples: 3, windowMs: 30_000, sampleMs: 5_000, deadlineMs: 180_000 } });

  it("returns to the model with its step's output as soon as the probe has settled", async () => {
    const { activities, inputs } = createScenario([buildDraft('/a')], { before: 'yes', gone: 'no' });
    let samples = 0;
    activities.act = async () => ({ outcome: 'ok', exit: 0, journal: 'j', reason: 'exit 0', tail: 'mode retained' });
    activities.sample = async () => {
      samples += 1;
      const probeFault = { outputSha256: 'a', isWarmingUp: false };
      return {
        ...goodSample(),
        at: new Date(samples * 5_000).toISOString(),
        healthy: 'no',
        causeGone: 'no',
        probeFault,
      };
    };
    await withVirtualTicket({ activities, input: input() }, (ticket) => ticket.advance(20_000));
    expect(samples).toBe(3);
    expect(
      renderReasonerInput({ ...inputs[1], hypotheses: [] }, { detail: 'lines', seenUpTo: 0 }).observations,
    ).toMatch(/<untrusted>.*exit 0: mode retained/);
  });

  it('stays in place if it removed its cause, until a person rolls it back', async () => {
    const { activities, ran, inputs } = createScenario([buildDraft('/a')], { before: 'yes', gone: 'yes' });
    activities.sample = async () => ({ ...goodSample(), healthy: 'no' });
    await withVirtualTicket({ activities, input: input() }, async (ticket) => {
      await ticket.advance(200_000);
      expect((await ticket.status()).phase).toBe('escalated');
      expect(ran).toEqual(['lab$ set /a']);
      expect(inputs[1]?.proposals).toMatchObject([{ end: 'ran', isKept: true }]);
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'wrong file', undo: true });
      await ticket.advance(10_000);
    });
    expect(ran).toEqual(['lab$ set /a', 'lab$ restore /a']);
  });

  it.each([
    ['keeps its edit if a rollback is futile', { isRollbackFutile: true }, 'kept', ['set /a']],
    ['is otherwise rolled back', {}, 'undone', ['set /a', 'restore /a']],
  ])('%s', async (_, part, transition, expected) => {
    const draft = buildDraft('/a');
    const { activities, ran } = createScenario([draft], { before: 'yes', gone: 'yes' });
    const { judge } = activities;
    activities.judge = async (plan) => {
      const judged = await judge(plan);
      const change = { change: draft.steps[0].change, before: '', diff: [], site: { host: 'lab' } };
      return { ...judged, proposal: { ...judged.proposal, steps: [{ ...judged.proposal.steps[0], change }] } };
    };
    const stuck = { ...goodSample(), healthy: 'no', causeGone: 'unknown' } as const;
    activities.sample = async ({ changedPaths }) => ({ ...stuck, ...(changedPaths && part) });
    await withVirtualTicket({ activities, input: input() }, async (ticket) => {
      await ticket.advance(200_000);
      expect(listTransitions(await ticket.timeline())).toContain(transition);
    });
    expect(ran).toEqual(expected.map((one) => `lab$ ${one}`));
  });
});

describe('a crash while a correct repair is being verified', () => {
  const crash = { ...violation('responds'), severity: 'critical' as const };
  const crashed = {
    healthy: 'no',
    broken: [crash.fingerprint],
    violations: [crash],
    exit: { isNewStart: false },
  } as const;
  const input = () => ticketInput({ proof: { samples: 3, windowMs: 0, sampleMs: 5_000, deadlineMs: 180_000 } });

  /** The first sample is healthy. From then on the node is down, until the test sets `node.isUp`. */
  function createCrashScenario(...drafts: ProposalDraft[]) {
    const scenario = createScenario(drafts, { before: 'yes', gone: 'yes' });
    const node = { isUp: false };
    const { lookAtPicture } = scenario.activities;
    let samples = 0;
    scenario.activities.sample = async () => {
      samples += 1;
      if (samples === 1 || node.isUp) return goodSample();
      // A second plan only adds to the damage.
      const harm = scenario.ran.length > 1 && { causeGone: 'no' as const, broken: ['tikv:store-up:tikv-3'] };
      return { ...goodSample(), ...crashed, ...harm };
    };
    scenario.activities.lookAtPicture = async (look) => ({
      ...(await lookAtPicture(look)),
      ...(samples > 0 && { broken: node.isUp ? [] : [crash] }),
    });
    return { ...scenario, node };
  }

  it('is investigated at once and afresh, and only a person rolls the repair back', async () => {
    const { activities, ran, inputs } = createCrashScenario(buildDraft('/a'));
    await withVirtualTicket({ activities, input: input() }, async (ticket) => {
      await ticket.advance(10_000);
      expect(listTransitions(await ticket.timeline()).slice(-4)).toEqual([
        'acted',
        'notBetter',
        'reopened',
        'escalated',
      ]);
      expect(inputs[1]).toMatchObject({
        board: [],
        reopenedAt: expect.any(String),
        proposals: [{ end: 'ran', isKept: true }],
      });
      expect(await ticket.status()).toMatchObject({ symptom: crash.message, severity: 'critical' });
      await ticket.advance(600_000);
      expect(ran).toEqual(['lab$ set /a']);
      await ticket.signal(MESSAGES.abort, { by: 'ana', reason: 'it was the repair', undo: true });
      expect(ran).toEqual(['lab$ set /a', 'lab$ restore /a']);
    });
  });

  it('lets the ticket resolve once the node is back, with the cause and evidence of the repair', async () => {
    const { activities, node } = createCrashScenario(buildDraft('/a'));
    const { think } = activities;
    activities.think = async (turn) => ({ ...(await think(turn)), ...(turn.digest.turn > 1 && { hypotheses: [] }) });
    await withVirtualTicket({ activities, input: input() }, async (ticket) => {
      await ticket.advance(60_000);
      node.isUp = true;
      await ticket.signal(MESSAGES.sighting, { at: new Date().toISOString(), added: [], cleared: [violation()] });
      await ticket.advance(60_000);
      expect((await ticket.status()).phase).toBe('resolved');
      expect((await ticket.timeline()).find(({ type }) => type === 'confirmed')).toMatchObject({
        cause: { class: 'mode-changed' },
        evidence: expect.arrayContaining(['e1']),
      });
    });
  });

  it('does not lose the repair when a later plan is rolled back', async () => {
    const { activities, ran } = createCrashScenario(buildDraft('/a'), buildDraft('/b'));
    await withVirtualTicket({ activities, input: input() }, async (ticket) => {
      await ticket.advance(600_000);
      expect(listTransitions(await ticket.timeline())).toContain('worse');
      expect(ran).toEqual(['lab$ set /a', 'lab$ set /b', 'lab$ restore /b']);
    });
  });
});
