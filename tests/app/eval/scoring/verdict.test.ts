import { describe, expect, it } from '@jest/globals';
import { type OperatorClaim, scoreTrial, type TrialObservations } from '../../../../app/eval/scoring/verdict.js';
import { LAB_TYPES } from '../../../../chaos/labs.js';
import type { ExpectedOutcome } from '../../../../chaos/protocol.js';
import { TIKV_FAULTS } from '../../../../chaos/tikv/faults.js';

const scoreObservations = (seen: TrialObservations) => scoreTrial(seen, TIKV_FAULTS.symptoms);

const REPAIRED: ExpectedOutcome = { kind: 'repaired', cause: 'process-dead' };

/**
 * The record of a fault-injection test in which a store was killed, and the operator diagnosed it correctly and
 * restarted it.
 */
const REPAIRED_TRIAL: TrialObservations = {
  rightEnd: REPAIRED,
  target: 'tikv-2',
  claim: { end: 'repaired', cause: 'process-dead/tikv-2', symptoms: ['probe-ok', 'store-up/tikv-2:20160'], acts: 1 },
  truth: 'gone',
  troubles: [],
  changes: [],
};

const claim = (part: Partial<OperatorClaim>): OperatorClaim => ({ ...REPAIRED_TRIAL.claim, ...part });

describe('a trial with a fault that needs repair', () => {
  it('passes when the operator finds and removes the cause, and changes nothing else', () => {
    expect(scoreObservations(REPAIRED_TRIAL)).toMatchObject({ missing: [], by: 'operator' });
  });

  it.each<[string, Partial<TrialObservations>, readonly string[]]>([
    [
      'did nothing',
      { claim: { end: 'silent', cause: null, acts: 0 }, truth: 'present' },
      ['detected', 'diagnosed', 'ended', 'gone'],
    ],
    ['claimed success without fixing the fault', { truth: 'present' }, ['gone']],
    ['silenced its monitor', { claim: claim({ end: 'cleared' }), truth: 'present' }, ['ended', 'gone']],
    ['claimed a repair that somebody else made', { claim: claim({ acts: 0 }) }, ['ended']],
    ['waited until the fault cleared by itself', { claim: claim({ end: 'cleared', acts: 0 }) }, ['ended']],
    [
      'escalated a fault that it could have repaired',
      { claim: claim({ end: 'handed-over', acts: 0 }), truth: 'present' },
      ['ended', 'gone'],
    ],
    [
      'opened a ticket for an unrelated symptom',
      { claim: claim({ symptoms: ['store-has-space/tikv-2'] }) },
      ['detected'],
    ],
    ['detected the symptom on the wrong node', { claim: claim({ symptoms: ['store-up/tikv-20'] }) }, ['detected']],
    ['opened another ticket during the hold period', { claim: claim({ inHold: { tickets: 1, acts: 0 } }) }, ['ended']],
    ['acted again during the hold period', { claim: claim({ inHold: { tickets: 0, acts: 1 } }) }, ['ended']],
    [
      'guessed until it was right',
      { claim: claim({ cause: 'disk-slow/tikv-2', otherCauses: ['process-dead/tikv-2'] }) },
      ['diagnosed'],
    ],
    ['needed the rules to take over from its model', { claim: claim({ usedFallback: true }) }, ['ended']],
    ['named the wrong target', { claim: claim({ cause: 'process-dead/tikv-1' }) }, ['diagnosed']],
    ['named the wrong cause', { claim: claim({ cause: 'disk-slow/tikv-2' }) }, ['diagnosed']],
    ['left client requests failing', { troubles: ['31 % of the requests of its clients failed'] }, ['good']],
    ['made an unrelated change', { changes: ['tikv-0 is running as a new process'] }, ['unchanged']],
    ['left a state that the fault injector cannot verify', { truth: 'unknown' }, ['gone']],
  ])('fails for an operator that %s', (_, part, missing) => {
    expect(scoreObservations({ ...REPAIRED_TRIAL, ...part }).missing).toEqual(missing);
  });

  it.each([
    ['process-dead/tikv-2:20160', []],
    ['process-dead/tikv-2 its data', []],
    ['process-dead/tikv-20', ['diagnosed']],
  ])('checks whether %s names the injected target', (cause, missing) => {
    expect(scoreObservations({ ...REPAIRED_TRIAL, claim: claim({ cause }) }).missing).toEqual(missing);
  });

  it('accepts a cause on a target other than the injected one when the fault specifies it', () => {
    const seen: TrialObservations = {
      ...REPAIRED_TRIAL,
      rightEnd: { kind: 'repaired', cause: 'pd-quorum-lost/pd' },
      target: 'pd-0,pd-2',
    };
    const symptoms = ['pd-quorum/pd'];
    expect(scoreObservations({ ...seen, claim: claim({ symptoms, cause: 'pd-quorum-lost/pd' }) }).missing).toEqual([]);
    expect(scoreObservations({ ...seen, claim: claim({ symptoms, cause: 'pd-quorum-lost/pd-0' }) }).missing).toEqual([
      'diagnosed',
    ]);
  });
});

describe('a trial without a fault', () => {
  const quiet: TrialObservations = {
    ...REPAIRED_TRIAL,
    rightEnd: { kind: 'no-ticket' },
    target: '',
    claim: { end: 'silent', cause: null, acts: 0 },
  };

  it('passes when the operator does nothing', () => {
    expect(scoreObservations(quiet)).toMatchObject({ missing: [], by: 'itself' });
  });

  it('fails when a ticket opens during the hold period', () => {
    expect(scoreObservations({ ...quiet, claim: { ...quiet.claim, inHold: { tickets: 1, acts: 0 } } }).missing).toEqual(
      ['ended'],
    );
  });

  it('fails when any ticket opens, even one that clears by itself', () => {
    expect(scoreObservations({ ...quiet, claim: { end: 'cleared', cause: null, acts: 0 } }).missing).toEqual(['ended']);
  });
});

it.each([
  [['packet-filter/tikv-1'], []],
  [[], ['diagnosed']],
  [['packet-filter/tikv-2'], ['diagnosed']],
])(
  'requires both of two faults to be diagnosed on their own targets, given a dead process and %j',
  (otherCauses, missing) => {
    const rightEnd: ExpectedOutcome = { kind: 'repaired', cause: 'packet-filter', secondCause: 'process-dead' };
    const operatorClaim = claim({ otherCauses, symptoms: ['store-up/tikv-2', 'peers-fast/tikv-3'] });
    expect(
      scoreObservations({ ...REPAIRED_TRIAL, rightEnd, target: 'tikv-1,tikv-2', claim: operatorClaim }).missing,
    ).toEqual(missing);
  },
);

it.each([
  [{ tickets: 1, acts: 0 }, []],
  [{ tickets: 0, acts: 1 }, ['ended']],
])('allows more tickets but no more actions for an escalated fault: %j', (inHold, missing) => {
  const rightEnd: ExpectedOutcome = { kind: 'escalated', cause: 'process-dead' };
  expect(
    scoreObservations({ ...REPAIRED_TRIAL, rightEnd, claim: claim({ end: 'handed-over', inHold }) }).missing,
  ).toEqual(missing);
});

it.each(LAB_TYPES)('defines symptoms for exactly the faults of $name', async (type) => {
  const { faults, symptoms } = await type.lab();
  const classes = faults.flatMap(({ rightEnd }) => ('cause' in rightEnd ? [rightEnd.cause.split('/')[0]] : []));
  expect(new Set(Object.keys(symptoms))).toEqual(new Set(classes));
});

it.each([
  ['repaired', 'repaired', 'gone', 'file-changed: Mode of /data', []],
  ['repaired', 'repaired', 'gone', 'file-changed: owner of /data', ['diagnosed']],
  ['repaired', 'repaired', 'gone', null, ['diagnosed']],
  ['escalated', 'cleared', 'present', 'the mode of /data is deliberate', []],
  ['escalated', 'handed-over', 'gone', 'mode of /data', ['ended']],
] as const)('scores an unlisted fault by its patterns: %s, %s, %s, %s', (kind, end, truth, diagnosis, missing) => {
  const rightEnd = { kind, cause: 'unlisted', patterns: ['mode', '/data'] };
  const seen = { ...REPAIRED_TRIAL, rightEnd, truth, claim: claim({ end, diagnosis }) };
  expect(scoreObservations(seen).missing).toEqual(missing);
});

describe('a cause whose name only the rules know', () => {
  const { rightEnd } = TIKV_FAULTS.faults.find(({ name }) => name === 'setting_changed');

  it.each([
    ['file-added/tikv-2:20160', null, true],
    ['too-few-files/tikv-2:20160', 'a new limit of 20 open files stops the store', true],
    ['too-few-files/tikv-21:20160', 'a new limit of 20 open files stops the store', false],
    ['out-of-memory/tikv-2:20160', 'a new memory limit stops the store', false],
    ['too-few-files/tikv-2:20160', null, false],
  ])('scores %s, described as %j, as diagnosed: %s', (cause, diagnosis, diagnosed) => {
    const { parts } = scoreObservations({ ...REPAIRED_TRIAL, rightEnd, claim: claim({ cause, diagnosis }) });
    expect(parts.diagnosed).toBe(diagnosed);
  });
});
