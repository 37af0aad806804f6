import { appendFileSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../../src/util/package-root.js';
import { until } from '../until.js';
import type { DockerEngine } from './engine.js';
import { IS_REAL_TIKV, PD_NAMES, STORE_CONFIG, STORE_NAMES } from './tikv.js';

interface PdStore {
  readonly store: { readonly id: number; readonly address: string; readonly state_name: string };
  readonly status: { readonly leader_count: number; readonly region_count: number };
}

const NETWORK_FAULTS = parse(readFileSync(join(packageRoot(), 'faults', 'tikv', 'network.yaml'), 'utf8')).faults;
/** The Perl program that the lab's `latency` fault writes to a host. */
const [, DELAY_PROGRAM] = NETWORK_FAULTS.find(({ name }) => name === 'latency').inject.split(/<<'END' &&\n|^END$/m);
const DELAY_MS = 100;
const LOSS_RATE = 0.3;
/** A memory limit that is too low for a store to start. */
const SMALL_MEMORY = IS_REAL_TIKV ? '48m' : '12m';

/**
 * Creates helpers that inject faults into the Compose project that `startTikvProject` starts, and read its state. They
 * use none of Medic's code.
 */
export function createTikvFaults({ docker, host }: DockerEngine, composeFile: string) {
  const getContainer = (node: string) => `shop-${node}-1`;
  const inspect = async (node: string, format: string) => docker('inspect', '--format', format, getContainer(node));
  const getIp = (node: string) => inspect(node, '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}');
  const signal = async (node: string, name: string) => host.run('kill', [`-${name}`, await getPid(node)]);
  const inNetwork = async (node: string, script: string) =>
    (await host.run('nsenter', ['--net', '--target', await getPid(node), 'sh', '-ec', script])).stdout;
  const addRules = (node: string, ...rules: string[]) =>
    inNetwork(node, rules.map((rule) => `iptables -w -A ${rule}`).join('\n'));

  async function getPid(node: string): Promise<string> {
    const pid = await inspect(node, '{{.State.Pid}}');
    if (pid === '0') throw new Error(`${node} is not running`);
    return pid;
  }

  async function callPd<T>(path: string, body?: object): Promise<T> {
    const request = ['-sf', '--max-time', '30', ...(body ? ['--json', JSON.stringify(body)] : [])];
    const tryEachMember = async () => {
      for (const member of PD_NAMES) {
        const url = `http://${await getIp(member)}:2379/pd/api/v1${path}`;
        const { exitCode, stdout } = await host.run('curl', [...request, url], { reject: false });
        if (exitCode === 0) return JSON.parse(stdout) as T;
      }
      return undefined;
    };
    return until(`PD to answer ${path}`, tryEachMember, { deadlineMs: 120_000, everyMs: 500 });
  }
  const listStores = async () => (await callPd<{ stores: readonly PdStore[] | null }>('/stores')).stores ?? [];

  const waitForStores = (what: string, matches: (store: PdStore) => boolean) =>
    until(what, async () => (await listStores()).filter(matches).length === STORE_NAMES.length || undefined, {
      deadlineMs: 300_000,
      everyMs: 1_000,
    });

  /**
   * Splits and scatters regions to match the simulator, which starts with 24 regions spread across the stores. A real
   * cluster starts with only a few, on its first stores.
   */
  async function spreadRegions(): Promise<void> {
    const keys = Array.from({ length: 24 }, (_, index) => `${(0x41 + index).toString(16)}00000000000000f8`);
    await callPd('/regions/split', { split_keys: keys });
    const isReplicated = async () => (await callPd<{ count: number }>('/regions/check/miss-peer')).count === 0;
    await until('all regions to have their replicas', async () => (await isReplicated()) || undefined, {
      deadlineMs: 300_000,
      everyMs: 1_000,
    });
    await callPd('/regions/scatter', { start_key: '', end_key: '' });
  }

  return {
    async waitUntilServing() {
      await waitForStores('all stores to be up', ({ store }) => store.state_name === 'Up');
      if (IS_REAL_TIKV) await spreadRegions();
      await waitForStores('all stores to lead regions', ({ status }) => status.leader_count > 0);
    },
    inspect,
    getIp,
    callPd,
    getPdLeader: async () => (await callPd<{ name: string }>('/leader')).name,
    listRules: async (node: string) => (await inNetwork(node, 'iptables -w -S')).match(/^-A .*/gm) ?? [],
    kill: (node: string) => signal(node, 'KILL'),
    freeze: (node: string) => signal(node, 'STOP'),
    /** Delays each outgoing packet with a user-space program, because not every kernel has `netem`. */
    async delay(node: string) {
      const command = ['--net', '--target', await getPid(node), 'perl', '-e', DELAY_PROGRAM, '7', String(DELAY_MS)];
      host.startDaemon(`delay-${node}`, 'nsenter', command);
      await addRules(node, 'OUTPUT -o eth0 -j NFQUEUE --queue-num 7 --queue-bypass');
    },
    losePackets: (node: string) =>
      addRules(
        node,
        `INPUT -p tcp -m multiport --ports 20160 -m statistic --mode random --probability ${LOSS_RATE} -j DROP`,
      ),
    async partition(node: string) {
      const ips = (await Promise.all([...PD_NAMES, ...STORE_NAMES].map(getIp))).sort();
      const range = `${ips[0]}-${ips.at(-1)}`;
      await addRules(
        node,
        `INPUT -m iprange --src-range ${range} -j DROP`,
        `OUTPUT -m iprange --dst-range ${range} -j DROP`,
      );
    },
    dropFrom: async (node: string, other: string) => addRules(node, `INPUT -s ${await getIp(other)} -j DROP`),
    async concentrateLeaders(node: string) {
      for (const { store } of await listStores())
        if (!store.address.startsWith(`${node}:`))
          await callPd('/schedulers', { name: 'evict-leader-scheduler', store_id: store.id });
    },
    /** Lowers the memory limit while the container is stopped, because a cgroup rejects a limit below current usage. */
    async starveOfMemory(node: string) {
      await signal(node, 'KILL');
      await docker('wait', getContainer(node));
      const limits = ['--memory', SMALL_MEMORY, '--memory-swap', `${2 * Number.parseInt(SMALL_MEMORY, 10)}m`];
      await docker('update', '--restart', 'always', ...limits, getContainer(node));
      await docker('start', getContainer(node));
    },
    async breakConfig(node: string) {
      appendFileSync(join(dirname(composeFile), `${node}.toml`), STORE_CONFIG.badLine);
      await docker('update', '--restart', 'always', getContainer(node));
      await docker('restart', '--time', '0', getContainer(node));
    },
  };
}

export type TikvFaults = ReturnType<typeof createTikvFaults>;
