// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings hold bash
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { listChangedFacts, type Step, serializeApprovalFacts } from '../../../src/domain/approval/proposal.js';
import {
  evaluatePlanPolicy,
  evaluateQueryPolicy,
  evaluateStepPolicy,
  type StepPolicyInput,
} from '../../../src/policy/evaluate.js';
import { cluster, group, member, NOW } from './cluster.js';
import { RULES } from './rules.js';

const DEAD = member('tikv-2', 'no', 'exited (137)');

const step = (command: string, over: Partial<Step> = {}): Step => ({
  describe: command,
  action: null,
  target: 'tikv-2',
  call: { kind: 'shell', host: 'lab', command },
  inverse: { kind: 'none', why: 'restorative' },
  timeoutMs: 30_000,
  ...over,
});

const YES = { verdict: 'yes', reason: 'it died' } as const;
const START = step('labctl start tikv-2', { action: 'start-store' });

const input = (over: Partial<StepPolicyInput> = {}): StepPolicyInput => ({
  step: START,
  phase: 'proposing',
  cause: { class: 'process-dead', target: 'tikv-2' },
  scope: { agent: 'on-call-triage', actions: ['start-store'] },
  autonomy: 'playbooks',
  policy: {
    version: 1,
    environment: 'lab',
    autonomy: 'playbooks',
    preApproved: [
      { action: 'start-store', agent: 'on-call-triage', max: { times: 2, per: 'target', withinMs: 3_600_000 } },
    ],
  },
  rules: RULES,
  quorum: cluster([DEAD]),
  precondition: { verdict: 'yes', reason: 'tikv-2 exited with 137, nobody asked for it' },
  recentActs: 0,
  askFirst: null,
  now: NOW,
  maxStateAgeMs: 5_000,
  targetFacts: [{ fact: 'tikv-2 id', value: '4', compare: 'equal' }],
  ...over,
});

const getDecision = (over: Partial<StepPolicyInput> = {}) => evaluateStepPolicy(input(over)).ruling;
const getStopDecision = (node: string, over: Partial<StepPolicyInput> = {}) =>
  getDecision({
    step: step(`labctl stop ${node}`, { target: node }),
    cause: { class: 'x', target: node },
    precondition: null,
    ...over,
  });

describe('the policy decision on a step', () => {
  it('believes a playbook that a command stops nothing, unless the command shows otherwise', () => {
    const decide = (command: string, stopsNothing?: true) =>
      getStopDecision('tikv-1', {
        step: step(command, { target: 'tikv-1', action: 'mine/1' }),
        precondition: YES,
        stopsNothing,
      });
    expect(decide('dbctl end-session 7').kind).toBe('unproven');
    expect(decide('dbctl end-session 7', true).kind).toBe('needs-approval');
    expect(decide('labctl stop tikv-1', true)).toMatchObject({ kind: 'forbidden', code: 'MEDIC_POLICY_QUORUM' });
    expect(decide('dbctl end-session 7; labctl stop tikv-1', true)).toMatchObject({ kind: 'forbidden' });
  });

  it('pre-approves an action that the policy lists for this agent, within its rate limit', () => {
    expect(getDecision()).toEqual({
      kind: 'pre-approved',
      reason: 'policy lab pre-approves start-store (run 1 of 2 per target in 1 h)',
    });
    expect(getDecision({ recentActs: 2 })).toEqual({
      kind: 'needs-approval',
      reason: 'start-store already ran 2 times on tikv-2; policy allows 2 per target in 1 h',
    });
  });

  it("does not apply one agent's pre-approval to another that may run the same action", () => {
    expect(getDecision({ scope: { agent: 'other', actions: ['start-store'] } }).kind).toBe('needs-approval');
  });

  it('requires approval when the action asks for it, even if pre-approved', () => {
    const approvalReason = 'tikv-2 was started 2 times, died again 3 s after the last: a further start needs a person';
    expect(getDecision({ askFirst: approvalReason })).toEqual({ kind: 'needs-approval', reason: approvalReason });
  });

  it('requires approval for a query that is not a plain read, regardless of cluster state', () => {
    const follow = step('tail -f /var/log/tikv.log');
    const needsApproval = {
      kind: 'needs-approval',
      reason: 'a query that needs approval: the command keeps running until it is interrupted',
    };
    expect(getDecision({ step: follow, precondition: null })).toEqual(needsApproval);
    const unknownQuorum = { ...cluster([DEAD]), gap: 'PD does not answer' };
    expect(getDecision({ step: follow, precondition: null, quorum: unknownQuorum })).toEqual(needsApproval);
    expect(getDecision({ step: follow, precondition: null, phase: 'investigating' })).toMatchObject({
      kind: 'forbidden',
    });
    expect(evaluateQueryPolicy(follow.call, RULES)).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_PHASE',
      reason:
        'the query needs approval (the command keeps running until it is interrupted): propose it as a step in a plan. The same query will be refused again',
    });
  });

  it('requires approval for anything that is neither pre-approved nor forbidden', () => {
    const { policy } = input();
    expect(getDecision({ policy: { ...policy, preApproved: [] } }).reason).toBe(
      'policy lab does not pre-approve start-store for on-call-triage',
    );
    expect(getDecision({ scope: { agent: 'other', actions: [] } })).toEqual({
      kind: 'needs-approval',
      code: 'MEDIC_POLICY_SCOPE',
      reason: 'start-store is not one of the actions that agent other is allowed to run',
    });
    expect(getDecision({ autonomy: 'ask' })).toEqual({
      kind: 'needs-approval',
      reason: 'every action on this service needs approval',
    });
    expect(getDecision({ step: { ...START, action: null } }).kind).toBe('needs-approval');
  });

  it('shows proposals for an observe-only service, but forbids running them even with approval', () => {
    for (const phase of ['remediating', 'undoing'] as const) {
      expect(getDecision({ autonomy: 'observe', phase })).toMatchObject({
        kind: 'forbidden',
        code: 'MEDIC_POLICY_OBSERVE',
      });
    }
    expect(getDecision({ autonomy: 'observe' })).toMatchObject({
      kind: 'needs-approval',
      code: 'MEDIC_POLICY_OBSERVE',
    });
    expect(
      getStopDecision('tikv-1', { autonomy: 'observe', quorum: cluster([], { gap: 'PD unreadable' }) }),
    ).toMatchObject({
      kind: 'unproven',
      code: 'MEDIC_POLICY_OBSERVE',
    });
  });

  it('allows only reads outside the action phases', () => {
    for (const phase of ['filed', 'investigating', 'verifying', 'escalated', 'resolved'] as const) {
      expect(getDecision({ phase })).toEqual({
        kind: 'forbidden',
        code: 'MEDIC_POLICY_PHASE',
        reason: `only read-only commands can run in the ${phase} phase`,
      });
      expect(getDecision({ phase, step: step('labctl ps') })).toEqual({
        kind: 'read',
        reason: 'the command is read-only',
      });
    }
  });

  it('refuses to start a store that was stopped on purpose, and does not guess when that is unknown', () => {
    expect(getDecision({ precondition: { verdict: 'no', reason: 'tikv-2 was stopped by request' } })).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_PRECONDITION',
      reason: 'tikv-2 was stopped by request',
    });
    expect(getDecision({ precondition: { verdict: 'unknown', reason: 'no witness of tikv-2' } })).toEqual({
      kind: 'unproven',
      code: 'MEDIC_POLICY_PRECONDITION',
      reason: 'no witness of tikv-2',
    });
    expect(getDecision({ precondition: null, step: { ...START, action: null } })).toMatchObject({
      kind: 'unproven',
      code: 'MEDIC_POLICY_PRECONDITION',
    });
  });

  it('refuses to stop a store while another is impaired, and names the group that would lose quorum', () => {
    expect(getStopDecision('tikv-1')).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_QUORUM',
      reason: 'group region-14 needs 2 of {tikv-1, tikv-2, tikv-3}; tikv-2 is exited (137), so 1 would remain',
    });
    expect(getStopDecision('tikv-1', { quorum: cluster() }).kind).toBe('needs-approval');
  });

  it('starts a dead store while another one is impaired', () => {
    const two = cluster([DEAD, member('tikv-3', 'no', 'Disconnected (9 s)')]);
    expect(getDecision({ quorum: two }).kind).toBe('pre-approved');
  });

  it('allows a restorative action without cluster state, but requires approval unless the policy covers that case', () => {
    const quorum = cluster([DEAD], { gap: 'PD unreadable: connect ECONNREFUSED' });
    expect(getDecision({ quorum })).toEqual({
      kind: 'needs-approval',
      reason:
        'policy pre-approves start-store only while the cluster state can be read: PD unreadable: connect ECONNREFUSED',
    });
    const { policy } = input();
    const preApproved = policy.preApproved.map((one) => ({ ...one, evenIfUnreadable: true }));
    expect(getDecision({ quorum, policy: { ...policy, preApproved } }).kind).toBe('pre-approved');
  });

  it('marks stopping a member as unproven while the cluster state is unreliable', () => {
    const quorum = cluster([], { gap: 'PD unreadable' });
    expect(getStopDecision('tikv-1', { quorum })).toEqual({
      kind: 'unproven',
      code: 'MEDIC_POLICY_UNPROVEN',
      reason: 'PD unreadable',
    });
    expect(getStopDecision('tikv-1', { quorum: cluster(), now: '2026-01-01T01:00:00.000Z' }).kind).toBe('unproven');
  });

  it('limits the step to the target of the cause', () => {
    expect(getStopDecision('tikv-1', { quorum: cluster(), cause: { class: 'x', target: 'tikv-3' } })).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_SCOPE',
      reason: 'the step takes tikv-1 out of service, but tikv-1 is not part of the diagnosed target, tikv-3',
    });
    expect(getDecision({ step: step('labctl start tikv-4', { action: 'start-store', target: 'tikv-4' }) })).toEqual({
      kind: 'needs-approval',
      code: 'MEDIC_POLICY_SCOPE',
      reason: 'the step affects tikv-4, which is not part of the diagnosed target, tikv-2',
    });
  });

  it('recognizes a member only by the aliases in the cluster state', () => {
    const known = cluster([{ ...member('tikv-1'), aka: ['store-9'] }]);
    const overrides = { quorum: known, cause: { class: 'x', target: 'tikv-1' }, precondition: null } as const;
    expect(getDecision({ ...overrides, step: step('labctl start store-9'), precondition: YES }).reason).not.toContain(
      'lie within',
    );
    expect(getDecision({ ...overrides, step: step('labctl start store-8'), precondition: YES })).toMatchObject({
      kind: 'needs-approval',
      reason: 'the step affects store-8, which is not part of the diagnosed target, tikv-1',
    });
    const one = cluster([DEAD, { ...member('tikv-3'), aka: ['store-7'] }]);
    expect(
      getDecision({ quorum: one, cause: { class: 'x', target: 'tikv-3' }, step: step('labctl stop store-7') }),
    ).toMatchObject({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_QUORUM',
    });
  });

  it('assumes that an unclassified command stops its target, and requires approval', () => {
    const rule = step('iptables -D OUTPUT 1', { target: 'tikv-3' });
    const cause = { class: 'link-loss', target: 'tikv-3' };
    expect(getDecision({ step: rule, cause, quorum: cluster(), precondition: null })).toEqual({
      kind: 'needs-approval',
      reason: 'the step is not a built-in action, so policy cannot pre-approve it',
    });
    expect(getDecision({ step: rule, cause, precondition: null })).toMatchObject({ kind: 'unproven' });
  });

  it('forbids a loop that stops one member after another through a variable', () => {
    const rolling = 'for i in 1 2 3 4; do labctl stop tikv-$i; labctl start tikv-$i; done';
    const overrides = { cause: { class: 'x', target: 'tikv-1' }, quorum: cluster(), precondition: null } as const;
    const evaluation = evaluateStepPolicy(input({ ...overrides, step: step(rolling, { target: 'tikv-1' }) }));
    expect(evaluation.ruling).toMatchObject({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_QUORUM',
      reason: expect.stringContaining('so 0 would remain'),
    });
    expect(evaluation.commands.slice(0, 3)).toEqual([
      'labctl stop tikv-1',
      'labctl start tikv-1',
      'labctl stop tikv-2',
    ]);
    expect(evaluation.margin).toMatch(/: 0 of 3 live, 2 needed$/);
  });

  it('treats a target chosen at run time as every member, and says so on the approval card and in the refusal', () => {
    const overrides = { cause: { class: 'x', target: 'tikv-1' }, quorum: cluster(), precondition: null } as const;
    const evaluation = evaluateStepPolicy(
      input({ ...overrides, step: step('n=tikv-1; labctl stop $n', { target: 'tikv-1' }) }),
    );
    expect(evaluation.ruling).toMatchObject({
      kind: 'unproven',
      code: 'MEDIC_POLICY_UNPROVEN',
      reason: expect.stringMatching(
        /^the step's target is only known at run time, so the step could affect any member: group .* 0 would remain$/,
      ),
    });
    expect(evaluation.commands.at(-1)).toBe(
      'labctl stop $n (could affect any member: its target is only known at run time)',
    );
    expect(evaluation.margin).toMatch(/: 0 of 3 live, 2 needed$/);
  });

  it('assumes that an unclassified command stops every member that it names', () => {
    const restart = step('docker restart tikv-1 tikv-3', { target: 'tikv-1' });
    expect(
      getDecision({ step: restart, cause: { class: 'x', target: 'tikv-1' }, quorum: cluster(), precondition: null }),
    ).toMatchObject({
      kind: 'unproven',
      reason: expect.stringContaining('so 1 would remain'),
    });
  });

  it('still forbids a known unsafe stop when it is combined with an unknown command', () => {
    const mixed = step('labctl stop tikv-1; frobnicate', { target: 'tikv-1' });
    const cause = { class: 'x', target: 'tikv-1' };
    expect(getDecision({ step: mixed, cause, precondition: null })).toMatchObject({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_QUORUM',
    });
  });

  it('first refuses commands that are unparsable, are determined at run time or touch Medic', () => {
    expect(getDecision({ step: step('labctl start "') }).code).toBe('MEDIC_POLICY_PARSE');
    expect(getDecision({ step: step('$x start tikv-2') }).code).toBe('MEDIC_POLICY_DYNAMIC_COMMAND');
    expect(getDecision({ step: step('labctl ps; rm /home/m/.medic/x') }).code).toBe('MEDIC_POLICY_SELF');
    expect(getDecision({ step: step('reboot') }).code).toBe('MEDIC_POLICY_FORBIDDEN');
  });
});

describe('the policy decision on a proposal or query', () => {
  it('uses the strictest decision among the steps, and lists every command', () => {
    const whole = evaluatePlanPolicy([input(), input({ step: step("sh -c 'frobnicate; labctl ps'") })]);
    expect(whole.ruling.kind).toBe('needs-approval');
    expect(whole.steps.map(({ commands }) => commands)).toEqual([
      ['labctl start tikv-2'],
      [`sh -c 'frobnicate; labctl ps'`, 'frobnicate', 'labctl ps'],
    ]);
    expect(whole.approvalFacts.map(({ fact }) => fact)).toContain('step 2: command');
  });

  it('allows a query only if every part is read-only', () => {
    expect(evaluateQueryPolicy(step('labctl ps | grep x').call, RULES)).toEqual({
      kind: 'read',
      reason: 'the command is read-only',
    });
    expect(evaluateQueryPolicy(step('labctl ps; labctl stop tikv-1').call, RULES)).toEqual({
      kind: 'forbidden',
      code: 'MEDIC_POLICY_PHASE',
      reason: expect.stringMatching(/^it is not a read-only command: `labctl stop tikv-1`\. /),
    });
  });
});

describe('the approval facts of a policy decision', () => {
  it('include the target, liveness, impaired members, quorum margin, precondition and exact steps', () => {
    expect(evaluateStepPolicy(input()).approvalFacts).toEqual([
      { fact: 'tikv-2 id', value: '4', compare: 'equal' },
      { fact: 'tikv-2 alive', value: 'no', compare: 'equal' },
      { fact: 'impaired elsewhere', value: 'none', compare: 'fewer' },
      { fact: 'gaps in the picture', value: 'none', compare: 'fewer' },
      { fact: 'tightest quorum margin', value: 0, compare: 'margin' },
      { fact: 'precondition', value: 'yes', compare: 'equal' },
      { fact: 'command', value: '{"command":"labctl start tikv-2","host":"lab","kind":"shell"}', compare: 'equal' },
      { fact: 'undo', value: '{"kind":"none"}', compare: 'equal' },
    ]);
    expect(evaluateStepPolicy(input()).margin).toBe('tightest group region-14: 2 of 3 live, 2 needed');
  });

  it('distinguish members of unknown status from members that are down', () => {
    const seen = cluster();
    const members = seen.members.map((one) => (one.id.startsWith('pd') ? { ...one, alive: 'unknown' as const } : one));
    expect(evaluateStepPolicy(input({ quorum: { ...seen, members } })).margin).toBe(
      'tightest group pd: 0 of 3 live, 3 unknown, 2 needed',
    );
  });

  it('stay the same through ten minutes on a busy cluster', () => {
    const texts = new Set(
      Array.from({ length: 600 }, (_, second) => {
        const at = new Date(Date.parse(NOW) + second * 1_000).toISOString();
        const regions = Array.from({ length: 3 + (second % 7) }, (__, n) =>
          group(`region-${n + second}`, ['tikv-1', 'tikv-3', 'tikv-4']),
        );
        const quorum = cluster([{ ...DEAD, impaired: `silent for ${second} s` }], { observedAt: at, groups: regions });
        const precondition = { verdict: 'yes' as const, reason: `exited ${second} s ago` };
        return serializeApprovalFacts(evaluateStepPolicy(input({ now: at, quorum, precondition })).approvalFacts);
      }),
    );
    expect(texts.size).toBe(1);
  });

  it('stay valid when PD becomes readable again, but not when it becomes unreadable', () => {
    const readable = evaluateStepPolicy(input()).approvalFacts;
    const unreadable = evaluateStepPolicy(input({ quorum: cluster([DEAD], { gap: 'PD unreadable' }) })).approvalFacts;
    expect(listChangedFacts(unreadable, readable)).toEqual([]);
    expect(listChangedFacts(readable, unreadable)).toEqual([
      'gaps in the cluster state: none -> it cannot be relied on',
      'tightest quorum margin: 0 -> unknown',
    ]);
  });

  it('change when a second member becomes impaired, but not when a quorum margin improves', () => {
    const before = evaluateStepPolicy(input()).approvalFacts;
    const worse = evaluateStepPolicy(
      input({ quorum: cluster([DEAD, member('tikv-3', 'no', 'paused')]) }),
    ).approvalFacts;
    expect(listChangedFacts(before, worse)).toEqual([
      'impaired elsewhere: none -> tikv-3',
      'tightest quorum margin: 0 -> -1',
    ]);
    const stronger = evaluateStepPolicy(input({ quorum: cluster([DEAD], { groups: [] }) })).approvalFacts;
    const strong = evaluateStepPolicy(
      input({ quorum: cluster([DEAD], { groups: [group('region-9', ['tikv-1', 'tikv-3', 'tikv-4'])] }) }),
    ).approvalFacts;
    expect(listChangedFacts(before, strong)).toEqual([]);
    expect(serializeApprovalFacts(strong)).toBe(serializeApprovalFacts(before));
    expect(serializeApprovalFacts(stronger)).toBe(serializeApprovalFacts(before));
  });
});

describe('the policy for any cluster state', () => {
  const alive = fc.constantFrom('yes' as const, 'no' as const, 'unknown' as const);
  const arbitraryStates = fc
    .record({ one: alive, three: alive, four: alive, gap: fc.constantFrom(null, 'PD unreadable') })
    .map(({ one, three, four, gap }) =>
      cluster([DEAD, member('tikv-1', one), member('tikv-3', three), member('tikv-4', four)], { gap }),
    );

  it('never forbids starting the dead store, though it may require approval', () => {
    fc.assert(
      fc.property(arbitraryStates, (quorum) => {
        expect(['pre-approved', 'needs-approval']).toContain(getDecision({ quorum }).kind);
      }),
    );
  });

  it('never stops a store automatically while another is down', () => {
    fc.assert(
      fc.property(arbitraryStates, fc.constantFrom('tikv-1', 'tikv-3', 'tikv-4'), (quorum, node) => {
        expect(['forbidden', 'unproven']).toContain(getStopDecision(node, { quorum }).kind);
      }),
    );
  });
});
