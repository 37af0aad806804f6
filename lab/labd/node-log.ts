import { closeSync, fstatSync, mkdirSync, openSync, readFileSync, renameSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

/** Maximum log file size. Each node keeps the current file and the previous one. */
const MAX_BYTES = 4 * 1024 * 1024;

const NEWLINE = 10;

/** Captured output of one node. */
export interface NodeLog {
  /** Appends the node's output unchanged. */
  write(chunk: Buffer): void;
  /** Appends a message from the lab daemon, such as a process exit, in the node's own log format. */
  note(text: string): void;
}

/** Log location and retention. `maxBytes` is the size at which the file is rotated, 4 MiB by default. */
export interface NodeLogOptions {
  readonly file: string;
  readonly now: () => Date;
  readonly maxBytes?: number;
}

/** Opens a log for appending. Writes are synchronous, so nothing captured is lost when labd is killed. */
export function openNodeLog({ file, now, maxBytes = MAX_BYTES }: NodeLogOptions): NodeLog {
  mkdirSync(dirname(file), { recursive: true });
  let fd = openSync(file, 'a');
  let bytes = fstatSync(fd).size;
  let lineIsOpen = false;
  const write = (chunk: Buffer) => {
    if (bytes > 0 && bytes + chunk.length > maxBytes) {
      closeSync(fd);
      renameSync(file, getRotatedPath(file));
      fd = openSync(file, 'a');
      bytes = 0;
    }
    bytes += writeSync(fd, chunk);
    if (chunk.length > 0) lineIsOpen = chunk[chunk.length - 1] !== NEWLINE;
  };
  return {
    write,
    note: (text) =>
      write(Buffer.from(`${lineIsOpen ? '\n' : ''}[${formatTimestamp(now())}] [INFO] [labd] ["${text}"]\n`)),
  };
}

/** Selects the last `tail` lines that are not older than `since`. If both are omitted, selects all retained lines. */
export interface LogQuery {
  readonly file: string;
  readonly tail?: number;
  readonly since?: Date;
}

/**
 * Returns a node's log lines, oldest first. A line without a timestamp, as in a stack trace, inherits that of the
 * previous line.
 */
export function readNodeLog({ file, tail, since }: LogQuery): string[] {
  const lines = `${readIfExists(getRotatedPath(file))}${readIfExists(file)}`.split('\n').slice(0, -1);
  const recent = since === undefined ? lines : lines.slice(findFirstLineSince(lines, since));
  return tail === undefined ? recent : recent.slice(Math.max(0, recent.length - tail));
}

function findFirstLineSince(lines: readonly string[], since: Date): number {
  const index = lines.findIndex((line) => (parseTimestamp(line) ?? Number.NaN) >= since.getTime());
  return index === -1 ? lines.length : index;
}

/** Timestamp format of PD and TiKV logs, such as `[2026/11/30 14:00:00.123 +00:00]`. */
const TIMESTAMP_PATTERN = /^\[(\d{4})\/(\d\d)\/(\d\d) (\d\d:\d\d:\d\d\.\d{3}) ([+-]\d\d:\d\d)\]/;

function parseTimestamp(line: string): number | undefined {
  const found = TIMESTAMP_PATTERN.exec(line);
  return found ? Date.parse(`${found[1]}-${found[2]}-${found[3]}T${found[4]}${found[5]}`) : undefined;
}

function formatTimestamp(at: Date): string {
  return at.toISOString().replaceAll('-', '/').replace('T', ' ').replace('Z', ' +00:00');
}

function getRotatedPath(file: string): string {
  return `${file}.1`;
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
