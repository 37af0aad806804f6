import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pollUntil } from '../../chaos/poll-until.js';
import { startLoad } from '../../lab/clients/load.js';
import { createRawClient } from '../../lab/clients/raw-client.js';
import { createRouteReader } from '../../lab/clients/routes.js';
import type { RequestResult } from '../../lab/clients/tally.js';
import { assertPortIsFree, type SoakTarget } from './run.js';

export interface RealClusterOptions {
  readonly pdServer: string;
  readonly tikvServer: string;
  readonly folder: string;
  readonly firstPort: number;
}

interface ListedStore {
  readonly store: { readonly id: number; readonly address: string; readonly state_name: string };
  readonly status: { readonly leader_count?: number; readonly region_count?: number };
}

const MEMBERS = [1, 2, 3];
const STORES = [1, 2, 3];
const ADDED_STORE = 4;
/** Splitting at these keys gives 12 regions. */
const SPLIT_KEYS = [...'bcdefghijkl'];
const REQUESTS_PER_SECOND = 20;
const PD_TIMEOUT_MS = 1_000;
const WAIT = { withinMs: 300_000, everyMs: 1_000 };

/** Keeps four stores within the memory, disk and open-file limits of a small machine. */
const STORE_CONFIG = `[rocksdb]
max-open-files = 4096
[raftdb]
max-open-files = 4096
[raftstore]
capacity = "10GiB"
[storage]
reserve-space = "0"
[storage.block-cache]
capacity = "256MiB"
`;

/** Real PD members and stores as processes on loopback addresses. Node N has the address 127.0.200.N. */
export class RealCluster implements SoakTarget {
  readonly subjects: SoakTarget['subjects'];
  readonly steps = [
    { name: 'scale-out', run: () => this.startStore(ADDED_STORE) },
    { name: 'rolling restart', run: () => this.restartAll() },
  ];
  private readonly processes = new Map<string, ChildProcess>();
  private readonly endpoints: readonly string[];

  constructor(private readonly options: RealClusterOptions) {
    this.endpoints = MEMBERS.map((node) => `http://${this.getAddress(node, 0)}`);
    this.subjects = [{ name: 'tikv', type: 'tikv', pd: { endpoints: this.endpoints } }];
  }

  async start(): Promise<void> {
    const { folder, firstPort } = this.options;
    for (const node of [...STORES, ADDED_STORE])
      for (const offset of [0, 1, 2, 3]) await assertPortIsFree(firstPort + offset, `127.0.200.${node}`);
    writeFileSync(join(folder, 'tikv.toml'), STORE_CONFIG);
    await Promise.all(MEMBERS.map((node) => this.startMember(node)));
    for (const node of STORES) await this.startStore(node);
    await this.waitForStore(3, ({ status }) => (status.region_count ?? 0) > 0);
    // PD takes keys in TiKV's encoding: eight bytes, padded with zeros, and a marker for the amount of padding.
    const keys = SPLIT_KEYS.map((key) => `${Buffer.from(key).toString('hex').padEnd(16, '0')}f8`);
    await this.askPd('/regions/split', { method: 'POST', body: JSON.stringify({ split_keys: keys }) });
  }

  async load(signal: AbortSignal) {
    const counts = { sent: 0, succeeded: 0 };
    const add = ({ failure }: RequestResult) => {
      counts.sent += 1;
      if (failure === null) counts.succeeded += 1;
    };
    const client = createRawClient();
    const readRoutes = createRouteReader([...this.endpoints], PD_TIMEOUT_MS);
    const stopLoad = startLoad({ client, readRoutes, tally: { add }, perSecond: REQUESTS_PER_SECOND });
    await once(signal, 'abort');
    stopLoad();
    client.close();
    return counts;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.processes.keys()].map((name) => this.terminate(name, 'SIGKILL')));
  }

  /**
   * Restarts every node as TiUP does. The PD leader restarts after the other PD members, and each store restarts after
   * its region leaders have been evicted.
   */
  private async restartAll(): Promise<void> {
    const leader = (await this.askPd<{ name: string }>('/leader'))?.name;
    const isLeader = (node: number) => Number(`pd-${node}` === leader);
    for (const node of [...MEMBERS].sort((a, b) => isLeader(a) - isLeader(b))) {
      if (isLeader(node)) await this.askPd('/leader/resign', { method: 'POST' });
      await this.terminate(`pd-${node}`, 'SIGTERM');
      await this.startMember(node);
    }
    for (const node of [...STORES, ADDED_STORE]) {
      const { id } = (await this.waitForStore(node, () => true)).store;
      const body = JSON.stringify({ name: 'evict-leader-scheduler', store_id: id });
      await this.askPd('/schedulers', { method: 'POST', body });
      await this.waitForStore(node, ({ status }) => !status.leader_count);
      await this.terminate(`tikv-${node}`, 'SIGTERM');
      await this.startStore(node);
      await this.askPd(`/schedulers/evict-leader-scheduler-${id}`, { method: 'DELETE' });
    }
  }

  private async startMember(node: number): Promise<void> {
    const peers = MEMBERS.map((one) => `pd-${one}=http://${this.getAddress(one, 1)}`);
    this.launch(`pd-${node}`, this.options.pdServer, [
      `--name=pd-${node}`,
      `--client-urls=http://${this.getAddress(node, 0)}`,
      `--peer-urls=http://${this.getAddress(node, 1)}`,
      `--initial-cluster=${peers.join()}`,
    ]);
    await waitForUrl(`http://${this.getAddress(node, 0)}/pd/api/v1/leader`);
  }

  private async startStore(node: number): Promise<void> {
    this.launch(`tikv-${node}`, this.options.tikvServer, [
      `--addr=${this.getAddress(node, 2)}`,
      `--status-addr=${this.getAddress(node, 3)}`,
      `--pd=${MEMBERS.map((one) => this.getAddress(one, 0)).join()}`,
      `--config=${join(this.options.folder, 'tikv.toml')}`,
    ]);
    await waitForUrl(`http://${this.getAddress(node, 3)}/status`);
    await this.waitForStore(node, ({ store }) => store.state_name === 'Up');
  }

  private launch(name: string, program: string, args: readonly string[]): void {
    const { folder } = this.options;
    const paths = [`--data-dir=${join(folder, name)}`, `--log-file=${join(folder, `${name}.log`)}`];
    this.processes.set(name, spawn(program, [...args, ...paths], { cwd: folder, stdio: 'ignore' }));
  }

  private async terminate(name: string, signal: NodeJS.Signals): Promise<void> {
    const child = this.processes.get(name);
    if (child?.kill(signal)) await once(child, 'exit');
  }

  private async waitForStore(node: number, isReady: (store: ListedStore) => boolean): Promise<ListedStore> {
    const findReady = async () =>
      (await this.askPd<{ stores: ListedStore[] }>('/stores').catch(() => null))?.stores.find(
        (one) => one.store.address === this.getAddress(node, 2) && isReady(one),
      );
    const found = await pollUntil(findReady, (one) => one !== undefined, WAIT);
    if (!found) throw new Error(`tikv-${node} did not reach the expected state within ${WAIT.withinMs} ms`);
    return found;
  }

  /** Sends a request to PD, and repeats it while PD has no leader. */
  private async askPd<T>(path: string, init?: RequestInit): Promise<T> {
    return (await waitForUrl(`${this.endpoints[0]}/pd/api/v1${path}`, init)).json() as Promise<T>;
  }

  private getAddress(node: number, offset: number): string {
    return `127.0.200.${node}:${this.options.firstPort + offset}`;
  }
}

async function waitForUrl(url: string, init?: RequestInit): Promise<Response> {
  const send = () => fetch(url, { ...init, signal: AbortSignal.timeout(60_000) }).catch(() => null);
  const response = await pollUntil(send, (one) => one?.ok === true, WAIT);
  if (!response?.ok) throw new Error(`${url} did not succeed within ${WAIT.withinMs} ms`);
  return response;
}
