import { describe, expect, it } from '@jest/globals';
import { openRecorded } from '../../../../subjects/tikv/open/offline.js';
import { healthy } from '../states.js';

describe('a service opened from a recorded cluster state', () => {
  it.each([
    [{}, { kind: 'shell', host: 'lab', command: 'labctl start tikv-2' }, 'files'],
    [
      { units: [{ node: 'tikv-2', host: 'kv-3', name: 'tikv-20160', sudo: false }] },
      { kind: 'shell', host: 'kv-3', command: 'systemctl start tikv-20160' },
      'evidence',
    ],
  ])('uses the actions and health checks that applied at the time: %j', (seen, call, probe) => {
    const state = { ...healthy(), ...seen };
    const { subject } = openRecorded(state);
    expect(subject.actions.find(({ name }) => name === 'start-store')?.call('tikv-2', state)).toEqual(call);
    expect(subject.checks.find(({ name }) => name === 'probe-ok')?.use).toBe(probe);
  });
});
