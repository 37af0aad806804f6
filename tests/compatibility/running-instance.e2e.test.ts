import { beforeAll, describe, expect, it } from '@jest/globals';
import { findMissingKeys } from './cli.js';
import { findMissing, RELEASES, readJsonFixture } from './fixtures.js';
import { type InstanceObservation, observeRunningInstance } from './running-instance.js';

type ReleasedObservation = Omit<InstanceObservation, 'outputs'> & { outputs: Record<string, string[]> };

let current: InstanceObservation;

beforeAll(async () => {
  current = await observeRunningInstance();
}, 300_000);

describe.each(RELEASES)('a running instance, compared with release %s', (release) => {
  const released = readJsonFixture<ReleasedObservation>(release, 'running-instance.json');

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
