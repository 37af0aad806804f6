import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import {
  buildCandidate,
  buildInput,
  createEngine,
  dark,
  getNextStep,
  NOW,
  REPAIR_PLAN,
  refuted,
  shellQuery,
  supported,
} from './lamps.js';

describe('the rules engine when it is too early to decide', () => {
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

describe('the rules engine when a violation may be clearing', () => {
  const burnt = createEngine(buildCandidate('burnt', refuted));
  const waits = {
    kind: 'look',
    why: 'no failing checks in the latest cluster state: checking that the cluster stays healthy',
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

describe('a ticket without one clear cause', () => {
  it('stops waiting for metrics to catch up, although each fresh violation looks new', async () => {
    const engine = createEngine(buildCandidate('burnt', refuted));
    const decideAfter = (ms: number) =>
      getNextStep(engine, buildInput({ at: instant(NOW + ms), violations: [{ ...dark, since: instant(NOW + ms) }] }));
    expect([(await decideAfter(1_000)).kind, (await decideAfter(13_000)).kind]).toEqual(['wait', 'escalate']);
  });
});
