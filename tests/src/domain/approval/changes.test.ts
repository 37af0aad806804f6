import { describe, expect, it } from '@jest/globals';
import { listPlanChanges } from '../../../../src/domain/approval/changes.js';
import type { ApprovalFacts, PolicyDecisionKind } from '../../../../src/domain/approval/proposal.js';

const buildDecisionWithFacts = (kind: PolicyDecisionKind, process: string) => ({
  ruling: { kind, reason: 'because' },
  approvalFacts: [{ fact: 'step 1: process', value: process, compare: 'equal' }] satisfies ApprovalFacts,
});

describe('the list of changes since an approver last saw a plan', () => {
  it('includes each fact with its old and new value, and the policy decision', () => {
    const [before, now] = [
      buildDecisionWithFacts('pre-approved', 'exited'),
      buildDecisionWithFacts('needs-approval', 'running'),
    ];
    expect(listPlanChanges({ before, now, reportedChanges: [] })).toEqual([
      'step 1: process: exited -> running',
      'policy: pre-approved -> needs-approval (because)',
    ]);
  });

  it('lists a fact once, even if the action detected the change first', () => {
    const [before, now] = [
      buildDecisionWithFacts('needs-approval', 'exited'),
      buildDecisionWithFacts('needs-approval', 'running'),
    ];
    expect(listPlanChanges({ before, now, reportedChanges: ['process: exited -> running'] })).toEqual([
      'step 1: process: exited -> running',
    ]);
  });

  it('includes a change that the action detected, even if the facts have since reverted', () => {
    const same = buildDecisionWithFacts('needs-approval', 'exited');
    expect(listPlanChanges({ before: same, now: same, reportedChanges: ['process: exited -> running'] })).toEqual([
      'process: exited -> running',
    ]);
  });

  it('is empty when nothing changed', () => {
    const same = buildDecisionWithFacts('needs-approval', 'exited');
    expect(listPlanChanges({ before: same, now: same, reportedChanges: [] })).toEqual([]);
  });
});
