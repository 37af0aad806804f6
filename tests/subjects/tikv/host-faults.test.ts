import { describe, expect, it } from '@jest/globals';
import { hasIntermittentCause } from '../../../src/domain/diagnosis/hypotheses.js';
import { checkCommandsExist, withFittingActions } from '../../../src/subject/action-fit.js';
import { buildLinkResetsQuery } from '../../../subjects/shared/host-diagnostics/modes/link-flapping.js';
import { packetFilter } from '../../../subjects/shared/host-diagnostics/modes/packet-filter.js';
import { buildHostStateQuery, parseHostState } from '../../../subjects/shared/host-diagnostics/state.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { PROGRAMS } from '../../../subjects/tikv/processes.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { assessCandidates } from './rule-hypotheses.js';
import { fact, healthy, pdStore, secondsAgo, withStore } from './states.js';

const UNITS = ['tikv-1', 'tikv-2'].map((node) => ({ node, host: `host-of-${node}`, name: 'tikv-20160', sudo: true }));

/** Output of `ps` and `df`. */
const HOST_OUTPUT = 'tikv-server --data-dir /data/tikv\n/dev/b 1000000 960000 40000 96% /data';
const UNBLOCKED_TRAFFIC = { rules: [], rulesGap: null, mayBlockOutsiders: false, queues: [] };
const BLOCKING_RULE = {
  name: 'INPUT -s 10.0.0.1/32 -j DROP',
  position: 2,
  status: 'blocks',
  connections: [{ from: 'tikv-1', to: 'tikv-2' }],
  evidence: 'the connection times out',
  scope: 'members',
  removal: { remove: 'iptables -D', restore: 'iptables -I' },
};
const hostState = (traffic = {}, output = HOST_OUTPUT) => ({
  ...parseHostState(output),
  traffic: { ...UNBLOCKED_TRAFFIC, ...traffic },
});

/** Builds a cluster state in which PD gets no heartbeats from tikv-2, whose host is in `state`. */
function buildDisconnectedState(state = hostState()): TikvState {
  const silent = pdStore('3', { state: 'Disconnected', lastHeartbeat: secondsAgo(9), address: '10.0.0.2:20160' });
  const clusterState = withStore(healthy(), 'tikv-2', { pd: silent });
  return {
    ...withStore(clusterState, 'tikv-1', { pd: pdStore('2', { address: '10.0.0.1:20160' }) }),
    units: UNITS,
    hosts: { 'host-of-tikv-1': fact(hostState()), 'host-of-tikv-2': fact(state) },
  };
}

const withExtraHostOutput = (shownOnHost: string): TikvState =>
  buildDisconnectedState(hostState({}, `${HOST_OUTPUT}\n${shownOnHost}`));
const hostQuery = (node: string) => buildHostStateQuery({ host: `host-of-${node}`, sudo: true }, PROGRAMS);
const getAction = (name: string) => TIKV.actions.find((action) => action.name === name)!;

const listChanges = (action: string, target: string) => getAction(action).changes.map((build) => build(target));

function refuse(state: TikvState, action: string, target: string) {
  const drafts = [{ kind: 'action', action, target }] as const;
  const plan = { service: TIKV, state, cause: { class: 'packet-filter', target: 'tikv-2' }, drafts };
  const refusal = checkCommandsExist(plan);
  return refusal && withFittingActions(refusal, plan);
}

it.each(['delete-filter-rule', 'delete-queue', 'cancel-removal', 'restore-limit', 'restore-leader-weight'])(
  '%s has no command for a target that does not exist',
  (action) => {
    expect(refuse(healthy(), action, 'tikv-9')).toMatchObject({ code: 'MEDIC_POLICY_PRECONDITION' });
  },
);

describe('a firewall rule', () => {
  const assessNode = (clusterState: TikvState, node = 'tikv-2') =>
    assessCandidates(clusterState, [{ call: hostQuery(node), exit: 0 }]);
  const action = getAction('delete-filter-rule');
  const target = `tikv-2 ${BLOCKING_RULE.name}`;
  const isGone = (clusterState: TikvState) => packetFilter.isGone(clusterState, 'tikv-2').verdict;

  it('is the cause when it is shown to block a connection, and rules out causes with similar symptoms', () => {
    const found = assessNode(buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] })));
    expect(found['packet-filter/tikv-2']).toMatchObject({
      status: 'supported',
      because: expect.stringContaining(BLOCKING_RULE.name),
    });
    expect(found['slow-queue/tikv-2']).toMatchObject({ status: 'refuted' });
    expect(found['link-loss/tikv-2']).toMatchObject({ status: 'refuted' });
  });

  it('keeps a ticket with intermittent symptoms open until the blocking rule has been diagnosed', () => {
    const blocked = buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] }));
    const keepsOpen = (found) => hasIntermittentCause([found['packet-filter/tikv-2']]);
    expect(keepsOpen(assessCandidates(blocked, []))).toBe(true);
    expect(keepsOpen(assessCandidates(buildDisconnectedState(), []))).toBe(false);
    expect(keepsOpen(assessNode(blocked))).toBe(false);
  });

  it('keeps a ticket open after the diagnosis if it drops packets at random', () => {
    const found = assessNode(buildDisconnectedState(hostState({ rules: [{ ...BLOCKING_RULE, isRandom: true }] })));
    expect(found['packet-filter/tikv-2']).toMatchObject({ status: 'supported' });
    expect(hasIntermittentCause([found['packet-filter/tikv-2']])).toBe(true);
  });

  it('is diagnosed even if no symptom names a node', () => {
    const { units, hosts } = buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] }));
    const replies = [{ call: hostQuery('tikv-2'), exit: 0 }];
    const found = assessCandidates({ ...healthy(), units, hosts }, replies, ['symptoms-only', 'cluster']);
    expect(found['packet-filter/tikv-2']).toMatchObject({ status: 'supported' });
  });

  it('is listed in the cluster state under the target name that a model must use', () => {
    expect(TIKV.summary(buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] }))).at(-1)).toContain(
      `\`${target}\` disrupts traffic`,
    );
  });

  it.each([
    [
      {},
      'the rule may also block other traffic: if the comparison shows that it is new, revert it with a network change',
    ],
    [{ name: 'INPUT -m comment --comment "Do not remove" -j DROP' }, "the rule's comment asks to keep it"],
    [{ owner: 'firewalld', removal: null }, 'firewalld manages the rule'],
    [{ removal: null }, 'it could not be rolled back'],
  ])('that is broad, with %j, has the same reason in the cluster state and in the refusal', (traits, why) => {
    const rule = { ...BLOCKING_RULE, scope: 'other', ...traits };
    const state = buildDisconnectedState(hostState({ rules: [rule] }));
    const reason = `delete-filter-rule does not apply, because ${why}`;
    expect(TIKV.summary(state).at(-1)).toContain(`disrupts traffic (${reason})`);
    expect(action.precondition(state, `tikv-2 ${rule.name}`)).toMatchObject({ verdict: 'no', reason });
  });

  it('has no command as a traffic shaper, and the refusal names the action that fits', () => {
    const state = buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] }));
    expect(refuse(state, 'delete-queue', target)).toMatchObject({
      kind: 'forbidden',
      reason: expect.stringContaining('delete-filter-rule fits'),
    });
    expect(refuse(state, 'delete-filter-rule', target)).toBeNull();
  });

  it('is not deleted if its comment asks to keep it', () => {
    const name = 'INPUT -s 10.0.0.1/32 -m comment --comment "Quarantined. Do not remove" -j DROP';
    const verdicts = [BLOCKING_RULE, { ...BLOCKING_RULE, name }].map(
      (rule) =>
        action.precondition(buildDisconnectedState(hostState({ rules: [rule] })), `tikv-2 ${rule.name}`).verdict,
    );
    expect(verdicts).toEqual(['yes', 'no']);
  });

  it('is ruled out only when every rule was evaluated and none applies', () => {
    expect(assessNode(buildDisconnectedState())['packet-filter/tikv-2']).toMatchObject({ status: 'refuted' });
    expect(isGone(buildDisconnectedState())).toBe('yes');
  });

  it.each([
    ['the rules could not be read', hostState({ rulesGap: 'no sudo' })],
    ['a rule may have blocked a connection', hostState({ rules: [{ ...BLOCKING_RULE, status: 'suspected' }] })],
    ['an earlier release stored the cluster state', { ...parseHostState(HOST_OUTPUT), filter: [], queues: [] }],
  ])('is not ruled in or out when %s', (_, state) => {
    const found = assessNode(buildDisconnectedState(state));
    expect(found['packet-filter/tikv-2']).toMatchObject({ status: 'open', decidedBy: expect.any(String) });
    expect(found['link-loss/tikv-2']).not.toMatchObject({ status: 'refuted' });
    expect([
      isGone(buildDisconnectedState(state)),
      action.precondition(buildDisconnectedState(state), target).verdict,
    ]).toEqual(['unknown', 'no']);
  });

  it('is not ruled out when Medic itself cannot reach a running store behind a firewall', () => {
    const reach = fact({ kind: 'silent', afterMs: 500, connected: false });
    const behind = (mayBlockOutsiders: boolean) =>
      assessNode(withStore(buildDisconnectedState(hostState({ mayBlockOutsiders })), 'tikv-2', { reach }))[
        'packet-filter/tikv-2'
      ].status;
    expect([behind(true), behind(false)]).toEqual(['open', 'refuted']);
  });

  it('is not the cause if it blocks only connections between other nodes', () => {
    const rule = { ...BLOCKING_RULE, connections: [{ from: 'tikv-1', to: 'tikv-0' }] };
    const clusterState = buildDisconnectedState();
    const found = assessNode({
      ...clusterState,
      hosts: { ...clusterState.hosts, 'host-of-tikv-1': fact(hostState({ rules: [rule] })) },
    });
    expect(found['packet-filter/tikv-2']).toMatchObject({ status: 'refuted' });
  });

  it('may be on the host at the other end of the connection', () => {
    const clusterState = buildDisconnectedState();
    const there = fact(hostState({ rules: [BLOCKING_RULE] }));
    const found = assessNode({ ...clusterState, hosts: { ...clusterState.hosts, 'host-of-tikv-1': there } }, 'tikv-1');
    expect(found['packet-filter/tikv-1']).toMatchObject({ status: 'supported' });
  });

  it('is deleted and restored as root, and only while it blocks', () => {
    const clusterState = buildDisconnectedState(hostState({ rules: [BLOCKING_RULE] }));
    expect(action.precondition(clusterState, target).verdict).toBe('yes');
    expect(action.call(target, clusterState)).toEqual({
      kind: 'shell',
      host: 'host-of-tikv-2',
      command: 'sudo -n iptables -D',
    });
    expect(action.inverse(clusterState, target)).toMatchObject({ call: { command: 'sudo -n iptables -I' } });
    const after = buildDisconnectedState();
    expect([action.precondition(after, target).verdict, action.isDone(after, target).verdict]).toEqual(['no', 'yes']);
  });

  it('is never deleted if it is an access control rule, regardless of who proposes it', () => {
    expect(
      action.precondition(buildDisconnectedState(hostState({ rules: [{ ...BLOCKING_RULE, scope: 'other' }] })), target)
        .verdict,
    ).toBe('no');
  });
});

describe('a flapping link', () => {
  const flapping = { device: 'eth0', losses: 4, everyS: 15, steadyS: 6 };
  const withLinks = (links: readonly (typeof flapping)[]): TikvState => {
    const state = buildDisconnectedState();
    return { ...state, hosts: { ...state.hosts, 'host-of-tikv-2': fact({ ...hostState(), links }) } };
  };
  const hostReplies = [{ call: hostQuery('tikv-2'), exit: 0 }];

  it('explains why other nodes lose contact with a store, and names what takes the link down', () => {
    const resets = '/etc/cron.d/net:* * * * * root ifdown eth0; ifup eth0';
    const found = assessCandidates(withLinks([flapping]), [
      ...hostReplies,
      { call: buildLinkResetsQuery('host-of-tikv-2'), exit: 0, body: resets },
    ]);
    expect(found['link-flapping/tikv-2']).toMatchObject({
      status: 'supported',
      because:
        'eth0 on tikv-2 lost its link 4 times in 5 minutes, at most 15 s apart, and has now been up for 6 s; /etc/cron.d/net: * * * * * root ifdown eth0; ifup eth0',
    });
    expect(found['link-loss/tikv-2']).toMatchObject({ status: 'refuted' });
  });

  it('stays an open hypothesis just after a single drop, and is ruled out once the link is stable', () => {
    const once = { ...flapping, losses: 1, everyS: 0 };
    expect(assessCandidates(withLinks([once]), hostReplies)['link-flapping/tikv-2']).toMatchObject({
      status: 'open',
      tooEarly: true,
      returnsWithinMs: 20_000,
    });
    expect(assessCandidates(withLinks([{ ...once, steadyS: 200 }]), hostReplies)['link-flapping/tikv-2']).toMatchObject(
      {
        status: 'refuted',
      },
    );
  });

  it('is not mistaken for a lost link while it may drop again', () => {
    const once = { ...flapping, losses: 1, everyS: 0 };
    const found = (steadyS: number) =>
      assessCandidates(withLinks([{ ...once, steadyS }]), hostReplies)['link-loss/tikv-2'];
    expect(found(6)).toMatchObject({
      status: 'open',
      because: expect.stringContaining('flapping'),
    });
    expect(found(200)).not.toMatchObject({ because: expect.stringContaining('flapping') });
  });

  it('is resolved once it has stayed up longer than the longest interval between drops', () => {
    const isGone = (steadyS: number) =>
      TIKV.modes
        .find((cause) => cause.id === 'link-flapping')!
        .isGone({ ...healthy(), units: UNITS, hosts: withLinks([{ ...flapping, steadyS }]).hosts! }, 'tikv-2');
    expect(isGone(6).verdict).toBe('no');
    expect(isGone(30).verdict).toBe('yes');
  });
});

describe('a full disk', () => {
  const full = (path: string) => {
    const state = buildDisconnectedState({
      ...hostState({}, `${HOST_OUTPUT}\n/dev/a 9000000 1000 8000000 1% /`),
      strays: [{ path, bytes: 700_000_000 }],
    });
    return withStore(state, 'tikv-2', { pd: pdStore('3', { available: '1GiB' }) });
  };
  const getRepair = (state: TikvState) =>
    listHypotheses(TIKV, 'full-disk', 'tikv-2', state).find(({ cause }) => cause.class === 'disk-full')?.repair?.steps;

  it('is repaired by moving a non-data file aside, which can be rolled back', () => {
    const [action, target] = ['move-file-aside', 'tikv-2 /data/core.4711'];
    expect(getRepair(full('/data/core.4711'))).toEqual([{ kind: 'action', action, target }]);
    expect(listChanges(action, target)).toEqual([{ kind: 'move', path: '/data/core.4711' }]);
  });
});

describe('a setting that crashes a store at every start', () => {
  const FILE = '/etc/systemd/system/tikv-20160.service.d/limits.conf';
  const looping = withExtraHostOutput(`${FILE}\n${FILE}:LimitNOFILE=20`);

  it("is reverted to the unit's own value, which can be rolled back", () => {
    const target = `tikv-2 ${FILE}`;
    const action = getAction('put-back-setting');
    const revert = [
      { kind: 'move', path: FILE },
      { kind: 'control-unit', operation: 'restart' },
    ] as const;
    expect(action.findEquivalentTarget?.(revert, 'tikv-2')).toBe(target);
    expect(action.precondition(looping, target)).toEqual({ verdict: 'yes', reason: `${FILE} sets LimitNOFILE=20` });
    expect(listChanges('put-back-setting', target)).toEqual([revert[0], { kind: 'control-unit', operation: 'start' }]);
  });

  it('is reverted only if it changed recently', () => {
    const old = withExtraHostOutput(`${FILE}:LimitNOFILE=20`);
    expect(getAction('put-back-setting').precondition(old, `tikv-2 ${FILE}`).verdict).toBe('no');
  });

  it('is not blamed just because it is recent', () => {
    const [candidate] = listHypotheses(TIKV, 'store-trouble', 'tikv-2', looping).filter(
      ({ cause }) => cause.class === 'crash-loop',
    );
    expect(candidate).not.toHaveProperty('repair');
  });
});
