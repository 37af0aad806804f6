import { describe, expect, it } from '@jest/globals';
import type { Step } from '../../../../src/domain/approval/proposal.js';
import { evidenceId, hypothesisId, proposalId } from '../../../../src/domain/ids.js';
import { describeStepsRun, getRemainingPlan, prefixStepFacts } from '../../../../src/domain/ticket/rest-of-plan.js';
import type { PendingProposal } from '../../../../src/domain/ticket/ticket.js';

const TARGETS = ['tikv-1', 'tikv-2', 'tikv-3'];

const step = (target: string): Step => ({
  describe: `start the store ${target}`,
  action: 'start-store',
  target,
  call: { kind: 'shell', host: 'lab', command: `labctl start ${target}` },
  inverse: { kind: 'none', why: 'restorative' },
  timeoutMs: 5_000,
});

const buildFacts = (target: string) => [{ fact: 'process', value: target, compare: 'equal' as const }];

const plan: PendingProposal = {
  proposal: {
    id: proposalId('whole'),
    number: 1,
    at: '2026-01-01T00:00:00.000Z',
    turn: 2,
    title: 'start three stores',
    hypothesis: hypothesisId(1),
    cause: { class: 'process-dead', target: 'cluster' },
    evidence: [evidenceId(2)],
    effect: 'they serve again',
    risk: 'none',
    steps: TARGETS.map(step),
  },
  drafts: TARGETS.map((target) => ({ kind: 'action', action: 'start-store', target })),
  ruling: { kind: 'pre-approved', reason: 'lab' },
  approvalFacts: TARGETS.flatMap((target, index) => prefixStepFacts(index + 1, buildFacts(target))),
  basisHash: 'h',
  rate: null,
  expiresAt: null,
  approvedBy: null,
  rejudged: 0,
};

const id = proposalId('rest');

describe('the remainder of a plan', () => {
  it('is the original plan, with the ID that approvals refer to, when no step has run', () => {
    expect(getRemainingPlan(plan, { done: 0, id })).toBe(plan);
    expect(describeStepsRun(plan)).toBe('');
  });

  it('gets a new ID and renumbers its steps from 1, keeping the approval facts of each step', () => {
    const rest = getRemainingPlan(plan, { done: 1, id });
    expect(rest.proposal).toMatchObject({ id: 'rest', number: 1, steps: [{ target: 'tikv-2' }, { target: 'tikv-3' }] });
    expect(rest.drafts.map(({ target }) => target)).toEqual(['tikv-2', 'tikv-3']);
    expect(rest.approvalFacts.map(({ fact, value }) => `${fact} = ${value}`)).toEqual([
      'step 1: process = tikv-2',
      'step 2: process = tikv-3',
    ]);
    expect(describeStepsRun(rest)).toBe('1 of 3 steps ran');
  });

  it('still reports progress against the whole plan after stopping twice', () => {
    const rest = getRemainingPlan(getRemainingPlan(plan, { done: 1, id }), { done: 1, id });
    expect(rest.drafts).toHaveLength(1);
    expect(describeStepsRun(rest)).toBe('2 of 3 steps ran');
  });
});
