import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createActActivities } from '../../activities/act.js';
import { createPolicyActivities } from '../../activities/evaluate-proposal.js';
import { createSettleActivities } from '../../activities/settle.js';
import type { Step } from '../../src/domain/approval/proposal.js';
import type { Change } from '../../src/domain/changes/change.js';
import { instant, proposalId, ticketId } from '../../src/domain/ids.js';
import { buildRollbackStep } from '../../src/domain/ticket/undo.js';
import { openFolder } from '../../src/evidence/folder.js';
import type { Host } from '../../src/host/host.js';
import { createHttpJournal } from '../../src/host/http-journal.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import type { SelfScope } from '../../src/policy/classifiers/self.js';
import type { PolicyFile } from '../../src/policy/policy-file.js';
import type { QuorumState } from '../../src/policy/quorum-state.js';
import type { ActionInput, PolicyEvaluation } from '../../workflows/activity-contract.js';
import { EMPTY_SELF_SCOPE } from './empty-self-scope.js';

/** Builds a mock three-node service. Node `db-1` runs on `host` as the systemd unit `db`. */
export function createHostContext(host: Host, getQuorum: () => Partial<QuorumState> = () => ({})) {
  const names = ['db-1', 'db-2', 'db-3'];
  return {
    subject: {
      name: 'db',
      checks: [],
      actions: [],
      upstream: ['overload'],
      commandClassifiers: [],
      httpClassifiers: [],
      nodes: () => [{ name: 'db-1', role: 'node', parameters: { host: host.name, unit: 'db' } }],
      identity: () => [{ fact: 'process', value: 'the same', compare: 'equal' }],
      quorum: (): QuorumState => ({
        observedAt: instant(Date.now()),
        groups: [{ id: 'nodes', voters: names, need: 2, behind: [] }],
        members: names.map((id) => ({ id, alive: 'yes', impaired: null })),
        gap: null,
        ...getQuorum(),
      }),
    },
    observer: { observe: async () => ({}), http: async () => ({ status: null, body: '', node: null }) },
    hosts: new Map([[host.name, host]]),
    endpoints: () => ({}),
    watch: { sampleMs: 10_000 },
  };
}

interface RunnerOptions {
  /** Folder for the journals that record which commands and HTTP requests have run. */
  readonly home: string;
  readonly target?: string;
  readonly self?: Partial<SelfScope>;
  readonly preApproved?: PolicyFile['preApproved'];
  readonly recentRuns?: number;
  readonly autonomy?: PolicyFile['autonomy'];
  /** Stands in for the inspection of the hosts. */
  readonly prepareChanges?: () => Promise<ReadonlyMap<number, Step>>;
}

/**
 * Runs structured changes, such as file edits, without Temporal. It uses the real activities to evaluate policy, run
 * each step (`act`) and check uncertain outcomes (`settle`). A single person approves each plan.
 */
export function createChangeRunner(
  context,
  {
    home,
    target = 'db-1',
    self,
    preApproved = [],
    recentRuns = 0,
    autonomy = 'playbooks',
    prepareChanges,
  }: RunnerOptions,
) {
  const ticket = ticketId(context.subject.name, 1);
  const cause = { class: 'other', target };
  const deps = {
    subjectContexts: new Map([[context.subject.name, context]]),
    dispatcher: { countRecentRuns: async () => recentRuns },
    policy: async () => ({ version: 1, environment: 'lab', autonomy, preApproved }),
    agent: async () => ({ name: 'agent', actions: preApproved.map(({ action }) => action) }),
    authority: async () => EMPTY_AUTHORITY,
    self: { ...EMPTY_SELF_SCOPE, ...self },
    now: Date.now,
    secrets: [],
    journalDir: join(home, 'journal'),
    httpJournal: createHttpJournal({ objects: openFolder(home), now: Date.now }),
    onPolicyDecision: () => {},
    prepareChanges,
  };
  const inActivity = <T>(work: () => Promise<T>): Promise<T> =>
    new MockActivityEnvironment({ workflowExecution: { workflowId: 'ticket', runId: 'run-1' } }).run(work);

  const judgeDrafts = (drafts, { probe, by, applied, appliedBefore } = {}): Promise<PolicyEvaluation> =>
    inActivity(() =>
      createPolicyActivities(deps).judge({
        ticket,
        agent: 'agent',
        phase: 'proposing',
        proposal: {
          id: proposalId(randomUUID()),
          number: 1,
          title: 'repair',
          cause,
          evidence: [],
          effect: '',
          risk: '',
          probe,
          by,
        },
        drafts,
        applied,
        appliedBefore,
      }),
    );
  const judge = (...changes: Change[]) =>
    judgeDrafts(changes.map((change) => ({ kind: 'change', describe: 'a harmless step', change, target })));

  const isUndo = (plan: PolicyEvaluation, index: number, step: Step) =>
    step.change?.isRollback === true || step.call === plan.proposal.steps[index]?.inverse.call;
  const getRef = (plan: PolicyEvaluation, index: number, isUndo: boolean) => ({
    ticket,
    proposal: plan.proposal.id,
    step: index + 1,
    try: isUndo ? 'undo' : 1,
  });
  const act = (
    plan: PolicyEvaluation,
    index = 0,
    step: Step = plan.proposal.steps[index],
    part: Partial<ActionInput> = {},
  ) =>
    inActivity(() =>
      createActActivities(deps).act({
        ...getRef(plan, index, isUndo(plan, index, step)),
        agent: 'agent',
        cause,
        plan: step,
        lease: { until: instant(Date.now() + 600_000) },
        basis: plan.basis,
        approvedBy: plan.ruling.kind === 'pre-approved' ? null : 'ana',
        undoes: isUndo(plan, index, step) ? instant(Date.now()) : undefined,
        ...part,
      }),
    );
  const settle = (plan: PolicyEvaluation, index = 0, step: Step = plan.proposal.steps[index], part = {}) =>
    inActivity(() =>
      createSettleActivities(deps).settle({ ...getRef(plan, index, isUndo(plan, index, step)), plan: step, ...part }),
    );

  /** Rolls one step back. Returns `null` if there is nothing to roll back. */
  async function undoStep(plan: PolicyEvaluation, index = 0) {
    const applied = plan.proposal.steps[index];
    if (applied.inverse.kind !== 'restore') return null;
    const step = buildRollbackStep(applied, applied.inverse);
    return (await settle(plan, index, step)).done === 'yes' ? null : act(plan, index, step);
  }

  return {
    judge,
    judgeDrafts,
    act,
    settle,
    undoStep,
    /** Approves a plan as one person, and runs all of its steps. */
    async apply(...changes: Change[]): Promise<PolicyEvaluation> {
      const plan = await judge(...changes);
      expect(plan.ruling).toEqual({ kind: 'needs-approval', reason: expect.any(String) });
      expect(plan.need?.people).toBe(1);
      for (const index of changes.keys()) expectSuccess(await act(plan, index));
      return plan;
    },
    async undo(plan: PolicyEvaluation): Promise<void> {
      for (const index of [...plan.proposal.steps.keys()].reverse()) expectSuccess(await undoStep(plan, index));
    },
  };
}

const expectSuccess = (outcome) => expect(outcome?.outcome === 'ok' ? null : outcome).toBeNull();
