import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { quote } from '../util/quote.js';
import type { CommandOutcome, ShellRequest } from './host.js';
import type { Link } from './link.js';
import { LOGIN_SHELL } from './supervised.js';

/** How long a connection accepts new commands. This also limits how long a revoked key keeps working. */
const LIFETIME_MS = 5 * 60_000;
/** How long commands log in by themselves after a connection has failed to open. */
const RETRY_MS = 60_000;
/**
 * By default, sshd drops connections while 10 are logging in (`MaxStartups`). These two add up to less, because ssh turns
 * a session that the host refuses into a login.
 */
const MAX_LOGINS = 3;
const MAX_SESSIONS = 6;
/**
 * After this long, a query logs in by itself, so that commands that hang do not hold up the others. It waits longer on a
 * slow link, where a login takes about ten round trips and a session two.
 */
const SHARING_WAIT_MS = 3_000;
const POLL_MS = 20;

const MASTER_OPTIONS = '-o ControlMaster=yes -o ControlPersist=no -o ClearAllForwardings=yes';

interface Login {
  /** The address and port of the sshd. */
  readonly server: string;
  readonly link: Link;
  /** Builds the `ssh` command line for the host, with additional options and without a remote command. */
  readonly buildLogin: (options: string, patience?: number) => string;
  /** The complete environment of `ssh`. */
  readonly env: Readonly<Record<string, string>>;
}

interface Command extends Pick<ShellRequest, 'canShareConnection' | 'timeoutMs'> {
  /** Commands with the same value enter the host in the same way, so if one cannot start, neither can the others. */
  readonly entry: string;
  readonly signal?: AbortSignal;
  run(sshOptions: string, onStart?: () => void): Promise<CommandOutcome>;
}

/**
 * An OpenSSH master connection to one host. It does not use `ControlPersist`, whose daemon would outlive Medic and
 * become a zombie where Medic is PID 1. Instead, it is a child process that ends when its standard input closes.
 */
class Master {
  readonly socket: string;
  readonly #endMark: string;
  sessions = 0;
  /** Set if the connection worked until it expired, so that the next one needs no trial login. */
  isRenewable = false;
  #wasOpen = false;
  #isExpired = false;

  constructor({ buildLogin, env }: Login) {
    const dir = mkdtempSync(join(tmpdir(), 'medic-ssh-'));
    this.socket = join(dir, 's');
    this.#endMark = join(dir, 'ended');
    const hasOwnSharing = `${buildLogin('-G')} < /dev/null | grep -q '^controlpath '`;
    const master = `${buildLogin(`${MASTER_OPTIONS} -S ${quote(this.socket)}`)} ${LOGIN_SHELL.enter}`;
    // Keep the socket's directory until Medic closes standard input, which ends `cat`, even if ssh exits early. If the
    // directory were removed sooner, another user could recreate it and put their own socket in it.
    const script = `cat | { ${hasOwnSharing} || ${master}; : > ${quote(this.#endMark)}; }; rm -r -- ${quote(dir)}`;
    const child = spawn('bash', ['--noprofile', '--norc', '-c', script], {
      env,
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    child.on('error', () => undefined).unref();
    const expire = () => {
      this.isRenewable = this.getState() === 'open';
      this.#isExpired = true;
      child.stdin?.destroy();
    };
    setTimeout(() => {
      if (this.getState() === 'open') setTimeout(expire, LIFETIME_MS - RETRY_MS).unref();
      else expire();
    }, RETRY_MS).unref();
  }

  /** A `closed` connection may be replaced. An `unused` one never opened, and is not tried again until it expires. */
  getState(): 'connecting' | 'open' | 'unused' | 'closed' {
    if (this.#isExpired) return 'closed';
    if (existsSync(this.#endMark)) return this.#wasOpen ? 'closed' : 'unused';
    if (!existsSync(this.socket)) return 'connecting';
    this.#wasOpen = true;
    return 'open';
  }
}

/** The logins in progress, by server. sshd counts those of all users together. */
const loginsByServer = new Map<string, Set<Command>>();

/** Decides when each command of one user on one host starts, and on which connection. */
class Connections {
  readonly #login: Login;
  readonly #logins: Set<Command>;
  #master: Master | null = null;
  #refusal: { readonly entry: string; readonly outcome: CommandOutcome } | null = null;

  constructor(login: Login) {
    this.#login = login;
    this.#logins = loginsByServer.get(login.server) ?? new Set();
    loginsByServer.set(login.server, this.#logins);
  }

  async run(command: Command): Promise<CommandOutcome> {
    const { canShareConnection, entry, signal, timeoutMs } = command;
    const earlier = this.#refusal;
    if (canShareConnection && this.#master?.isRenewable) this.#openMaster();
    for (let waitedMs = 0; waitedMs < timeoutMs && !signal?.aborted; waitedMs += POLL_MS) {
      const master = canShareConnection ? this.#master : null;
      if (master?.getState() === 'open' && master.sessions < MAX_SESSIONS) return runInSession(master, command);
      // Hosts ban a client for repeated failures, so one failed login answers all the queries that waited for it.
      if (canShareConnection && this.#refusal !== earlier && this.#refusal?.entry === entry)
        return this.#refusal.outcome;
      if (this.#logins.size < MAX_LOGINS && !(canShareConnection && this.#expectsSession(command, waitedMs))) break;
      await pause(POLL_MS);
    }
    return this.#logIn(command);
  }

  #expectsSession({ entry }: Command, waitedMs: number): boolean {
    const state = this.#master?.getState() ?? 'closed';
    const isPatient = waitedMs < SHARING_WAIT_MS * this.#login.link.patience;
    if (state === 'closed') return [...this.#logins].some((other) => isPatient || other.entry === entry);
    return state !== 'unused' && isPatient;
  }

  async #logIn(command: Command): Promise<CommandOutcome> {
    this.#logins.add(command);
    try {
      const outcome = await command.run('', () => {
        this.#logins.delete(command);
        if (command.canShareConnection) this.#openMaster();
      });
      const isRefused = this.#logins.has(command) && !outcome.canceled && !outcome.timedOut;
      if (isRefused) this.#refusal = { entry: command.entry, outcome };
      return outcome;
    } finally {
      this.#logins.delete(command);
    }
  }

  #openMaster(): void {
    if (this.#master && this.#master.getState() !== 'closed') return;
    try {
      this.#master = new Master(this.#login);
    } catch {
      // Without a writable temporary directory, each command logs in separately.
    }
  }
}

/** If the shared connection has closed or the host refuses another session on it, ssh logs in again. */
async function runInSession(master: Master, command: Command): Promise<CommandOutcome> {
  master.sessions += 1;
  try {
    return await command.run(`-o ControlMaster=no -S ${quote(master.socket)}`);
  } finally {
    master.sessions -= 1;
  }
}

const connectionsByLogin = new Map<string, Connections>();

/** All the services in this process that log in to a host in the same way get the same connections. */
export function getConnections(login: Login): Pick<Connections, 'run'> {
  const key = JSON.stringify([login.buildLogin('', 1), login.env]);
  const connections = connectionsByLogin.get(key) ?? new Connections(login);
  connectionsByLogin.set(key, connections);
  return connections;
}
