import { beforeAll, describe, expect, it } from '@jest/globals';
import { findMissingKeys } from './cli.js';
import { findMissing, readJsonFixture } from './fixtures.js';
import { type InstanceObservation, observeRunningInstance } from './running-instance.js';

type ReleasedObservation = Omit<InstanceObservation, 'outputs'> & { outputs: Record<string, string[]> };

describe('a running instance', () => {
  const released = readJsonFixture<ReleasedObservation>('running-instance.json');
  let current: InstanceObservation;

  beforeAll(async () => {
    current = await observeRunningInstance();
  }, 300_000);

  it.each(Object.entries(released.outputs))('keeps the released keys of `medic %s --json`', (command, keys) => {
    expect(findMissingKeys(keys, current.outputs[command]!)).toEqual([]);
  });

  it('handles every released signal, update and query in the same workflow type', () => {
    expect(findMissing(released.handlers, current.handlers)).toEqual([]);
  });

  it('bases an approval on facts with the released names', () => {
    expect(findMissing(released.approvalFacts, current.approvalFacts)).toEqual([]);
  });
});
