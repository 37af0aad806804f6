import { expect, it } from '@jest/globals';
import { createSlownessCounter, describeClientProblem } from '../../../subjects/tikv/state/clients.js';

const toStats = (p99Ms: number) => ({ served: 7, failed: 0, p50Ms: 5, p99Ms });

it.each([
  ['three slow reports', [900, 900, 900], 5_000, true],
  ['two slow reports', [900, 900], 5_000, false],
  ['a lost packet in every other report', [235, 25, 229, 23, 243], 5_000, true],
  ['occasional slow reports', [900, 900, 20, 20, 900], 5_000, false],
  ['slow reports of the same requests', [900, 900, 900], 1_000, false],
])('judges a quiet store after %s', (...[_, latencies, gapMs, isSlow]) => {
  const count = createSlownessCounter();
  const reports = latencies.map((ms, at) => count({ a: { now: toStats(ms), usual: toStats(20) } }, at * gapMs));
  expect(reports.some(({ a }) => describeClientProblem(a))).toBe(isSlow);
});
