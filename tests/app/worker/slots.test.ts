import { expect, it } from '@jest/globals';
import { getWorkflowCacheSize, watchHeartbeatMs, watchSlots } from '../../../app/worker/slots.js';

it.each([1, 101, 1_000])('gives each of %i subjects its own watch slot', (subjects) => {
  expect(watchSlots(subjects).maxConcurrentActivityTaskExecutions).toBeGreaterThan(subjects);
});

it('sends heartbeats less often when there are many subjects', () => {
  expect(watchHeartbeatMs(200)).toBeGreaterThan(watchHeartbeatMs(1));
});

it('caches the monitor, dispatcher and one ticket per subject, up to a limit', () => {
  expect(getWorkflowCacheSize(200)).toBeGreaterThanOrEqual(600);
  expect(getWorkflowCacheSize(100_000)).toBe(getWorkflowCacheSize(1_000_000));
});
