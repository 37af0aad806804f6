import { describe, expect, it } from '@jest/globals';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../../../src/domain/drift/comparison.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type EvidenceId, evidenceId, instant, ticketId } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { createRulesReasoner, type RuleSet } from '../../../src/reasoner/rules.js';
import type { Assessment, CandidateCause, DiagnosisRule } from '../../../src/subject/diagnosis-rule.js';
import { firstAttempt } from '../../support/first-attempt.js';
import { added, CONFIG, comparisonWith, edited, fatal } from '../drift/comparisons.js';

/** A toy subject with two lamps, which shows that the engine does not depend on TiKV. */
interface Lamps {
  readonly lit: 'all' | 'some' | 'cannot see';
}

const NOW = Date.parse('2026-11-30T14:00:00.000Z');
const STATE_EVIDENCE_ID = evidenceId(1);
const shellQuery = (command: string): Call => ({ kind: 'shell', host: 'hall', command });
const dark: Violation = {
  invariant: 'lit',
  target: 'lamp-1',
  severity: 'high',
  message: 'lamp-1 is dark',
  since: instant(NOW - 12_000),
  fingerprint: 'lamps:lit:lamp-1',
};

type PartialAssessment = Partial<Assessment> & Pick<Assessment, 'status'>;

function buildCandidate(
  name: string,
  assessment: PartialAssessment,
  more: Partial<CandidateCause<Lamps>> = {},
): CandidateCause<Lamps> {
  return {
    cause: { class: name, target: 'lamp-1' },
    claim: `lamp-1: ${name}`,
    queries: [shellQuery('ask'), shellQuery(`ask ${name}`)],
    assess: () => ({
      confidence: 0.9,
      for: [evidenceId(2), STATE_EVIDENCE_ID],
      against: [],
      because: `${name} says so`,
      ...assessment,
    }),
    ...more,
  };
}

const REPAIR_PLAN = {
  title: 'change the bulb',
  wouldHaveRefuted: 'a bulb that glows',
  effect: 'light',
  risk: 'none',
  steps: [{ kind: 'action', action: 'change-bulb', target: 'lamp-1' }],
} as const;
const { wouldHaveRefuted, ...PLAN } = REPAIR_PLAN;
const supported = { status: 'supported' } as const;
const refuted = { status: 'refuted', confidence: 0.02, for: [], against: [evidenceId(2)] } as const;

function createEngine(...candidates: readonly CandidateCause<Lamps>[]) {
  const rule: DiagnosisRule<Lamps> = {
    name: 'dark',
    matches: (violations) => violations[0]?.target ?? null,
    candidates: () => candidates,
  };
  const ruleSet: RuleSet<Lamps> = {
    rules: [rule],
    checks: [
      {
        name: 'lit',
        title: 'all lamps are lit',
        use: 'files',
        check: ({ lit }) => ({ invariant: 'lit', known: lit !== 'cannot see', broken: lit === 'some' ? [dark] : [] }),
      },
    ],
    rulesVersion: 'lamps-1',
  };
  return createRulesReasoner(ruleSet);
}

const buildQueryEvidence = (index: number, call: Call, changes: Partial<Evidence> = {}): Evidence => ({
  id: evidenceId(index),
  at: instant(NOW),
  host: 'hall',
  call,
  exit: 0,
  durationMs: 1,
  line: '',
  head: '',
  tail: '',
  bytes: 0,
  sha256: '',
  redactions: 0,
  tainted: false,
  ...changes,
});

const ALL_QUERY_EVIDENCE = [
  buildQueryEvidence(2, shellQuery('ask')),
  buildQueryEvidence(3, shellQuery('ask burnt')),
  buildQueryEvidence(4, shellQuery('ask unplugged')),
];

function buildInput(changes: Partial<ReasonerInput> = {}): ReasonerInput {
  return {
    ticket: ticketId('lamps', 1),
    subject: 'lamps',
    environment: 'lab',
    turn: 1,
    agent: 'sitter',
    transcript: null,
    at: instant(NOW + 1_000),
    violations: [dark],
    cleared: [],
    picture: { evidence: STATE_EVIDENCE_ID, lines: ['1 of 2 lamps lit'] },
    expected: [],
    others: [],
    board: [],
    evidence: ALL_QUERY_EVIDENCE,
    proposals: [],
    refusals: [],
    hints: [],
    left: { turns: 20, looks: 20, acts: 2, tokens: 0, usd: 0, wallMs: 60_000 },
    ...changes,
  };
}

function runReasoner(reasoner: ReturnType<typeof createEngine>, given: ReasonerInput, state: Lamps = { lit: 'some' }) {
  const body = async (id: EvidenceId) => {
    if (id === STATE_EVIDENCE_ID) return JSON.stringify(state);
    if (given.evidence.some((one) => one.id === id)) return 'text';
    throw new MedicError('MEDIC_EVIDENCE_MISSING', `no ${id}`);
  };
  return reasoner.reason(given, { body, attempt: firstAttempt() });
}

const getNextStep = async (reasoner: ReturnType<typeof createEngine>, given: ReasonerInput, state?: Lamps) =>
  (await runReasoner(reasoner, given, state)).nextStep;

describe('evidence gathering in the rules reasoner', () => {
  const two = createEngine(
    buildCandidate('burnt', supported, { repair: REPAIR_PLAN }),
    buildCandidate('unplugged', refuted),
  );

  it('runs each query of every candidate cause once', async () => {
    const step = await getNextStep(two, buildInput({ evidence: [] }));
    expect(step).toEqual({
      kind: 'look',
      why: 'checking possible causes: lamp-1: burnt | lamp-1: unplugged',
      calls: [shellQuery('ask'), shellQuery('ask burnt'), shellQuery('ask unplugged')],
    });
  });

  it('runs only the missing queries', async () => {
    expect(await getNextStep(two, buildInput({ evidence: ALL_QUERY_EVIDENCE.slice(0, 2) }))).toMatchObject({
      calls: [shellQuery('ask unplugged')],
    });
  });

  it('repeats a query whose result is more than 30 seconds old', async () => {
    const at = instant(NOW + 31_000);
    const evidence = [{ ...ALL_QUERY_EVIDENCE[0]!, at }, ALL_QUERY_EVIDENCE[1]!, { ...ALL_QUERY_EVIDENCE[2]!, at }];
    expect(await getNextStep(two, buildInput({ at, evidence }))).toMatchObject({ calls: [shellQuery('ask burnt')] });
  });

  it('queries a host twice before accepting that it is not responding', async () => {
    const silence = buildQueryEvidence(2, shellQuery('ask'), { exit: null, failure: 'no answer' });
    const evidence = [silence, ...ALL_QUERY_EVIDENCE.slice(1)];
    const seen = buildCandidate('burnt', { ...supported, for: [evidenceId(3)] }, { repair: REPAIR_PLAN });
    const two = createEngine(seen, buildCandidate('unplugged', refuted));
    expect(await getNextStep(two, buildInput({ evidence }))).toMatchObject({ calls: [shellQuery('ask')] });
    expect(
      await getNextStep(two, buildInput({ evidence: [...evidence, { ...silence, id: evidenceId(9) }] })),
    ).toMatchObject({
      kind: 'propose',
    });
  });

  it('runs at most eight queries at once', async () => {
    const many = Array.from({ length: 12 }, (_, index) => buildCandidate(`s${index}`, refuted));
    expect(await getNextStep(createEngine(...many), buildInput({ evidence: [] }))).toMatchObject({
      calls: { length: 8 },
    });
  });

  it('lists every candidate cause as a hypothesis on every turn, citing only evidence that exists', async () => {
    const liar = buildCandidate('burnt', { status: 'open', for: [evidenceId(2), evidenceId(77)] });
    const { hypotheses } = await runReasoner(
      createEngine(liar),
      buildInput({ evidence: ALL_QUERY_EVIDENCE.slice(0, 1) }),
    );
    expect(hypotheses).toEqual([
      expect.objectContaining({ cause: { class: 'burnt', target: 'lamp-1' }, status: 'open', for: ['e2'] }),
    ]);
  });
});

describe('the rules reasoner', () => {
  it('proposes the repair for the supported cause', async () => {
    const step = await getNextStep(
      createEngine(buildCandidate('unplugged', refuted), buildCandidate('burnt', supported, { repair: REPAIR_PLAN })),
      buildInput(),
    );
    expect(step).toEqual({
      kind: 'propose',
      proposal: {
        ...PLAN,
        cause: { class: 'burnt', target: 'lamp-1' },
        evidence: ['e2', 'e1'],
        test: { evidence: 'e2', wouldHaveRefuted },
        alternative: { cause: { class: 'unplugged', target: 'lamp-1' }, why: 'refuted, unplugged says so' },
      },
    });
  });

  it('escalates a cause that no query could have refuted, or that has no alternative', async () => {
    const supportedCandidate = buildCandidate('burnt', supported, { repair: REPAIR_PLAN });
    expect(await getNextStep(createEngine(supportedCandidate), buildInput())).toMatchObject({
      kind: 'escalate',
      why: 'burnt/lamp-1: burnt says so, but no alternative cause was considered',
    });
    const supportedByState = buildCandidate(
      'burnt',
      { ...supported, for: [STATE_EVIDENCE_ID] },
      { repair: REPAIR_PLAN },
    );
    expect(
      await getNextStep(createEngine(supportedByState, buildCandidate('unplugged', refuted)), buildInput()),
    ).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('burnt says so, but no query that could have refuted this cause returned a result'),
    });
  });

  it('names the most likely other cause as the alternative', async () => {
    const weak = buildCandidate('loose', { status: 'open', confidence: 0.4 });
    const evidence = [...ALL_QUERY_EVIDENCE, buildQueryEvidence(5, shellQuery('ask loose'))];
    const step = await getNextStep(
      createEngine(
        buildCandidate('burnt', supported, { repair: REPAIR_PLAN }),
        buildCandidate('unplugged', refuted),
        weak,
      ),
      buildInput({ evidence }),
    );
    expect(step).toMatchObject({
      proposal: { alternative: { cause: { class: 'loose' }, why: 'open, loose says so' } },
    });
  });

  it('escalates causes that it cannot distinguish', async () => {
    const rival = buildCandidate('unplugged', { status: 'supported', confidence: 0.8 }, { repair: REPAIR_PLAN });
    expect(
      await getNextStep(createEngine(buildCandidate('burnt', supported, { repair: REPAIR_PLAN }), rival), buildInput()),
    ).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('the evidence does not distinguish burnt/lamp-1 from unplugged/lamp-1'),
    });
    const weak = buildCandidate('unplugged', { status: 'supported', confidence: 0.5 });
    expect(
      await getNextStep(createEngine(buildCandidate('burnt', supported, { repair: REPAIR_PLAN }), weak), buildInput()),
    ).toMatchObject({
      kind: 'propose',
    });
  });

  it('escalates causes that need more access to decide, naming each and the access needed', async () => {
    const undecided = { status: 'open', confidence: 0.4, decidedBy: 'a ladder' } as const;
    const both = createEngine(
      buildCandidate('burnt', undecided),
      buildCandidate('unplugged', { ...undecided, decidedBy: 'a key' }),
    );
    expect(await getNextStep(both, buildInput())).toMatchObject({
      kind: 'escalate',
      why: 'cannot tell burnt/lamp-1 and unplugged/lamp-1 apart. To determine the cause, check: a ladder; a key',
    });
    expect(
      await getNextStep(
        createEngine(buildCandidate('burnt', undecided), buildCandidate('unplugged', refuted)),
        buildInput(),
      ),
    ).toMatchObject({
      why: 'burnt/lamp-1 is possible but not confirmed. To determine the cause, check: a ladder',
    });
  });

  it('waits while an intermittent cause may return', async () => {
    const away = { status: 'open', returnsWithinMs: 8_000 } as const;
    const step = await getNextStep(
      createEngine(buildCandidate('burnt', refuted), buildCandidate('unplugged', away)),
      buildInput(),
    );
    expect(step).toEqual({ kind: 'wait', why: 'unplugged says so', forMs: 2_000 });
  });

  it('escalates when no cause is supported', async () => {
    const step = await getNextStep(
      createEngine(buildCandidate('burnt', refuted), buildCandidate('unplugged', { status: 'open' })),
      buildInput(),
    );
    expect(step).toEqual({ kind: 'escalate', why: 'no cause found for the problem with lamp-1' });
  });

  it.each([
    [[2_000], 20, { kind: 'wait', forMs: 10_000 }],
    [[-60_000], 20, { kind: 'wait', forMs: 12_000 }],
    [[2_000, 12_000], 20, { kind: 'escalate' }],
    [[2_000], 3, { kind: 'escalate' }],
  ])('handles unexplained symptoms aged %j ms, with %i turns left, as %j', async (ages, turns, step) => {
    const violations = ages.map((age) => ({ ...dark, since: instant(NOW - age) }));
    const recentInput = buildInput({ at: instant(NOW), violations, left: { ...buildInput().left, turns } });
    expect(
      await getNextStep(
        createEngine(buildCandidate('burnt', refuted), buildCandidate('unplugged', refuted)),
        recentInput,
      ),
    ).toMatchObject(step);
  });

  it('escalates a cause that has no repair', async () => {
    expect(await getNextStep(createEngine(buildCandidate('burnt', supported)), buildInput())).toMatchObject({
      kind: 'escalate',
      why: expect.stringMatching(/^burnt\/lamp-1: burnt says so\. There is no automatic fix/),
    });
  });

  it('closes a ticket without acting when the state is expected', async () => {
    const off = buildCandidate('burnt', supported, {
      repair: REPAIR_PLAN,
      outcome: { conclusion: 'expected', expectation: 'planned-stop', why: 'somebody switched it off' },
    });
    const seen = { kind: 'planned-stop', target: 'lamp-1', reason: 'the switch is off' } as const;
    expect(await getNextStep(createEngine(off), buildInput({ expected: [seen] }))).toEqual({
      kind: 'conclude',
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: 'somebody switched it off (burnt says so)',
      evidence: ['e2', 'e1'],
    });
  });

  it('queries again, and eventually escalates, when the cluster state does not show the expected condition', async () => {
    const off = buildCandidate('burnt', supported, {
      outcome: { conclusion: 'expected', expectation: 'planned-stop', why: 'somebody switched it off' },
    });
    expect(await getNextStep(createEngine(off), buildInput())).toEqual({
      kind: 'look',
      why: 'burnt says so, but the cluster state does not confirm that this is expected',
      calls: [shellQuery('ask'), shellQuery('ask burnt')],
    });
    const left = { ...buildInput().left, turns: 3 };
    expect(await getNextStep(createEngine(off), buildInput({ left }))).toMatchObject({ kind: 'escalate' });
    const seen = { kind: 'planned-stop', target: 'lamp-1', reason: 'the switch is off' } as const;
    const refusals = ['not expected', 'not expected', 'not expected, because the violation is critical'];
    expect(await getNextStep(createEngine(off), buildInput({ expected: [seen], refusals }))).toMatchObject({
      kind: 'escalate',
      why: 'burnt/lamp-1: the conclusion was not accepted: not expected, because the violation is critical',
    });
  });

  it('escalates when no rule matches', async () => {
    const step = await getNextStep(createEngine(), buildInput({ violations: [{ ...dark, target: null }] }));
    expect(step).toEqual({
      kind: 'escalate',
      why: 'no diagnostic rule explains these symptoms: lamp-1 is dark. Cluster state (e1): 1 of 2 lamps lit',
    });
  });
});

describe('the rules reasoner after earlier proposals', () => {
  const burnt = createEngine(
    buildCandidate('burnt', supported, { repair: REPAIR_PLAN }),
    buildCandidate('unplugged', refuted),
  );
  const past = (end: 'ran' | 'returned' | 'refused' | 'denied' | 'expired' | 'undone' | 'not-run' | null, number = 1) =>
    ({ number, title: '', cause: { class: 'burnt', target: 'lamp-1' }, ruling: null, end, note: 'because' }) as const;

  it.each([
    ['ran', 'proposal #1 ran (because), but did not help'],
    ['refused', 'proposal #1 was refused (because)'],
    ['denied', 'proposal #1 was denied (because)'],
    ['undone', 'proposal #1 ran and was rolled back (because)'],
  ] as const)('escalates, stating only the outcome, when its proposal ended as %s', async (end, expectedText) => {
    const step = await getNextStep(burnt, buildInput({ proposals: [past(end)] }));
    expect(step).toEqual({ kind: 'escalate', why: `burnt/lamp-1: ${expectedText}` });
  });

  it('proposes an unanswered repair twice more, and never claims that it did not help', async () => {
    const unanswered = [past('expired', 1), past('expired', 2)];
    const refusals = ['#1 expired', '#2 expired', 'cites no evidence'];
    expect(await getNextStep(burnt, buildInput({ proposals: unanswered, refusals }))).toMatchObject({
      kind: 'propose',
    });
    expect(await getNextStep(burnt, buildInput({ proposals: [...unanswered, past('expired', 3)] }))).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('the repair was proposed 3 times and expired each time (because)'),
    });
  });

  it('proposes a repair again that was returned for missing evidence, which may now be available', async () => {
    const [proposals, refusals] = [[past('returned')], ['a query has to refute unplugged/lamp-1 first']];
    expect(await getNextStep(burnt, buildInput({ proposals, refusals }))).toMatchObject({ kind: 'propose' });
  });

  it('repeats the queries that a proposal was returned for before proposing it again', async () => {
    const doubtful = createEngine(
      buildCandidate('burnt', { ...supported, against: [] }, { repair: REPAIR_PLAN }),
      buildCandidate('unplugged', { status: 'open' }),
    );
    const proposals = [{ ...past('returned'), note: 'a query has to refute unplugged/lamp-1 first' }];
    const earlier = buildQueryEvidence(5, shellQuery('ask'), { call: null });
    expect(await getNextStep(doubtful, buildInput({ proposals, evidence: [...ALL_QUERY_EVIDENCE, earlier] }))).toEqual({
      kind: 'look',
      why: 'rechecking an open hypothesis that blocked the last plan: lamp-1: unplugged',
      calls: [shellQuery('ask'), shellQuery('ask unplugged')],
    });
    expect(
      await getNextStep(doubtful, buildInput({ proposals, evidence: [earlier, ...ALL_QUERY_EVIDENCE] })),
    ).toMatchObject({
      kind: 'propose',
    });
  });

  it("does not treat the outcome of a user's plan as its own", async () => {
    const amended = { ...past('refused', 2), by: 'ana' };
    expect(await getNextStep(burnt, buildInput({ proposals: [past('expired'), amended] }))).toMatchObject({
      kind: 'propose',
    });
  });

  it('retries a plan that could not be run, twice', async () => {
    const tries = [past('not-run', 1), past('not-run', 2)];
    expect(await getNextStep(burnt, buildInput({ proposals: tries }))).toMatchObject({ kind: 'propose' });
    expect(await getNextStep(burnt, buildInput({ proposals: [...tries, past('not-run', 3)] }))).toMatchObject({
      kind: 'escalate',
    });
  });

  it('escalates when its proposals were rejected three times', async () => {
    const refusals = ['cites no evidence', 'cites no evidence', 'cites no evidence'];
    expect(await getNextStep(burnt, buildInput({ refusals }))).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('the repair was not accepted: cites no evidence'),
    });
  });

  it('still proposes a repair after a different cause was repaired', async () => {
    const other = { ...past('ran'), cause: { class: 'unplugged', target: 'lamp-1' } };
    expect(await getNextStep(burnt, buildInput({ proposals: [other] }))).toMatchObject({ kind: 'propose' });
  });
});

describe('the rules reasoner when it is too early to decide', () => {
  const early = buildCandidate('burnt', { status: 'open', tooEarly: true, because: 'it flickers' });

  it('repeats the same queries while waiting', async () => {
    expect(await getNextStep(createEngine(early, buildCandidate('unplugged', refuted)), buildInput())).toEqual({
      kind: 'look',
      why: 'too early to tell: it flickers',
      calls: [shellQuery('ask'), shellQuery('ask burnt')],
    });
  });

  it('escalates instead of using up its last turns', async () => {
    const left = { ...buildInput().left, turns: 3 };
    expect(await getNextStep(createEngine(early), buildInput({ left }))).toMatchObject({ kind: 'escalate' });
  });

  it('does not wait when another cause is supported', async () => {
    const step = await getNextStep(
      createEngine(early, buildCandidate('unplugged', supported, { repair: REPAIR_PLAN })),
      buildInput(),
    );
    expect(step).toMatchObject({ kind: 'propose' });
  });
});

describe('the rules reasoner when a violation may be clearing', () => {
  const burnt = createEngine(buildCandidate('burnt', refuted));
  const waits = {
    kind: 'look',
    why: 'no violations in the latest cluster state: checking that the cluster stays healthy',
  };

  it('waits while the violation is on the ticket but no longer in the fresh cluster state', async () => {
    expect(await getNextStep(burnt, buildInput(), { lit: 'all' })).toMatchObject(waits);
    expect(await getNextStep(burnt, buildInput(), { lit: 'cannot see' })).toMatchObject(waits);
    expect(await getNextStep(burnt, buildInput(), { lit: 'some' })).toMatchObject({ kind: 'escalate' });
  });

  it('does not wait after an action, in its last turns, or when a cause is supported', async () => {
    const cause = { class: 'burnt', target: 'lamp-1' };
    const ran = { number: 1, title: '', cause, ruling: null, end: 'ran', note: '' } as const;
    expect(await getNextStep(burnt, buildInput({ proposals: [ran] }), { lit: 'all' })).toMatchObject({
      kind: 'escalate',
    });
    const left = { ...buildInput().left, turns: 3 };
    expect(await getNextStep(burnt, buildInput({ left }), { lit: 'all' })).toMatchObject({ kind: 'escalate' });
    expect(
      await getNextStep(createEngine(buildCandidate('burnt', supported)), buildInput(), { lit: 'all' }),
    ).toMatchObject({
      kind: 'escalate',
    });
  });
});

describe('a transient conclusion by the rules reasoner', () => {
  const burnt = createEngine(buildCandidate('burnt', refuted));
  const recoveredInput = buildInput({ violations: [], cleared: [{ violation: dark, at: instant(NOW) }] });

  it('is reached when every check passes in the fresh cluster state', async () => {
    expect(await getNextStep(burnt, recoveredInput, { lit: 'all' })).toEqual({
      kind: 'conclude',
      conclusion: 'transient',
      why: 'all checks pass in the latest cluster state (1 of 2 lamps lit) and no action was taken; recovered: lamp-1 is dark',
      evidence: ['e1'],
    });
  });

  it.each(['cannot see', 'some'] as const)(
    'is replaced by another query, and then escalation, when the cluster state shows %s',
    async (lit) => {
      expect(await getNextStep(burnt, recoveredInput, { lit })).toEqual({
        kind: 'look',
        why: 'no violations in the cluster state, but some checks could not be evaluated',
        calls: [shellQuery('ask'), shellQuery('ask burnt')],
      });
      expect(
        await getNextStep(burnt, { ...recoveredInput, left: { ...recoveredInput.left, turns: 3 } }, { lit }),
      ).toMatchObject({
        kind: 'escalate',
      });
    },
  );

  it('is never reached after an action, because verification decides then', async () => {
    const cause = { class: 'burnt', target: 'lamp-1' };
    const ran = { number: 1, title: '', cause, ruling: null, end: 'ran', note: '' } as const;
    expect(await getNextStep(burnt, { ...recoveredInput, proposals: [ran] }, { lit: 'all' })).not.toMatchObject({
      kind: 'conclude',
    });
  });
});

describe('a result from the rules reasoner', () => {
  it('costs nothing, names no model, and carries the hash of the rule set', async () => {
    const one = await runReasoner(createEngine(buildCandidate('burnt', supported)), buildInput());
    expect(one).toMatchObject({
      reasoner: 'rules',
      model: null,
      requestId: null,
      usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
      promptSha: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
    expect(await runReasoner(createEngine(buildCandidate('burnt', supported)), buildInput())).toEqual(one);
  });
});

describe('a ticket without one clear cause', () => {
  it('stops waiting for metrics to catch up, although each fresh violation looks new', async () => {
    const engine = createEngine(buildCandidate('burnt', refuted));
    const decideAfter = (ms: number) =>
      getNextStep(engine, buildInput({ at: instant(NOW + ms), violations: [{ ...dark, since: instant(NOW + ms) }] }));
    expect([(await decideAfter(1_000)).kind, (await decideAfter(13_000)).kind]).toEqual(['wait', 'escalate']);
  });
});

describe('a process that exits without a message', () => {
  const engine = createRulesReasoner<Lamps>({
    rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
    checks: [],
    rulesVersion: 'lamps-1',
    tools: ['diff'],
    nodes: () => [{ name: 'lamp-1' }],
  });

  /**
   * Returns the reasoner's next step after it has run the `diff` tool on lamp-1 `count` times. Each result shows that
   * `lines` were added to the configuration file, and reports `exit` as a fatal error.
   */
  async function decide(count: number, lines: string[], exit = 'exited with status 1, result exit-code', rest = {}) {
    const comparison = comparisonWith({
      ...rest,
      node: 'lamp-1',
      errors: [fatal(exit)],
      differences: [edited(CONFIG, [], lines)],
    });
    const evidence = Array.from({ length: count }, (_, at) =>
      buildQueryEvidence(at + 2, buildDiffCall('lamp-1'), { exit: 200 }),
    );
    const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? { lit: 'some' } : comparison);
    return (await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() })).nextStep;
  }

  it('gets more exits in which to log its error', async () => {
    expect(await decide(1, ['fast = true'])).toMatchObject({ kind: 'wait' });
  });

  it('has its only edit reverted after three silent exits', async () => {
    expect(await decide(3, ['fast = true'])).toMatchObject({ proposal: { cause: { class: 'file-changed' } } });
  });

  it('is escalated with a list if it has several edits', async () => {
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

  it('has no edit reverted if it was killed', async () => {
    expect(await decide(3, ['fast = true'], 'killed by signal SIGKILL')).toMatchObject({ kind: 'escalate' });
  });
});

describe("a running node that another node's host cuts off", () => {
  // `blocked` is diagnosed with high confidence, but has no repair. It is the result of a change on lamp-2's host.
  const blocked = buildCandidate('blocked', { ...supported, confidence: 0.97 });
  const engine = createRulesReasoner<Lamps>({
    rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [{ ...blocked, queries: [] }] }],
    checks: [],
    rulesVersion: 'lamps-1',
    tools: ['diff'],
    nodes: () => [{ name: 'lamp-2' }, { name: 'lamp-1' }],
  });

  /** Decides the next step after the given nodes were compared, each with its own differences. */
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

it.each([
  ['failing', ['action']],
  ['running', ['change', 'change']],
])('reverts a change to a %s process with the steps %j, since only typed steps restart it', async (process, kinds) => {
  const engine = createRulesReasoner<Lamps>({
    rules: [{ name: 'dark', matches: () => 'lamp-1', candidates: () => [] }],
    checks: [],
    rulesVersion: 'lamps-1',
    tools: ['diff'],
    nodes: () => [{ name: 'lamp-1' }],
    actions: [{ name: 'revert', findEquivalentTarget: () => 'lamp-1', precondition: () => ({ verdict: 'yes' }) }],
  });
  const comparison = comparisonWith({
    node: 'lamp-1',
    process,
    errors: [fatal('invalid max-watts')],
    differences: [edited(CONFIG, [], ['max-watts = 0'])],
  });
  const evidence = [buildQueryEvidence(2, buildDiffCall('lamp-1'), { exit: 200 })];
  const body = async (id: EvidenceId) => JSON.stringify(id === STATE_EVIDENCE_ID ? { lit: 'some' } : comparison);
  const { nextStep } = await engine.reason(buildInput({ evidence }), { body, attempt: firstAttempt() });
  expect(nextStep.proposal.steps.map(({ kind }) => kind)).toEqual(kinds);
});
