import { describe, expect, it } from '@jest/globals';
import { buildProposalSchema } from '../../../../src/reasoner/claude/proposal-schema.js';

const { steps } = buildProposalSchema({ causes: [], actions: [{ name: 'unblock' }], hosts: ['h'], apis: [] }).shape;
const toStep = (change: object) => ({ kind: 'change', target: 'db-1', change });
const setMode = (path: string) => toStep({ kind: 'set-mode', path, mode: '0644' });

describe('a step with `also`', () => {
  it.each([
    ['entry', (entry: string) => toStep({ kind: 'network', table: 'ipset', operation: 'delete', entry })],
    ['path', setMode],
    ['target', (target: string) => ({ kind: 'action', action: 'unblock', target })],
  ])('is the same as one step for each %s', (_, write) => {
    const drafts = steps.parse([{ ...write('/a'), also: ['/b', '/c'] }]);
    expect(drafts).toHaveLength(3);
    expect(drafts).toEqual(steps.parse(['/a', '/b', '/c'].map(write)));
  });

  it.each([
    ['an item is invalid', { ...setMode('/a'), also: ['/b', 'c'] }, [0, 'also', 1]],
    ['its kind has no entry or path', { ...toStep({ kind: 'reload-unit-files' }), also: ['/b'] }, [0, 'also', 0]],
    ['the plan gets too long', { ...setMode('/a'), also: Array(24).fill('/b') }, []],
  ])('is refused if %s', (_, step, path) => {
    expect(steps.safeParse([step]).error?.issues[0]).toMatchObject({ path });
  });
});
