import { expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { getHeartbeatTimeoutMs, getWorkflowCacheSize, HEARTBEAT_SHARE, watchSlots } from '../../../app/worker/slots.js';

it.each([1, 101, 1_000])('gives each of %i services its own watch slot', (subjects) => {
  expect(watchSlots(subjects).maxConcurrentActivityTaskExecutions).toBeGreaterThan(subjects);
});

it('sends heartbeats less often when there are many services', () => {
  expect(getHeartbeatTimeoutMs(200)).toBeGreaterThan(getHeartbeatTimeoutMs(1));
});

it('sends heartbeats at the interval in medic.yaml, whatever the number of services', () => {
  const parse = (interval: string) =>
    parseMedicConfig({ path: 'medic.yaml', text: `version: 1\nheartbeatInterval: ${interval}` }).heartbeatIntervalMs;
  for (const subjects of [1, 200]) expect(HEARTBEAT_SHARE * getHeartbeatTimeoutMs(subjects, parse('1m'))).toBe(60_000);
  expect(() => parse('1h')).toThrow('between `3s` and `10m`');
});

it('caches the monitor, dispatcher and one ticket per service, up to a limit', () => {
  expect(getWorkflowCacheSize(200)).toBeGreaterThanOrEqual(600);
  expect(getWorkflowCacheSize(100_000)).toBe(getWorkflowCacheSize(1_000_000));
});
