import { describe, expect, it } from '@jest/globals';
import { detectUnmonitored, diffSelfProblems, type SelfProblem } from '../../../../src/domain/monitor/self-monitor.js';

const NOW = 1_000_000;
const buildWatchProblem = (...subjectNames: string[]): SelfProblem => ({
  about: 'watch',
  of: subjectNames,
  text: 'not watched',
});

describe('unmonitored services', () => {
  it('are reported by name only when their last sample is too old', () => {
    const last = new Map([
      ['east', NOW - 41_000],
      ['west', NOW - 39_000],
    ]);
    expect(detectUnmonitored(last, NOW)).toMatchObject({
      about: 'watch',
      of: ['east'],
      text: expect.stringMatching(/^1 of 2 services are not being monitored: east\n/),
    });
    expect(detectUnmonitored(last, NOW - 10_000)).toBeNull();
  });

  it('are reported in one line, however many there are', () => {
    const last = new Map(Array.from({ length: 150 }, (_, i) => [`c${i}`, 0] as const));
    expect(detectUnmonitored(last, NOW)?.text).toMatch(/^150 of 150 .* c19, 130 more\n/);
  });
});

describe('people', () => {
  it('are notified of a problem once, again when it spreads, and when it ends', () => {
    expect(diffSelfProblems([], [buildWatchProblem('east')]).begun).toHaveLength(1);
    expect(diffSelfProblems([buildWatchProblem('east', 'west')], [buildWatchProblem('east')])).toEqual({
      begun: [],
      over: [],
    });
    expect(diffSelfProblems([buildWatchProblem('east')], [buildWatchProblem('east', 'west')]).begun).toHaveLength(1);
    expect(diffSelfProblems([buildWatchProblem('east')], [])).toEqual({ begun: [], over: [buildWatchProblem('east')] });
  });
});
