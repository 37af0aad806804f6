import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { quote } from '../util/quote.js';
import { buildShellScript } from '../util/shell-file.js';
import type { CommandOutcome, Host, ShellRequest } from './host.js';
import type { Link } from './link.js';
import type { OwnLogin } from './own-traces.js';
import { PollShell } from './poll-shell.js';
import { LOGIN_SHELL } from './supervised.js';

/** How long a connection accepts new commands. This also limits how long a revoked key keeps working. */
const LIFETIME_MS = 5 * 60_000;
/** The same for the connection that a plan's steps share. A revoked key must not be able to start a repair. */
const STEP_LIFETIME_MS = 10_000;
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
/** After this long, or behind a script that has run this long, a periodic read opens a session of its own. */
const SHELL_WAIT_MS = 1_000;
/** About a day's connections. */
const MAX_OWN_LOGINS = 300;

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

interface Command extends Pick<ShellRequest, 'canShareConnection' | 'isPeriodic' | 'isBrief' | 'isStep' | 'timeoutMs'> {
  /** Commands with the same value enter the host in the same way, so if one cannot start, neither can the others. */
  readonly entry: string;
  readonly signal?: AbortSignal;
  run(sshOptions: string, onStart?: () => void, through?: Host): Promise<CommandOutcome>;
}

/**
 * An OpenSSH master connection to one host. It does not use `ControlPersist`, whose daemon would outlive Medic and
 * become a zombie where Medic is PID 1. Instead, it is a child process that ends when its standard input closes.
 */
class Master {
  readonly socket: string;
  readonly shell: PollShell;
  readonly #endMark: string;
  sessions = 0;
  /** Set if the connection worked until it expired, so that the next one needs no trial login. */
  isRenewable = false;
  #wasOpen = false;
  #isExpired = false;

  constructor({ buildLogin, env }: Login, lifetimeMs: number, onLogin: (login: OwnLogin) => void) {
    const dir = mkdtempSync(join(tmpdir(), 'medic-ssh-'));
    this.socket = join(dir, 's');
    this.#endMark = join(dir, 'ended');
    const script = buildShellScript('src/host/scripts/ssh-master.sh', {
      show_config: buildLogin('-G'),
      connect: `${buildLogin(`${MASTER_OPTIONS} -S ${quote(this.socket)}`)} ${LOGIN_SHELL.enter}`,
      folder: dir,
      end_mark: this.#endMark,
    });
    const child = spawn('bash', ['--noprofile', '--norc', '-c', script], {
      env,
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    child.on('error', () => undefined).unref();
    this.shell = new PollShell(child.stdin, (child.stdout as Socket).unref(), onLogin);
    const expire = () => {
      this.isRenewable = this.getState() === 'open';
      this.#isExpired = true;
      child.stdin.end();
    };
    const retryMs = Math.min(RETRY_MS, lifetimeMs);
    setTimeout(() => {
      if (this.getState() === 'open') setTimeout(expire, lifetimeMs - retryMs).unref();
      else expire();
    }, retryMs).unref();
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
  ownLogins: readonly OwnLogin[] = [];
  readonly #login: Login;
  readonly #logins: Set<Command>;
  #master: Master | null = null;
  #stepMaster: Master | null = null;
  #refusal: { readonly entry: string; readonly outcome: CommandOutcome } | null = null;

  constructor(login: Login) {
    this.#login = login;
    this.#logins = loginsByServer.get(login.server) ?? new Set();
    loginsByServer.set(login.server, this.#logins);
  }

  /** This login is not one of `ownLogins`, so evidence still shows what a repair did. */
  logInForSteps(): void {
    this.#stepMaster = this.#renew(this.#stepMaster, STEP_LIFETIME_MS, () => {});
  }

  async run(command: Command): Promise<CommandOutcome> {
    if (command.isStep && this.#stepMaster) return this.#runStep(this.#stepMaster, command);
    const { canShareConnection, entry, signal, timeoutMs } = command;
    const earlier = this.#refusal;
    if (canShareConnection && this.#master?.isRenewable) this.#openMaster();
    for (let waitedMs = 0; waitedMs < timeoutMs && !signal?.aborted; waitedMs += POLL_MS) {
      const master = canShareConnection ? this.#master : null;
      const running = master?.getState() === 'open' && this.#share(master, command, waitedMs);
      if (running) return running;
      // Hosts ban a client for repeated failures, so one failed login answers all the queries that waited for it.
      if (canShareConnection && this.#refusal !== earlier && this.#refusal?.entry === entry)
        return this.#refusal.outcome;
      if (this.#logins.size < MAX_LOGINS && !(canShareConnection && this.#expectsSession(command, waitedMs))) break;
      await pause(POLL_MS);
    }
    return this.#logIn(command);
  }

  /** An earlier step may have broken the connection. The host's journal keeps a second try from running the step twice. */
  async #runStep(master: Master, command: Command): Promise<CommandOutcome> {
    while (master.getState() === 'connecting' && !command.signal?.aborted) await pause(POLL_MS);
    const alone = { ...command, isStep: false };
    if (master.getState() !== 'open') return this.run(alone);
    return this.#tryRoute((onStart) => runInSession(master, command, onStart), alone);
  }

  /** Starts a command on the shared connection, or returns `null` if it has to wait. */
  #share(master: Master, command: Command, waitedMs: number): Promise<CommandOutcome> | null {
    const { shell, sessions } = master;
    if ((command.isPeriodic || command.isBrief) && shell.isIdle)
      return this.#tryRoute((onStart) => command.run('', onStart, shell), {
        ...command,
        isPeriodic: false,
        isBrief: false,
      });
    const maxWaitMs = command.isPeriodic ? Math.min(SHELL_WAIT_MS, command.timeoutMs / 2) : 0;
    if (Math.max(waitedMs, shell.busyMs) < maxWaitMs) return null;
    return sessions < MAX_SESSIONS ? runInSession(master, command) : null;
  }

  /** If the connection turns out to be lost, the command takes the usual way, which also finds out why. */
  async #tryRoute(start: (onStart: () => void) => Promise<CommandOutcome>, usual: Command): Promise<CommandOutcome> {
    let hasStarted = false;
    const onStart = () => {
      hasStarted = true;
    };
    const outcome = await start(onStart);
    return hasStarted || outcome.timedOut || outcome.canceled ? outcome : this.run(usual);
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
    this.#master = this.#renew(this.#master, LIFETIME_MS, (login) => {
      this.ownLogins = [...this.ownLogins, login].slice(-MAX_OWN_LOGINS);
    });
  }

  #renew(master: Master | null, lifetimeMs: number, onLogin: (login: OwnLogin) => void): Master | null {
    if (master && master.getState() !== 'closed') return master;
    try {
      return new Master(this.#login, lifetimeMs, onLogin);
    } catch {
      // Without a writable temporary directory, each command logs in separately.
      return null;
    }
  }
}

/** If the shared connection has closed or the host refuses another session on it, ssh logs in again. */
async function runInSession(master: Master, command: Command, onStart?: () => void): Promise<CommandOutcome> {
  master.sessions += 1;
  try {
    return await command.run(`-o ControlMaster=no -S ${quote(master.socket)}`, onStart);
  } finally {
    master.sessions -= 1;
  }
}

const connectionsByLogin = new Map<string, Connections>();

/** All the services in this process that log in to a host in the same way get the same connections. */
export function getConnections(login: Login): Pick<Connections, 'run' | 'logInForSteps' | 'ownLogins'> {
  const key = JSON.stringify([login.buildLogin('', 1), login.env]);
  const connections = connectionsByLogin.get(key) ?? new Connections(login);
  connectionsByLogin.set(key, connections);
  return connections;
}
