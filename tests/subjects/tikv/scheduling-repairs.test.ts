import { describe, expect, it } from '@jest/globals';
import { loadAgent } from '../../../src/config/agent.js';
import { loadPolicy } from '../../../src/config/policy.js';
import type { Step } from '../../../src/domain/approval/proposal.js';
import { buildRollbackStep } from '../../../src/domain/ticket/undo.js';
import { evaluatePlanPolicy, evaluateStepPolicy, type StepPolicyInput } from '../../../src/policy/evaluate.js';
import type { PolicyFile } from '../../../src/policy/policy-file.js';
import { LABCTL } from '../../../subjects/shared/processes/labctl.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { buildPdMembersQuery, buildStoresQuery } from '../../../subjects/tikv/services.js';
import type { ClusterHealth, TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { buildTikvPolicyInput } from './policy-input.js';
import { assessCandidates, type Reply } from './rule-hypotheses.js';
import {
  AT,
  buildKilledStatus,
  buildProcessStatus,
  fact,
  healthy,
  limits,
  NO_RESPONSE,
  pdStore,
  withStore,
} from './states.js';

const withScheduling = (changes: Partial<ClusterHealth['scheduling']>, state = healthy()): TikvState => ({
  ...state,
  health: { ...state.health, scheduling: { ...state.health.scheduling, ...changes } },
});

/** The rule and target for a ticket about the scheduler configuration. */
const SCHEDULER_RULE: readonly [string, string] = ['moved-leaders', 'cluster'];

/** Returns the repair that a rule has for a cause in this cluster state. */
function getRepair(state: TikvState, cause: string, [rule, target] = SCHEDULER_RULE) {
  const candidates = listHypotheses(TIKV, rule, target, state);
  const candidate = candidates.find((one) => one.cause.class === cause)!;
  const drafts = candidate.repair?.steps ?? [];
  return {
    cause: candidate.cause,
    steps: drafts.flatMap((draft) => (draft.kind === 'action' ? [`${draft.action} ${draft.target}`] : [])),
  };
}

const evicted = withScheduling({
  schedulers: fact(['balance-leader-scheduler', 'evict-leader-scheduler']),
  held: fact({ 'evict-leader-scheduler': ['2', '4'] }),
});
const throttledLimits = { '3': { 'add-peer': 0.1, 'remove-peer': 0.1 } };

describe("the repair of PD's scheduler configuration", () => {
  it('removes added schedulers one store at a time, and also resumes paused ones', () => {
    expect(getRepair(evicted, 'foreign-scheduler').steps).toEqual([
      'remove-scheduler evict-leader-scheduler-2',
      'remove-scheduler evict-leader-scheduler-4',
    ]);
    const paused = withScheduling({ paused: fact(['balance-leader-scheduler']) }, evicted);
    expect(getRepair(paused, 'foreign-scheduler').steps.at(-1)).toBe('resume-scheduler balance-leader-scheduler');
    const found = assessCandidates(paused, [], ['moved-leaders', 'cluster']);
    expect(found['foreign-scheduler/cluster']).toMatchObject({ status: 'supported', confidence: 0.9 });
    expect(found['scheduling-stopped/cluster']).toMatchObject({ status: 'supported', confidence: 0.6 });
  });

  it('resumes schedulers and restores limits that block scheduling', () => {
    const stopped = withScheduling({
      paused: fact(['balance-leader-scheduler']),
      limits: limits({ leaders: 0, stores: throttledLimits }),
    });
    expect(getRepair(stopped, 'scheduling-stopped').steps).toEqual([
      'resume-scheduler balance-leader-scheduler',
      'restore-limit leader-schedule-limit',
      'restore-add-peer-limit tikv-2',
      'restore-remove-peer-limit tikv-2',
    ]);
    const all = withScheduling({ paused: fact(['a-scheduler', 'b-scheduler', 'c-scheduler']) });
    expect(getRepair(all, 'scheduling-stopped').steps).toEqual(['resume-scheduler all']);
  });

  it('restores the leader weight of stores', () => {
    const weightedState = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { weights: { leader: 0, region: 2 } }) });
    const found = assessCandidates(weightedState, [], ['moved-leaders', 'cluster']);
    expect(found['scheduling-stopped/cluster']).toMatchObject({ status: 'supported', confidence: 0.9 });
    expect(getRepair(weightedState, 'scheduling-stopped').steps).toEqual(['restore-leader-weight tikv-2']);
  });

  it('is left to an operator when a change cannot be rolled back or a reading is missing', () => {
    const scatter = withScheduling({ schedulers: fact(['scatter-range-scheduler']) }, evicted);
    expect(getRepair(scatter, 'foreign-scheduler').steps).toEqual([]);
    expect(getRepair(withScheduling({ held: NO_RESPONSE }, evicted), 'foreign-scheduler').steps).toEqual([]);
    expect(
      getRepair(withScheduling({ limits: limits({ leaders: 0, halted: true }) }), 'scheduling-stopped').steps,
    ).toEqual([]);
  });

  it('waits until every store is healthy', () => {
    const dead = withStore(evicted, 'tikv-1', { witness: buildKilledStatus() });
    expect(assessCandidates(dead, [], ['moved-leaders', 'cluster'])['foreign-scheduler/cluster']).toMatchObject({
      status: 'open',
      tooEarly: true,
      because: expect.stringContaining('tikv-1 must recover first'),
    });
  });

  it('cancels a removal while the store is Offline, but not once it has been removed', () => {
    const offline = (state: 'Offline' | 'Tombstone') => withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state }) });
    const steps = (clusterState: TikvState) =>
      getRepair(clusterState, 'store-offline', ['store-trouble', 'tikv-2']).steps;
    expect(steps(offline('Offline'))).toEqual(['cancel-removal tikv-2']);
    expect(steps(offline('Tombstone'))).toEqual([]);
    expect(steps(withStore(healthy(), 'tikv-2', { pd: fact(null) }))).toEqual([]);
  });
});

describe('the upstream causes checked before a scheduler configuration change', () => {
  const nodes = (state: 'running' | 'exited') =>
    JSON.stringify(['pd-0', 'tikv-0'].map((name) => ({ name, ...buildProcessStatus({ state }).value })));
  const answers = (state: 'running' | 'exited' = 'running'): Reply[] => [
    { call: LABCTL.listStatusQueries()[0]!, exit: 0, body: nodes(state) },
    { call: buildStoresQuery(), exit: 200, body: '{}' },
    { call: buildPdMembersQuery(), exit: 200, body: '{}' },
  ];
  const upstream = (clusterState: TikvState, replies: readonly Reply[]) => {
    const found = assessCandidates(clusterState, replies, SCHEDULER_RULE);
    return TIKV.upstream.map((name) => found[`${name}/${name === 'pd-stale' ? 'pd' : 'cluster'}`]!);
  };

  it('are each refuted by a query result', () => {
    for (const { status, against } of upstream(evicted, answers())) {
      expect(status).toBe('refuted');
      expect(against.some((id) => id !== 'e1')).toBe(true);
    }
  });

  it('stay open until they are queried, or when the host shows that a process exited', () => {
    expect(upstream(evicted, []).map(({ status }) => status)).toEqual(['open', 'open', 'open', 'refuted']);
    expect(upstream(evicted, answers('exited'))[0]).toMatchObject({ status: 'open', for: ['e2'] });
  });
});

describe('the policy for these repairs', () => {
  const cases: readonly (readonly [string, TikvState, string, readonly [string, string]])[] = [
    ['foreign schedulers', evicted, 'foreign-scheduler', SCHEDULER_RULE],
    [
      'pauses and limits',
      withScheduling({ paused: fact(['a-scheduler']), limits: limits({ leaders: 0, stores: throttledLimits }) }),
      'scheduling-stopped',
      SCHEDULER_RULE,
    ],
    [
      'a removal',
      withStore(healthy(), 'tikv-2', { pd: pdStore('3', { state: 'Offline' }) }),
      'store-offline',
      ['store-trouble', 'tikv-2'],
    ],
  ];

  it.each(cases)('pre-approves them in the lab: %s', async (_, state, cause, rule) => {
    const { policy } = await loadPolicy('policies/lab.yaml');
    expect(await getDecision(state, policy, { cause, rule })).toMatchObject({ kind: 'pre-approved' });
  });

  it.each(cases)('requires approval when no policy lists them: %s', async (_, state, cause, rule) => {
    const policy: PolicyFile = { version: 1, environment: 'production', autonomy: 'playbooks', preApproved: [] };
    expect(await getDecision(state, policy, { cause, rule })).toMatchObject({ kind: 'needs-approval' });
  });

  it.each(cases)('allows their rollback under the same policy: %s', async (_, state, cause, rule) => {
    const { policy } = await loadPolicy('policies/lab.yaml');
    const repairedState = healthy();
    const decisions = (await buildPolicyInputs(state, policy, { cause, rule })).flatMap((input) => {
      const { step } = input;
      if (step.inverse.kind !== 'restore') return [];
      const action = TIKV.actions.find(({ name }) => name === step.action)!;
      const back = {
        step: buildRollbackStep(step, step.inverse),
        phase: 'undoing' as const,
        quorum: TIKV.quorum(repairedState),
      };
      const evaluateRollback = (now: TikvState) =>
        evaluateStepPolicy({ ...input, ...back, precondition: action.isDone(now, step.target) }).ruling.kind;
      return [[evaluateRollback(repairedState), evaluateRollback(state)]];
    });
    expect(decisions.length).toBeGreaterThan(0);
    // Each rollback is evaluated twice. It is pre-approved on the repaired cluster, and forbidden on the unrepaired
    // one, where there is nothing to roll back.
    for (const kinds of decisions) expect(kinds).toEqual(['pre-approved', 'forbidden']);
  });
});

interface CauseSelector {
  readonly cause: string;
  readonly rule: readonly [string, string];
}

const getDecision = async (...inputArgs: Parameters<typeof buildPolicyInputs>) =>
  evaluatePlanPolicy(await buildPolicyInputs(...inputArgs)).ruling;

async function buildPolicyInputs(
  clusterState: TikvState,
  policy: PolicyFile,
  selector: CauseSelector,
): Promise<StepPolicyInput[]> {
  const repairPlan = getRepair(clusterState, selector.cause, selector.rule);
  const agent = await loadAgent('agents/on-call-triage.md');
  expect(repairPlan.steps.length).toBeGreaterThan(0);
  return repairPlan.steps.map((text) => {
    const [name, target = ''] = text.split(' ');
    const action = TIKV.actions.find((one) => one.name === name)!;
    const step: Step = {
      describe: action.describe(target),
      action: action.name,
      target,
      call: action.call(target, clusterState),
      inverse: action.inverse(clusterState, target),
      timeoutMs: action.timeoutMs,
    };
    return buildTikvPolicyInput({
      step,
      cause: repairPlan.cause,
      agent,
      policy,
      clusterState,
      now: AT,
      maxStateAgeMs: 3_000,
    });
  });
}
