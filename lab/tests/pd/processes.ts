import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledFile } from '../../../src/util/package-root.js';
import { findFreePorts } from '../../../tests/support/free-port.js';
import { parseExact } from './recordings.js';

const MAIN = compiledFile('lab/pd/main.ts');
export const PD_NAMES = ['pd-0', 'pd-1', 'pd-2'] as const;

export type PdName = (typeof PD_NAMES)[number];

/** An HTTP response. `status` is `null` if none arrived. */
export interface HttpResult {
  readonly status: number | null;
  readonly body: string;
}

/** Three compiled PD processes on loopback. `dist/` must be built. */
export class PdProcesses {
  readonly names: readonly PdName[] = PD_NAMES;
  readonly #processes = new Map<PdName, ChildProcess>();
  readonly #logs = new Map<PdName, string>();

  private constructor(
    readonly dir: string,
    readonly ports: readonly number[],
  ) {}

  static async create(): Promise<PdProcesses> {
    return new PdProcesses(await mkdtemp(join(tmpdir(), 'medic-pd-')), await findFreePorts(2 * PD_NAMES.length));
  }

  clientUrl(name: PdName): string {
    return `http://127.0.0.1:${this.ports[PD_NAMES.indexOf(name)]}`;
  }

  start(name: PdName): void {
    const list = (url: (each: PdName) => string) => PD_NAMES.map((each) => `${each}=${url(each)}`).join(',');
    const peerUrl = (each: PdName) => `http://127.0.0.1:${this.ports[PD_NAMES.length + PD_NAMES.indexOf(each)]}`;
    const options = {
      name,
      'data-dir': join(this.dir, name),
      'client-url': this.clientUrl(name),
      'peer-url': peerUrl(name),
      'initial-cluster': list(peerUrl),
      'initial-clients': list((each) => this.clientUrl(each)),
      profile: 'fast',
    };
    const args = Object.entries(options).flatMap(([key, value]) => [`--${key}`, value]);
    const child = spawn(process.execPath, [MAIN, ...args], { stdio: ['pipe', 'pipe', 'pipe'] });
    const note = (chunk: Buffer) => void this.#logs.set(name, `${this.#logs.get(name) ?? ''}${chunk}`);
    child.stdout.on('data', note);
    child.stderr.on('data', note);
    this.#processes.set(name, child);
  }

  startAll(): void {
    for (const name of PD_NAMES) this.start(name);
  }

  /** Sends SIGKILL and waits for the process to exit. */
  async kill(name: PdName): Promise<void> {
    await this.#end(name, (child) => child.kill('SIGKILL'));
  }

  /** Sends SIGTERM and returns the exit code. */
  async stop(name: PdName): Promise<number | null> {
    return this.#end(name, (child) => child.kill('SIGTERM'));
  }

  /** Closes the process's standard input, as happens when the lab daemon dies, and returns the exit code. */
  async orphan(name: PdName): Promise<number | null> {
    return this.#end(name, (child) => child.stdin?.end());
  }

  log(name: PdName): string {
    return this.#logs.get(name) ?? '';
  }

  async get(
    name: PdName,
    path: string,
    { method = 'GET', withinMs = 8_000, body = null as string | null } = {},
  ): Promise<HttpResult> {
    try {
      const signal = AbortSignal.timeout(withinMs);
      const answer = await fetch(`${this.clientUrl(name)}${path}`, { method, body, signal });
      return { status: answer.status, body: await answer.text() };
    } catch (error) {
      return { status: null, body: String(error) };
    }
  }

  /** Returns the PD leader according to this member, or the member's error response. */
  async getReportedLeader(name: PdName): Promise<string> {
    const { status, body } = await this.get(name, '/pd/api/v1/leader');
    return status === 200 ? (parseExact(body) as { name: string }).name : `${status} ${body.trim()}`;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((name) => this.kill(name)));
    await rm(this.dir, { recursive: true, force: true });
  }

  async #end(name: PdName, stopChild: (child: ChildProcess) => unknown): Promise<number | null> {
    const child = this.#processes.get(name);
    if (child === undefined) return null;
    this.#processes.delete(name);
    if (child.exitCode === null && child.signalCode === null) {
      const gone = once(child, 'exit');
      stopChild(child);
      await gone;
    }
    return child.exitCode;
  }
}
