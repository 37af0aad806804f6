import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { buildInspectCall } from '../../../../src/changes/commands.js';
import { classify } from '../../../../src/policy/classify.js';
import { assessCandidates } from '../../../../src/reasoner/rules/hypotheses.js';
import { parseRoundTrips, ROUND_TRIPS_COMMAND } from '../../../../subjects/shared/host-diagnostics/round-trips.js';
import { TIKV } from '../../../../subjects/tikv/lab.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';
import { listHypotheses } from '../../../support/diagnosis.js';
import { EMPTY_SELF_SCOPE } from '../../../support/empty-self-scope.js';
import { buildCommonFirewalls, iptables, nftables } from '../../../support/firewalls.js';
import { describeNamespaces, PORT, SUBNET, withNamespaces } from '../../../support/namespaces.js';
import { until } from '../../../support/until.js';
import { healthy } from '../../tikv/states.js';
import { listFirewall, observe, startOutsideHost } from './firewall-cluster.js';

const COMMON_FIREWALLS = buildCommonFirewalls(SUBNET);
const filter = (...rules: string[]) => iptables(['*filter', ...rules].join('\n'));
const nftInput = (...rules: string[]) =>
  nftables(`table inet fw {\nchain in {\ntype filter hook input priority 0;\n${rules.join('\n')}\n}\n}`);

describeNamespaces('real firewalls and shapers', () => {
  const network = withNamespaces(4);
  const units = network.names.map((name) => ({ node: name, host: name, name: 'tikv-20160', sudo: false }));
  let stopOutsideClient: () => Promise<void>;
  beforeAll(() => {
    stopOutsideClient = startOutsideHost(network);
  });
  afterAll(() => stopOutsideClient());
  beforeEach(() => network.reset());

  /**
   * Runs the rule-based diagnosis of kv-1, with `cpu-starved` as a competing cause that also fits the evidence.
   * `roundTripMs` overrides the round-trip time that the kernel of kv-1 measured.
   */
  async function diagnose(roundTripMs = 0.1) {
    const hosts = await observe(network);
    for (const name of network.names)
      hosts[name].value.roundTrips = { medianMs: name === 'kv-1' ? roundTripMs : 0.1, resending: 0, worst: [] };
    const base = healthy();
    const stores = network.names.map((name) => ({ ...base.health.stores[0], name }));
    const clusterState = { ...base, health: { ...base.health, stores }, units, hosts };
    const rival = { cause: { class: 'cpu-starved', target: 'kv-1' }, assess: () => ({ status: 'supported' }) };
    const facts = {
      state: clusterState,
      stateId: 'e1',
      getResponse: () => ({ evidence: { id: 'e2', exit: 1 }, body: '' }),
    };
    const hostModes = TIKV.contributions.filter(({ name }) => name === 'hosts');
    const service = { ...TIKV, contributions: hostModes, modes: hostModes[0].modes };
    const own = listHypotheses(service, 'store-failing', 'kv-1', clusterState);
    const assessments = assessCandidates([...own, rival], facts).map(({ candidate, assessment }) => [
      candidate.cause.class,
      { ...assessment, cure: candidate.repair },
    ]);
    return { clusterState, ...Object.fromEntries(assessments) };
  }

  const { commandClassifiers, httpClassifiers } = createFleetTikv({
    name: 'tikv',
    units: () => units,
    hosts: network.names,
  });
  const rules = { commandClassifiers, httpClassifiers, self: EMPTY_SELF_SCOPE, endpoints: {} };

  /** Runs a repair's steps, asserting that each is classified as reversible. Returns a rollback function. */
  function repair({ clusterState }, { cure }) {
    const steps = cure.steps.map(({ action: name, target }) => {
      const action = TIKV.actions.find((one) => one.name === name);
      expect(action.precondition(clusterState, target).verdict).toBe('yes');
      return { call: action.call(target, clusterState), undo: action.inverse(clusterState, target).call };
    });
    for (const { call, undo } of steps) {
      for (const one of [call, undo])
        expect(classify(one, rules).worst).toMatchObject({ kind: 'mutate', reversible: true });
      network.run(call.host, call.command);
    }
    return () => {
      for (const { undo } of steps.reverse()) network.run(undo.host, undo.command);
    };
  }

  it.each([
    [
      'accepts the cluster and drops the rest of 10/8',
      filter(`-A INPUT -s ${SUBNET} -j ACCEPT`, '-A INPUT -s 10.0.0.0/8 -j DROP'),
    ],
    ['restricts an exporter to localhost', filter('-A INPUT ! -s 127.0.0.1 -p tcp --dport 9100 -j DROP')],
    [
      'accepts the cluster and drops the rest of 10/8 in nftables',
      nftInput(`ip saddr ${SUBNET} accept`, 'ip saddr 10.0.0.0/8 counter drop'),
    ],
    [
      'has a verdict map',
      nftInput('ct state vmap { established : accept, invalid : drop }', 'tcp dport 20160 accept', 'drop'),
    ],
    ...Object.entries(COMMON_FIREWALLS).map(([name, script]) => [`is in the style of ${name}`, script]),
  ])('rules out a firewall that %s', async (_, script) => {
    for (const host of ['kv-1', 'kv-2']) network.run(host, script);
    const found = await diagnose();
    expect(found['packet-filter']).toMatchObject({ status: 'refuted', cure: undefined });
    expect(found['cpu-starved'].status).toBe('supported');
  });

  it('does not blame a harmless rule for a disconnected cable', async () => {
    network.run(
      'kv-1',
      filter('-A INPUT -s 10.0.1.0/24 -m ttl --ttl-gt 5 -j ACCEPT', '-A INPUT -s 10.0.0.0/8 -j DROP'),
    );
    network.run('bridge', 'ip link set kv-2 nomaster');
    const found = await diagnose().finally(() => network.run('bridge', 'ip link set kv-2 master br0'));
    for (const host of network.names) network.run(host, 'ip neigh flush all');
    expect(found['packet-filter']).toMatchObject({
      status: 'open',
      because: expect.stringMatching(/^not checked/),
      cure: undefined,
    });
    expect(found['cpu-starved'].status).toBe('supported');
  });

  it.each([
    ["a rule that blocks the store's port", filter(`-A INPUT -p tcp --dport ${PORT} -j DROP`), 1],
    [
      'a rule with a comment',
      filter('-A INPUT -s 10.0.1.2 -m comment --comment "ticket 42: it\'s $(late)" -j DROP'),
      1,
    ],
    ['a rule with two addresses', filter('-A OUTPUT -s 10.0.1.1 -d 10.0.1.2 -j DROP'), 1],
    ['a duplicated rule', filter('-A INPUT -s 10.0.1.2 -j DROP', '-A INPUT -s 10.0.1.2 -j DROP'), 2],
    [
      'a rule that drops packets at random',
      filter('-A INPUT -p tcp -m multiport --ports 20160 -m statistic --mode random --probability 0.3 -j DROP'),
      1,
    ],
    [
      'rules against each peer',
      filter(...[2, 3, 4].flatMap((n) => [`-A INPUT -s 10.0.1.${n} -j DROP`, `-A OUTPUT -d 10.0.1.${n} -j DROP`])),
      6,
    ],
    [
      'nftables rules',
      nftInput(
        'tcp dport 22 accept',
        'ip saddr 10.0.1.2 drop',
        'ip saddr { 10.0.1.3, 10.0.1.4 } counter reject comment "a b"',
      ),
      2,
    ],
    ['a ufw deny rule', `${COMMON_FIREWALLS.ufw}\niptables -I ufw-user-input -s 10.0.1.2 -j REJECT`, 1],
    ["a rule among Docker's rules", `${COMMON_FIREWALLS.docker}\niptables -A INPUT -s 10.0.1.2 -j DROP`, 1],
    ["a rule among kube-proxy's rules", `${COMMON_FIREWALLS['kube-proxy']}\niptables -A OUTPUT -d 10.0.1.2 -j DROP`, 1],
  ])('blames %s, repairs it with one plan, and rolls it back exactly', async (_, script, steps) => {
    network.run('kv-1', script);
    const before = listFirewall(network, 'kv-1');
    const found = await diagnose();
    expect(found['packet-filter'].status).toBe('supported');
    expect(found['packet-filter'].cure.steps).toHaveLength(steps);
    expect(found['packet-filter'].returnsWithinMs !== undefined).toBe(script.includes('--probability 0.3 -j DROP'));
    // Only this order rolls back exactly, so no other may run as a batch.
    const [first, ...later] = found['packet-filter'].cure.steps;
    const { canFollow } = TIKV.actions.find(({ name }) => name === first.action);
    for (const { target } of later) {
      expect(canFollow(found.clusterState, first.target, target)).toBe(true);
      expect(canFollow(found.clusterState, target, first.target)).toBe(false);
    }
    const rollBack = repair(found, found['packet-filter']);
    expect(await network.listWorking()).toHaveLength(12);
    rollBack();
    expect(listFirewall(network, 'kv-1')).toBe(before);
  });

  it("repairs rules on several peers' hosts with one plan", async () => {
    for (const host of ['kv-2', 'kv-3', 'kv-4']) network.run(host, 'iptables -A INPUT -s 10.0.1.1 -j DROP');
    const found = await diagnose();
    repair(found, found['packet-filter']);
    expect(await network.listWorking()).toHaveLength(12);
  });

  it.each([
    ['only members', '-A INPUT -s 10.0.1.2 -j DROP', false],
    ['everyone', `-A INPUT -p tcp --dport ${PORT} -j DROP`, true],
  ])(
    'requires approval regardless of policy only if the rule blocks more than cluster members: %s',
    async (_, rule, needsApproval) => {
      network.run('kv-1', filter(rule));
      const {
        clusterState,
        'packet-filter': { cure },
      } = await diagnose();
      const action = TIKV.actions.find(({ name }) => name === 'delete-filter-rule');
      expect(action.requiresApproval(clusterState, cure.steps[0].target, 0) !== null).toBe(needsApproval);
    },
  );

  it.each([
    ['a default-drop policy', filter(':INPUT DROP'), 'INPUT policy DROP'],
    [
      'an allowlist that lacks a member',
      filter('-A INPUT -s 10.0.1.2/31 -j ACCEPT', '-A INPUT -s 10.0.0.0/8 -j DROP'),
      '10.0.0.0/8',
    ],
    [
      "a port's allowlist that lacks a member",
      filter('-A INPUT -s 10.0.1.2/31 -j ACCEPT', `-A INPUT -p tcp --dport ${PORT} -j DROP`),
      '--dport',
    ],
    ['a port that firewalld does not open', buildCommonFirewalls('10.0.2.0/24').firewalld, 'admin-prohibited'],
  ])('names %s, and does not offer to delete it', async (_, script, name) => {
    network.run('kv-1', script);
    const found = await diagnose();
    expect(found['packet-filter']).toMatchObject({
      status: 'supported',
      because: expect.stringContaining(name),
      cure: undefined,
    });
  });

  /** Returns the error with which the inspection of a typed change refuses to delete an nftables rule. */
  async function inspectDeletion(entry: string) {
    const change = { kind: 'network', table: 'nftables', operation: 'delete', entry } as const;
    const site = { host: 'kv-1', sudo: false, folder: '/nonexistent/changes/1', dataDirs: [] };
    const { command } = buildInspectCall({ change, site, before: null }, { isDeferred: false });
    const { head } = await network.hosts.get('kv-1').run({ command, timeoutMs: 20_000 });
    return /^error: (.*)/m.exec(head)?.[1] ?? null;
  }

  it('leaves a rule of firewalld to firewall-cmd', async () => {
    const entry = 'inet firewalld filter_IN_trusted ip saddr 10.0.1.2 drop';
    network.run('kv-1', `${COMMON_FIREWALLS.firewalld}\nnft insert rule ${entry}`);
    expect((await diagnose())['packet-filter']).toMatchObject({
      status: 'supported',
      because: expect.stringContaining('firewall-cmd'),
      cure: undefined,
    });
    expect(await inspectDeletion(entry)).toContain('firewall-cmd');
    network.run('kv-1', nftInput('tcp dport 1 drop'));
    expect(await inspectDeletion('inet fw in tcp dport 1 drop')).toBeNull();
  });

  it('names the program that owns a table, and does not offer to delete its rule', async () => {
    const table =
      'table inet held { flags owner; chain in { type filter hook input priority 0; ip saddr 10.0.1.2 drop; }; }';
    // The table lasts as long as the `nft` that created it.
    const stop = network.start('kv-1', `require('child_process').spawn('nft', ['-i']).stdin.write('${table}\\n')`);
    const isListed = () => network.run('kv-1', 'nft list tables').includes('held');
    try {
      await until('the table', () => isListed() || undefined);
      expect(() => network.run('kv-1', 'nft flush chain inet held in')).toThrow('Operation not permitted');
      expect((await diagnose())['packet-filter']).toMatchObject({
        status: 'supported',
        because: expect.stringContaining('nft owns'),
        cure: undefined,
      });
      expect(await inspectDeletion('inet held in ip saddr 10.0.1.2 drop')).toContain('owns the table');
    } finally {
      await stop();
      await until('the table to go', () => !isListed() || undefined);
    }
  });

  it('reads round-trip times from `ss`, without the options that old versions lack', async () => {
    expect(ROUND_TRIPS_COMMAND).not.toMatch(/ -\w*[HO]/);
    const stop = network.start('kv-1', `require('net').connect(${PORT}, '10.0.1.2')`);
    const read = () => parseRoundTrips(network.run('kv-1', ROUND_TRIPS_COMMAND))?.medianMs || undefined;
    expect(await until('a round-trip time', read).finally(stop)).toBeGreaterThan(0);
  });

  it.each([
    ['a match that it cannot evaluate', filter('-A INPUT -s 10.0.1.2 -m ttl --ttl-gt 5 -j DROP')],
    [
      'a named set',
      nftables(
        'table inet fw {\nset bad { type ipv4_addr; elements = { 10.0.1.2 } }\nchain in {\ntype filter hook input priority 0;\nip saddr @bad drop\n}\n}',
      ),
    ],
    ['a redirected port', iptables(`*nat\n-A PREROUTING -p tcp --dport ${PORT} -j REDIRECT --to-ports 1`)],
    ['a rule that drops only data', filter('-A INPUT -s 10.0.1.2 -p tcp --tcp-flags SYN NONE -j DROP')],
  ])('reports "not checked" for %s', async (_, script) => {
    network.run('kv-1', script);
    const found = await diagnose();
    expect(found['packet-filter']).toMatchObject({
      status: 'open',
      because: expect.stringMatching(/^not checked/),
      cure: undefined,
    });
  });

  const countSentDatagrams = () =>
    Number(/^Udp: \d+ \d+ \d+ (\d+)/m.exec(network.run('kv-1', 'cat /proc/net/snmp'))[1]);

  /** Sends continuous traffic from kv-1 to kv-2, starting before `work` runs and stopping when `work` ends. */
  async function underLoad(work) {
    const before = countSentDatagrams();
    const stop = network.start(
      'kv-1',
      `const socket = require('dgram').createSocket('udp4').on('error', () => {});
       setInterval(() => socket.send(Buffer.alloc(1200), 9, '10.0.1.2', () => {}), 10);`,
    );
    return until('kv-1 to send', () => countSentDatagrams() >= before + 5 || undefined)
      .then(work)
      .finally(stop);
  }

  it.each([
    [
      "on a pod's interface",
      'ip link add cali12ab34 type veth peer pod0 || true; ip link set cali12ab34 up; tc qdisc replace dev cali12ab34 root tbf rate 8kbit burst 1600 limit 3000',
      'refuted',
    ],
    [
      'whose traffic is far below its rate limit',
      'tc qdisc add dev eth0 root tbf rate 1gbit burst 1mb limit 10mb',
      'open',
    ],
  ])('does not blame a shaper %s for slow round trips', async (_, script, status) => {
    network.run('kv-1', script);
    const found = await underLoad(() => diagnose(100));
    expect(found['slow-queue']).toMatchObject({ status, cure: undefined });
    expect(found['cpu-starved'].status).toBe('supported');
  });

  it('blames a shaper that delays packets only while round trips are slow, and restores it on rollback', async () => {
    network.run('kv-1', 'tc qdisc add dev eth0 root tbf rate 64kbit burst 1600 limit 6000');
    const [slow, quick] = await underLoad(async () => [await diagnose(100), await diagnose()]);
    expect([slow['slow-queue'].status, quick['slow-queue'].status]).toEqual(['supported', 'refuted']);
    expect(slow['slow-queue'].returnsWithinMs).toBeGreaterThan(0);
    const rollBack = repair(slow, slow['slow-queue']);
    expect(network.run('kv-1', 'tc qdisc show dev eth0')).not.toContain('tbf');
    rollBack();
    expect(network.run('kv-1', 'tc qdisc show dev eth0')).toContain('rate 64Kbit');
  });

  it('names an htb class that delays packets, and does not offer to delete it', async () => {
    network.run(
      'kv-1',
      'tc qdisc add dev eth0 root handle 1: htb default 1; tc class add dev eth0 parent 1: classid 1:1 htb rate 8kbit',
    );
    const found = await underLoad(() => diagnose(100));
    expect(found['slow-queue']).toMatchObject({
      status: 'supported',
      because: expect.stringContaining('htb'),
      cure: undefined,
    });
  });
});
