import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { hashApprovalFacts } from '../../activities/approval-facts-hash.js';
import { buildPolicyInput, type PolicyDecisionDeps } from '../../activities/policy-decision.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { type ApprovalFacts, listChangedFacts, type Step } from '../../src/domain/approval/proposal.js';
import { instant } from '../../src/domain/ids.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import { evaluatePlanPolicy } from '../../src/policy/evaluate.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import { PROFILES } from '../../subjects/tikv/profiles.js';
import type { TikvState } from '../../subjects/tikv/state.js';
import {
  AT,
  buildKilledStatus,
  buildProcessStatus,
  fact,
  healthy,
  pdStore,
  REFUSED,
  reach,
  region,
  secondsAgo,
  withStore,
} from '../subjects/tikv/states.js';
import { EMPTY_SELF_SCOPE } from '../support/empty-self-scope.js';

const SUBJECT_CONTEXT = {
  subject: TIKV,
  hosts: new Map(),
  endpoints: () => ({}),
  watch: PROFILES.fast.watch,
} as unknown as SubjectContext;
const STOP: Step = {
  describe: 'stop the store tikv-3',
  action: null,
  target: 'tikv-3',
  call: { kind: 'shell', host: 'lab', command: 'labctl stop tikv-3' },
  inverse: { kind: 'irreversible', why: 'the test' },
  timeoutMs: 30_000,
};
const AGENT = {
  name: 'triage',
  version: 1,
  sha256: 'x',
  subject: 'tikv',
  actions: [],
  runbook: '',
  looks: { apis: [], programs: [] },
  limits: { turns: 9, looks: 9, acts: 9, tokens: 9, usd: 9, wallMs: 9 },
};

/** Returns the facts about this cluster state that an approval to stop a store would be based on. */
async function getFactsForState(clusterState: TikvState, { at = AT, step = STOP } = {}): Promise<ApprovalFacts> {
  const deps: PolicyDecisionDeps = {
    dispatcher: { countRecentRuns: async () => 0 },
    agent: async () => AGENT,
    authority: async () => EMPTY_AUTHORITY,
    policy: async () => ({ version: 1, environment: 'lab', autonomy: 'playbooks', preApproved: [] }),
    self: EMPTY_SELF_SCOPE,
    now: () => Date.parse(at),
  };
  const cause = { class: 'process-frozen', target: 'tikv-3' };
  const evaluationInput = {
    step,
    phase: 'proposing',
    cause,
    agent: AGENT.name,
    facts: { clusterState, at: instant(Date.parse(at)) },
  } as const;
  return evaluatePlanPolicy([await buildPolicyInput(deps, SUBJECT_CONTEXT, evaluationInput)]).approvalFacts;
}

const REGIONS = [
  region('14', ['tikv-1', 'tikv-2', 'tikv-3']),
  region('18', ['tikv-0', 'tikv-1', 'tikv-2']),
  region('22', ['tikv-0', 'tikv-1', 'tikv-3']),
];

/** Values that change constantly in a healthy test cluster. */
const arbitraryActivity = fc.record({
  /** How far to advance the timestamps in the cluster state, up to ten minutes. */
  afterMs: fc.nat(600_000),
  heartbeatAgoMs: fc.nat(1_500),
  leaders: fc.array(fc.nat(2), { minLength: 3, maxLength: 3 }),
  counts: fc.array(fc.record({ leaders: fc.nat(24), regions: fc.nat(24) }), { minLength: 4, maxLength: 4 }),
  answerMs: fc.nat(40),
  p99Ms: fc.nat(60),
});
type ClusterActivity = typeof arbitraryActivity extends fc.Arbitrary<infer T> ? T : never;

function buildBusyState({ afterMs, heartbeatAgoMs, leaders, counts, answerMs, p99Ms }: ClusterActivity) {
  const at = instant(Date.parse(AT) + afterMs);
  const later = <T>(value: T): T => JSON.parse(JSON.stringify(value), (_key, seen) => (seen === AT ? at : seen)) as T;
  const placed = REGIONS.map((one, i) => ({ ...one, leader: one.voters[leaders[i] ?? 0] ?? null }));
  let state = { ...healthy(), placement: fact({ regions: placed }) };
  for (const [i, count] of counts.entries())
    state = withStore(state, `tikv-${i}`, {
      pd: pdStore(String(i + 1), { ...count, lastHeartbeat: instant(Date.parse(at) - heartbeatAgoMs) }),
      reach: reach({ kind: 'answers', status: 200, ms: answerMs }),
    }) as typeof state;
  const probe = { regionsOk: 24, regionsFailed: 0, errors: {}, p50Ms: 2, p99Ms, byStore: {} };
  return { at, clusterState: later({ ...state, health: { ...state.health, probe: fact(probe) } }) };
}

describe('the approval facts of a proposal', () => {
  it('keep one hash through ten minutes of a healthy, busy lab, because they exclude load, leaders and timestamps', async () => {
    const idle = await getFactsForState(healthy());
    await fc.assert(
      fc.asyncProperty(arbitraryActivity, async (load) => {
        const { at, clusterState } = buildBusyState(load);
        const now = await getFactsForState(clusterState, { at });
        expect(hashApprovalFacts(now)).toBe(hashApprovalFacts(idle));
        expect(listChangedFacts(idle, now)).toEqual([]);
      }),
      { numRuns: 100 },
    );
  });

  it.each<[string, TikvState, Step?]>([
    [
      'the process was restarted',
      withStore(healthy(), 'tikv-3', { witness: buildProcessStatus({ startedAt: secondsAgo(60) }) }),
    ],
    ['the process exited', withStore(healthy(), 'tikv-3', { witness: buildKilledStatus(), reach: REFUSED })],
    ['the store ID in PD changed', withStore(healthy(), 'tikv-3', { pd: pdStore('9') })],
    [
      'the command changed',
      healthy(),
      { ...STOP, call: { kind: 'shell', host: 'lab', command: 'labctl stop tikv-3 --grace 1s' } },
    ],
    ['the rollback changed', healthy(), { ...STOP, inverse: { kind: 'none', why: 'x' } }],
  ])('get a different hash when %s, and report what changed', async (_what, clusterState, step = STOP) => {
    const [before, now] = [await getFactsForState(healthy()), await getFactsForState(clusterState, { step })];
    expect(hashApprovalFacts(now)).not.toBe(hashApprovalFacts(before));
    expect(listChangedFacts(before, now)).not.toEqual([]);
  });

  it.each<[string, TikvState, string]>([
    [
      'another store is impaired',
      withStore(healthy(), 'tikv-0', { witness: buildKilledStatus(), reach: REFUSED }),
      'impaired',
    ],
    [
      'a group has less redundancy',
      { ...healthy(), placement: fact({ regions: [region('14', ['tikv-1', 'tikv-2', 'tikv-3'], ['tikv-1'])] }) },
      'margin',
    ],
  ])('report a change when %s, but not when that recovers', async (_what, clusterState, word) => {
    const [before, now] = [await getFactsForState(healthy()), await getFactsForState(clusterState)];
    expect(listChangedFacts(before, now).join()).toContain(word);
    expect(listChangedFacts(now, before)).toEqual([]);
  });
});
