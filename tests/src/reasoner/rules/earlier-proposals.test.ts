import { describe, expect, it } from '@jest/globals';
import {
  ALL_QUERY_EVIDENCE,
  buildCandidate,
  buildInput,
  buildQueryEvidence,
  createEngine,
  getNextStep,
  REPAIR_PLAN,
  refuted,
  shellQuery,
  supported,
} from './lamps.js';

describe('the rules engine after earlier proposals', () => {
  const burnt = createEngine(
    buildCandidate('burnt', supported, { repair: REPAIR_PLAN }),
    buildCandidate('unplugged', refuted),
  );
  const past = (end: 'ran' | 'returned' | 'refused' | 'denied' | 'expired' | 'undone' | 'not-run' | null, number = 1) =>
    ({ number, title: '', cause: { class: 'burnt', target: 'lamp-1' }, ruling: null, end, note: 'because' }) as const;

  it.each([
    ['ran', 'plan #1 ran, but did not help: because'],
    ['refused', 'plan #1 was refused: because'],
    ['denied', 'plan #1 was denied: because'],
    ['undone', 'plan #1 ran and was rolled back: because'],
  ] as const)('escalates, stating only the outcome, when its proposal ended as %s', async (end, expectedText) => {
    const step = await getNextStep(burnt, buildInput({ proposals: [past(end)] }));
    expect(step).toEqual({ kind: 'escalate', why: `burnt/lamp-1: ${expectedText}`, summary: expectedText });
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

  it('proposes a repair again after it was returned for missing evidence, which may now be available', async () => {
    const [proposals, refusals] = [[past('returned')], ['a query has to refute unplugged/lamp-1 first']];
    expect(await getNextStep(burnt, buildInput({ proposals, refusals }))).toMatchObject({ kind: 'propose' });
  });

  it('reruns the queries for the missing evidence before resubmitting a returned proposal', async () => {
    const doubtful = createEngine(
      buildCandidate('burnt', { ...supported, against: [] }, { repair: REPAIR_PLAN }),
      buildCandidate('unplugged', { status: 'open' }),
    );
    const proposals = [{ ...past('returned'), unrefuted: [{ class: 'unplugged', target: 'lamp-1' }] }];
    const earlier = buildQueryEvidence(5, shellQuery('ask'), { call: null });
    expect(await getNextStep(doubtful, buildInput({ proposals, evidence: [...ALL_QUERY_EVIDENCE, earlier] }))).toEqual({
      kind: 'look',
      why: 'the last plan was rejected because another cause was not ruled out; rechecking that cause: lamp-1: unplugged',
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

  it('does not repeat a statement or playbook that failed', async () => {
    const proposals = [{ ...past('not-run'), hasFailedScript: true } as const];
    expect(await getNextStep(burnt, buildInput({ proposals }))).toMatchObject({ kind: 'escalate' });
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
