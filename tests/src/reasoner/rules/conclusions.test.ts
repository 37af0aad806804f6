import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import {
  ALL_QUERY_EVIDENCE,
  buildCandidate,
  buildInput,
  buildQueryEvidence,
  createEngine,
  dark,
  getNextStep,
  NOW,
  REPAIR_PLAN,
  refuted,
  runReasoner,
  STATE_EVIDENCE_ID,
  shellQuery,
  supported,
} from './lamps.js';

const { wouldHaveRefuted, ...PLAN } = REPAIR_PLAN;

describe('the rules engine', () => {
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
      why: expect.stringContaining(
        'burnt says so, but this diagnosis is untested: no query that checks it returned a result',
      ),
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
      outcome: { conclusion: 'expected', expectation: 'planned-stop', why: 'an operator switched it off' },
    });
    const seen = { kind: 'planned-stop', target: 'lamp-1', reason: 'the switch is off' } as const;
    expect(await getNextStep(createEngine(off), buildInput({ expected: [seen] }))).toEqual({
      kind: 'conclude',
      conclusion: 'expected',
      expectation: 'planned-stop',
      why: 'an operator switched it off (burnt says so)',
      evidence: ['e2', 'e1'],
    });
  });

  it('queries again, and eventually escalates, when the cluster state does not show the expected condition', async () => {
    const off = buildCandidate('burnt', supported, {
      outcome: { conclusion: 'expected', expectation: 'planned-stop', why: 'an operator switched it off' },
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

describe('a transient conclusion by the rules engine', () => {
  const burnt = createEngine(buildCandidate('burnt', refuted));
  const recoveredInput = buildInput({ violations: [], cleared: [{ violation: dark, at: instant(NOW) }] });

  it('is reached when every check passes in the fresh cluster state', async () => {
    expect(await getNextStep(burnt, recoveredInput, { lit: 'all' })).toEqual({
      kind: 'conclude',
      conclusion: 'transient',
      why: 'all checks pass in the latest cluster state (1 of 2 lamps lit) and this ticket ran no repair; recovered: lamp-1 is dark',
      evidence: ['e1'],
    });
  });

  it('is replaced by a repair when the evidence supports an intermittent cause', async () => {
    const loose = buildCandidate('unplugged', { ...supported, returnsWithinMs: 20_000 }, { repair: REPAIR_PLAN });
    const engine = createEngine(buildCandidate('burnt', refuted), loose);
    expect(await getNextStep(engine, recoveredInput, { lit: 'all' })).toMatchObject({
      kind: 'propose',
      proposal: { cause: loose.cause },
    });
  });

  it.each(['cannot see', 'some'] as const)(
    'is replaced by another query, and then escalation, when the cluster state shows %s',
    async (lit) => {
      expect(await getNextStep(burnt, recoveredInput, { lit })).toEqual({
        kind: 'look',
        why: 'no failing checks in the cluster state, but some checks could not be evaluated',
        calls: [shellQuery('ask'), shellQuery('ask burnt')],
      });
      expect(
        await getNextStep(burnt, { ...recoveredInput, left: { ...recoveredInput.left, turns: 3 } }, { lit }),
      ).toMatchObject({
        kind: 'escalate',
      });
    },
  );

  it('is preceded by a wait, not an escalation, if the symptom has just gone and left no cause to test', async () => {
    const input = buildInput();
    expect(await getNextStep(createEngine(), input, { lit: 'all' })).toMatchObject({ kind: 'wait' });
    expect(await getNextStep(createEngine(), input, { lit: 'some' })).toMatchObject({ kind: 'escalate' });
    const late = { ...input, left: { ...input.left, turns: 3 } };
    expect(await getNextStep(createEngine(), late, { lit: 'all' })).toMatchObject({ kind: 'escalate' });
  });

  it.each([{ end: 'ran' }, { end: 'returned', hasPartlyRun: true }] as const)(
    'is never reached after an action: %j',
    async (outcome) => {
      const cause = { class: 'burnt', target: 'lamp-1' };
      const ran = { number: 1, title: '', cause, ruling: null, note: '', ...outcome };
      expect(await getNextStep(burnt, { ...recoveredInput, proposals: [ran] }, { lit: 'all' })).not.toMatchObject({
        kind: 'conclude',
      });
    },
  );
});

describe('a result from the rules engine', () => {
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
