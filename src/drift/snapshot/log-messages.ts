import { getLogSeverity, type LogSeverity, reportsFailure } from '../../domain/diagnosis/log-severity.js';
import { pickQuote } from '../../domain/diagnosis/quote.js';
import type { ReportedError } from '../../domain/drift/comparison.js';
import { getWording, maskIds } from '../../domain/text/log-ids.js';
import { isFrame, shortenTracebacks } from '../../domain/text/tracebacks.js';

export interface LogLine {
  readonly text: string;
  readonly atMs: number | null;
  /** True if the line cannot be the continuation of the line before it. */
  readonly startsMessage: boolean;
}

const MAX_LINE_LENGTH = 4_000;
/** Leaves room for a framework's whole stack trace, in whose middle the application's frames may be. */
const MAX_MESSAGE_LINES = 300;
const MAX_ERRORS_PER_SOURCE = 6;
/** After a failed exit, an error within this many messages of the end of the log may be its reason. */
const LAST_MESSAGES = 3;
/** The lines of one message are written together, but the journal gives their times only to the second. */
const MESSAGE_SPAN_MS = 1_000;
/** After this many unindented lines that report nothing, an error has ended and ordinary output has resumed. */
const MAX_PLAIN_LINES = 4;
/** A process that is still at work this long after a message was not ended by it. */
const EXIT_MS = 10_000;

interface Message {
  readonly lines: string[];
  readonly severity: LogSeverity;
  readonly atMs: number | null;
}

function groupMessages(lines: readonly LogLine[]): readonly Message[] {
  const messages: Message[] = [];
  for (const line of lines) {
    const text = line.text.slice(0, MAX_LINE_LENGTH).trimEnd();
    if (text === '') continue;
    const severity = getLogSeverity(text);
    const last = messages.at(-1);
    if (!last || !continues(last, { ...line, text }, severity))
      messages.push({ lines: [text], severity, atMs: line.atMs });
    else if (last.lines.length < MAX_MESSAGE_LINES) last.lines.push(text);
    else last.lines[MAX_MESSAGE_LINES - 1] = text;
  }
  return messages;
}

/** Matches a JSON record, or a time of day in a format from which no date can be read. */
const RECORD_START = /^\{"|^(?:\S.{0,30}\b)?\d\d:\d\d:\d\d\b/;

function continues(message: Message, { text, atMs, startsMessage }: LogLine, severity: LogSeverity): boolean {
  const { lines } = message;
  const isLater = atMs !== null && message.atMs !== null && atMs - message.atMs > MESSAGE_SPAN_MS;
  if (startsMessage || isLater || RECORD_START.test(text)) return false;
  // A restarted process prints the same lines again, and a server prints the same error for each client.
  if (getWording(lines[0] ?? '') === getWording(text)) return false;
  if (severity === 'routine' && !/^(\s|note: )/.test(text)) return false;
  if (message.severity === 'fatal') return true;
  if (message.severity === 'warning') return /^\s/.test(text);
  if (message.severity !== 'error' || severity === 'fatal') return false;
  const hasEnded =
    lines.length > MAX_PLAIN_LINES &&
    lines.slice(-MAX_PLAIN_LINES).every((one) => /^\S/.test(one) && !reportsFailure(one));
  return !hasEnded || lines.some((one) => /^usage\b/i.test(one));
}

/** Returns the time of the last message at a fatal level. If it has no time and ends the log, that is `writtenAtMs`. */
export function findLastFatalMs(lines: readonly LogLine[], writtenAtMs: number | null): number | null {
  const messages = groupMessages(lines);
  const fatal = messages.findLast(({ severity }) => severity === 'fatal');
  return fatal ? (fatal.atMs ?? (fatal === messages.at(-1) ? writtenAtMs : null)) : null;
}

const CONTEXT_MESSAGES = 3;
const CONTEXT_MS = 2_000;

/** A server may log what is wrong at a routine level, and then a fatal line that only says what it could not do. */
function findContext(messages: readonly Message[], at: number): string | undefined {
  const fatalMs = messages[at]?.atMs ?? null;
  const before = messages.slice(Math.max(0, at - CONTEXT_MESSAGES), at);
  const near = before
    .slice(before.findLastIndex(({ severity }) => severity === 'fatal') + 1)
    .filter(({ atMs }) => atMs !== null && fatalMs !== null && fatalMs - atMs <= CONTEXT_MS)
    .flatMap(({ lines }) => lines);
  const first = near.findIndex((line) => reportsFailure(line));
  return first < 0 ? undefined : near.slice(first).join('\n');
}

/** What the service manager knows about the process that wrote a log. */
export interface ProcessHistory {
  /** How it last ended: by its own failure, by a signal from outside, with status 0, or not at all. */
  readonly exit: 'failed' | 'killed' | 'clean' | 'none';
  /** Times by which a run had started. */
  readonly startsMs?: readonly number[];
  /** Times at which a run ended by itself. */
  readonly exitsMs?: readonly number[];
  /** Set if a run is under way: it wrote every message after this time. It is 0 if it wrote all of them. */
  readonly runningSinceMs?: number;
  /** Messages before this time are not part of the current failure. */
  readonly failingSinceMs?: number;
  /** The start of the run that last exited. What an earlier run logged did not end it. */
  readonly exitedSinceMs?: number;
}

/** Checks whether the process was seen to go on after a message. */
function wasSurvived({ atMs }: Message, later: readonly Message[], history: ProcessHistory): boolean {
  const { startsMs = [], exitsMs = [], runningSinceMs } = history;
  if (runningSinceMs !== undefined && (atMs ?? 0) >= runningSinceMs) return true;
  if (atMs === null || !startsMs.some((startMs) => startMs < atMs)) return false;
  const nextStartMs = Math.min(...startsMs.filter((startMs) => startMs >= atMs)) - 2 * MESSAGE_SPAN_MS;
  const isSameRun = (timeMs: number | null) => timeMs !== null && timeMs > atMs + EXIT_MS && timeMs < nextStartMs;
  return exitsMs.some(isSameRun) || later.some((one) => isSameRun(one.atMs));
}

/** Checks whether a message is of a kind, and in a place, to be the reason for such an exit. */
function canExplainExit({ severity }: Message, later: readonly Message[], exit: ProcessHistory['exit']): boolean {
  switch (exit) {
    case 'killed':
      return false;
    case 'clean':
      return severity === 'fatal' && later.length === 0;
    case 'none':
      return severity === 'fatal';
    case 'failed':
      return severity === 'fatal' || (severity === 'error' && later.length < LAST_MESSAGES);
  }
}

const AT_WORK = /\bready (?:for|to accept) connections\b|" [1-5]\d\d /i;

/** A process that goes on to log another error, or to serve, was not ended by an ordinary error before that. */
const isSuperseded = ({ severity }: Message, later: readonly Message[]): boolean =>
  severity === 'error' &&
  later.some((one) => one.severity === 'error' || one.severity === 'fatal' || AT_WORK.test(one.lines[0] ?? ''));

/** `atMs` is by the host's clock. */
type LoggedError = Omit<ReportedError, 'source' | 'at'> & { readonly atMs?: number };

function judgeMessage(
  message: Message,
  at: number,
  messages: readonly Message[],
  history: ProcessHistory,
): LoggedError | null {
  const { lines, severity, atMs } = message;
  const { failingSinceMs = 0, exitedSinceMs = 0 } = history;
  const exit = history.exit === 'failed' && atMs !== null && atMs < exitedSinceMs ? 'none' : history.exit;
  if (severity === 'routine') return null;
  const error = { text: shortenTracebacks(lines.join('\n'), '\n'), isFatal: false, atMs: atMs ?? undefined };
  if (atMs !== null && atMs < failingSinceMs) return severity === 'unknown' ? null : { ...error, isEarlier: true };
  const later = messages.slice(at + 1);
  if (severity === 'unknown')
    return exit === 'failed' && later.length === 0 && !wasSurvived(message, later, history)
      ? { ...error, kind: 'last-output' }
      : null;
  const isFatal = canExplainExit(message, later, exit) && !wasSurvived(message, later, history);
  if (!isFatal && severity !== 'fatal') return error;
  if (isSuperseded(message, later)) return { ...error, kind: 'near-exit' };
  const context = findContext(messages, at);
  return { ...error, ...(isFatal ? { isFatal } : { kind: 'survived' }), ...(context && { context }) };
}

/** The words at the end of an error, which stay the same whichever request, client or log it is about. */
export const getErrorReason = (text: string): string =>
  pickQuote(maskIds(text))
    .replace(/[a-f]*\d\w*/g, '0')
    .replace(/^.*: (?=.*[a-z] [a-z])/i, '');

/** Selects the distinct errors of one source, newest last. If there are too many, the strongest clues are kept first. */
export function selectErrors(lines: readonly LogLine[], history: ProcessHistory): readonly LoggedError[] {
  const messages = groupMessages(lines);
  const distinct = new Map<string, LoggedError>();
  const counts = new Map<string, number>();
  for (const [at, message] of messages.entries()) {
    const error = judgeMessage(message, at, messages, history);
    if (!error) continue;
    const frames = error.text.split('\n').filter(isFrame);
    const signature = [getWording(message.lines[0] ?? ''), ...frames].join('\n');
    counts.set(signature, (counts.get(signature) ?? 0) + 1);
    // A run that is about to fail in the same way must not hide what ended the previous one.
    if (distinct.get(signature)?.isFatal && !error.isFatal) continue;
    distinct.delete(signature);
    distinct.set(signature, error);
  }
  const errors = [...distinct].map(([signature, error]) => {
    const count = counts.get(signature) ?? 1;
    return count > 1 ? { ...error, count } : error;
  });
  const byImportance = errors.toSorted(
    (a, b) => Number(a.isFatal) - Number(b.isFatal) || Number('kind' in a) - Number('kind' in b),
  );
  const kept = new Set(byImportance.slice(-MAX_ERRORS_PER_SOURCE));
  return errors.filter((error) => kept.has(error));
}
