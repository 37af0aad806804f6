import { describe, expect, it } from '@jest/globals';
import { getPlaybookParameters } from '../../../subjects/tikv/processes.js';
import { healthy } from './states.js';

describe('playbook parameters', () => {
  const units = ['pd-1', 'tikv-2'].map((node) => ({ node, host: `host-of-${node}`, name: node, sudo: false }));
  const state = { ...healthy(), units };

  it('describe the target node', () => {
    expect(getPlaybookParameters(state, 'tikv-2').host).toBe('host-of-tikv-2');
  });

  it.each(['cluster', 'pd', 'region-14'])('describe the PD leader for the target %s', (target) => {
    expect(getPlaybookParameters(state, target).host).toBe('host-of-pd-1');
  });

  it('are empty for an unknown node, so that no step runs on another host', () => {
    expect(getPlaybookParameters(state, 'tikv-99')).toEqual({});
  });
});
