import { RE2JS } from 're2js';
import { KubernetesError } from '../../../kubernetes/objects.js';

export type Lines = AsyncIterable<string>;

/** A stage of a pipeline, which Medic runs itself. It holds no more of its input than its job needs. */
export interface Filter {
  /** Set for a search, whose empty output is a negative answer. */
  readonly isSearch?: true;
  run(lines: Lines): Lines;
}

/** A filter's command line. Options go by their short names. */
export interface Arguments {
  readonly program: string;
  readonly operands: readonly string[];
  /** Set if a search is to ignore case even without `-i`. */
  readonly ignoresCase: boolean;
  has(option: string): boolean;
  getAll(option: string): readonly string[];
  getCount(option: string): number | undefined;
}

/** Ends the parsing or the run of a filter. The message says what would work instead. */
export function refuse(why: string): never {
  throw new KubernetesError(why, 400);
}

const MAX_HELD_CHARS = 32 * 1024 ** 2;
/** What a line costs in memory besides its text. */
const LINE_OVERHEAD = 16;

/** Holds the last `count` lines, or all of them. */
export async function holdLines(lines: Lines, count = Infinity): Promise<string[]> {
  let [held, first, chars]: [string[], number, number] = [[], 0, 0];
  for await (const line of lines) {
    held.push(line);
    chars += line.length + LINE_OVERHEAD;
    if (held.length - first > count) chars -= (held[first++]?.length ?? 0) + LINE_OVERHEAD;
    if (first > held.length / 2) [held, first] = [held.slice(first), 0];
    if (chars > MAX_HELD_CHARS) refuse('a filter can hold up to 32 MiB; pick lines with grep or head first');
  }
  return held.slice(first);
}

/** Builds a filter that turns each line into any number of lines. The first line has the number 1. */
export const mapLines = (map: (line: string, number: number) => readonly string[]): Filter => ({
  async *run(lines) {
    let number = 0;
    for await (const line of lines) yield* map(line, ++number);
  },
});

const MAX_PROGRAM_SIZE = 1_000;

export type Syntax = 'basic' | 'extended' | 'fixed';

/** In a basic expression, these characters are operators only after a backslash. */
const toExtended = (pattern: string): string =>
  pattern.replace(/\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\.|[|(){}+?]/gs, (part) =>
    /^\\[|(){}+?]$/.test(part) ? part.slice(1) : part.length === 1 ? `\\${part}` : part,
  );

/** Writes a pattern of `grep`, `sed` or `awk` as RE2 does. */
export const translatePattern = (pattern: string, syntax: Syntax): string =>
  syntax === 'fixed'
    ? RE2JS.quote(pattern)
    : (syntax === 'basic' ? toExtended(pattern) : pattern)
        .replace(/\\./gs, (part) => (/[<>]/.test(part) ? '\\b' : part))
        .replace(/^\*/, '\\*');

/** RE2 matches in linear time, so no pattern can stall the worker by backtracking. */
export function compilePattern(pattern: string, ignoresCase = false): RE2JS {
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(pattern, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
  } catch (error) {
    refuse(`patterns are RE2, without backreferences or lookaround: ${(error as Error).message}`);
  }
  return compiled.programSize() > MAX_PROGRAM_SIZE ? refuse('the pattern is too large; use a shorter one') : compiled;
}
