import { describe, expect, it } from '@jest/globals';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type EvidenceId, evidenceId, instant, ticketId } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { createRulesReasoner, type RuleSet } from '../../../src/reasoner/rules.js';
import type { Assessment, CandidateCause, DiagnosisRule } from '../../../src/subject/protocol.js';
import { firstAttempt } from '../../support/first-attempt.js';

/** A subject of two lamps, to show that the engine knows no TiKV. */
interface Lamps {
  readonly lit: 'all' | 'some' | 'cannot see';
}

const NOW = Date.parse('2026-11-30T14:00:00.000Z');
const PICTURE = evidenceId(1);
const look = (command: string): Call => ({ kind: 'shell', host: 'hall', command });
const dark: Violation = {
  invariant: 'lit',
  target: 'lamp-1',
  severity: 'high',
  message: 'lamp-1 is dark',
  since: instant(NOW - 12_000),
  fingerprint: 'lamps:lit:lamp-1',
};

type Says = Partial<Assessment> & Pick<Assessment, 'status'>;

function suspect(name: string, says: Says, more: Partial<CandidateCause<Lamps>> = {}): CandidateCause<Lamps> {
  return {
    cause: { class: name, target: 'lamp-1' },
    claim: `lamp-1: ${name}`,
    looks: [look('ask'), look(`ask ${name}`)],
    assess: () => ({
      confidence: 0.9,
      for: [evidenceId(2), PICTURE],
      against: [],
      because: `${name} says so`,
      ...says,
    }),
    ...more,
  };
}

const CURE = {
  title: 'change the bulb',
  wouldHaveRefuted: 'a bulb that glows',
  effect: 'light',
  risk: 'none',
  steps: [{ kind: 'action', action: 'change-bulb', target: 'lamp-1' }],
} as const;
const { wouldHaveRefuted, ...PLAN } = CURE;
const supported = { status: 'supported' } as const;
const refuted = { status: 'refuted', confidence: 0.02, for: [], against: [evidenceId(2)] } as const;

function engine(...candidates: readonly CandidateCause<Lamps>[]) {
  const rule: DiagnosisRule<Lamps> = {
    name: 'dark',
    matches: (violations) => violations[0]?.target ?? null,
    suspects: () => candidates,
  };
  const ruleSet: RuleSet<Lamps> = {
    rules: [rule],
    invariants: [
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

const answered = (index: number, call: Call, changes: Partial<Evidence> = {}): Evidence => ({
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

const ALL_ASKED = [answered(2, look('ask')), answered(3, look('ask burnt')), answered(4, look('ask unplugged'))];

function digest(changes: Partial<ReasonerInput> = {}): ReasonerInput {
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
    picture: { evidence: PICTURE, lines: ['1 of 2 lamps lit'] },
    expected: [],
    others: [],
    board: [],
    evidence: ALL_ASKED,
    proposals: [],
    refusals: [],
    hints: [],
    left: { turns: 20, looks: 20, acts: 2, tokens: 0, usd: 0, wallMs: 60_000 },
    ...changes,
  };
}

function think(reasoner: ReturnType<typeof engine>, given: ReasonerInput, state: Lamps = { lit: 'some' }) {
  const body = async (id: EvidenceId) => {
    if (id === PICTURE) return JSON.stringify(state);
    if (given.evidence.some((one) => one.id === id)) return 'text';
    throw new MedicError('MEDIC_EVIDENCE_MISSING', `no ${id}`);
  };
  return reasoner.reason(given, { body, attempt: firstAttempt() });
}

const next = async (reasoner: ReturnType<typeof engine>, given: ReasonerInput, state?: Lamps) =>
  (await think(reasoner, given, state)).nextStep;

describe('the rules reasoner looks before it says anything', () => {
  const two = engine(suspect('burnt', supported, { cure: CURE }), suspect('unplugged', refuted));

  it('asks every look of every suspect, each once', async () => {
    const step = await next(two, digest({ evidence: [] }));
    expect(step).toEqual({
      kind: 'look',
      why: 'to tell apart: lamp-1: burnt | lamp-1: unplugged',
      calls: [look('ask'), look('ask burnt'), look('ask unplugged')],
    });
  });

  it('asks only for what is missing', async () => {
    expect(await next(two, digest({ evidence: ALL_ASKED.slice(0, 2) }))).toMatchObject({
      calls: [look('ask unplugged')],
    });
  });

  it('asks again for an answer that is older than half a minute', async () => {
    const at = instant(NOW + 31_000);
    const evidence = [{ ...ALL_ASKED[0]!, at }, ALL_ASKED[1]!, { ...ALL_ASKED[2]!, at }];
    expect(await next(two, digest({ at, evidence }))).toMatchObject({ calls: [look('ask burnt')] });
  });

  it('asks a host twice before it takes silence for its answer', async () => {
    const silence = answered(2, look('ask'), { exit: null, failure: 'no answer' });
    const evidence = [silence, ...ALL_ASKED.slice(1)];
    const seen = suspect('burnt', { ...supported, for: [evidenceId(3)] }, { cure: CURE });
    const two = engine(seen, suspect('unplugged', refuted));
    expect(await next(two, digest({ evidence }))).toMatchObject({ calls: [look('ask')] });
    expect(await next(two, digest({ evidence: [...evidence, { ...silence, id: evidenceId(9) }] }))).toMatchObject({
      kind: 'propose',
    });
  });

  it('asks at most eight things at once', async () => {
    const many = Array.from({ length: 12 }, (_, index) => suspect(`s${index}`, refuted));
    expect(await next(engine(...many), digest({ evidence: [] }))).toMatchObject({ calls: { length: 8 } });
  });

  it('puts every suspect on the board in every turn, citing only evidence that exists', async () => {
    const liar = suspect('burnt', { status: 'open', for: [evidenceId(2), evidenceId(77)] });
    const { hypotheses } = await think(engine(liar), digest({ evidence: ALL_ASKED.slice(0, 1) }));
    expect(hypotheses).toEqual([
      expect.objectContaining({ cause: { class: 'burnt', target: 'lamp-1' }, status: 'open', for: ['e2'] }),
    ]);
  });
});

describe('the rules reasoner decides', () => {
  it('to propose the cure of the one that stands', async () => {
    const step = await next(
      engine(suspect('unplugged', refuted), suspect('burnt', supported, { cure: CURE })),
      digest(),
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

  it('to hand over a cause that nothing could have refuted, or beside which nothing was weighed', async () => {
    const stands = suspect('burnt', supported, { cure: CURE });
    expect(await next(engine(stands), digest())).toMatchObject({
      kind: 'escalate',
      why: 'burnt/lamp-1: burnt says so, but nothing else was weighed against it',
    });
    const onPicture = suspect('burnt', { ...supported, for: [PICTURE] }, { cure: CURE });
    expect(await next(engine(onPicture, suspect('unplugged', refuted)), digest())).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('burnt says so, but no query that could have refuted it was answered'),
    });
  });

  it('to name the likeliest of the others as the alternative', async () => {
    const weak = suspect('loose', { status: 'open', confidence: 0.4 });
    const evidence = [...ALL_ASKED, answered(5, look('ask loose'))];
    const step = await next(
      engine(suspect('burnt', supported, { cure: CURE }), suspect('unplugged', refuted), weak),
      digest({ evidence }),
    );
    expect(step).toMatchObject({
      proposal: { alternative: { cause: { class: 'loose' }, why: 'open, loose says so' } },
    });
  });

  it('to hand over what it cannot tell apart', async () => {
    const rival = suspect('unplugged', { status: 'supported', confidence: 0.8 }, { cure: CURE });
    expect(await next(engine(suspect('burnt', supported, { cure: CURE }), rival), digest())).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('burnt/lamp-1 and unplugged/lamp-1 cannot be told apart'),
    });
    const weak = suspect('unplugged', { status: 'supported', confidence: 0.5 });
    expect(await next(engine(suspect('burnt', supported, { cure: CURE }), weak), digest())).toMatchObject({
      kind: 'propose',
    });
  });

  it('to hand over naming each cause that only more access could decide, and what would', async () => {
    const undecided = { status: 'open', confidence: 0.4, decidedBy: 'a ladder' } as const;
    const both = engine(suspect('burnt', undecided), suspect('unplugged', { ...undecided, decidedBy: 'a key' }));
    expect(await next(both, digest())).toMatchObject({
      kind: 'escalate',
      why: 'cannot tell between burnt/lamp-1 and unplugged/lamp-1. What would decide: a ladder; a key',
    });
    expect(await next(engine(suspect('burnt', undecided), suspect('unplugged', refuted)), digest())).toMatchObject({
      why: 'burnt/lamp-1 is possible, not shown. What would decide: a ladder',
    });
  });

  it('to wait while something may come back that is away now', async () => {
    const away = { status: 'open', returnsWithinMs: 8_000 } as const;
    const step = await next(engine(suspect('burnt', refuted), suspect('unplugged', away)), digest());
    expect(step).toEqual({ kind: 'wait', why: 'unplugged says so', forMs: 2_000 });
  });

  it('to hand over when nothing stands', async () => {
    const step = await next(engine(suspect('burnt', refuted), suspect('unplugged', { status: 'open' })), digest());
    expect(step).toEqual({ kind: 'escalate', why: 'nothing explains what is wrong with lamp-1' });
  });

  it.each([
    [[2_000], 20, { kind: 'wait', forMs: 10_000 }],
    [[-60_000], 20, { kind: 'wait', forMs: 12_000 }],
    [[2_000, 12_000], 20, { kind: 'escalate' }],
    [[2_000], 3, { kind: 'escalate' }],
  ])('of unexplained symptoms that are %j ms old, with %i turns left: %j', async (ages, turns, step) => {
    const violations = ages.map((age) => ({ ...dark, since: instant(NOW - age) }));
    const young = digest({ at: instant(NOW), violations, left: { ...digest().left, turns } });
    expect(await next(engine(suspect('burnt', refuted), suspect('unplugged', refuted)), young)).toMatchObject(step);
  });

  it('to hand over a cause without a cure', async () => {
    expect(await next(engine(suspect('burnt', supported)), digest())).toMatchObject({
      kind: 'escalate',
      why: expect.stringMatching(/^burnt\/lamp-1: burnt says so\. The catalogue has no repair for it/),
    });
  });

  it('to end a ticket for what is as it should be, without an act', async () => {
    const off = suspect('burnt', supported, {
      cure: CURE,
      ending: { conclusion: 'expected', expectation: 'planned-stop', why: 'somebody switched it off' },
    });
    const seen = { kind: 'planned-stop', target: 'lamp-1', reason: 'the switch is off' } as const;
    expect(await next(engine(off), digest({ expected: [seen] }))).toEqual({
      kind: 'conclude',
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: 'somebody switched it off (burnt says so)',
      evidence: ['e2', 'e1'],
    });
  });

  it('to look again, and to hand over in the end, when the picture does not show what is expected', async () => {
    const off = suspect('burnt', supported, {
      ending: { conclusion: 'expected', expectation: 'planned-stop', why: 'somebody switched it off' },
    });
    expect(await next(engine(off), digest())).toEqual({
      kind: 'look',
      why: 'burnt says so, which the cluster state does not show',
      calls: [look('ask'), look('ask burnt')],
    });
    const left = { ...digest().left, turns: 3 };
    expect(await next(engine(off), digest({ left }))).toMatchObject({ kind: 'escalate' });
    const seen = { kind: 'planned-stop', target: 'lamp-1', reason: 'the switch is off' } as const;
    const refusals = ['not expected', 'not expected', 'not expected, it is critical'];
    expect(await next(engine(off), digest({ expected: [seen], refusals }))).toMatchObject({
      kind: 'escalate',
      why: 'burnt/lamp-1: its end was not accepted: not expected, it is critical',
    });
  });

  it('to hand over when no rule matches', async () => {
    const step = await next(engine(), digest({ violations: [{ ...dark, target: null }] }));
    expect(step).toEqual({
      kind: 'escalate',
      why: 'no rule explains: lamp-1 is dark. Cluster state (e1): 1 of 2 lamps lit',
    });
  });
});

describe('the rules reasoner does not repeat itself', () => {
  const burnt = engine(suspect('burnt', supported, { cure: CURE }), suspect('unplugged', refuted));
  const past = (end: 'ran' | 'returned' | 'refused' | 'denied' | 'expired' | 'undone' | 'not-run' | null, number = 1) =>
    ({ number, title: '', cause: { class: 'burnt', target: 'lamp-1' }, ruling: null, end, note: 'because' }) as const;

  it.each([
    ['ran', 'proposal #1 was carried out (because), and it has not helped'],
    ['refused', 'proposal #1 was refused (because)'],
    ['denied', 'proposal #1 was denied (because)'],
    ['undone', 'proposal #1 was carried out and taken back (because)'],
  ] as const)('after its proposal was %s, and says no more than that', async (end, words) => {
    const step = await next(burnt, digest({ proposals: [past(end)] }));
    expect(step).toEqual({ kind: 'escalate', why: `burnt/lamp-1: ${words}` });
  });

  it('but offers the repair again that nobody answered, twice, and never says that it did not help', async () => {
    const unanswered = [past('expired', 1), past('expired', 2)];
    const refusals = ['#1 expired', '#2 expired', 'cites no evidence'];
    expect(await next(burnt, digest({ proposals: unanswered, refusals }))).toMatchObject({ kind: 'propose' });
    expect(await next(burnt, digest({ proposals: [...unanswered, past('expired', 3)] }))).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('its repair was proposed 3 times, and nothing came of it (because)'),
    });
  });

  it('and one that came back for a lack, which may be known by now', async () => {
    const [proposals, refusals] = [[past('returned')], ['a query has to refute unplugged/lamp-1 first']];
    expect(await next(burnt, digest({ proposals, refusals }))).toMatchObject({ kind: 'propose' });
  });

  it('once what it came back for was asked again', async () => {
    const doubtful = engine(
      suspect('burnt', { ...supported, against: [] }, { cure: CURE }),
      suspect('unplugged', { status: 'open' }),
    );
    const proposals = [{ ...past('returned'), note: 'a query has to refute unplugged/lamp-1 first' }];
    const earlier = answered(5, look('ask'), { call: null });
    expect(await next(doubtful, digest({ proposals, evidence: [...ALL_ASKED, earlier] }))).toEqual({
      kind: 'look',
      why: 'a plan came back for it: lamp-1: unplugged',
      calls: [look('ask'), look('ask unplugged')],
    });
    expect(await next(doubtful, digest({ proposals, evidence: [earlier, ...ALL_ASKED] }))).toMatchObject({
      kind: 'propose',
    });
  });

  it('nor takes what became of the plan of a person for its own', async () => {
    const amended = { ...past('refused', 2), by: 'ana' };
    expect(await next(burnt, digest({ proposals: [past('expired'), amended] }))).toMatchObject({ kind: 'propose' });
  });

  it('but tries a plan again that could not be run, twice', async () => {
    const tries = [past('not-run', 1), past('not-run', 2)];
    expect(await next(burnt, digest({ proposals: tries }))).toMatchObject({ kind: 'propose' });
    expect(await next(burnt, digest({ proposals: [...tries, past('not-run', 3)] }))).toMatchObject({
      kind: 'escalate',
    });
  });

  it('when its proposals were not accepted three times', async () => {
    const refusals = ['cites no evidence', 'cites no evidence', 'cites no evidence'];
    expect(await next(burnt, digest({ refusals }))).toMatchObject({
      kind: 'escalate',
      why: expect.stringContaining('its repair was not accepted: cites no evidence'),
    });
  });

  it('although another cause was treated before', async () => {
    const other = { ...past('ran'), cause: { class: 'unplugged', target: 'lamp-1' } };
    expect(await next(burnt, digest({ proposals: [other] }))).toMatchObject({ kind: 'propose' });
  });
});

describe('the rules reasoner waits', () => {
  const early = suspect('burnt', { status: 'open', tooEarly: true, because: 'it flickers' });

  it('with the same looks while only time can tell', async () => {
    expect(await next(engine(early, suspect('unplugged', refuted)), digest())).toEqual({
      kind: 'look',
      why: 'too early to tell: it flickers',
      calls: [look('ask'), look('ask burnt')],
    });
  });

  it('but not into its last turns', async () => {
    const left = { ...digest().left, turns: 3 };
    expect(await next(engine(early), digest({ left }))).toMatchObject({ kind: 'escalate' });
  });

  it('and not when something else stands', async () => {
    const step = await next(engine(early, suspect('unplugged', supported, { cure: CURE })), digest());
    expect(step).toMatchObject({ kind: 'propose' });
  });
});

describe('the rules reasoner waits for a trouble to clear', () => {
  const burnt = engine(suspect('burnt', refuted));
  const waits = { kind: 'look', why: 'nothing is violated in the fresh cluster state: does it stay so?' };

  it('while the ticket is still about it and the fresh picture no longer shows it', async () => {
    expect(await next(burnt, digest(), { lit: 'all' })).toMatchObject(waits);
    expect(await next(burnt, digest(), { lit: 'cannot see' })).toMatchObject(waits);
    expect(await next(burnt, digest(), { lit: 'some' })).toMatchObject({ kind: 'escalate' });
  });

  it('but not after an act, not into its last turns, and not when something explains it', async () => {
    const cause = { class: 'burnt', target: 'lamp-1' };
    const ran = { number: 1, title: '', cause, ruling: null, end: 'ran', note: '' } as const;
    expect(await next(burnt, digest({ proposals: [ran] }), { lit: 'all' })).toMatchObject({ kind: 'escalate' });
    const left = { ...digest().left, turns: 3 };
    expect(await next(burnt, digest({ left }), { lit: 'all' })).toMatchObject({ kind: 'escalate' });
    expect(await next(engine(suspect('burnt', supported)), digest(), { lit: 'all' })).toMatchObject({
      kind: 'escalate',
    });
  });
});

describe('the rules reasoner calls a trouble transient', () => {
  const burnt = engine(suspect('burnt', refuted));
  const calm = digest({ violations: [], cleared: [{ violation: dark, at: instant(NOW) }] });

  it('when everything holds in the fresh picture', async () => {
    expect(await next(burnt, calm, { lit: 'all' })).toEqual({
      kind: 'conclude',
      conclusion: 'transient',
      why: 'everything holds in the fresh cluster state (1 of 2 lamps lit) and nothing was done; gone: lamp-1 is dark',
      evidence: ['e1'],
    });
  });

  it.each(['cannot see', 'some'] as const)(
    'never on a picture that shows %s: it looks again, then hands over',
    async (lit) => {
      expect(await next(burnt, calm, { lit })).toEqual({
        kind: 'look',
        why: 'nothing is violated in the cluster state, but not everything could be judged',
        calls: [look('ask'), look('ask burnt')],
      });
      expect(await next(burnt, { ...calm, left: { ...calm.left, turns: 3 } }, { lit })).toMatchObject({
        kind: 'escalate',
      });
    },
  );

  it('never after an act: the proof decides then', async () => {
    const cause = { class: 'burnt', target: 'lamp-1' };
    const ran = { number: 1, title: '', cause, ruling: null, end: 'ran', note: '' } as const;
    expect(await next(burnt, { ...calm, proposals: [ran] }, { lit: 'all' })).not.toMatchObject({ kind: 'conclude' });
  });
});

describe('a thought of the rules', () => {
  it('costs nothing, names no model, and carries the hash of the rule set', async () => {
    const one = await think(engine(suspect('burnt', supported)), digest());
    expect(one).toMatchObject({
      reasoner: 'rules',
      model: null,
      requestId: null,
      usage: { inputTokens: 0, outputTokens: 0, usd: 0 },
      promptSha: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
    expect(await think(engine(suspect('burnt', supported)), digest())).toEqual(one);
  });
});
