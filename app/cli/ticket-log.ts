import { closeSync, fstatSync, openSync, readSync, watch } from 'node:fs';
import { parseJsonOrUndefined } from '../../src/domain/text/json.js';
import { getTicketLogFile, type TicketLogEntry } from '../worker/ticket-log.js';
import { formatCliCommand } from './format-command.js';
import { printParagraph } from './paragraph.js';
import type { Screen } from './screen.js';

/** Includes what happened while this process was starting. Returns a function that stops the printing. */
export function printTicketLog(home: string, screen: Screen): () => void {
  const printed = new Set<string>();
  function print({ at, seq, ticket, text, next }: TicketLogEntry): void {
    // Duplicates occur when Temporal runs a workflow task twice.
    const key = `${ticket} ${seq}`;
    if (Date.parse(at) < performance.timeOrigin || printed.has(key)) return;
    printed.add(key);
    const lines = [`${ticket} ${text}`, ...(next ? [formatCliCommand(`${next} ${ticket}`, home)] : [])];
    printParagraph(screen, { tag: 'ticket', lines, at });
  }
  try {
    return followLines(getTicketLogFile(home), (line) => {
      const entry = parseJsonOrUndefined(line) as TicketLogEntry | undefined;
      if (entry) print(entry);
    });
  } catch (error) {
    screen.err(`tickets will not be printed here: ${(error as Error).message}`);
    return () => {};
  }
}

/** Reports only complete lines, including those appended later. Creates the file if it is missing. */
function followLines(path: string, onLine: (line: string) => void): () => void {
  const file = openSync(path, 'a+', 0o600);
  let offset = 0;
  function readNewLines(): void {
    const { size } = fstatSync(file);
    // Log rotation may have truncated the file.
    if (size < offset) offset = 0;
    const added = Buffer.alloc(size - offset);
    readSync(file, added, 0, added.length, offset);
    const end = added.lastIndexOf('\n') + 1;
    offset += end;
    for (const line of added.toString('utf8', 0, end).split('\n')) onLine(line);
  }
  const watcher = watch(path, { persistent: false }, readNewLines).on('error', () => undefined);
  readNewLines();
  return () => {
    watcher.close();
    closeSync(file);
  };
}
