import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { openChaosJournal } from '../../../chaos/journal.js';
import { takeBaseline } from '../../../chaos/matrix.js';
import { pollUntil } from '../../../chaos/poll-until.js';
import { checkPresence, healInjection, injectFault } from '../../../chaos/run.js';
import { getNodeHost } from '../../../chaos/tikv/adapter.js';
import { TIKV_LAB } from '../../../chaos/tikv/lab/type.js';
import { takeTikvSnapshot } from '../../../chaos/tikv/snapshot.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createSshHost } from '../../../src/host/ssh.js';
import { observeHostStates } from '../../../subjects/shared/host-diagnostics/observe.js';
import { listMembers } from '../../../subjects/tikv/open/cluster.js';
import { buildCommonFirewalls } from '../../../tests/support/firewalls.js';
import { until } from '../../../tests/support/until.js';
import type { ClientsReport } from '../../clients/tally.js';
import type { Lab } from '../../labd/client.js';
import { DEFAULT_SHAPE } from '../../labd/topology.js';
import { getSshConfigPath } from '../../machines/access.js';
import { getClientsUrl } from '../../machines/cluster.js';
import { areMachinesRunning, launchMachines, stopMachines } from '../../machines/launch.js';
import { listMountsBelow } from '../../machines/mounts.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';

/** Faults that kill a store turn off its automatic restarts, and healing does not turn them back on. */
const ENABLE_RESTARTS = `file=/run/systemd/system/tikv-20160.service.d/lab.conf
if [ -e $file ]; then rm $file && systemctl daemon-reload; fi`;
const SAVE_FIREWALL = 'iptables-save > /run/saved-firewall';
/** Removes the rules of `buildCommonFirewalls`, and loads the saved rules. */
const RESTORE_FIREWALL = `set -e
for chain in INPUT FORWARD OUTPUT; do iptables -P $chain ACCEPT; done
for table in raw nat filter; do iptables -t $table -F; iptables -t $table -X; done
if nft list tables | grep -q firewalld; then nft delete table inet firewalld; fi
iptables-restore < /run/saved-firewall`;

/** The tests share one PD and three stores, which are started again only if a test has shut them down. */
describeMachines('a cluster on machines', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-machines-'));
  const dir = join(folder, 'machines');
  const journal = openChaosJournal(join(folder, 'chaos'));
  const shape = { ...DEFAULT_SHAPE, pds: 1, stores: 3 };
  let lab: Lab;
  beforeEach(async () => {
    const onProgress = (what: string) => void process.stderr.write(`${what}\n`);
    if (!areMachinesRunning(dir))
      lab = await launchMachines({ dir, spec: { profile: 'fast', shape }, parentLink: 'pipe', onProgress });
    expect(await lab.waitHealthy({ deadlineMs: 90_000, leaders: 'anywhere' })).toMatchObject({ healthy: true });
  }, START_TIMEOUT_MS);
  afterEach(async () => {
    if (!areMachinesRunning(dir)) return;
    for (const { name } of lab.topology().stores) await lab.hosts.run(name, ENABLE_RESTARTS);
  });
  afterAll(async () => {
    await stopMachines(dir);
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);

  const getNodeState = async (name: string) => (await lab.inspect(name)).state;

  it("runs each node as a systemd unit on its host, with TiUP's names and directories", () => {
    const command = 'systemctl is-active tikv-20160; ps -o user=,comm= -C tikv-server; ls /tidb-deploy/tikv-20160';
    const seen = execFileSync('ssh', ['-F', getSshConfigPath(dir), 'tikv-1', command], { encoding: 'utf8' });
    expect(seen.split(/\s+/)).toEqual(
      expect.arrayContaining(['active', 'tidb', 'tikv-server', 'bin', 'conf', 'log', 'scripts']),
    );
  });

  it('has systemd restart a crashed process', async () => {
    const target = { pick: 'named', name: 'tikv-0' } as const;
    const { starts } = await lab.inspect('tikv-0');
    const { injection } = await injectFault({ fault: 'node_restart', labDir: dir, target, journal });
    await until('systemd to start it', async () => (await getNodeState('tikv-0')) === 'running' || undefined, {
      deadlineMs: 30_000,
    });
    expect(injection.target).toBe('tikv-0');
    expect((await lab.inspect('tikv-0')).starts).toBe(starts + 1);
  }, 60_000);

  it('leaves a permanently killed process down until it is started explicitly', async () => {
    const target = { pick: 'named', name: 'tikv-1' } as const;
    const { injection } = await injectFault({ fault: 'node_kill', labDir: dir, target, journal });
    // Wait longer than systemd's restart delay.
    await sleep(5_000);
    expect(await lab.inspect('tikv-1')).toMatchObject({ state: 'exited', signal: 'SIGKILL', stoppedByRequest: false });
    expect(await healInjection({ injection, journal })).toMatchObject({ outcome: 'healed' });
    expect(await getNodeState('tikv-1')).toBe('running');
  }, 60_000);

  it('serves its clients, which report their latency', async () => {
    const url = getClientsUrl(lab.topology().stores[0]?.address.replace(/\.\d+:\d+$/, '') ?? '');
    const served = await until(
      'every store to serve',
      async () => {
        const { stores } = (await (await fetch(url)).json()) as ClientsReport;
        const all = Object.values(stores).filter(({ now }) => now.served > 0);
        return all.length === 3 ? all : undefined;
      },
      { deadlineMs: 60_000 },
    );
    expect(served.every(({ now }) => now.p99Ms !== null)).toBe(true);
  }, 90_000);

  it.each([
    'asymmetric_partition',
    'network_partition',
    'packet_loss',
    'disk_pressure',
    'bandwidth_cap',
    'rule_put_back',
    'setting_changed',
    'latency',
    'cpu_throttle',
    'two_at_once',
    'link_flap',
    'scheduling_halted',
  ])(
    'injects %s on the right hosts, and leaves no trace after healing',
    async (fault) => {
      const before = await takeBaseline(TIKV_LAB, lab);
      const target = { pick: 'seeded', seed: 7 } as const;
      const { injection } = await injectFault({ fault, labDir: dir, target, journal });
      expect(await checkPresence(injection)).toBe('present');
      expect(await healInjection({ injection, journal })).toMatchObject({ outcome: 'healed' });
      // Poll until the fault is gone, because a newly started process takes a moment to respond.
      await until('its end', async () => (await checkPresence(injection)) === 'gone' || undefined, {
        deadlineMs: 30_000,
      });
      const now = () => takeTikvSnapshot(lab).catch((error: Error) => error.message);
      expect(await pollUntil(now, (after) => after === before, { withinMs: 60_000, everyMs: 250 })).toBe(before);
    },
    120_000,
  );

  it('lets Medic detect an added blocking rule without flagging ordinary firewall rules', async () => {
    const { pd, stores } = lab.topology();
    const names = [...pd, ...stores].map(({ name }) => name);
    const address = (name: string) => getNodeHost(lab, name);
    const firewalls = Object.values(buildCommonFirewalls(address('tikv-0').replace(/\d+$/, '0/24')));
    const services = names.map((name) => ({ node: name, host: name, name, sudo: true }));
    const from = createLocalHost({ name: 'local', path: '/usr/bin:/bin' });
    const hosts = new Map(
      names.map((name) => [name, createSshHost({ name, address: name, config: getSshConfigPath(dir), from })]),
    );
    const options = {
      minFreeRatio: 0.2,
      members: listMembers({ subject: 'tikv', pd, stores }, services),
      services,
      hosts,
      programs: ['tikv-server'],
    };
    const findings = async () => {
      const states = await observeHostStates({ ...options, refused: new Set(), clock: Date.now, timeoutMs: 30_000 });
      expect(names.map((name) => states[name].value.traffic.rulesGap)).toEqual([null, null, null, null]);
      return names.flatMap((name) => states[name].value.traffic.rules.map((rule) => [name, rule.status, rule.name]));
    };
    for (const name of names) await lab.hosts.run(name, SAVE_FIREWALL);
    try {
      for (const [at, name] of names.entries()) await lab.hosts.run(name, firewalls[at]);
      expect(await findings()).toEqual([]);
      for (const name of ['tikv-0', 'tikv-1', 'tikv-2']) {
        const rule = `OUTPUT -d ${address('pd-0')}/32 -j DROP`;
        await lab.hosts.run(name, `iptables -A ${rule}`);
        expect(await findings()).toEqual([[name, 'blocks', rule]]);
        await lab.hosts.run(name, `iptables -D ${rule}`);
      }
    } finally {
      for (const name of names) await lab.hosts.run(name, RESTORE_FIREWALL);
    }
  }, 120_000);

  it('shuts down with all its machines', async () => {
    expect(await stopMachines(dir)).toBe('ended');
    expect(listMountsBelow(dir)).toEqual([]);
    await expect(lab.ps()).rejects.toMatchObject({ code: 'MEDIC_LAB_NOT_RUNNING' });
  }, 60_000);
});
