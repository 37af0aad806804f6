import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quote } from './quote.js';
import { LOGIN_SHELL } from './supervised.js';

/** How long a connection accepts new commands. This also limits how long a revoked key keeps working. */
const LIFETIME_MS = 60_000;

const MASTER_OPTIONS = '-o ControlMaster=yes -o ControlPersist=no -o ClearAllForwardings=yes';

export interface SharedConnectionOptions {
  /** Builds the `ssh` command line for the host, with additional options and without a remote command. */
  readonly buildLogin: (options: string) => string;
  /** The complete environment of `ssh`. */
  readonly env: Readonly<Record<string, string>>;
}

/**
 * An OpenSSH master connection to one host. It does not use `ControlPersist`, whose daemon would outlive Medic and
 * become a zombie where Medic is PID 1. Instead, it is a child process that ends when its standard input closes.
 */
export class SharedConnection {
  readonly #options: SharedConnectionOptions;
  #socket: string | null = null;

  constructor(options: SharedConnectionOptions) {
    this.#options = options;
  }

  /** Returns the path of the control socket, or `null` if the connection is not open. */
  findSocket(): string | null {
    return this.#socket !== null && existsSync(this.#socket) ? this.#socket : null;
  }

  /** Starts connecting in the background, unless that was already tried within `LIFETIME_MS`. */
  open(): void {
    if (this.#socket !== null) return;
    try {
      this.#startMaster(mkdtempSync(join(tmpdir(), 'medic-ssh-')));
    } catch {
      // Without a writable temporary directory, each command logs in separately.
    }
  }

  #startMaster(dir: string): void {
    const { buildLogin, env } = this.#options;
    const socket = join(dir, 's');
    const hasOwnSharing = `${buildLogin('-G')} < /dev/null | grep -q '^controlpath '`;
    const master = `${buildLogin(`${MASTER_OPTIONS} -S ${quote(socket)}`)} ${LOGIN_SHELL.enter}`;
    // Keep the socket's directory until Medic closes standard input, which ends `cat`, even if ssh exits early. If the
    // directory were removed sooner, another user could recreate it and put their own socket in it.
    const script = `cat | { ${hasOwnSharing} || ${master}; }; rm -r -- ${quote(dir)}`;
    const child = spawn('bash', ['--noprofile', '--norc', '-c', script], {
      env,
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    child.on('error', () => undefined).unref();
    this.#socket = socket;
    setTimeout(() => {
      this.#socket = null;
      child.stdin?.destroy();
    }, LIFETIME_MS).unref();
  }
}
