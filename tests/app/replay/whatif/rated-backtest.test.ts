import { describe, expect, it } from '@jest/globals';
import { compareWithRating, type RerunTurn } from '../../../../app/replay/whatif/rated-backtest.js';
import type { Rating } from '../../../../src/domain/ticket/rating.js';

function decide(kind: string, cause?: string, evidence = 'e1') {
  const [name, target] = cause?.split('/') ?? [];
  const update = { cause: { class: name, target }, claim: cause, status: 'supported', for: [evidence], against: [] };
  return { nextStep: { kind }, hypotheses: cause ? [update] : [] };
}

const DEAD = decide('escalate', 'dead/a');
const FULL = decide('escalate', 'full/a');
const [LOOK, GIVE_UP] = [decide('look'), decide('escalate')];

function compare(verdict: string, turns: [recorded: object, now?: object][], cause: string | null = 'dead/a') {
  const rating = { verdict, at: '2', diagnosis: { cause, claim: '' }, correction: 'the disk' } as Rating;
  const input = { turn: 1, at: '1', hypotheses: [], evidence: [{ id: 'e1' }] };
  const reruns = turns.map(([recorded, now]) => ({ input, recorded, now, note: '' }) as unknown as RerunTurn);
  return compareWithRating(rating, reruns, ['dead', 'full']);
}

describe('a backtest of a rated diagnosis', () => {
  it.each([
    ['right', 'the same cause', 'kept', DEAD],
    ['right', 'another cause', 'lost', FULL],
    ['right', 'another node', 'lost', decide('escalate', 'dead/b')],
    ['right', 'no cause', 'lost', GIVE_UP],
    ['right', 'invented evidence', 'lost', decide('escalate', 'dead/a', 'e9')],
    ['right', 'more queries', 'unknown', LOOK],
    ['right', 'a name of its own', 'unknown', decide('escalate', 'crashed/a')],
    ['right', 'no answer', 'unknown', undefined],
    ['wrong', 'the same cause', 'repeated', DEAD],
    ['partly', 'another cause', 'changed', FULL],
  ])('rated %s, with %s now, is %s', (verdict, _, outcome, now) => {
    expect(compare(verdict, [[DEAD, now]]).outcome).toBe(outcome);
  });

  it('gives no credit for a turn that was told the answer, or that would not be reached', () => {
    expect(
      compare('right', [
        [DEAD, FULL],
        [DEAD, DEAD],
      ]).outcome,
    ).toBe('lost');
    expect(
      compare('right', [
        [LOOK, GIVE_UP],
        [DEAD, DEAD],
      ]).outcome,
    ).toBe('lost');
  });

  it('puts a new cause beside the correction, if none had been found', () => {
    expect(compare('wrong', [[GIVE_UP, FULL]], null)).toMatchObject({
      outcome: 'changed',
      now: { cause: 'full/a' },
      correction: 'the disk',
    });
  });
});
