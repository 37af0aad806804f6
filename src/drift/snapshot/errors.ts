import type { ReadLog, ReportedError } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { truncateMiddle } from '../../domain/text/plain-text.js';
import { redact } from '../../domain/text/redact.js';
import { isFrame } from '../../domain/text/tracebacks.js';
import type { Collection } from './collect.js';
import { findLastFatalMs, getErrorReason, type LogLine, type ProcessHistory, selectErrors } from './log-messages.js';
import { parseLogTime } from './log-time.js';
import { mayRead } from './path-facts.js';
import { LOG_TAIL_BYTES } from './script/build-script.js';
import type { Snapshot } from './snapshot.js';

/** A time at which a node was healthy, and the sizes of its logs then. */
export type LogMark = Pick<Snapshot, 'at' | 'inodes'>;

export interface ErrorOptions {
  /** Messages before this time, by the host's clock, are left out. */
  readonly sinceMs: number;
  /** Messages before this time, by the host's clock, are not part of the current failure. */
  readonly failingSinceMs?: number;
  /** Lines that were already in a log at this mark are left out, even if they have no timestamps. */
  readonly healthy: LogMark | null;
  readonly isFailing: boolean;
  readonly secrets: readonly string[];
}

const MAX_MESSAGE_LENGTH = 600;
const MAX_TRACEBACK_LENGTH = 1_200;

export function listErrors(collection: Collection, options: ErrorOptions): readonly ReportedError[] {
  const { records, snapshot } = collection;
  const { isFailing, secrets } = options;
  const failure = describeExit(collection, isFailing);
  const isRecent = ({ atMs }: LogLine) => atMs === null || atMs >= options.sinceMs;
  const journal = parseJournal(records.output('journal') ?? '').filter(isRecent);
  const managerLines = journal.filter(({ isManager }) => isManager);
  const sources = [
    ...listLogFiles(collection).map((path) => ({ source: path, lines: readLogFile(collection, path, options) })),
    { source: 'container log', lines: parseContainerLog(records.output('container log') ?? '') },
    { source: 'journal', lines: journal.filter(({ isManager }) => !isManager) },
  ].map(({ source, lines }) => {
    const inode = snapshot.inodes[source];
    return {
      source,
      lines: lines.filter(isRecent),
      writtenAtMs: inode?.type === 'file' ? inode.modifiedAtMs + 999 : null,
    };
  });
  // A process that keeps failing is explained by its latest attempt, and not by what ended an earlier one.
  const startsMs = [
    ...managerLines.flatMap(({ text, atMs }) => (START.test(text) && atMs ? atMs - 999 : [])),
    snapshot.process.startedAtMs ?? 0,
  ];
  const findRunStart = (...endsMs: readonly (number | null | undefined)[]) => {
    const started = startsMs.filter((startMs) => isFailing && endsMs.some((endMs) => startMs <= (endMs ?? 0)));
    return Math.max(options.failingSinceMs ?? 0, ...started.map((startMs) => startMs - START_SLACK_MS));
  };
  const fatalsMs = sources.map(({ lines, writtenAtMs }) => findLastFatalMs(lines, writtenAtMs));
  const failingSinceMs = findRunStart(...fatalsMs);
  const exitedSinceMs = findRunStart(
    ...fatalsMs,
    managerLines.findLast(({ text }) => text.includes('process exited'))?.atMs,
  );
  const history = {
    ...describeRuns(collection, managerLines, options),
    startsMs: startsMs.filter(Boolean).map((startMs) => startMs + START_SLACK_MS),
    failingSinceMs,
    exitedSinceMs,
  };
  const toTime = (atMs?: number) => (atMs === undefined ? undefined : instant(atMs - collection.clock.offsetMs));
  const logged = sources.flatMap(({ source, lines, writtenAtMs }) => {
    const isOld = writtenAtMs !== null && writtenAtMs < failingSinceMs;
    const dated = isOld ? lines.map((line) => ({ ...line, atMs: line.atMs ?? writtenAtMs })) : lines;
    return selectErrors(dated, history).map(({ atMs, ...error }) => ({ source, ...error, at: toTime(atMs) }));
  });
  const current = new Set(logged.flatMap(({ text, isEarlier }) => (isEarlier ? [] : getErrorReason(text))));
  const errors: readonly ReportedError[] = [
    // An error that is still being logged is not from before the failure, even if it began then.
    ...logged.filter(({ text, isEarlier }) => !isEarlier || !current.has(getErrorReason(text))),
    ...selectErrors(managerLines, { exit: 'none', failingSinceMs: exitedSinceMs }).map(({ text, isEarlier, atMs }) => ({
      source: 'journal',
      at: toTime(atMs),
      text,
      isFatal: isFailing && !isEarlier && MANAGER_FATAL.test(text),
      ...(isEarlier && { isEarlier }),
    })),
    ...(failure === null ? [] : [{ source: 'exit status', text: failure, isFatal: true }]),
  ];
  const clean = (text: string) => shorten(redact(text, { known: secrets }).text.replace(TRACE_FIELD, ''));
  return errors.map((error) => ({
    ...error,
    text: clean(error.text),
    ...(error.context && { context: clean(error.context) }),
  }));
}

/**
 * Matches an exit by SIGKILL or SIGTERM, as a unit, its journal or a container reports it. A unit with another result
 * has failed again since, in a command that runs before its main process.
 */
const KILLED =
  /^killed by signal SIG(KILL|TERM)($|, result signal)|^exited with status (137|143)\b|oom-kill|status=(9\/KILL|15\/TERM)/;

/** Docker clears a container's exit status at each start, so between two crashes only its events show an OOM kill. */
const describeExit = ({ report, records }: Collection, isFailing: boolean): string | null =>
  report.failure ?? (isFailing && /^oom /m.test(records.output('exits') ?? '') ? 'oom-kill (out of memory)' : null);

function describeRuns(
  collection: Collection,
  managerLines: readonly LogLine[],
  { isFailing, sinceMs }: ErrorOptions,
): Pick<ProcessHistory, 'exit' | 'exitsMs' | 'runningSinceMs'> {
  const { state, startedAtMs } = collection.snapshot.process;
  const exits = managerLines.filter(({ text }) => text.includes('process exited'));
  const exitsMs = exits.flatMap(({ text, atMs }) => (/code=(exited|killed)/.test(text) && atMs) || []);
  if (!isFailing) {
    if (state !== 'running' || startedAtMs === null) return { exit: 'none', exitsMs };
    return { exit: 'none', exitsMs, runningSinceMs: startedAtMs < sinceMs ? 0 : startedAtMs + START_SLACK_MS };
  }
  // Between two crashes, and after a crash loop was stopped by hand, only the journal knows how the process ended.
  const ending = describeExit(collection, isFailing) ?? exits.at(-1)?.text;
  if (ending === undefined) return { exit: state === 'running' ? 'failed' : 'clean', exitsMs };
  return { exit: KILLED.test(ending) ? 'killed' : 'failed', exitsMs };
}

const START = /^Start(ing|ed) /;
/** A process can log before systemd reports that it has started. */
const START_SLACK_MS = 1_000;

/** Matches systemd messages that say why a process failed, but not consequences such as `Failed to start`. */
const MANAGER_FATAL =
  /Failed (at step|to (?!start))|process exited|OOM killer|timed out|bad unit file|unmet condition|(dependency|assertion) failed|refusing/i;

/** A stack trace is removed from a log line, so that the error itself survives truncation. */
const TRACE_FIELD = / \[(stack|backtrace|errorVerbose)=".*?("\]|$)/gm;

const shorten = (text: string): string =>
  truncateMiddle(text, text.split('\n').some(isFrame) ? MAX_TRACEBACK_LENGTH : MAX_MESSAGE_LENGTH);

/** The limits of errors.sh, for a journal or a container's log. */
const MAX_ENTRIES = 150;
const MAX_CONTAINER_LOG_BYTES = 65_536;

/** Lists the logs that `listErrors` searches. The end of a busy log covers less time than was asked for. */
export function listReadLogs(
  collection: Collection,
  options: Pick<ErrorOptions, 'sinceMs' | 'healthy'>,
): readonly ReadLog[] {
  const { records, snapshot, clock } = collection;
  const describe = (source: string, lines: readonly string[], isCut: boolean): ReadLog => {
    const parse = (line = '') => parseLogTime(line, clock.zone, clock.nowMs);
    // A file that was rotated begins at its creation.
    const firstMs = isCut ? parse(lines.find(parse)) : (snapshot.inodes[source]?.bornAtMs ?? 0);
    if (firstMs === null) return { source, lastLines: lines.filter(Boolean).length };
    const sinceMs = Math.max(firstMs, options.sinceMs);
    return sinceMs > 0 ? { source, since: instant(Math.round(sinceMs - clock.offsetMs)) } : { source };
  };
  const files = listLogFiles(collection).map((path) => {
    const { lines, isCut } = readNewLines(collection, path, options);
    return describe(path, lines, isCut);
  });
  const streams = ['journal', 'container log'].flatMap((source) => {
    const output = records.output(source);
    if (output === undefined) return [];
    const lines = output.split('\n');
    return describe(source, lines, lines.length >= MAX_ENTRIES || isFull(output));
  });
  return [...streams, ...files];
}

const listLogFiles = ({ records }: Collection): readonly string[] =>
  records.names('tail').filter((path) => mayRead(records, path));

/** The shell has removed the last line break. */
const isFull = (output: string): boolean => Buffer.byteLength(output) + 1 >= MAX_CONTAINER_LOG_BYTES;

/** Returns the whole lines that a log has gained. `isCut` means that there are more than its tail holds. */
function readNewLines(
  { records, snapshot }: Collection,
  path: string,
  { sinceMs, healthy }: Pick<ErrorOptions, 'sinceMs' | 'healthy'>,
): { readonly lines: readonly string[]; readonly isCut: boolean } {
  const [inode, before] = [snapshot.inodes[path], healthy?.inodes[path]];
  const tail = Buffer.from((records.all('tail').get(path) ?? '').slice(0, -1));
  const hasGrown = inode?.type === 'file' && before?.number === inode.number && before.sizeBytes <= inode.sizeBytes;
  const newBytes = hasGrown ? inode.sizeBytes - before.sizeBytes : tail.length;
  // Allow 1 s, because the modification time is rounded down.
  const isOld = inode?.type === 'file' && inode.modifiedAtMs + 1000 < sinceMs;
  if (isOld || newBytes === 0) return { lines: [], isCut: false };
  // The log may have grown since its size was read, so the count of bytes can end within a line.
  const start = tail.subarray(0, Math.max(0, tail.length - newBytes)).lastIndexOf('\n') + 1;
  const isCut = start === 0 && tail.length >= LOG_TAIL_BYTES;
  return {
    lines: String(tail.subarray(start))
      .split('\n')
      .slice(isCut ? 1 : 0),
    isCut,
  };
}

function readLogFile(collection: Collection, path: string, options: ErrorOptions): readonly LogLine[] {
  const { records, clock } = collection;
  const { lines, isCut } = readNewLines(collection, path, options);
  const pushedOut = isCut && options.isFailing ? (records.all('fatal').get(path) ?? '') : '';
  let atMs: number | null = null;
  return [...(parseLogTime(pushedOut, clock.zone, clock.nowMs) ? [pushedOut] : []), ...lines].map((text) => {
    const ownMs = parseLogTime(text, clock.zone, clock.nowMs);
    // A line without a timestamp inherits the previous line's timestamp only if it is indented. An unindented line may
    // have been written much later.
    atMs = ownMs ?? (/^\s/.test(text) ? atMs : null);
    return { text, atMs, startsMessage: ownMs !== null };
  });
}

function parseContainerLog(output: string): readonly LogLine[] {
  const wholeLines = output.split('\n').slice(isFull(output) ? 1 : 0);
  return wholeLines.map((line) => {
    const [, time = '', text = line] = /^(\d{4}-\S+) (.*)$/.exec(line) ?? [];
    return { text, atMs: Date.parse(time) || null, startsMessage: parseLogTime(text, 'Z') !== null };
  });
}

function parseJournal(output: string): readonly (LogLine & { readonly isManager: boolean })[] {
  let previous = { atMs: null as number | null, writer: '', isManager: false };
  return output.split('\n').map((line) => {
    const [, time, writer = '', text = ''] = /^(\d{4}-\S+) \S+ (\S+?): (.*)$/.exec(line) ?? [];
    if (time === undefined) return { ...previous, text: line.trim(), startsMessage: false };
    // A process name in parentheses also counts as systemd. The child process that systemd forks logs under such a name
    // until it executes the service's program.
    const isManager = /^(systemd\[|\()/.test(writer);
    const startsMessage = isManager || writer !== previous.writer || parseLogTime(text, 'Z') !== null;
    previous = { atMs: (parseLogTime(time, 'Z') ?? 0) + 999, writer, isManager };
    return { ...previous, text, startsMessage };
  });
}
