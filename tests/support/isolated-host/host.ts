import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../src/util/package-root.js';
import { unpackDebianPackage } from '../debian.js';
import { until } from '../until.js';
import { createCgroups, removeCgroup, thawCgroup } from './cgroups.js';
import { forwardPort } from './forward.js';

type Env = Readonly<Record<string, string | undefined>>;

export interface DaemonOptions {
  /** Added to the host's environment. */
  readonly env?: Env;
  /** @default The host's scratch folder. */
  readonly cwd?: string;
}

export interface RunOptions extends DaemonOptions {
  readonly input?: string;
  /** @default 120_000 */
  readonly timeoutMs?: number;
  /** Whether a failure throws. @default true */
  readonly reject?: boolean;
}

export interface RunResult {
  readonly exitCode?: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A set of namespaces in which a container engine can run without touching the machine. Its network has no route out.
 * It has its own `/run`, `/var/lib`, `/var/log`, `/opt` and `/etc`. All other paths are the same inside and outside.
 */
export interface IsolatedHost {
  /** A scratch folder, which `stop` removes. */
  readonly folder: string;
  readonly address: string;
  /** The complete environment of the processes that run inside the host. */
  readonly env: Env;
  run(file: string, args: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Starts a process that runs until the host stops. `readLog(name)` returns its output. */
  startDaemon(name: string, file: string, args: readonly string[], options?: DaemonOptions): void;
  readLog(name: string): string;
  /** Forwards a loopback port of this process to an address inside the host, and returns that port. */
  forward(address: string, port: number): Promise<number>;
  /** Ends every process inside the host, and removes everything that the host created. */
  stop(): Promise<void>;
}

export const HOST_ADDRESS = '10.200.0.1';

const SYSTEM_PATH = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
const NAMESPACES = ['--net', '--mount', '--pid', '--uts', '--ipc', '--cgroup'];
/** Joins the cgroups listed before `--`, then runs the remaining arguments. */
const JOIN_CGROUPS = 'while [ "$1" != -- ]; do echo $$ > "$1/cgroup.procs"; shift; done; shift; exec "$@"';

/**
 * Starts an isolated host whose `PATH` includes containerd, runc and the folders in `path`. The host stops when this
 * process exits.
 */
export async function startIsolatedHost(options: { path?: readonly string[]; env?: Env } = {}): Promise<IsolatedHost> {
  const packages = await Promise.all(['containerd', 'runc', 'tini'].map(unpackDebianPackage));
  const programs = packages.flatMap((root) => [join(root, 'usr/bin'), join(root, 'usr/sbin')]);
  const folder = mkdtempSync(join(tmpdir(), 'medic-host-'));
  for (const name of ['logs', 'home']) mkdirSync(join(folder, name));
  const PATH = [...(options.path ?? []), ...programs, ...SYSTEM_PATH, dirname(process.execPath)].join(':');
  const { GOGC, GODEBUG } = process.env;
  const env = { PATH, HOME: join(folder, 'home'), GOGC, GODEBUG, ...options.env };
  const cgroups = createCgroups(basename(folder));
  const inCgroups = (command: readonly string[]) => ['-ec', JOIN_CGROUPS, 'join', ...cgroups, '--', ...command];

  const script = join(packageRoot(), 'tests/support/isolated-host/init.sh');
  const unshare = ['unshare', ...NAMESPACES, '--propagation=private', '--fork', '--kill-child', '--mount-proc'];
  const init = execa('sh', inCgroups([...unshare, 'tini', '--', 'sh', script, folder, HOST_ADDRESS]), {
    env,
    extendEnv: false,
    reject: false,
  });
  const forwards: { close(): void }[] = [];
  const stop = async () => {
    for (const forward of forwards) forward.close();
    init.stdin.end();
    const isGone = () => {
      cgroups.forEach(thawCgroup);
      return cgroups.every(removeCgroup);
    };
    await until('the isolated host to stop', () => tryOrFalse(isGone) || undefined, { deadlineMs: 60_000 });
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  };
  const failure = await Promise.race([new Promise<void>((ready) => init.stdout.once('data', () => ready())), init]);
  if (failure) {
    await stop();
    throw new Error(`The isolated host did not start: ${failure.stderr}`);
  }

  const pid = readFileSync(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8').trim();
  // Run through `env`, so that the working directory and the program are resolved inside the mount namespace.
  const enter = (file: string, args: readonly string[], cwd = folder) =>
    inCgroups(['nsenter', `--target=${pid}`, ...NAMESPACES, 'env', `--chdir=${cwd}`, file, ...args]);
  const getLogPath = (name: string) => join(folder, 'logs', `${name}.log`);
  const startDaemon: IsolatedHost['startDaemon'] = (name, file, args, { env: extra, cwd } = {}) => {
    const log = openSync(getLogPath(name), 'a');
    spawn('sh', enter(file, args, cwd), { env: { ...env, ...extra }, stdio: ['ignore', log, log] }).unref();
    closeSync(log);
  };
  let relayCount = 0;

  return {
    folder,
    address: HOST_ADDRESS,
    env,
    startDaemon,
    stop,
    readLog: (name) => readFileSync(getLogPath(name), 'utf8'),
    async run(file, args, { env: extra, cwd, input = '', timeoutMs = 120_000, reject = true } = {}) {
      // `nsenter` does not forward signals, so enforce the time limit with `timeout` inside the host.
      const limited = ['--signal=KILL', `${timeoutMs / 1000}s`, file, ...args];
      const { exitCode, stdout, stderr } = await execa('sh', enter('timeout', limited, cwd), {
        env: { ...env, ...extra },
        extendEnv: false,
        input,
        reject: false,
      });
      if (reject && exitCode !== 0)
        throw new Error(`${[file, ...args].join(' ')} failed with exit code ${exitCode}:\n${stdout}\n${stderr}`);
      return { exitCode, stdout, stderr };
    },
    async forward(address, port) {
      const name = `relay-${++relayCount}`;
      const startInside = (file: string, args: readonly string[]) => startDaemon(name, file, args);
      const forward = await forwardPort({ socket: join(folder, `${name}.sock`), address, port, startInside });
      forwards.push(forward);
      return forward.port;
    },
  };
}

/** Returns false if `attempt` throws. A cgroup can vanish during a listing, while the container engine cleans up. */
function tryOrFalse(attempt: () => boolean): boolean {
  try {
    return attempt();
  } catch {
    return false;
  }
}
