import { describe, expect, it } from '@jest/globals';
import { hashApprovalFacts } from '../../../activities/approval-facts-hash.js';
import { canCutOffHost, getKindRules } from '../../../src/changes/effects.js';
import { buildHostStep } from '../../../src/changes/step.js';
import { listChangedFacts, type Step } from '../../../src/domain/approval/proposal.js';
import type { NetworkTable, UnitOperation } from '../../../src/domain/changes/change.js';
import type { ChangeSite, HostChange } from '../../../src/domain/changes/prepared.js';
import { buildRollbackStep } from '../../../src/domain/ticket/undo.js';
import { evaluateStepPolicy } from '../../../src/policy/evaluate.js';
import type { QuorumState } from '../../../src/policy/quorum-state.js';
import { cluster, member, NOW } from './cluster.js';
import { RULES } from './rules.js';

const SITE: ChangeSite = { host: 'kv-2', sudo: true, folder: 'changes/1', dataDirs: ['/data'], hasUnknownData: false };
const DOWN = { ...member('tikv-2', 'unknown', 'exited'), isDown: true } as const;
const PEER_DOWN = cluster([member('tikv-3', 'no', 'exited')]);
const UNREADABLE = cluster([DOWN], { gap: 'PD is unreadable' });

const toStep = (change: HostChange, site: Partial<ChangeSite> = {}): Step =>
  buildHostStep({ change, site: { ...SITE, ...site }, before: 'x' }, 'tikv-2', []);
const control = (operation: UnitOperation, status: string, site: Partial<ChangeSite> = {}) =>
  toStep(
    { kind: 'control-unit', operation },
    { unit: { name: 'tikv.service', manager: 'systemd', member: 'tikv-2', status }, ...site },
  );
const network = (table: NetworkTable, operation: 'add' | 'delete', entry: string) =>
  toStep({ kind: 'network', table, operation, entry });
const DROP = '-t filter -A INPUT -p tcp -j DROP';

const evaluate = (step: Step, quorum: QuorumState = cluster(), over = {}) =>
  evaluateStepPolicy({
    step,
    quorum,
    phase: 'proposing',
    cause: { class: 'other', target: 'tikv-2' },
    scope: { agent: 'agent', actions: [] },
    autonomy: 'playbooks',
    policy: { version: 1, environment: 'lab', autonomy: 'playbooks', preApproved: [] },
    rules: RULES,
    precondition: null,
    changeFacts: { kind: step.change && getKindRules(step.change), isDerived: true, neighbours: ['tikv-2'] },
    recentActs: 0,
    askFirst: null,
    now: NOW,
    maxStateAgeMs: 5_000,
    targetFacts: [],
    ...over,
  });

describe('the quorum check of a typed change', () => {
  it.each([
    ['stopping a running node', control('stop', 'running')],
    ['restarting a running node', control('restart', 'running')],
    ['blocking its traffic', network('iptables', 'add', DROP)],
    ['deleting its address', network('address', 'delete', '10.0.1.2/24 dev eth0')],
  ])('refuses %s while a peer is down', (_, step) => {
    expect(evaluate(step).ruling.kind).toBe('needs-approval');
    expect(evaluate(step, PEER_DOWN).ruling.code).toBe('MEDIC_POLICY_QUORUM');
  });

  it.each([
    ['restarting a node in a crash loop', control('restart', 'failing')],
    ['starting a node', control('start', 'stopped')],
    ['deleting a blocking rule', network('iptables', 'delete', DROP)],
    ['changing a mode', toStep({ kind: 'set-mode', path: '/data/db', mode: '755' })],
    [
      'stopping another program',
      control('stop', '', { unit: { name: 'other.service', manager: 'systemd', member: null } }),
    ],
  ])('does not apply to %s', (_, step) => {
    for (const quorum of [PEER_DOWN, UNREADABLE]) expect(evaluate(step, quorum).ruling.kind).toBe('needs-approval');
  });

  it('applies to a rollback that stops a node', () => {
    const start = control('start', 'stopped');
    expect(evaluate(buildRollbackStep(start, start.inverse), PEER_DOWN, { phase: 'undoing' }).ruling.kind).toBe(
      'forbidden',
    );
  });

  it('keeps an approval valid while its target is in a crash loop', () => {
    const getFacts = (value: string, quorum: QuorumState) =>
      evaluate(control('start', 'failing'), quorum, { targetFacts: [{ fact: 'process', value, compare: 'equal' }] })
        .approvalFacts;
    expect(getFacts('started at 1', cluster())).toEqual(getFacts('started at 2', cluster([DOWN])));
  });
});

describe('the approval of a typed change', () => {
  const edit = (text: string) => toStep({ kind: 'edit-file', path: '/etc/db.conf', edits: [{ old: 'a', new: text }] });
  const step = edit('b');

  it.each<[string, Step]>([
    ['its new text', edit('c')],
    ['its script', { ...step, call: edit('c').call }],
    ['its fields', { ...step, change: edit('c').change }],
    ['the state that the approver saw', { ...step, change: { ...step.change, before: 'y' } }],
    ['the diff that the approver saw', { ...step, change: { ...step.change, diff: ['+ c'] } }],
    ['the identity of its file', { ...step, change: { ...step.change, site: { ...SITE, identity: '1 2 3' } } }],
  ])('covers %s', (_, other) => {
    const [approved, same, changed] = [step, edit('b'), other].map((one) => evaluate(one).approvalFacts);
    expect(listChangedFacts(approved, same)).toEqual([]);
    expect(listChangedFacts(approved, changed)).toHaveLength(1);
    expect(hashApprovalFacts(changed)).not.toBe(hashApprovalFacts(approved));
  });
});

describe('starting a node that is down', () => {
  const unsafe = cluster([{ ...DOWN, unsafeStart: 'it has lost its data' }]);
  const command = {
    describe: 'start',
    action: null,
    target: 'tikv-2',
    call: { kind: 'shell', host: 'lab', command: 'labctl start tikv-2' },
    inverse: { kind: 'irreversible', why: '' },
  };

  it('with a free-form command needs approval, unless the host does not show that it is down, or it could lose data', () => {
    expect(evaluate(command, UNREADABLE).ruling.kind).toBe('needs-approval');
    expect(evaluate(command, cluster()).ruling.kind).toBe('unproven');
    expect(evaluate(command, unsafe).ruling.kind).toBe('forbidden');
  });

  it('is refused if it could lose data, unless an earlier step has yet to restore the data', () => {
    expect(evaluate(control('start', 'failing'), unsafe).ruling.kind).toBe('forbidden');
    const afterMove = control('start', 'failing', { followsMove: true });
    expect(evaluate(afterMove, unsafe).ruling.kind).toBe('needs-approval');
    expect(evaluate(afterMove, unsafe, { phase: 'remediating' }).ruling.kind).toBe('forbidden');
  });
});

describe('prompt injection through a typed change', () => {
  it.each([
    network('iptables', 'add', `${DROP} --modprobe /tmp/x`),
    network('iptables', 'add', `${DROP} -M x`),
    network('iptables', 'add', `${DROP} --mod"p"robe x`),
    network('nftables', 'add', 'inet t c accept; flush ruleset'),
    network('route', 'add', '-batch /tmp/x'),
    network('route', 'delete', '10.0.0.0/8; reboot'),
    network('qdisc', 'add', 'dev eth0 root $(reboot)'),
    toStep({ kind: 'set-sysctl', name: 'kernel.core_pattern', value: '|/tmp/x' }),
    toStep({ kind: 'mount', path: '/mnt', operation: 'remount', options: 'suid' }),
    toStep({ kind: 'create-file', path: '/etc/sudoers.d/x', content: '', owner: '0:0', mode: '440' }),
    toStep({ kind: 'move', path: '/root/.ssh/authorized_keys' }),
    toStep({ kind: 'set-owner', path: '/home/m', owner: 'eve:eve', recursive: true }),
    toStep({ kind: 'move', path: '/etc/systemd/system/medic.service' }),
  ])('cannot $describe', (step) => {
    expect(evaluate(step).ruling.kind).toBe('forbidden');
  });
});

it.each([
  ['/etc/ssh/sshd_config', true],
  ['/etc/systemd/system/ssh.service.d/port.conf', true],
  ['/etc/systemd/system/tikv.service', false],
])('arms the rollback timer for an edit of %s: %s', (path, expected) => {
  expect(canCutOffHost({ kind: 'edit-file', path, edits: [] }, SITE)).toBe(expected);
});

it('refuses a rollback that would start a node unsafely', () => {
  const stop = control('stop', 'running', { followsMove: true });
  const decide = (down: typeof DOWN) =>
    evaluate(buildRollbackStep(stop, stop.inverse), cluster([down]), { phase: 'undoing' }).ruling.kind;
  expect([decide(DOWN), decide({ ...DOWN, unsafeStart: 'it would be empty' })]).toEqual([
    'needs-approval',
    'forbidden',
  ]);
});

describe.each<HostChange>([
  { kind: 'network', table: 'route', operation: 'delete', entry: '10.0.2.0/24 via 10.0.1.1 dev eth0' },
  { kind: 'network', table: 'route', operation: 'add', entry: 'default via 10.0.1.9' },
  { kind: 'network', table: 'routing-rule', operation: 'add', entry: '100: from all lookup 7' },
  { kind: 'set-interface', device: 'eth0', setting: 'mtu', value: '68' },
  { kind: 'set-sysctl', name: 'net.core.somaxconn', value: '0' },
])('the network change %j', (change) => {
  it('is refused on a working member while a peer is down', () => {
    expect(evaluate(toStep(change)).ruling.kind).toBe('needs-approval');
    expect(evaluate(toStep(change), PEER_DOWN).ruling.code).toBe('MEDIC_POLICY_QUORUM');
  });

  it('is allowed if it restores the healthy value, or if the target is already cut off', () => {
    const cutOff = cluster([member('tikv-2', 'unknown', 'silent')], { gap: 'PD is unreadable' });
    expect(evaluate(toStep(change, { restoresHealthy: true }), PEER_DOWN).ruling.kind).toBe('needs-approval');
    expect(evaluate(toStep(change), cutOff).ruling.kind).toBe('needs-approval');
  });
});
