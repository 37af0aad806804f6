import wrapAnsi from 'wrap-ansi';

/** Maximum line widths for wrapped text, in columns. */
export interface WrapWidths {
  readonly first: number;
  /** Defaults to `first`. */
  readonly rest?: number;
}

/** Minimum wrapping width. Lines overflow on a narrower screen. */
export const MIN_WRAP_WIDTH = 20;

/**
 * Wraps a line at spaces. Continuation lines are indented by two more columns, so that they do not look like new lines.
 * A word wider than the screen is not split, because users copy IDs, paths and commands.
 */
export function wrap(line: string, { first, rest = first }: WrapWidths): string[] {
  const indent = /^ */.exec(line)?.[0] ?? '';
  const hang = `${indent}  `;
  const [head = '', ...overflow] = wrapWords(line.slice(indent.length), first, indent);
  const tail = overflow.length === 0 ? [] : wrapWords(overflow.join(' '), rest, hang);
  return [indent + head, ...tail.map((row) => hang + row)];
}

const wrapWords = (text: string, width: number, indent: string): string[] =>
  wrapAnsi(text, Math.max(1, Math.max(MIN_WRAP_WIDTH, width) - indent.length)).split('\n');
