import { describe, expect, it } from '@jest/globals';
import { openRecorded } from '../../../../subjects/tikv/open/recorded.js';
import { healthy } from '../pictures.js';

describe('a subject of which one picture is left', () => {
  it.each([
    [{}, { kind: 'shell', host: 'lab', command: 'labctl start tikv-2' }, 'files'],
    [
      { units: [{ node: 'tikv-2', host: 'kv-3', name: 'tikv-20160', sudo: false }] },
      { kind: 'shell', host: 'kv-3', command: 'systemctl start tikv-20160' },
      'evidence',
    ],
  ])('is cared for as it was then: %j', (seen, call, probe) => {
    const state = { ...healthy(), ...seen };
    const { subject } = openRecorded(state);
    expect(subject.actions.find(({ name }) => name === 'start-store')?.call('tikv-2', state)).toEqual(call);
    expect(subject.invariants.find(({ name }) => name === 'probe-ok')?.use).toBe(probe);
  });
});
