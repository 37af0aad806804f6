import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { known } from '../../../../src/domain/monitor/reading.js';
import { createPortMemory } from '../../../../subjects/tikv/observe/port-memory.js';

function createMockPort(goodForMs?: number) {
  let now = 0;
  let isOpen = false;
  let tries = 0;
  const memory = createPortMemory(() => now);
  return {
    ask: (maxAgeMs = goodForMs) =>
      memory.query({
        port: 'status 10.0.1.4:20180',
        query: async () => {
          tries += 1;
          return known(isOpen, { at: '2026-11-30T14:00:00.000Z', source: 'test' });
        },
        isOpen: (value) => value,
        goodForMs: maxAgeMs,
      }),
    tries: () => tries,
    becomes: (open: boolean) => {
      isOpen = open;
    },
    later: (ms: number) => {
      now += ms;
    },
  };
}

describe('port reachability tracking', () => {
  it('treats a port that has never responded as unknown and retries it twice a minute', async () => {
    const { ask, tries, later } = createMockPort();
    for (let sample = 0; sample < 12; sample += 1) {
      expect(await ask()).toMatchObject({
        known: false,
        reason: 'not available: the port has never been reachable from where Medic runs',
      });
      later(5_000);
    }
    expect(tries()).toBe(2);
  });

  it('polls a healthy port in rotation in a large cluster, and on every poll after a failure', async () => {
    const { ask, tries, becomes, later } = createMockPort(25_000);
    const samples = async (count: number) => {
      const before = tries();
      for (let sample = 0; sample < count; sample += 1) {
        await ask();
        later(5_000);
      }
      return tries() - before;
    };
    becomes(true);
    expect(await samples(24)).toBeLessThan(10);
    becomes(false);
    await samples(8);
    expect(await samples(3)).toBe(3);
    becomes(true);
    expect(await samples(11)).toBe(11);
  });

  it('resumes the rotation from a check that was made out of turn', async () => {
    const { ask, tries, becomes, later } = createMockPort(25_000);
    becomes(true);
    await ask();
    await ask(0);
    later(5_000);
    await ask();
    expect(tries()).toBe(2);
    later(30_000);
    await ask();
    expect(tries()).toBe(3);
  });

  it('reports a port as closed only if it has responded before', async () => {
    const { ask, becomes, later } = createMockPort();
    await ask();
    becomes(true);
    later(30_000);
    expect(await ask()).toMatchObject({ known: true, value: true });
    becomes(false);
    expect(await ask()).toMatchObject({ known: true, value: false });
  });
});

it.each([
  ['repeats a recent failure instead of waiting again', 1_000, 1, false],
  ['waits if the failure is old', 7_000, 1, true],
  ['waits unless told otherwise', 1_000, undefined, true],
])('%s', async (_, laterMs, retryWaitMs, value) => {
  let now = 0;
  const memory = createPortMemory(() => now);
  const ask = (isOpen: boolean) => {
    const query = () => sleep(20, known(isOpen, { at: '2026-11-30T14:00:00.000Z', source: 'test' }));
    return memory.query({ port: 'status', query, isOpen: Boolean, retryWaitMs });
  };
  await ask(true);
  await ask(false);
  now = laterMs;
  expect(await ask(true)).toMatchObject({ value });
});
