import { afterAll, beforeAll, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { iptables, nftables } from '../../../support/firewalls.js';
import { describeNamespaces, withNamespaces } from '../../../support/namespaces.js';
import { listFirewall, observe, startOutsideHost } from './firewall-cluster.js';

const SEED = Number(process.env.MEDIC_TEST_SEED ?? 20_160);
const RUNS = Number(process.env.MEDIC_TEST_RUNS ?? 12);

/** One part of a rule, as a pair of its iptables syntax and its nftables syntax. */
type Part = readonly [string, string];
const optionalPart = (part: fc.Arbitrary<Part>, oneIn: number) =>
  fc.oneof({ arbitrary: fc.constant<Part>(['', '']), weight: oneIn - 1 }, part);
const negated = fc.constantFrom(false, false, false, true);
const network = fc.constantFrom(
  '10.0.1.1',
  '10.0.1.2',
  '10.0.1.3',
  '10.0.1.4',
  '10.0.1.2/31',
  '10.0.1.0/24',
  '10.0.0.0/8',
  '127.0.0.1',
);

const address = (flag: string, field: string) =>
  fc
    .tuple(negated, network)
    .map(([not, text]): Part => [`${not ? '! ' : ''}${flag} ${text}`, `ip ${field} ${not ? '!= ' : ''}${text}`]);

const transport = fc.constantFrom<Part>(
  ['-p tcp --dport 20160', 'tcp dport 20160'],
  ['-p tcp --sport 20160', 'tcp sport 20160'],
  ['-p tcp ! --dport 20160', 'tcp dport != 20160'],
  ['-p tcp --dport 9100', 'tcp dport 9100'],
  ['-p tcp --dport 1024:65535', 'tcp dport 1024-65535'],
  ['-p tcp -m multiport --dports 22,20160,20180', 'tcp dport { 22, 20160, 20180 }'],
  ['-p tcp --syn', 'tcp flags syn / syn,ack'],
  ['-p udp --dport 20160', 'udp dport 20160'],
  ['! -p tcp', 'meta l4proto != tcp'],
);

const extra = (direction: 'i' | 'o') =>
  fc.constantFrom<Part>(
    ['-m conntrack --ctstate NEW', 'ct state new'],
    ['-m conntrack --ctstate RELATED,ESTABLISHED', 'ct state established,related'],
    ['-m state ! --state NEW', 'ct state != new'],
    [`-${direction} eth+`, `${direction}ifname "eth*"`],
    [`-${direction} lo`, `${direction}if "lo"`],
    [`! -${direction} docker0`, `${direction}ifname != "docker0"`],
    ['-m iprange --src-range 10.0.1.2-10.0.1.3', 'ip saddr { 10.0.1.2-10.0.1.3 }'],
    ['-m mark --mark 1', 'meta mark 1'],
    ['-m comment --comment "-j ACCEPT; it\'s $(fine)"', 'log prefix "accept " limit rate 9000/second'],
    // Medic cannot evaluate these two TTL conditions. The first matches every packet in this test, and the second
    // matches none.
    ['-m ttl --ttl-gt 5', 'ip ttl > 5'],
    ['-m ttl --ttl-lt 5', 'ip ttl < 5'],
  );

const FINAL: readonly Part[] = [
  ['-j DROP', 'counter drop'],
  ['-j DROP', 'drop'],
  ['-j REJECT', 'counter reject'],
  ['-j ACCEPT', 'accept'],
  ['-j ACCEPT', 'accept'],
  ['-j RETURN', 'return'],
  ['-j MARK --set-mark 1', 'meta mark set 1'],
];

const rules = (direction: 'i' | 'o', targets: readonly Part[]) =>
  fc.array(
    fc.tuple(
      optionalPart(address('-s', 'saddr'), 2),
      optionalPart(address('-d', 'daddr'), 3),
      optionalPart(transport, 2),
      optionalPart(extra(direction), 2),
      fc.constantFrom(...targets),
    ),
    { maxLength: direction === 'i' ? 4 : 2 },
  );

const JUMPS: readonly Part[] = [
  ['-j sub', 'jump sub'],
  ['-g sub', 'goto sub'],
];

const firewall = fc
  .record({
    isNft: fc.boolean(),
    policy: fc.constantFrom('accept', 'accept', 'accept', 'drop'),
    input: rules('i', [...FINAL, ...JUMPS]),
    sub: rules('i', FINAL),
    output: rules('o', FINAL),
  })
  .map(({ isNft, policy, input, sub, output }) => {
    const lines = (list, prefix = '') =>
      list.map((parts) => prefix + parts.map((part) => part[Number(isNft)]).join(' ')).join('\n');
    return isNft
      ? nftables(`table inet t {\nchain sub {\n${lines(sub)}\n}
chain input {\ntype filter hook input priority 0; policy ${policy};\n${lines(input)}\n}
chain output {\ntype filter hook output priority 0;\n${lines(output)}\n}\n}`)
      : iptables(
          [
            `*filter\n:INPUT ${policy.toUpperCase()}\n:sub -`,
            lines(input, '-A INPUT '),
            lines(sub, '-A sub '),
            lines(output, '-A OUTPUT '),
          ].join('\n'),
        );
  });

describeNamespaces('the verdict on random rule sets', () => {
  const hosts = withNamespaces(4);
  let stopOutsideClient: () => Promise<void>;
  beforeAll(() => {
    stopOutsideClient = startOutsideHost(hosts);
  });
  afterAll(() => stopOutsideClient());

  /**
   * Loads a host's firewall rules. nft rejects some combinations, such as two protocols in one rule. In that case, the
   * host's firewall stays empty.
   */
  function load(host: string, script: string) {
    try {
      hosts.run(host, script);
    } catch (error) {
      if (!script.startsWith('nft')) throw error;
    }
  }

  it('never contradicts what real packets do', async () => {
    const seen = { blamed: 0, cleared: 0, restored: 0 };
    const all = hosts.names.flatMap((from) => hosts.names.flatMap((to) => (to === from ? [] : [`${from}>${to}`])));
    const property = fc.asyncProperty(
      fc.array(firewall, { minLength: 3, maxLength: 3 }),
      fc.boolean(),
      async (scripts, isCut) => {
        hosts.reset();
        for (const [at, script] of scripts.entries()) load(hosts.names[at], script);
        const working = await hosts.listWorking();
        // Optionally disconnect kv-4 from the network, to cause failures that Medic must not blame on a firewall rule.
        if (isCut) hosts.run('bridge', 'ip link set kv-4 nomaster');
        const states = await observe(hosts).finally(() => hosts.run('bridge', 'ip link set kv-4 master br0'));
        hosts.run('kv-4', 'ip neigh flush all');
        const findings = hosts.names.flatMap((host) => {
          hosts.run(host, 'ip neigh flush nud failed nud incomplete');
          expect(states[host].value.traffic.rulesGap).toBeNull();
          return states[host].value.traffic.rules.map((rule) => ({ ...rule, host }));
        });
        const listConnections = (list) =>
          list.flatMap(({ connections }) => connections.map(({ from, to }) => `${from}>${to}`));
        const blocking = findings.filter(({ status }) => status === 'blocks');
        const blamed = listConnections(blocking);
        expect(blamed.filter((connection) => working.includes(connection))).toEqual([]);
        const cleared = all.filter((connection) => !listConnections(findings).includes(connection));
        // On a busy machine, a connection can time out once without being blocked. So if the test's measurement
        // disagrees with Medic's, measure again.
        if (cleared.some((connection) => !working.includes(connection))) working.push(...(await hosts.listWorking()));
        expect(cleared.filter((connection) => !working.includes(connection))).toEqual([]);
        seen.blamed += blamed.length;
        seen.cleared += cleared.length;

        const before = hosts.names.map((host) => listFirewall(hosts, host));
        const removable = blocking.filter(({ removal }) => removal).sort((a, b) => b.position - a.position);
        for (const { host, removal } of removable) hosts.run(host, removal.remove);
        for (const { host, removal } of removable.reverse()) hosts.run(host, removal.restore);
        expect(hosts.names.map((host) => listFirewall(hosts, host))).toEqual(before);
        seen.restored += removable.length;
      },
    );
    await fc.assert(property, { seed: SEED, numRuns: RUNS, endOnFailure: true });
    expect(Math.min(seen.blamed, seen.cleared, seen.restored)).toBeGreaterThan(5);
  }, 900_000);
});
