import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveRedisProgram } from '../../../lab/redis/program.js';
import { instant } from '../../../src/domain/ids.js';
import { unavailableGap } from '../../../src/domain/monitor/reading.js';
import {
  type Connection,
  createRedisConnection,
  type RedisAccess,
} from '../../../subjects/redis/observe/connection.js';
import { createRedisObserver, type RedisObserverOptions } from '../../../subjects/redis/observe/observer.js';
import { findFreePort } from '../../support/free-port.js';
import { until } from '../../support/until.js';

/** A real Redis server or Sentinel with its own directory. */
export interface TestServer {
  readonly address: string;
  readonly process: ChildProcess;
  /** Sends a command. Throws if the server returns an error. */
  send(...words: readonly string[]): Promise<unknown>;
}

/** Offset from a server's client port to its cluster bus port. */
const CLUSTER_BUS_PORT_OFFSET = 10_000;

type Settings = Readonly<Record<string, string>>;

export interface Servers {
  /**
   * Starts a server.
   *
   * @param settings - `redis-server` command-line options, without the dashes.
   * @param access - Connection options for the test itself. With `tls`, the server accepts only TLS.
   */
  start(settings?: Settings, access?: RedisAccess): Promise<TestServer>;
  startSentinel(primary: TestServer): Promise<TestServer>;
  createObserver(
    addresses: readonly string[],
    options?: Partial<RedisObserverOptions>,
  ): ReturnType<typeof createRedisObserver>;
}

/** Runs a test with servers that are stopped when it ends, whether it passes or fails. */
export async function withServers(run: (servers: Servers) => Promise<void>): Promise<void> {
  const { server } = await resolveRedisProgram();
  const folder = await mkdtemp(join(tmpdir(), 'medic-redis-'));
  const ends: (() => unknown)[] = [];

  async function launch(program: readonly string[], address: string, access: RedisAccess = {}): Promise<TestServer> {
    const [file = '', ...args] = program;
    const process = spawn(file, args, { stdio: 'ignore', cwd: folder });
    const connection = createRedisConnection({ address, getCredentials: () => [access], timeoutMs: 5_000 });
    ends.push(() => process.kill('SIGKILL'));
    ends.push(() => connection.close());
    const send = (...commandArgs: readonly string[]) => sendCommand(connection, commandArgs);
    const answers = () =>
      send('PING').then(
        () => true,
        () => undefined,
      );
    await until(`${address} answers`, answers, { deadlineMs: 20_000 });
    return { address, process, send };
  }

  try {
    await run({
      async start(settings = {}, access) {
        const port = await findFreePort(settings['cluster-enabled'] ? CLUSTER_BUS_PORT_OFFSET : 0);
        const dir = await mkdtemp(join(folder, 'server-'));
        const ports = access?.tls ? { port: '0', 'tls-port': `${port}` } : { port: `${port}` };
        const all = Object.entries({ ...ports, bind: '127.0.0.1', dir, save: '', ...settings });
        const options = all.flatMap(([name, value]) => [`--${name}`, ...value.split(' ')]);
        return launch([server, ...options], `127.0.0.1:${port}`, access);
      },
      async startSentinel({ address }) {
        const port = await findFreePort();
        const file = join(await mkdtemp(join(folder, 'sentinel-')), 'sentinel.conf');
        await writeFile(
          file,
          [
            `port ${port}`,
            'bind 127.0.0.1',
            `sentinel monitor cache ${address.replace(':', ' ')} 1`,
            'sentinel down-after-milliseconds cache 1500',
            'sentinel failover-timeout cache 6000',
            '',
          ].join('\n'),
        );
        return launch([server, file, '--sentinel'], `127.0.0.1:${port}`);
      },
      createObserver(addresses, options = {}) {
        const observer = createRedisObserver({
          addresses,
          profile: 'real',
          clock: Date.now,
          queryHosts: async () => () =>
            unavailableGap('no host is asked', { at: instant(Date.now()), source: 'hosts' }),
          slowdown: { worst: () => 1, close() {} },
          ...options,
        });
        ends.push(() => observer.close());
        return observer;
      },
    });
  } finally {
    for (const end of ends.reverse()) await end();
    await rm(folder, { recursive: true, force: true });
  }
}

async function sendCommand(connection: Connection, commandArgs: readonly string[]): Promise<unknown> {
  const reply = await connection.send(commandArgs);
  if (reply.kind === 'value') return reply.value;
  throw new Error(reply.kind === 'error' ? reply.text : reply.why);
}
