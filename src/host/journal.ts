import { MedicError } from '../domain/errors.js';
import { type Instant, instant } from '../domain/ids.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host } from './host.js';
import {
  buildCloserScript,
  buildReaderScript,
  buildReportingWrapperScript,
  buildStopperScript,
  EXIT_CLAIMED,
  EXIT_UNWRITABLE,
} from './journal-scripts.js';
import { parseSupervisorExit, type ResourceLimits } from './supervisor.js';

/** Identifies one attempt at one step. A host runs at most one command for each key. */
export interface JournalKey {
  readonly run: string;
  readonly proposal: string;
  readonly step: number;
  /** The attempt number. The attempts to roll the step back are `undo`, `undo2` and so on. */
  readonly try: number | 'undo' | `undo${number}`;
}

export interface JournalLimits {
  readonly timeoutMs: number;
  /** Delay between SIGTERM and SIGKILL. Defaults to 2 s. */
  readonly killAfterMs?: number;
  /** Maximum output kept on the host. The rest is discarded. Defaults to 16 MiB. */
  readonly outBytes?: number;
  /** Resource limits. Defaults to 4 GiB of memory and 1,000 processes. */
  readonly ceiling?: ResourceLimits;
  /**
   * Set if processes that leave the command's process group are not part of it, and must outlive even its timeout. A
   * typed change starts its rollback timer in that way.
   */
  readonly ignoresDetached?: boolean;
  readonly headBytes?: number;
  readonly tailBytes?: number;
}

export type JournalEntry =
  /** The command was not started and left no trace. */
  | { readonly state: 'none' }
  /** There is no result yet. If `running` is false, the supervisor was killed and the result is unknown. */
  | { readonly state: 'started'; readonly startedAt: Instant; readonly running: boolean; readonly output: Output }
  | {
      readonly state: 'finished';
      readonly startedAt: Instant;
      readonly finishedAt: Instant;
      readonly outcome: StepOutcome;
    };

export interface StepOutcome extends CommandOutcome {
  /** Processes that the command started and that were still running when its result was recorded. */
  readonly background: readonly { readonly pid: number; readonly name: string }[];
}

type Output = Pick<CommandOutcome, 'head' | 'tail' | 'bytes'>;

export type RunOnceResult =
  | { readonly kind: 'ran'; readonly outcome: StepOutcome }
  /** This command's idempotency key was already used, so nothing was run this time. */
  | { readonly kind: 'already'; readonly entry: JournalEntry }
  /** The command definitely did not run. */
  | { readonly kind: 'not-run'; readonly reason: string }
  /** The command may have run. Inspect the monitored service to find out. */
  | { readonly kind: 'unknown'; readonly reason: string; readonly entry: JournalEntry | null };

/** One host's record of started and finished commands, which ensures that no plan step runs twice. */
export interface Journal {
  /**
   * Runs the command unless the key was already used. A wrapper on the host records the start and the result, and
   * enforces the timeout and limits. The command and its records therefore survive the death of the caller.
   * A timeout or cancellation terminates everything that the command started, even on a remote machine, and is
   * recorded. If the command exits by itself, its background processes keep running.
   */
  runOnce(once: RunOnceRequest, signal?: AbortSignal): Promise<RunOnceResult>;
  read(key: JournalKey, signal?: AbortSignal): Promise<JournalEntry>;
  /** Like `read`, but also ensures that a command not yet started under this key can never be started by any worker. */
  close(key: JournalKey, signal?: AbortSignal): Promise<JournalEntry>;
}

export interface RunOnceRequest {
  readonly key: JournalKey;
  readonly command: string;
  readonly limits: JournalLimits;
}

/** Default resource limits. An approved repair may need more than a query does. */
const DEFAULT_RESOURCE_LIMITS: ResourceLimits = { memoryMib: 4_096, processes: 1_000 };
const DEFAULTS = {
  killAfterMs: 2_000,
  outBytes: 16 * 1024 * 1024,
  ceiling: DEFAULT_RESOURCE_LIMITS,
  headBytes: 16_384,
  tailBytes: 16_384,
};

/** Extra time that the wrapper script on the host needs to terminate the command and record the result. */
const WRAPPER_GRACE_MS = 5_000;

const READ_TIMEOUT_MS = 10_000;

/**
 * Creates a host's journal, which records started and finished commands so that none runs twice.
 *
 * @param dir - The directory for the records, unless the host sets its own `journalDir`.
 * @throws `MEDIC_JOURNAL_UNREADABLE` from `read` and `close` if the host is not responding. The error does not indicate
 *   whether the command ran.
 */
export function createJournal({ host, dir: ofThisMachine }: { host: Host; dir: string }): Journal {
  const dir = host.journalDir ?? ofThisMachine;
  const read = (key: JournalKey, sizes: OutputSizes, signal?: AbortSignal, script = buildReaderScript) =>
    readEntry({ host, entry: `${dir}/${formatJournalKey(key)}`, script, ...sizes }, signal);
  return {
    read: (key, signal) => read(key, DEFAULTS, signal),
    close: (key, signal) => read(key, DEFAULTS, signal, buildCloserScript),
    async runOnce({ key, command, limits }, signal) {
      const all = { ...DEFAULTS, ...limits };
      const entry = `${dir}/${formatJournalKey(key)}`;
      const timeoutMs = all.timeoutMs + all.killAfterMs + WRAPPER_GRACE_MS;
      const killAfterMs = all.killAfterMs + WRAPPER_GRACE_MS;
      const chunks: Uint8Array[] = [];
      const script = buildReportingWrapperScript({ ...all, entry, command });
      const run = await host.run(
        { command: script, timeoutMs, killAfterMs, isStep: true, sink: (chunk) => chunks.push(chunk) },
        signal,
      );
      const reported = run.exitCode === 0 ? parseEntry(chunks, all.headBytes) : null;
      if (reported?.state === 'finished') return { kind: 'ran', outcome: reported.outcome };
      // The wrapper outlives the connection or shell that started it, and needs time to end the command.
      if (signal?.aborted && (host.isRemote || run.failure === null))
        await host.run({
          command: buildStopperScript({ entry, waitMs: killAfterMs }),
          timeoutMs: killAfterMs + READ_TIMEOUT_MS,
        });
      return read(key, all).then(
        (found) => toRunOnceResult(run, found),
        (error: unknown) => ({ kind: 'unknown', reason: String(error), entry: null }),
      );
    },
  };
}

/** Formats a key as the folder name `<run>.<proposal>.<step>.<try>`. */
export function formatJournalKey({ run, proposal, step, try: attempt }: JournalKey): string {
  for (const part of [run, proposal]) {
    if (!/^[A-Za-z0-9_-]+$/.test(part)) throw new TypeError(`\`${part}\` cannot be part of a journal key`);
  }
  return `${run}.${proposal}.${step}.${attempt}`;
}

function toRunOnceResult(run: CommandOutcome, entry: JournalEntry): RunOnceResult {
  if (run.exitCode === EXIT_CLAIMED) return { kind: 'already', entry };
  switch (entry.state) {
    case 'finished':
      return { kind: 'ran', outcome: entry.outcome };
    case 'none':
      return { kind: 'not-run', reason: run.failure ?? describeWriteFailure(run) };
    case 'started':
      return {
        kind: 'unknown',
        reason: entry.running
          ? 'the command is still running on the host'
          : "the command's supervisor exited before the command finished",
        entry,
      };
  }
}

/** Extracts the reason from a message such as `mkdir: cannot create directory 'x': No space left on device`. */
function describeWriteFailure({ exitCode, signal, head }: CommandOutcome): string {
  const failureText = exitCode === EXIT_UNWRITABLE ? head.trim().split(': ').at(-1) : `exit ${exitCode ?? signal}`;
  return `Medic's command journal on the host cannot be written (${failureText}), and commands only run if they can be recorded`;
}

interface OutputSizes {
  readonly headBytes: number;
  readonly tailBytes: number;
}

interface ReadEntryOptions extends OutputSizes {
  readonly host: Host;
  readonly entry: string;
  readonly script: typeof buildReaderScript;
}

async function readEntry(
  { host, entry, script, headBytes, tailBytes }: ReadEntryOptions,
  signal?: AbortSignal,
): Promise<JournalEntry> {
  const chunks: Uint8Array[] = [];
  const command = script({ entry, headBytes, tailBytes });
  const run = await host.run({ command, timeoutMs: READ_TIMEOUT_MS, sink: (chunk) => chunks.push(chunk) }, signal);
  const found = parseEntry(chunks, headBytes);
  if (!found) throw createUnreadableError(host, run);
  return found;
}

function parseEntry(chunks: readonly Uint8Array[], headBytes: number): JournalEntry | null {
  const text = Buffer.concat(chunks);
  const end = text.indexOf('\n\n');
  if (end < 0) return null;
  const fields = readFields(text.subarray(0, end).toString('utf8'));
  return toEntry(fields, splitOutput(text.subarray(end + 2), fields, headBytes));
}

const createUnreadableError = (host: Host, { failure, exitCode }: CommandOutcome): MedicError =>
  new MedicError(
    'MEDIC_JOURNAL_UNREADABLE',
    `Medic's command journal on ${host.name} could not be read: ${failure ?? `exit ${exitCode}`}`,
  );

type Fields = ReadonlyMap<string, string>;

const readFields = (text: string): Fields =>
  new Map(text.split('\n').map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]));

const getNumberField = (fields: Fields, name: string): number => Number(fields.get(name) || Number.NaN);

function splitOutput(output: Buffer, fields: Fields, headBytes: number): Output {
  return {
    head: output.subarray(0, headBytes).toString('utf8'),
    tail: output.subarray(headBytes).toString('utf8'),
    bytes: getNumberField(fields, 'size') + getNumberField(fields, 'dropped'),
  };
}

function toEntry(fields: Fields, output: Output): JournalEntry {
  const state = fields.get('state');
  if (state === 'none') return { state };
  const startedAt = instant(getNumberField(fields, 'startedAt'));
  if (state !== 'finished') return { state: 'started', startedAt, running: fields.get('running') === '1', output };
  const finishedAt = instant(getNumberField(fields, 'finishedAt'));
  return { state, startedAt, finishedAt, outcome: toOutcome(fields, output) };
}

const toOutcome = (fields: Fields, output: Output): StepOutcome => ({
  ...EMPTY_OUTCOME,
  ...output,
  ...parseSupervisorExit({ code: getNumberField(fields, 'code'), why: fields.get('why') }),
  leftover: fields.get('leftover') === '1',
  escaped: fields.get('escaped') === '1',
  background: [...(fields.get('background') ?? '').matchAll(/(\d+):(\S*)/g)].map(([, pid, name = '']) => ({
    pid: Number(pid),
    name,
  })),
  durationMs: getNumberField(fields, 'finishedAt') - getNumberField(fields, 'startedAt'),
});
