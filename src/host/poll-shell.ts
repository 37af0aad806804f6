import { randomUUID } from 'node:crypto';
import type { Readable, Writable } from 'node:stream';
import { readShellFile } from '../util/shell-file.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host, type ShellRequest } from './host.js';
import { type OwnLogin, parseOwnLogin } from './own-traces.js';
import { responsiveNow, startTimeout } from './responsive-clock.js';

const GREETING_CHARS = 4_096;
/** The shell is given up if a command that nobody waits for goes on to print this much. */
const MAX_UNWANTED_BYTES = 64 * 1024;

/**
 * Runs scripts, one at a time, in the bash that holds a shared SSH connection open. That spares the host a session and
 * a login shell for each periodic read, and Medic a process. It stands in for the local host that would run `ssh`.
 */
export class PollShell implements Host {
  readonly name = 'poll shell';
  readonly #input: Writable;
  readonly #output: Readable;
  /** Gets the output, and its end as text, until the greeting or the current script is complete. */
  #receive: ((chunk: Buffer, recent: string) => void) | null;
  #onClose?: () => void;
  #recent = '';
  #busySinceMs = Number.NEGATIVE_INFINITY;

  constructor(input: Writable, output: Readable, onLogin: (login: OwnLogin) => void) {
    this.#input = input.on('error', () => output.destroy());
    this.#output = output.on('error', () => undefined).on('close', () => this.#onClose?.());
    this.#receive = (_, recent) => {
      const login = parseOwnLogin(recent);
      if (!login) return;
      this.#receive = null;
      onLogin(login);
    };
    output.on('data', (chunk: Buffer) => {
      this.#recent = (this.#recent + chunk.subarray(-GREETING_CHARS).toString('latin1')).slice(-GREETING_CHARS);
      this.#receive?.(chunk, this.#recent);
    });
    input.write(`${readShellFile('src/host/scripts/poll-shell.sh')}\n`);
  }

  get isIdle(): boolean {
    return this.#receive === null && this.#output.readable;
  }

  /** The time since the latest script started. Stalls do not count, or a busy worker would start yet more processes. */
  get busyMs(): number {
    return responsiveNow() - this.#busySinceMs;
  }

  /** Runs the request's `input` as a script. Call it only while the shell is idle. */
  run({ input = '', timeoutMs, sink }: ShellRequest, signal?: AbortSignal): Promise<CommandOutcome> {
    if (signal?.aborted) return Promise.resolve({ ...EMPTY_OUTCOME, canceled: true });
    const mark = randomUUID();
    this.#busySinceMs = responsiveNow();
    return new Promise((resolve) => {
      let [isWanted, unwantedBytes] = [true, 0];
      const finish = (outcome: Partial<CommandOutcome> = {}) => {
        isWanted = false;
        this.#onClose = undefined;
        cancelTimeout();
        signal?.removeEventListener('abort', abort);
        resolve({ ...EMPTY_OUTCOME, ...outcome, durationMs: Math.round(this.busyMs) });
      };
      const cancelTimeout = startTimeout(() => finish({ timedOut: true }), timeoutMs);
      const abort = () => finish({ canceled: true });
      signal?.addEventListener('abort', abort);
      this.#onClose = finish;
      this.#receive = (chunk, recent) => {
        if (isWanted) sink?.(chunk);
        else unwantedBytes += chunk.length;
        if (unwantedBytes > MAX_UNWANTED_BYTES) this.#output.destroy();
        if (!recent.includes(`${mark}\n`)) return;
        this.#receive = null;
        finish();
      };
      this.#input.write(`${Buffer.byteLength(input)} ${mark}\n${input}`);
    });
  }
}
