import { expect, it } from '@jest/globals';
import { waitForClear } from '../../../src/reasoner/rules/no-violations.js';

const PASSING = { known: true, broken: [] };
const BROKEN = { known: true, broken: [{ target: 'a' }] };
const queryCall = { kind: 'http', api: 'pd', method: 'GET', path: '/' };

it.each([
  ['queries again when one has cleared', PASSING, 'refuted', 1, 'look'],
  ['does not wait when both persist', BROKEN, 'refuted', 1, undefined],
  ['does not wait when one cannot be evaluated', { known: false, broken: [] }, 'refuted', 1, undefined],
  ['does not wait when a cause is found', PASSING, 'supported', 1, undefined],
  ['does not wait beyond its sixth turn', PASSING, 'refuted', 7, undefined],
])('a ticket with two symptoms %s', (_, answers, status, turn, kind) => {
  const checks = Object.entries({ answers, quick: BROKEN }).map(([name, found]) => ({
    name,
    use: 'files',
    check: () => found,
  }));
  const reasonerInput = {
    turn,
    violations: checks.map(({ name }) => ({ invariant: name })),
    proposals: [],
    left: { turns: 20 },
  };
  const assessedCandidates = [{ candidate: { queries: [queryCall] }, assessment: { status } }];
  expect(waitForClear({ reasonerInput, checks, clusterState: null, hypotheses: assessedCandidates })?.kind).toBe(kind);
});
