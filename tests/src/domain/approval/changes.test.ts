import { describe, expect, it } from '@jest/globals';
import { listPlanChanges } from '../../../../src/domain/approval/changes.js';
import type { ApprovalFacts, PolicyDecisionKind } from '../../../../src/domain/approval/proposal.js';

const on = (kind: PolicyDecisionKind, process: string) => ({
  ruling: { kind, reason: 'because' },
  basis: [{ fact: 'step 1: process', value: process, compare: 'equal' }] satisfies ApprovalFacts,
});

describe('what changed since a person last saw a plan', () => {
  it('is each fact with its old and its new value, and the ruling', () => {
    const [before, now] = [on('pre-approved', 'exited'), on('needs-approval', 'running')];
    expect(listPlanChanges({ before, now, told: [] })).toEqual([
      'step 1: process: exited -> running',
      'policy: pre-approved -> needs-approval (because)',
    ]);
  });

  it('names a fact once, also when the act saw it first', () => {
    const [before, now] = [on('needs-approval', 'exited'), on('needs-approval', 'running')];
    expect(listPlanChanges({ before, now, told: ['process: exited -> running'] })).toEqual([
      'step 1: process: exited -> running',
    ]);
  });

  it('is what the act saw when the facts are as before by now', () => {
    const same = on('needs-approval', 'exited');
    expect(listPlanChanges({ before: same, now: same, told: ['process: exited -> running'] })).toEqual([
      'process: exited -> running',
    ]);
  });

  it('is nothing when nothing did', () => {
    const same = on('needs-approval', 'exited');
    expect(listPlanChanges({ before: same, now: same, told: [] })).toEqual([]);
  });
});
