import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Host } from './host.js';
import { quote } from './quote.js';
import { createSupervisedHost, type HostShell, LOGIN_SHELL } from './supervised.js';

/** How long a connection accepts new commands. This also limits how long a revoked key keeps working. */
const LIFETIME_MS = 60_000;

const MASTER_OPTIONS = '-o ControlMaster=yes -o ControlPersist=no -o ClearAllForwardings=yes';

interface SharedConnectionOptions {
  /** Builds the `ssh` command line for the host, with additional options and without a remote command. */
  readonly buildLogin: (options: string) => string;
  /** The complete environment of `ssh`. */
  readonly env: Readonly<Record<string, string>>;
}

/**
 * An OpenSSH master connection to one host. It does not use `ControlPersist`, whose daemon would outlive Medic and
 * become a zombie where Medic is PID 1. Instead, it is a child process that ends when its standard input closes.
 */
class SharedConnection {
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

export interface SshHostOptions {
  readonly name: string;
  /** Destination for `ssh`: a host name, an address, or an alias from the user's SSH configuration. */
  readonly address: string;
  readonly port?: number;
  readonly user?: string;
  /** Path of a private key file. */
  readonly identity?: string;
  /** SSH configuration file to use instead of the user's. */
  readonly config?: string;
  /** The local host that runs `ssh`, with the HOME and SSH agent of the user who started Medic. */
  readonly from: Host;
  /** @default The login user's bash. */
  readonly shell?: HostShell;
  /** Environment of the background `ssh` whose connection is shared (ControlMaster). If omitted, none starts. */
  readonly sharingEnv?: Readonly<Record<string, string>>;
}

/**
 * Options for `ssh`. It runs non-interactively, so it must not prompt for a password or accept a new host key. The
 * timeouts keep a host that is down, or goes down mid-command, from blocking a query.
 */
const OPTIONS =
  '-T -o BatchMode=yes -o ConnectTimeout=5 -o StrictHostKeyChecking=yes -o ServerAliveInterval=3 -o ServerAliveCountMax=2';

/** Directory in which a remote host records the repair commands that it has run. It is in the XDG state directory. */
export const JOURNAL_DIR = '.local/state/medic/journal';

/** Runs commands on another machine through the local `ssh`, using the user's keys, jump hosts and known hosts. */
export function createSshHost({
  name,
  address,
  from,
  shell = LOGIN_SHELL,
  sharingEnv,
  ...login
}: SshHostOptions): Host {
  const buildLogin = (options: string) => `ssh ${OPTIONS} ${options}${formatLoginOptions(login)} -- ${quote(address)}`;
  const create = (options: string) =>
    createSupervisedHost({
      name,
      journalDir: JOURNAL_DIR,
      isRemote: true,
      ...shell,
      enter: `${buildLogin(options)} ${shell.enter}`,
      from,
      explain: (output) => explainSshFailure(name, output),
    });
  const plain = create('');
  const connection = sharingEnv && new SharedConnection({ buildLogin, env: sharingEnv });
  return {
    ...plain,
    unshared: create('-o ControlPath=none'),
    async run(request, signal) {
      if (!connection || !request.canShareConnection) return plain.run(request, signal);
      const socket = connection.findSocket();
      // If the shared connection has closed or the host refuses another session on it, ssh logs in again.
      const route = socket === null ? plain : create(`-o ControlMaster=no -S ${quote(socket)}`);
      const outcome = await route.run(request, signal);
      // Open the shared connection only after a login has succeeded, because hosts may ban a client for repeated
      // failures.
      if (outcome.exitCode !== null) connection.open();
      return outcome;
    },
  };
}

const formatLoginOptions = ({
  port,
  user,
  identity,
  config,
}: Omit<SshHostOptions, 'name' | 'address' | 'from'>): string =>
  [
    config === undefined ? '' : ` -F ${quote(config)}`,
    port === undefined ? '' : ` -p ${port}`,
    user === undefined ? '' : ` -l ${quote(user)}`,
    identity === undefined ? '' : ` -i ${quote(identity)}`,
  ].join('');

/** Known errors from `ssh` or the remote shell, with advice for each. Other errors are shown unchanged. */
const KNOWN_ERRORS: readonly (readonly [RegExp, (name: string) => string])[] = [
  [
    /HOST IDENTIFICATION HAS CHANGED/,
    (name) =>
      `the host key for ${name} has changed. If the host was reinstalled, remove the old key with \`ssh-keygen -R\` and log in once manually; otherwise this may be a man-in-the-middle attack`,
  ],
  [
    /Host key verification failed/,
    (name) => `the host key for ${name} is not known on this machine: log in once manually and verify the fingerprint`,
  ],
  [
    /Permission denied \(/,
    (name) => `${name} denied SSH access to this user: add the public key to ~/.ssh/authorized_keys on that host`,
  ],
  [/bash: (command )?not found|Command not found/i, (name) => `bash was not found on ${name}; Medic requires it`],
];

function explainSshFailure(name: string, output: string): string {
  const [, explain] = KNOWN_ERRORS.find(([pattern]) => pattern.test(output)) ?? [];
  return explain?.(name) ?? (output.split('\n').at(-1) || `${name} returned no output`);
}
