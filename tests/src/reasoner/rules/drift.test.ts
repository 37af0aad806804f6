import { describe, expect, it } from '@jest/globals';
import type { Hypothesis } from '../../../../src/domain/diagnosis/hypothesis.js';
import {
  buildDiffCall,
  CONFIG_CHECK,
  type Comparison,
  describeWholeHost,
  NOTES,
} from '../../../../src/domain/drift/comparison.js';
import { type EvidenceId, instant } from '../../../../src/domain/ids.js';
import { DIFFERENCE_CONFIDENCE } from '../../../../src/drift/rules/candidates.js';
import { getLatestEvidence } from '../../../../src/reasoner/rules/facts.js';
import { createRulesReasoner } from '../../../../src/reasoner/rules.js';
import { definePlugin } from '../../../support/diagnosis.js';
import { firstAttempt } from '../../../support/first-attempt.js';
import { added, CONFIG, comparisonWith, edited, fatal, minutesAgo } from '../../drift/comparisons.js';
import { RUNNING } from '../../drift/diagnose.js';
import {
  buildCandidate,
  buildInput,
  buildQueryEvidence,
  type Lamps,
  REPAIR_PLAN,
  STATE_EVIDENCE_ID,
  supported,
} from './lamps.js';

describe('a process that exits without a message', () => {
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }],
    }),
  );

  /**
   * Returns the step that the rule engine chooses after running the `diff` tool `count` times on the test node lamp-1.
   * Each result shows that `lines` were added to the configuration file, and reports `exit` as a fatal error.
   */
  async function decide(count: number, lines: string[], exit = 'exited with status 1, result exit-code', rest = {}) {
    const comparison = comparisonWith({
      node: 'lamp-1',
      errors: [fatal(exit)],
      ...rest,
      differences: [edited(CONFIG, [], lines)],
    });
    const evidence = Array.from({ length: count }, (_, at) =>
      buildQueryEvidence(at + 2, buildDiffCall('lamp-1'), { exit: 200 }),
    );
    const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? { lit: 'some' } : comparison);
    return (await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() })).nextStep;
  }

  it('is allowed to exit again before the rules decide, in case it logs an error', async () => {
    expect(await decide(1, ['fast = true'])).toMatchObject({ kind: 'wait' });
  });

  it('has the edit reverted after three silent exits, if there is only one edit', async () => {
    expect(await decide(3, ['fast = true'])).toMatchObject({ proposal: { cause: { class: 'file-changed' } } });
  });

  it('is escalated with a list of the edits if there are several', async () => {
    expect(await decide(3, ['fast = true', 'keep = 14'])).toMatchObject({
      kind: 'escalate',
      why: expect.stringMatching(/^several-changes.*fast = true.*keep = 14/),
    });
  });

  it('has nothing reverted until systemd has tried to start it again', async () => {
    const decideWith = (rest) => decide(1, ['pool-size = 0'], 'bad pool-size', rest);
    expect(await decideWith({ startup: 'pending' })).toMatchObject({ kind: 'wait' });
    expect(await decideWith({})).toMatchObject({ kind: 'propose' });
  });

  it('has the edit reverted before that restart, if the configuration check rejects it', async () => {
    const errors = [
      { source: 'exit status', text: 'killed by signal SIGKILL, result signal', isFatal: true },
      { source: CONFIG_CHECK, text: 'invalid pool-size', isFatal: true },
    ];
    expect(await decide(1, ['pool-size = 0'], '', { startup: 'pending', errors })).toMatchObject({ kind: 'propose' });
  });

  it.each([
    ['ran out of time', { needsMoreTime: true }, 3, 'look'],
    ['broke off', { notChecked: [{ what: describeWholeHost('host-1'), why: 'timed out' }] }, 2, 'look'],
    ['keeps breaking off', { notChecked: [{ what: describeWholeHost('host-1'), why: 'timed out' }] }, 3, 'escalate'],
    ['missed the notes', { notChecked: [{ what: NOTES, why: 'timed out' }] }, 1, 'escalate'],
  ])('has nothing reverted if its comparison %s', async (_, rest, count, kind) => {
    expect(await decide(count, ['pool-size = 0'], 'bad pool-size', rest)).toMatchObject({ kind });
  });

  it('is compared again if it was read between two crashes, but not for ever', async () => {
    const betweenCrashes = { isCrashLooping: true, errors: [] };
    expect(await decide(1, ['fast = true'], '', betweenCrashes)).toMatchObject({ kind: 'wait' });
    expect(await decide(3, ['fast = true'], '', betweenCrashes)).toMatchObject({ kind: 'escalate' });
  });

  it('has no edit reverted if it was killed', async () => {
    expect(await decide(3, ['fast = true'], 'killed by signal SIGKILL')).toMatchObject({ kind: 'escalate' });
  });
});

it.each([
  ['after a quick read', 60, [1], false],
  ['while a slow host answered', 60, [50], true],
  ['after two slow reads that ran side by side', 90, [50, 50], false],
  ['however slow the host', 200, [199], false],
])('keeps or drops a result that aged %s', (_, ageSeconds, readSeconds, isKept) => {
  const read = (id: number, seconds: number) =>
    buildQueryEvidence(id, buildDiffCall(`lamp-${id}`), { at: instant(0), durationMs: seconds * 1000 });
  const evidence = [read(2, 0), ...readSeconds.map((seconds, at) => read(at + 3, seconds))];
  const input = buildInput({ evidence, at: instant(ageSeconds * 1000) });
  expect(getLatestEvidence(input, buildDiffCall('lamp-2')) !== null).toBe(isKept);
});

it('keeps the cause and repeats all queries together when only the comparison has expired', async () => {
  const other = buildCandidate('blocked', { ...supported, status: 'open', confidence: 0.45 });
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [other] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }],
    }),
  );
  const evidence = [
    buildQueryEvidence(2, buildDiffCall('lamp-1'), { at: instant(0), exit: 200 }),
    ...other.queries.map((call, at) => buildQueryEvidence(at + 3, call, { at: instant(20_000) })),
  ];
  const found = {
    cause: { class: 'network-changed', target: 'lamp-1' },
    status: 'supported',
    confidence: [{ value: DIFFERENCE_CONFIDENCE }],
  } as unknown as Hypothesis;
  const input = buildInput({ evidence, hypotheses: [found], at: instant(40_000) });
  const { nextStep, hypotheses } = await engine.reason(input, { body: async () => '{}', attempt: firstAttempt() });
  expect(nextStep).toMatchObject({ calls: evidence.map(({ call }) => call) });
  expect(hypotheses.map(({ cause }) => cause)).toEqual([other.cause]);
});

describe("a running node whose traffic is blocked by another node's host", () => {
  // `blocked` is diagnosed with high confidence, but has no repair. It is the result of a change on lamp-2's host.
  const blocked = buildCandidate('blocked', { ...supported, confidence: 0.97 });
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [{ ...blocked, queries: [] }] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-2' }, { name: 'lamp-1' }],
    }),
  );

  /** Returns the next step and the likeliest cause, given the changes that the `diff` tool found on each node. */
  async function decide(compared: Record<string, unknown[]>) {
    const nodes = Object.keys(compared);
    const evidence = nodes.map((node, at) => buildQueryEvidence(at + 2, buildDiffCall(node), { exit: 200 }));
    const body = async (id: EvidenceId) => {
      const node = nodes[evidence.findIndex((one) => one.id === id)];
      const comparison = comparisonWith({ node, process: 'running', differences: compared[node] });
      if (node === 'lamp-1') comparison.dependencies.addresses = ['10.0.1.5:7000'];
      return JSON.stringify(comparison);
    };
    const { nextStep, hypotheses } = await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() });
    return { ...nextStep, leading: hypotheses.toSorted((a, b) => b.confidence - a.confidence)[0]?.cause.class };
  }

  it('makes the rules compare the other nodes before they escalate', async () => {
    expect(await decide({ 'lamp-1': [] })).toMatchObject({ calls: ['lamp-1', 'lamp-2'].map(buildDiffCall) });
  });

  it('is repaired on that host', async () => {
    expect(await decide({ 'lamp-1': [], 'lamp-2': [added('route', 'prohibit 10.0.1.5')] })).toMatchObject({
      leading: 'route-added',
      proposal: { cause: { class: 'route-added', target: 'lamp-2' }, steps: [{ target: 'lamp-2' }] },
    });
  });

  it("is escalated if that host's changes do not block its traffic", async () => {
    const edit = edited(CONFIG, ['peer = 10.0.1.5:7000'], []);
    expect(await decide({ 'lamp-1': [], 'lamp-2': [edit, added('route', 'prohibit 10.0.1.6')] })).toMatchObject({
      kind: 'escalate',
    });
  });
});

describe('a node that was too slow to answer during the comparison of a failing one', () => {
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }, { name: 'lamp-2' }, { name: 'lamp-3' }],
    }),
  );
  const differences = [edited(CONFIG, ['pool-size = 4'], ['pool-size = 0'])];
  const comparisons = [
    comparisonWith({ node: 'lamp-1', differences, errors: [fatal('bad pool-size')], unreadNodes: ['lamp-2'] }),
    comparisonWith({ node: 'lamp-2', host: 'host-2', differences, ...RUNNING }),
  ];

  async function decide(...exits: number[]) {
    const evidence = exits.map((exit, at) => buildQueryEvidence(at + 2, buildDiffCall(`lamp-${at + 1}`), { exit }));
    const body = async (id: EvidenceId) =>
      JSON.stringify(comparisons[evidence.findIndex((one) => one.id === id)] ?? {});
    return (await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() })).nextStep;
  }

  it('is compared on its own, and its change is reverted too', async () => {
    expect(await decide(200)).toMatchObject({ kind: 'look', calls: [buildDiffCall('lamp-2')] });
    const { proposal } = await decide(200, 200);
    expect(proposal.steps.map(({ target }) => target)).toEqual(['lamp-1', 'lamp-2', 'lamp-1']);
    expect(proposal.risk).not.toContain('lamp-2');
  });

  it('is named as a risk if it still gives no answer', async () => {
    expect((await decide(200, 504)).proposal.risk).toContain('lamp-2 could not be read');
  });
});

it.each([
  ['failing', ['action']],
  ['running', ['change', 'change']],
])('reverts a change to a %s process with the steps %j, since only typed steps restart it', async (process, kinds) => {
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }],
      actions: [{ name: 'revert', findEquivalentTarget: () => 'lamp-1', precondition: () => ({ verdict: 'yes' }) }],
    }),
  );
  const comparison = comparisonWith({
    node: 'lamp-1',
    process,
    startedAt: minutesAgo(0),
    errors: [fatal('invalid max-watts')],
    differences: [edited(CONFIG, [], ['max-watts = 0'])],
  });
  const evidence = [buildQueryEvidence(2, buildDiffCall('lamp-1'), { exit: 200 })];
  const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? { lit: 'some' } : comparison);
  const { nextStep } = await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() });
  expect(nextStep.proposal.steps.map(({ kind }) => kind)).toEqual(kinds);
});

it.each([
  ['the same kind of change is escalated', added('iptables', '-t filter -A INPUT -s 10.0.1.5/32 -j DROP'), 'escalate'],
  ['another kind of change is reverted', added('route', 'prohibit 10.0.1.5'), 'propose'],
])('when a cause remains after its repair, %s', async (_, difference, kind) => {
  const filter = buildCandidate('filter', supported, { queries: [], repair: REPAIR_PLAN, reverts: ['iptables'] });
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [filter] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }],
    }),
  );
  const comparison = comparisonWith({ node: 'lamp-1', process: 'running', differences: [difference] });
  const input = buildInput({
    evidence: [buildQueryEvidence(2, buildDiffCall('lamp-1'), { exit: 200 })],
    proposals: [{ number: 1, cause: filter.cause, end: 'ran', note: '' }],
  });
  const { nextStep } = await engine.reason(input, {
    body: async () => JSON.stringify(comparison),
    attempt: firstAttempt(),
  });
  expect(nextStep.kind).toBe(kind);
});

describe('a group whose members are all down', () => {
  const members = ['lamp-1', 'lamp-2'];
  const steps = members.map((target) => ({ kind: 'action', action: 'start', target }));
  const lost = buildCandidate('quorum-lost', supported, {
    cause: { class: 'quorum-lost', target: 'lamps' },
    queries: [],
    repair: { ...REPAIR_PLAN, steps },
  });

  async function decide(candidates, differences, rest = {}) {
    const engine = createRulesReasoner(
      definePlugin<Lamps>({
        rules: [{ name: 'dark', matches: () => 'lamps', candidates: () => candidates }],
        tools: ['diff'],
        nodes: () => members.map((name) => ({ name })),
        describeNodes: () => members.map((name) => ({ name, role: 'lamps', isUp: false })),
      }),
    );
    const [own, ...related] = members.map((node) =>
      comparisonWith({ node, host: node, isCrashLooping: true, errors: [fatal('invalid max-watts')], differences }),
    );
    const input = buildInput({ evidence: [buildQueryEvidence(2, buildDiffCall('lamp-1'), { exit: 200 })], ...rest });
    const violations = input.violations.map((one) => ({ ...one, target: 'lamps', severity: 'critical' }));
    const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? {} : { ...own, related });
    return (await engine.reason({ ...input, violations }, { body, attempt: firstAttempt() })).nextStep;
  }
  const edit = [edited(CONFIG, [], ['max-watts = 0'])];

  it('has the change reverted, in place of another attempt to start them', async () => {
    const { proposal } = await decide([lost], edit);
    expect(proposal.steps.map(({ target }) => target)).toEqual([...members, ...members]);
  });

  it('is left to an older ticket about one of them', async () => {
    const rest = { ticket: 'lamps/2', others: [{ ticket: 'lamps/1', target: 'lamp-2' }] };
    expect(await decide([], edit, rest)).toMatchObject({ conclusion: 'duplicate', of: 'lamps/1' });
  });

  it('is handed over with the fatal line in the advice, if no change explains it', async () => {
    expect(await decide([], [])).toMatchObject({
      kind: 'escalate',
      advice: expect.stringContaining('invalid max-watts'),
    });
  });
});

describe('an escalation without a cause', () => {
  const engine = createRulesReasoner(
    definePlugin<Lamps>({
      rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
      checks: [],
      rulesVersion: 'lamps-1',
      tools: ['diff'],
      nodes: () => [{ name: 'lamp-1' }],
    }),
  );

  async function explain(rest: Partial<Comparison>, exit: number | null = 200, ids = [2]) {
    const comparison = { ...comparisonWith({ node: 'lamp-1' }), differences: [], ...rest };
    const evidence = ids.map((id) => buildQueryEvidence(id, buildDiffCall('lamp-1'), { exit }));
    const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? { lit: 'some' } : comparison);
    const { nextStep } = await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() });
    return nextStep.kind === 'escalate' ? nextStep.why : nextStep.kind;
  }

  it('leads with what changed and when, then gives the error and what was not checked', async () => {
    const why = await explain({
      errors: [fatal('cannot continue')],
      differences: [edited(CONFIG, ['fast = false'], ['fast = true'])],
      notChecked: [{ what: 'iptables', why: 'permission denied' }],
    });

    expect(why).toMatch(/^Changed on lamp-1.*fast = true.*2026-03-01T11:59:00Z.*cannot continue.*iptables/);
    expect(why).not.toMatch(/not linked|unrelated/);
  });

  it('says that the comparison did not finish, or failed', async () => {
    expect(await explain({ notChecked: [{ what: 'the host host-1', why: 'timed out' }] }, 200, [2, 3, 4])).toMatch(
      /not finish.*timed out/,
    );
    expect(await explain({}, null)).toMatch(/what changed is unknown/);
  });
});
