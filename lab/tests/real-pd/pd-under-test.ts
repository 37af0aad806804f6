import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledFile } from '../../../src/util/package-root.js';
import { findFreePorts } from '../../../tests/support/free-port.js';

/** One PD process: the simulator, or the binary named by `PD_SERVER`. */
export interface PdUnderTest {
  readonly kind: 'simulated' | 'real';
  /** Client URL of this PD. */
  readonly url: string;
  /** Returns the end of the process output, for error messages. */
  tail(): string;
  stop(): Promise<void>;
}

/** Kind of PD that these tests use, selected by `PD_SERVER`. */
export const PD_KIND: PdUnderTest['kind'] = (process.env.PD_SERVER ?? '') === '' ? 'simulated' : 'real';

const SIMULATOR_MAIN = compiledFile('lab/pd/main.ts');
const LOG_TAIL_CHARS = 2_000;

/**
 * Starts PD on loopback with an empty directory, without waiting for it to respond. Throws if its binary is missing.
 */
export async function startPdUnderTest(): Promise<PdUnderTest> {
  const program = process.env.PD_SERVER ?? '';
  const needed = PD_KIND === 'real' ? program : SIMULATOR_MAIN;
  if (!existsSync(needed)) throw new Error(`${needed} is not there`);
  const dir = mkdtempSync(join(tmpdir(), 'medic-real-pd-'));
  const [client, peer] = (await findFreePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
  const pdLocation = { dataDir: join(dir, 'pd-0'), client, peer };
  const child =
    PD_KIND === 'real'
      ? spawnProcess(program, buildRealPdArgs(pdLocation))
      : spawnProcess(process.execPath, [SIMULATOR_MAIN, ...buildSimulatorArgs(pdLocation)]);
  let output = '';
  const note = (chunk: Buffer) => {
    output = `${output}${chunk}`.slice(-LOG_TAIL_CHARS);
  };
  child.stdout?.on('data', note);
  child.stderr?.on('data', note);
  return {
    kind: PD_KIND,
    url: client,
    tail: () => output,
    async stop() {
      if (child.exitCode === null && child.signalCode === null) {
        const gone = once(child, 'exit');
        child.kill('SIGKILL');
        await gone;
      }
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

interface PdLocation {
  readonly dataDir: string;
  readonly client: string;
  readonly peer: string;
}

const spawnProcess = (program: string, args: readonly string[]): ChildProcess =>
  spawn(program, args, { stdio: ['pipe', 'pipe', 'pipe'] });

/** The arguments that an operator would use to start PD v8.5. */
const buildRealPdArgs = ({ dataDir, client, peer }: PdLocation): string[] => [
  '--name=pd-0',
  `--data-dir=${dataDir}`,
  `--client-urls=${client}`,
  `--peer-urls=${peer}`,
  `--initial-cluster=pd-0=${peer}`,
];

const buildSimulatorArgs = ({ dataDir, client, peer }: PdLocation): string[] => [
  ...['--name', 'pd-0', '--data-dir', dataDir, '--client-url', client, '--peer-url', peer],
  ...['--initial-cluster', `pd-0=${peer}`, '--initial-clients', `pd-0=${client}`, '--profile', 'fast'],
];
