import { type ChildProcess as Child, spawn } from 'node:child_process';
import { once } from 'node:events';
import { HeadTail } from './head-tail.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host, type ShellRequest } from './host.js';
import { buildCommandLine } from './read/confine.js';
import { startTimeout } from './responsive-clock.js';

/** The process group of a detached child: the child and all its descendants that have not left the group. */
class ProcessGroup {
  readonly #id: number;

  constructor(id: number) {
    this.#id = id;
  }

  /** Signals the group. Returns `false` if it has no processes. */
  signal(signal: 'SIGTERM' | 'SIGKILL'): boolean {
    return this.#kill(signal);
  }

  get isAlive(): boolean {
    return this.#kill(0);
  }

  #kill(signal: NodeJS.Signals | 0): boolean {
    try {
      process.kill(-this.#id, signal);
      return true;
    } catch (error) {
      // EPERM means that a process exists but belongs to another user.
      return (error as NodeJS.ErrnoException).code === 'EPERM';
    }
  }
}

export interface LocalHostOptions {
  readonly name: string;
  /** PATH for the commands. They inherit nothing else from Medic's environment. */
  readonly path: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Working directory. Defaults to `/`, so that relative paths do not lead into Medic's own folders. */
  readonly cwd?: string;
  /** Monotonic clock, in milliseconds. */
  readonly clock?: () => number;
}

export const DEFAULTS = { killAfterMs: 2_000, headBytes: 16_384, tailBytes: 16_384, sinkBytes: 16 * 1024 * 1024 };

/** How long the output must be silent, after the command exits, before its leftover processes are killed. */
const QUIET_MS = 150;

/** If output stays open this long after the group exits, a process that left it is assumed to hold it open. */
const ESCAPE_TIMEOUT_MS = 500;

/** Runs commands on this machine, each in its own process group and with a minimal, fixed environment. */
export function createLocalHost(options: LocalHostOptions): Host {
  const { name, path, env, cwd = '/', clock = () => performance.now() } = options;
  const start = ({ input, ...request }: ShellRequest) => {
    const child = spawn('bash', ['--noprofile', '--norc', '-c', buildCommandLine(request, 'own')], {
      env: { LANG: 'C.UTF-8', ...env, PATH: path },
      cwd,
      detached: true,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    });
    // A command may exit without reading its input. Its exit code says how it went.
    for (const stream of [child.stdin, child.stdout, child.stderr]) stream?.on('error', () => undefined);
    child.stdin?.end(input);
    return child;
  };
  return { name, run: (request, signal) => run({ ...DEFAULTS, ...request }, { start, clock, signal }) };
}

type Request = ShellRequest & typeof DEFAULTS;

interface RunDeps {
  readonly start: (request: ShellRequest) => Child;
  readonly clock: () => number;
  readonly signal: AbortSignal | undefined;
}

async function run(request: Request, { start, clock, signal }: RunDeps): Promise<CommandOutcome> {
  if (signal?.aborted)
    return { ...EMPTY_OUTCOME, canceled: true, failure: 'the command was canceled before it started' };
  const began = clock();
  let child: Child;
  try {
    child = start(request);
    // Node throws some errors, such as a command that is too long, and emits the others.
    if (child.pid === undefined) await once(child, 'spawn');
  } catch (error) {
    return { ...EMPTY_OUTCOME, failure: (error as Error).message };
  }
  const output = new HeadTail(request);
  const flags = await supervise({ child, group: new ProcessGroup(child.pid as number), request, output, signal });
  return { ...EMPTY_OUTCOME, ...flags, ...output.read(), durationMs: Math.round(clock() - began) };
}

interface SuperviseOptions {
  readonly child: Child;
  readonly group: ProcessGroup;
  readonly request: Request;
  readonly output: HeadTail;
  readonly signal: AbortSignal | undefined;
}

type Flags = Pick<CommandOutcome, 'exitCode' | 'signal' | 'timedOut' | 'canceled' | 'leftover' | 'escaped'>;

/**
 * Supervises a child process. A timeout or cancellation terminates the whole process group. Leftover processes are
 * killed once the output goes quiet after the exit. The wait for the streams is bounded.
 */
async function supervise({ child, group, request, output, signal }: SuperviseOptions): Promise<Flags> {
  const ended = { timedOut: false, canceled: false };
  let kill: NodeJS.Timeout | undefined;
  const stop = (why: keyof typeof ended) => {
    if (kill) return;
    ended[why] = true;
    group.signal('SIGTERM');
    kill = setTimeout(() => group.signal('SIGKILL'), request.killAfterMs);
  };
  const cancel = () => stop('canceled');
  const cancelTimeout = startTimeout(() => stop('timedOut'), request.timeoutMs);
  signal?.addEventListener('abort', cancel, { once: true });
  const stream = readOutput(child, request, output);
  try {
    const exit = await waitForExit(child);
    const leftover = await killLeftoverProcesses(group, stream);
    const escaped = !(await settlesWithin(stream.closed, ESCAPE_TIMEOUT_MS));
    stream.destroy();
    return { ...exit, ...ended, leftover: leftover && !ended.timedOut && !ended.canceled, escaped };
  } finally {
    cancelTimeout();
    clearTimeout(kill);
    signal?.removeEventListener('abort', cancel);
  }
}

const waitForExit = (child: Child): Promise<{ exitCode: number | null; signal: string | null }> =>
  new Promise((resolve) => {
    child.once('exit', (exitCode, signal) => resolve({ exitCode, signal }));
  });

interface OutputStream {
  readonly closed: Promise<void>;
  /** Resolves after `QUIET_MS` without output, or when the stream is closed. */
  waitForQuiet(): Promise<void>;
  destroy(): void;
}

/** Reads stdout and stderr as one stream, in order of arrival. */
function readOutput({ stdout, stderr }: Child, request: Request, output: HeadTail): OutputStream {
  const streams = [stdout, stderr].filter((stream) => stream !== null && stream !== undefined);
  let lastChunk = performance.now();
  let sunk = 0;
  const take = (chunk: Buffer) => {
    lastChunk = performance.now();
    output.push(chunk);
    const part = chunk.subarray(0, Math.max(0, request.sinkBytes - sunk));
    sunk += part.length;
    if (part.length > 0) request.sink?.(part);
  };
  for (const stream of streams) stream.on('data', take);
  const closed = Promise.all(
    streams.map((stream) => new Promise<void>((resolve) => stream.once('close', () => resolve()))),
  ).then(() => undefined);
  const waitForQuiet = async (): Promise<void> => {
    const silence = () => QUIET_MS - (performance.now() - lastChunk);
    lastChunk = performance.now();
    while (silence() > 0 && !(await settlesWithin(closed, silence())));
  };
  return { closed, waitForQuiet, destroy: () => streams.forEach((stream) => void stream.destroy()) };
}

/** Kills any processes left in the command's process group. Returns `true` if there were any. */
async function killLeftoverProcesses(group: ProcessGroup, stream: OutputStream): Promise<boolean> {
  await stream.waitForQuiet();
  return group.isAlive && group.signal('SIGKILL');
}

async function settlesWithin(promise: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<false>((resolve) => {
    timer = setTimeout(() => resolve(false), ms);
  });
  try {
    return await Promise.race([promise.then(() => true as const), late]);
  } finally {
    clearTimeout(timer);
  }
}
