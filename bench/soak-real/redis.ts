import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { RedisProgram } from '../../lab/redis/program.js';
import { type Connection, createRedisConnection, type Reply } from '../../subjects/redis/observe/connection.js';
import { assertPortIsFree } from './run.js';

const PRIMARY_NAME = 'main';
const KEY_COUNT = 5_000;
const RESHARDED_SLOTS = 2_000;
const WAIT_SECONDS = 90;

const toAddress = (port: number): string => `127.0.0.1:${port}`;

/** A primary with two replicas and three Sentinels, and a Redis Cluster of three shards with one replica each. */
export class Deployments {
  readonly sentinel: string;
  readonly clusterNode: string;
  private readonly processes: ChildProcess[] = [];
  private readonly connections = new Map<string, Connection>();

  /**
   * Uses 12 consecutive ports starting at `firstPort`. Each Redis Cluster node also uses a bus port, which is its own
   * port plus 10,000.
   */
  constructor(
    private readonly program: RedisProgram,
    private readonly folder: string,
    private readonly firstPort: number,
  ) {
    this.sentinel = toAddress(firstPort + 3);
    this.clusterNode = toAddress(firstPort + 6);
  }

  async start(): Promise<void> {
    const first = this.firstPort;
    await this.launch(first, ['appendonly yes']);
    for (const port of [first + 1, first + 2])
      await this.launch(port, ['appendonly yes', `replicaof 127.0.0.1 ${first}`]);
    const monitor = [
      `sentinel monitor ${PRIMARY_NAME} 127.0.0.1 ${first} 2`,
      `sentinel down-after-milliseconds ${PRIMARY_NAME} 10000`,
    ];
    for (const port of [first + 3, first + 4, first + 5]) await this.launch(port, monitor, ['--sentinel']);
    const members = [6, 7, 8, 9, 10, 11].map((offset) => first + offset);
    for (const port of members) await this.launch(port, ['cluster-enabled yes']);
    await this.runCli(['create', ...members.map(toAddress), '--cluster-replicas', '1']);
    await this.waitForInfo(this.sentinel, /=2,sentinels=3/);
    for (const port of [first + 1, first + 2, ...members])
      await this.waitForInfo(toAddress(port), /role:master|master_link_status:up/);
  }

  /** Writes one key to each deployment, following Sentinel and cluster redirects. Returns how many writes succeeded. */
  async write(): Promise<number> {
    const command = ['SET', `item:${Math.floor(Math.random() * KEY_COUNT)}`, 'x'.repeat(200)];
    const primary = await this.send(this.sentinel, ['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', PRIMARY_NAME]);
    const replies = [
      primary.kind === 'value' ? await this.send((primary.value as string[]).join(':'), command) : primary,
      await this.sendToCluster(command),
    ];
    return replies.filter(({ kind }) => kind === 'value').length;
  }

  async failOver(): Promise<void> {
    await this.query(this.sentinel, ['SENTINEL', 'FAILOVER', PRIMARY_NAME]);
  }

  /** Moves slots from one shard to another, identified by their positions in `CLUSTER NODES` sorted by ID. */
  async reshard(from: number, to: number): Promise<void> {
    const lines = (await this.query(this.clusterNode, ['CLUSTER', 'NODES'])).split('\n');
    const ids = lines
      .filter((line) => line.includes('master'))
      .map((line) => line.split(' ')[0] ?? '')
      .sort();
    const route = ['--cluster-from', ids[from] ?? '', '--cluster-to', ids[to] ?? ''];
    await this.runCli(['reshard', this.clusterNode, ...route, '--cluster-slots', `${RESHARDED_SLOTS}`]);
  }

  async stop(): Promise<void> {
    for (const connection of this.connections.values()) connection.close();
    const running = this.processes.filter((child) => child.exitCode === null && child.signalCode === null);
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  private async launch(port: number, lines: readonly string[], flags: readonly string[] = []): Promise<void> {
    await assertPortIsFree(port);
    const dir = join(this.folder, `${port}`);
    mkdirSync(dir);
    writeFileSync(join(dir, 'conf'), [`port ${port}`, 'bind 127.0.0.1', ...lines, ''].join('\n'));
    const child = spawn(this.program.server, [join(dir, 'conf'), ...flags], { cwd: dir, stdio: 'ignore' });
    this.processes.push(child);
    await this.waitForInfo(toAddress(port), new RegExp(`process_id:${child.pid}\\b`));
  }

  private async waitForInfo(address: string, pattern: RegExp): Promise<void> {
    for (let attempt = 0; attempt < WAIT_SECONDS * 4; attempt += 1) {
      const reply = await this.send(address, ['INFO']);
      if (reply.kind === 'value' && pattern.test(String(reply.value))) return;
      await pause(250);
    }
    throw new Error(`The INFO of ${address} did not match ${pattern} within ${WAIT_SECONDS} s.`);
  }

  private async sendToCluster(command: readonly string[]): Promise<Reply> {
    let reply = await this.send(this.clusterNode, command);
    for (let hop = 0; hop < 2 && reply.kind === 'error'; hop += 1) {
      const [kind, , address = ''] = reply.text.split(' ');
      if (kind !== 'MOVED' && kind !== 'ASK') break;
      if (kind === 'ASK') await this.send(address, ['ASKING']);
      reply = await this.send(address, command);
    }
    return reply;
  }

  private async query(address: string, command: readonly string[]): Promise<string> {
    const reply = await this.send(address, command);
    if (reply.kind === 'value') return String(reply.value);
    throw new Error(`${command.join(' ')} failed on ${address}: ${reply.kind === 'error' ? reply.text : reply.why}`);
  }

  private send(address: string, command: readonly string[]): Promise<Reply> {
    const connection =
      this.connections.get(address) ?? createRedisConnection({ address, getCredentials: () => [{}], timeoutMs: 5_000 });
    this.connections.set(address, connection);
    return connection.send(command);
  }

  private async runCli(words: readonly string[]): Promise<void> {
    await promisify(execFile)(this.program.cli, ['--cluster', ...words, '--cluster-yes'], { maxBuffer: 2 ** 26 });
  }
}
