import { randomUUID } from 'node:crypto';
import { buildShellScript } from '../util/shell-file.js';
import { type FramedEnd, FramedOutput } from './framed-output.js';
import { HeadTail } from './head-tail.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host, type ShellRequest } from './host.js';
import { CONNECTION_GRACE_MS, Link, MAX_LINK_WAIT_MS, ReplyDeadline } from './link.js';
import { DEFAULTS } from './local.js';
import { buildCommandLine } from './read/confine.js';
import { listSupervisorInputs, parseSupervisorExit, type ResourceLimits } from './supervisor.js';

export interface Transport extends Pick<Host, 'name' | 'journalDir' | 'isRemote'> {
  /** Local command line that starts bash on the host. That bash reads its script from standard input. */
  readonly enter: string;
  /**
   * Script that the host's bash runs first. The script may `exec` another bash, which then reads the rest of standard
   * input.
   */
  readonly preamble?: string;
  readonly from: Host;
  /** Builds an error message from the output that was received when bash did not start. */
  readonly explain: (message: string) => string;
  /** What earlier commands have measured. By default, each command measures for itself. */
  readonly link?: Link;
  /** Called once bash has started on the host. */
  readonly onStart?: () => void;
}

export type HostShell = Pick<Transport, 'enter' | 'preamble' | 'journalDir'>;

export const LOGIN_SHELL: HostShell = { enter: 'bash --noprofile --norc' };

/** Resource limits for any command on a cluster host, so that the command cannot starve the monitored service. */
const RESOURCE_LIMITS: ResourceLimits = { memoryMib: 1_024, processes: 250 };
const LARGE_SCRIPT_CHARS = 8 * 1024;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** If the connection stays open this long after the exit, a process that left the group presumably holds it. */
const ESCAPE_TIMEOUT_MS = 500;

/**
 * Creates a `Host` that wraps each command in a supervisor script. The script enforces the timeout and resource limits
 * on the target machine, so the command ends even if Medic disconnects. The script is sent on standard input, so the
 * user's login shell never parses it.
 */
export function createSupervisedHost({ name, journalDir, isRemote, ...transport }: Transport): Host {
  return {
    name,
    ...(journalDir === undefined ? {} : { journalDir }),
    ...(isRemote ? { isRemote } : {}),
    run: (request, signal) => run({ ...DEFAULTS, ...request }, { name, ...transport }, signal),
  };
}

type Request = ShellRequest & typeof DEFAULTS;

async function run(request: Request, transport: Transport, signal: AbortSignal | undefined): Promise<CommandOutcome> {
  const mark = `medic-${randomUUID()}`;
  const received = new OutputReceiver(request, mark);
  const deadline = new ReplyDeadline(transport.link ?? new Link(), request.timeoutMs);
  const transportOutcome = await transport.from.run(
    {
      command: `${transport.enter} 2>&1`,
      input: `${transport.preamble ?? ''}\n${buildScript(request, mark)}${encodeInput(request.input)}`,
      timeoutMs: request.timeoutMs + MAX_LINK_WAIT_MS,
      killAfterMs: request.killAfterMs + CONNECTION_GRACE_MS,
      sink(chunk) {
        const hadBegun = received.framed.hasBegun;
        received.push(chunk);
        if (!received.framed.hasBegun) return;
        deadline.noteProgress();
        if (!hadBegun) transport.onStart?.();
      },
      sinkBytes: Number.POSITIVE_INFINITY,
    },
    AbortSignal.any([received.enough, deadline.signal, ...(signal ? [signal] : [])]),
  );
  deadline.close();
  const isOverdue = deadline.signal.aborted && !signal?.aborted;
  return {
    ...received.close(),
    durationMs: transportOutcome.durationMs,
    ...resolveOutcome(
      received,
      { ...transportOutcome, ...(isOverdue && { timedOut: true, canceled: false }) },
      transport,
    ),
  };
}

class OutputReceiver {
  readonly #request: Request;
  readonly #output: HeadTail;
  readonly #framed: FramedOutput;
  readonly #enough = new AbortController();
  #bytes = 0;
  #escaping: NodeJS.Timeout | undefined;

  constructor(request: Request, mark: string) {
    this.#request = request;
    this.#output = new HeadTail(request);
    this.#framed = new FramedOutput({ mark, onOutput: (part) => this.#take(part) });
  }

  get enough(): AbortSignal {
    return this.#enough.signal;
  }

  get framed(): FramedOutput {
    return this.#framed;
  }

  get isTooMuch(): boolean {
    return this.#bytes > MAX_OUTPUT_BYTES;
  }

  push(chunk: Uint8Array): void {
    this.#framed.push(chunk);
    if (this.#framed.end) this.#escaping ??= setTimeout(() => this.#enough.abort(), ESCAPE_TIMEOUT_MS);
  }

  close(): CommandOutcome {
    clearTimeout(this.#escaping);
    this.#framed.close();
    return { ...EMPTY_OUTCOME, ...this.#output.read() };
  }

  #take(part: Buffer): void {
    this.#output.push(part);
    const wanted = part.subarray(0, Math.max(0, this.#request.sinkBytes - this.#bytes));
    if (wanted.length > 0) this.#request.sink?.(wanted);
    this.#bytes += part.length;
    if (this.isTooMuch) this.#enough.abort();
  }
}

/** Determines how the command ended. Uses the host's report if there is one, and otherwise how the connection ended. */
function resolveOutcome(
  { framed, isTooMuch, enough }: OutputReceiver,
  { timedOut, canceled, escaped, failure }: CommandOutcome,
  { name, explain }: Pick<Transport, 'name' | 'explain'>,
): Partial<CommandOutcome> {
  if (framed.end) return { ...toPartialOutcome(framed.end), escaped: escaped || enough.aborted };
  if (isTooMuch) return { exceeded: 'output' };
  if (canceled || failure !== null) return { canceled, failure };
  if (!framed.hasBegun)
    return { timedOut, failure: timedOut ? `${name} did not respond in time` : explain(framed.greeting) };
  if (timedOut) return { timedOut };
  return {
    failure: `the connection to ${name} was lost while the command was running; the host will stop the command when it times out`,
  };
}

const toPartialOutcome = ({ leftover, ...end }: FramedEnd): Partial<CommandOutcome> => ({
  ...parseSupervisorExit(end),
  leftover,
});

/**
 * Builds the script and wraps it in braces, so that bash reads the whole script from standard input before running any
 * of it. Otherwise, a command that reads standard input could consume the rest of the script.
 */
function buildScript({ input, timeoutMs, killAfterMs, ...request }: Request, mark: string): string {
  const command = buildCommandLine(request, 'host');
  const script = buildShellScript('src/host/scripts/supervised.sh', {
    ...listSupervisorInputs({ command, timeoutMs, killAfterMs, ceiling: RESOURCE_LIMITS }),
    mark,
    has_input: input !== undefined,
  });
  const block = `{ ${script}\n}\n`;
  // Bash reads a script from a pipe a byte at a time, but `read -N` takes it in blocks. The poll shell does that itself.
  const reader = `LC_ALL=C IFS='' read -r -N ${Buffer.byteLength(block)} medic_script && eval "$medic_script"; exit`;
  return request.isPeriodic || request.isBrief || block.length < LARGE_SCRIPT_CHARS ? block : `${reader}\n${block}`;
}

/** The command's input follows the script. Each line is sent as a comment, so that bash can never run it. */
const encodeInput = (input: string | undefined): string =>
  input === undefined ? '' : `#${input.replaceAll('\n', '\n#')}`;
