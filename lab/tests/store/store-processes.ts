import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProfileName } from '../../../src/domain/profile.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { findFreePorts } from '../../../tests/support/free-port.js';

/** A store in a test cluster. It keeps its addresses and data across restarts. */
export interface StoreNode {
  readonly name: string;
  readonly address: string;
  readonly statusAddress: string;
  readonly dataDir: string;
  readonly output: string[];
  child: ChildProcess | null;
}

export interface Stores {
  readonly nodes: readonly StoreNode[];
  start(node: StoreNode): void;
  /**
   * Sends the signal and waits for the process to exit. Resolves with the exit code, or `null` if a signal killed it.
   */
  kill(node: StoreNode, signal: 'SIGKILL' | 'SIGTERM'): Promise<number | null>;
  /** Closes the store's stdin, as happens when its parent dies. */
  closeStdin(node: StoreNode): Promise<number | null>;
  /** Kills any running stores and removes the data. */
  stop(): Promise<void>;
}

const MAIN = compiledFile('lab/store/main.ts');

export interface StoreProcessesOptions {
  readonly pd: readonly string[];
  readonly count: number;
  readonly regions?: number;
  readonly profile?: ProfileName;
  /** Time after which a region leader reports an unresponsive peer as down. Defaults to the timing profile's value. */
  readonly maxPeerDownMs?: number;
}

/** Prepares stores that run as real processes of the compiled code. Does not start them. */
export async function createStoreProcesses({
  pd,
  count,
  regions = 24,
  profile = 'fast',
  maxPeerDownMs,
}: StoreProcessesOptions): Promise<Stores> {
  if (!existsSync(MAIN)) throw new Error(`${MAIN} is missing: run \`npm run build\` first`);
  const dir = mkdtempSync(join(tmpdir(), 'medic-stores-'));
  const ports = await findFreePorts(2 * count);
  const nodes = Array.from(
    { length: count },
    (_, index): StoreNode => ({
      name: `tikv-${index}`,
      address: `127.0.0.1:${ports[2 * index]}`,
      statusAddress: `127.0.0.1:${ports[2 * index + 1]}`,
      dataDir: join(dir, `tikv-${index}`),
      output: [],
      child: null,
    }),
  );
  const buildArgs = (node: StoreNode) => [
    ...['--name', node.name, '--data-dir', node.dataDir, '--addr', node.address],
    ...['--status-addr', node.statusAddress, '--pd', pd.join(','), '--profile', profile],
    ...[
      '--seed-stores',
      nodes.map(({ name }) => name).join(','),
      '--seed-addrs',
      nodes.map(({ address }) => address).join(','),
    ],
    ...['--regions', String(regions)],
    ...(maxPeerDownMs === undefined ? [] : ['--max-peer-down-ms', String(maxPeerDownMs)]),
  ];
  const ended = (node: StoreNode) =>
    new Promise<number | null>((resolve) => {
      if (node.child === null || node.child.exitCode !== null || node.child.signalCode !== null)
        resolve(node.child?.exitCode ?? null);
      // Wait for `close`, because `exit` can fire before the last output has been read.
      else node.child.once('close', (code) => resolve(code));
    });
  return {
    nodes,
    start(node) {
      const child = spawn(process.execPath, [MAIN, ...buildArgs(node)], { stdio: ['pipe', 'pipe', 'pipe'] });
      child.stdout.on('data', (chunk: Buffer) => node.output.push(...chunk.toString().split('\n').filter(Boolean)));
      child.stderr.on('data', (chunk: Buffer) => node.output.push(...chunk.toString().split('\n').filter(Boolean)));
      node.child = child;
    },
    async kill(node, signal) {
      node.child?.kill(signal);
      return ended(node);
    },
    async closeStdin(node) {
      node.child?.stdin?.end();
      return ended(node);
    },
    async stop() {
      for (const { child } of nodes) child?.kill('SIGKILL');
      await Promise.all(nodes.map(ended));
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
