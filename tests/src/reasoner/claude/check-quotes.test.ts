import { expect, it } from '@jest/globals';
import { dropMisquotedFacts } from '../../../../src/reasoner/claude/check-quotes.js';
import { buildQueryEvidence, buildReasonerInput, hypothesis } from './fixtures.js';

it.each([
  ['e1', 'lamp-1 is dark', true],
  ['e2', 'root, was tidb', true],
  ['e2', '"owner":"root"', true],
  ['e2', 'lamp-1 is dark', false],
  ['e2', 'root, was mysql', false],
  ['e2', 'was tidb\nmode', false],
] as const)('keeps a quote only if %s has it, raw or as summarised: %j', async (evidence, quote, isKept) => {
  const input = buildReasonerInput({
    evidence: [buildQueryEvidence(2, { head: 'owner: root, was tidb\nmode: 0600' })],
  });
  const facts = [{ text: 'it shows', evidence, quote }];
  const update = { ...hypothesis(1), status: 'supported', confidence: 0.9, facts } as const;
  const [checked] = await dropMisquotedFacts([update], { input, body: async () => '{"owner":"root"}' }, () => {});
  expect(checked?.facts).toEqual(isKept ? facts : []);
});
