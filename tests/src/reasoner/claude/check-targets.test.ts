import { expect, it } from '@jest/globals';
import { ESTATE_API } from '../../../../src/domain/diagnosis/query.js';
import { checkTargets, listKnownTargets } from '../../../../src/reasoner/claude/check-targets.js';
import { createToolbox } from '../../../../src/reasoner/claude/tools.js';
import { TIKV } from '../../../../subjects/tikv/lab.js';
import { healthy } from '../../../subjects/tikv/states.js';
import { buildReasonerInput, CATALOGUE } from './fixtures.js';

const nodes = () =>
  ['a:1', 'b:1', 'b:2'].map((name, at) => ({
    name,
    role: 'store',
    parameters: { host: name.charAt(0), address: `10.0.0.${at}:1`, id: `${at + 1}` },
  }));
const state = JSON.stringify({ ...healthy(), workload: 'web' });
const { parseCall } = checkTargets(
  createToolbox({ ...CATALOGUE, apis: [ESTATE_API] }),
  listKnownTargets({ ...TIKV, nodes }, state, buildReasonerInput()),
);
const DIAGNOSIS = { claim: 'c', confidence: 0.9 };
const propose = (target: string, stepTarget = target, cause: object = {}) =>
  parseCall('propose', {
    title: 't',
    cause: { class: 'process-dead', target, ...cause },
    hypothesis: DIAGNOSIS,
    evidence: ['e2'],
    effect: 'e',
    risk: 'r',
    steps: [{ kind: 'action', action: 'start-node', target: stepTarget }],
  });

it.each(['a', '10.0.0.0:1', 'a:1'])('takes %s as the only node there', (target) => {
  const cause = { target: 'a:1' };
  expect(propose(target, `${target} /big.log`)).toMatchObject({
    step: { proposal: { cause, steps: [{ target: 'a:1 /big.log' }] } },
    update: { cause },
  });
});

it.each([
  'a:1 INPUT -p tcp -m multiport --ports 20160,20180 -m statistic --mode random --probability 0.29999999981 -j DROP',
  `a:1 ${'/directory'.repeat(100)}/big.log`,
])('accepts an action on a long rule or path (%#)', (target) => {
  expect(propose('a:1', target)).toMatchObject({ step: { proposal: { steps: [{ target }] } } });
});

it('accepts the longest Kubernetes name as a target', () => {
  const target = `configmap/${'n'.repeat(253)}`;
  expect(propose(target, target, { class: 'new-cause' })).toMatchObject({ step: { proposal: { cause: { target } } } });
});

it("sends back an action's target beyond the limit, and names the limit", () => {
  expect(propose('a:1', `a:1 ${'x'.repeat(2_000)}`)).toEqual({ kind: 'wrong', words: expect.stringContaining('2000') });
});

it.each([
  ['b', 'b:1', 'b:1, b:2'],
  ['b:1', 'b', 'b:1, b:2'],
  ['nowhere', 'a:1', 'a:1'],
  ['3', 'b:2', 'as b:2'],
])('sends back the cause on %s with a step on %s', (target, stepTarget, names) => {
  expect(propose(target, stepTarget)).toEqual({ kind: 'wrong', words: expect.stringContaining(names) });
});

it.each([
  ['cluster', {}],
  ['pd', {}],
  ['deployment/web', {}],
  ['nowhere', { class: 'new-cause' }],
  ['a', { service: 'neighbour' }],
])('keeps the target %s %j', (target, cause) => {
  expect(propose(target, target, cause)).toMatchObject({
    step: { proposal: { cause: { target }, steps: [{ target }] } },
  });
});

it.each([
  ['a', 'a:1'],
  ['b', 'b'],
])('accepts a handover that blames the host %s', (host, target) => {
  const diagnosis = { ...DIAGNOSIS, cause: { class: 'process-dead', target: host }, evidence: ['e2'] };
  expect(parseCall('escalate', { why: 'w', diagnosis })).toMatchObject({ update: { cause: { target } } });
});
