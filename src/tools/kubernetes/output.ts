import { StringDecoder } from 'node:string_decoder';
import { setImmediate as yieldToOthers } from 'node:timers/promises';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { redact } from '../../domain/text/redact.js';
import type { Filter, Lines } from './filters/stage.js';

export type Chunks = AsyncIterable<Uint8Array> | Iterable<string>;

export interface Output {
  readonly text: string;
  /** The lines that were read, before any filter. */
  readonly linesRead: number;
  /** Set if a search found nothing. */
  readonly isUnmatched: boolean;
  /** What was left out although the command asked for it. */
  readonly gaps: readonly string[];
}

export interface Pipeline {
  readonly filters: readonly Filter[];
  readonly secrets: readonly string[];
  readonly maxChars: number;
}

interface Progress {
  lines: number;
  readonly gaps: Set<string>;
}

/**
 * Masks a text as it arrives, and passes it through the filters. They see only masked text, so neither their output nor
 * the absence of a match says anything about a secret. Memory does not grow with the text.
 *
 * @throws KubernetesError if a filter fails.
 */
export async function filterText(chunks: Chunks, { filters, secrets, maxChars }: Pipeline): Promise<Output> {
  const progress: Progress = { lines: 0, gaps: new Set() };
  const masked = stopInTime(maskLines(splitLines(chunks, progress), secrets, progress), progress);
  const lines = await keepEnds(
    filters.reduce((input, filter) => filter.run(input), masked),
    maxChars,
    progress,
  );
  return {
    text: lines.join('\n'),
    linesRead: progress.lines,
    isUnmatched: lines.length === 0 && filters.some(({ isSearch }) => isSearch),
    gaps: [...progress.gaps],
  };
}

const describeStop = (why: string, { lines }: Progress): string =>
  `${why} after ${formatCountWithNoun(lines, 'line')}, and the rest was not read; narrow it, as with --since-time or --tail`;

const MAX_LINE_CHARS = 1024 ** 2;

async function* splitLines(chunks: Chunks, progress: Progress): Lines {
  const decoder = new StringDecoder();
  let [pending, isCut] = ['', false];
  try {
    for await (const chunk of chunks) {
      for (const [at, part] of decoder.write(chunk).split('\n').entries()) {
        if (at > 0) {
          progress.lines += 1;
          yield pending;
          [pending, isCut] = ['', false];
        }
        if (!isCut) pending += part;
        if (pending.length <= MAX_LINE_CHARS) continue;
        // The redactor would not recognise the first half of a secret, so the cut is between words.
        [pending, isCut] = [pending.slice(0, Math.max(0, pending.lastIndexOf(' ', MAX_LINE_CHARS))), true];
        progress.gaps.add('a line was longer than 1 MiB, and its end was not read');
      }
    }
  } catch {
    progress.gaps.add(describeStop('the response timed out or broke off', progress));
    return;
  }
  if (pending === '') return;
  progress.lines += 1;
  yield pending;
}

const BATCH_CHARS = 64 * 1024;
/** A secret can be recognisable only by the lines around it, so this much of each batch is masked again with the next. */
const CONTEXT_CHARS = 16 * 1024;

async function* maskLines(lines: Lines, known: readonly string[], { gaps }: Progress): Lines {
  let [batch, chars]: [string[], number] = [[], 0];
  /** Where a private key began that has not ended yet. */
  let keyAt: number | undefined;
  const mask = () => {
    if (keyAt !== undefined) gaps.add('a private key has no end, so the lines after it were masked with it');
    return batch.length > 0 ? redact(batch.join('\n'), { known }).text.split('\n') : [];
  };
  for await (const line of lines) {
    batch.push(line);
    chars += line.length + 1;
    const marker = line.match(/-----(BEGIN|END) [A-Z\d ]{0,40}PRIVATE KEY/g)?.at(-1);
    if (marker) keyAt = marker.includes('BEGIN') ? (keyAt ?? chars) : undefined;
    if (chars < BATCH_CHARS || (keyAt !== undefined && chars - keyAt < CONTEXT_CHARS)) continue;
    const masked = mask();
    let left = CONTEXT_CHARS;
    const cut = masked.findLastIndex((one) => {
      left -= one.length + 1;
      return left < 0;
    });
    [batch, chars, keyAt] = [masked.splice(cut + 1), 0, undefined];
    yield* masked;
    await yieldToOthers();
  }
  yield* mask();
}

export const MAX_READ_MS = 20_000;

/** A request has the same timeout, but that does not cover slow filters on text that has arrived. */
async function* stopInTime(lines: Lines, progress: Progress): Lines {
  const deadlineMs = performance.now() + MAX_READ_MS;
  let count = 0;
  for await (const line of lines) {
    if (performance.now() > deadlineMs)
      return void progress.gaps.add(describeStop('time ran out', { ...progress, lines: count }));
    count += 1;
    yield line;
  }
}

async function keepEnds(lines: Lines, maxChars: number, { gaps }: Progress): Promise<string[]> {
  const [head, tail]: [string[], string[]] = [[], []];
  const half = Math.floor(maxChars / 2);
  let [headChars, tailChars, first] = [0, 0, 0];
  let omitted = 0;
  for await (const whole of lines) {
    const line = whole.slice(0, half - 1);
    if (line !== whole) gaps.add(`a line was cut after ${half - 1} characters`);
    headChars += line.length + 1;
    if (headChars <= half) {
      head.push(line);
      continue;
    }
    tail.push(line);
    for (tailChars += line.length + 1; tailChars > half; omitted += 1) tailChars -= (tail[first++]?.length ?? 0) + 1;
    if (first > tail.length / 2) first -= tail.splice(0, first).length;
  }
  if (omitted === 0) return [...head, ...tail];
  gaps.add(
    `${formatCountWithNoun(omitted, 'line')} after line ${head.length} are left out; pick lines with grep, head or sed -n`,
  );
  return [...head, `[... ${omitted} more]`, ...tail.slice(first)];
}
