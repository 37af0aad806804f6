import { randomUUID } from 'node:crypto';
import { quote } from '../util/quote.js';
import { type CollectedOutput, explainMissingExitCode, runAndCollect } from './collect.js';
import { EMPTY_OUTCOME, type Host } from './host.js';
import { keepPerLogin } from './logins.js';

export interface PollRequest {
  /** The time between two routine reads. If omitted, the host is read now, and for this caller alone. */
  readonly intervalMs?: number;
  readonly timeoutMs: number;
  readonly nowMs: number;
  readonly signal?: AbortSignal;
  /** Finds a list of names in the command. Polls that differ only in it run once with all names, and share the output. */
  readonly operands?: RegExp;
}

export interface PollResult extends CollectedOutput {
  /** When the read started. For a routine read, that can be up to one interval before the request. */
  readonly atMs: number;
}

/** Builds the command for a read at the given time. */
type BuildCommand = (atMs: number) => string;

interface Poll extends Pick<PollRequest, 'operands'> {
  readonly build: BuildCommand;
  readonly intervalMs: number;
  readonly askedAtMs: number;
  readAtMs: number;
  /** What another poll's command has read for this one. There is no result if that command did not get this far. */
  ahead?: { readonly command: string; readonly result: Promise<PollResult | undefined> };
}

const MAX_BYTES = 1024 ** 2;
/** The commands of a batch share one timeout, and one argument, which Linux limits to 128 KiB. */
const BATCH_LIMITS = { commands: 12, charsEach: 4_000 };
/** A merged command that failed may fail every time, as when a sudo rule names one container, and sudo logs each refusal. */
const MERGE_RETRY_MS = 3_600_000;

/**
 * Creates a group of periodic reads that go to a host as one command. The first that is due also reads for the others
 * with the same login, which then fall into step with it. Reads that can hang belong in a group of their own.
 *
 * @param buildScript - Adds the shell functions that the commands use. The commands then run in one shell.
 */
export function createPollGroup(buildScript?: (commands: string) => string) {
  const getPolls = keepPerLogin(() => new Map<object, Poll>());
  const getMerging = keepPerLogin(() => ({ fromMs: 0 }));

  async function run(host: Host, commands: readonly string[], poll: PollRequest) {
    const { timeoutMs, nowMs: atMs, signal } = poll;
    const mark = randomUUID();
    const frame = (one: string) => `${buildScript ? one : `(eval ${quote(one)})`}\nprintf '\\n${mark} %s\\n' $?`;
    const joined = (commands.length > 1 ? commands.map(frame) : commands).join('\n');
    const command = buildScript?.(joined) ?? joined;
    const isPeriodic = poll.intervalMs !== undefined;
    const request = { command, timeoutMs, maxBytes: MAX_BYTES * commands.length, canShareConnection: true, isPeriodic };
    const whole = await runAndCollect(host, { ...request, isBrief: true }, signal);
    const parts = whole.output.split(new RegExp(`\n${mark} (\\d+)\n`));
    const [own = { ...whole, atMs }, ...others] = Array.from({ length: (parts.length - 1) / 2 }, (_, at) => ({
      outcome: { ...EMPTY_OUTCOME, exitCode: Number(parts[2 * at + 1]) },
      output: parts[2 * at] ?? '',
      atMs,
    }));
    return { own, others };
  }

  /** @param owner - Identifies the caller's poll from one read to the next. */
  return async (host: Host, build: BuildCommand, request: PollRequest, owner: object = host): Promise<PollResult> => {
    const { intervalMs, nowMs } = request;
    const [polls, command] = [getPolls(host), build(nowMs)];
    const before = polls.get(owner);
    polls.delete(owner);
    if (intervalMs === undefined) return (await run(host, [command], request)).own;
    const isRecent = before && Math.abs(nowMs - before.readAtMs) < intervalMs;
    let result = isRecent && before.ahead?.command === build(before.readAtMs) ? await before.ahead.result : undefined;
    if (!result) {
      const joining = [...polls.values()]
        .filter((other) => isDueSoon(other, nowMs, intervalMs))
        .slice(0, BATCH_LIMITS.commands - 1);
      const asked = [{ ...before, command }, ...joining.map((other) => ({ ...other, command: other.build(nowMs) }))];
      const merged = nowMs >= getMerging(host).fromMs ? mergeCommands(asked) : asked.map((one) => one.command);
      const distinct = [...new Set(merged)];
      const batch = run(host, distinct, request).then(({ own, others }) =>
        merged.map((one, at) => {
          const answer = [own, ...others][distinct.indexOf(one)];
          if (one === asked[at]?.command || !answer?.outcome.exitCode) return answer;
          // A program may stop at a name that it rejects, so each poll then asks for itself.
          getMerging(host).fromMs = nowMs + MERGE_RETRY_MS;
          return undefined;
        }),
      );
      for (const [at, other] of joining.entries()) {
        other.readAtMs = nowMs;
        other.ahead = { command: other.build(nowMs), result: batch.then((answers) => answers[at + 1]) };
      }
      result = (await batch)[0] ?? (await run(host, [command], request)).own;
    }
    const operands = result.outcome.exitCode === 0 ? request.operands : undefined;
    // A command that hangs stays out of the others' batches until it has finished in its own.
    if (explainMissingExitCode(result.outcome) === null && command.length <= BATCH_LIMITS.charsEach)
      polls.set(owner, { build, operands, intervalMs, askedAtMs: nowMs, readAtMs: result.atMs });
    return result;
  };
}

/** Returns the command that answers each poll. */
function mergeCommands(polls: readonly { readonly command: string; readonly operands?: RegExp }[]): string[] {
  return polls.map(({ command, operands }) => {
    if (!operands) return command;
    const form = command.replace(operands, '');
    const alike = polls.filter((other) => other.operands && other.command.replace(operands, '') === form);
    return command.replace(operands, () => alike.map((other) => operands.exec(other.command)?.[0]).join(' '));
  });
}

/** A poll that its owner no longer asks for is never due, as when another worker has taken over the service. */
const isDueSoon = ({ intervalMs, askedAtMs, readAtMs }: Poll, nowMs: number, withinMs: number): boolean =>
  nowMs - askedAtMs < 2 * intervalMs && nowMs - readAtMs >= Math.max(intervalMs / 3, intervalMs - withinMs);

/** The group for process states and sockets, which no file system can block. */
export const pollStatus = createPollGroup();
