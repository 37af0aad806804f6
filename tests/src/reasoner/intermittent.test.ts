import { expect, it } from '@jest/globals';
import { markIntermittentCauses } from '../../../src/reasoner/intermittent.js';
import { buildCandidate, buildInput, createEngine, refuted, runReasoner, supported } from './rules/lamps.js';

const cause = { class: 'unplugged', target: 'lamp-1' };
const HYPOTHESIS = { cause, claim: 'c', status: 'supported', confidence: 0.9, because: 'b', for: ['e2'], against: [] };
const MARKED = { ...HYPOTHESIS, returnsWithinMs: 20_000 };
const EARLIER = [{ ...MARKED, id: 'H1', confidence: [] }];
const nextStep = { kind: 'escalate', why: 'the model says so' };
const rulesFind = (assessment, more = {}) => createEngine(buildCandidate('unplugged', assessment, more));
const LOOSE = rulesFind({ ...supported, returnsWithinMs: 20_000 });
const FIRST_SIGNS = rulesFind({ ...supported, status: 'open', tooEarly: true, returnsWithinMs: 20_000 });

function decide(rules, changes = {}, hypotheses = []) {
  const reason = async () => ({ reasoner: 'claude', nextStep, hypotheses: [{ ...HYPOTHESIS, ...changes }] });
  return runReasoner(markIntermittentCauses({ name: 'claude', reason }, rules), buildInput({ hypotheses }));
}

it.each([{}, { status: 'open' }, { cause: { ...cause, class: 'loose-contact' } }])(
  "marks a model's hypothesis %j where the rules measure an intermittent fault, and changes nothing else",
  async (changes) => {
    expect(await decide(LOOSE, changes)).toEqual({
      reasoner: 'claude',
      nextStep,
      hypotheses: [{ ...MARKED, ...changes }],
    });
  },
);

it('marks a cause that the model is sure of while the rules have seen only its first signs', async () => {
  expect((await decide(FIRST_SIGNS)).hypotheses).toEqual([MARKED]);
});

it.each([
  ['first signs that the model is unsure of too', FIRST_SIGNS, { status: 'open' }],
  ['first signs of another cause', FIRST_SIGNS, { cause: { ...cause, class: 'rebooted' } }],
  ['a wait without any sign', rulesFind({ status: 'open', tooEarly: true, for: [], returnsWithinMs: 20_000 }), {}],
  ['a steady fault', rulesFind(supported), {}],
  ['a fault that the rules refute', rulesFind(refuted), {}],
  ['a fault that they only suspect', rulesFind({ status: 'open', returnsWithinMs: 20_000 }), {}],
  ['another node', LOOSE, { cause: { ...cause, target: 'lamp-2' } }],
  ["a neighbour's node of the same name", LOOSE, { cause: { ...cause, service: 'porch' } }],
])('does not mark %s', async (_, rules, changes) => {
  expect((await decide(rules, changes)).hypotheses).toEqual([{ ...HYPOTHESIS, ...changes }]);
});

it('keeps a mark until the model refutes its hypothesis', async () => {
  const unsure = rulesFind({ status: 'open' });
  expect((await decide(unsure, {}, EARLIER)).hypotheses).toEqual([MARKED]);
  expect((await decide(unsure, refuted, EARLIER)).hypotheses).toEqual([{ ...HYPOTHESIS, ...refuted }]);
});

it("keeps the model's decision if a rule throws, and says so", async () => {
  const assess = () => {
    throw new Error('a bug');
  };
  expect(await decide(rulesFind(supported, { assess }), {}, EARLIER)).toMatchObject({
    nextStep,
    hypotheses: [MARKED],
    notes: [expect.stringContaining('a bug')],
  });
});
