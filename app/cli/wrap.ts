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
  const lines: string[] = [];
  let current = indent;
  for (const token of line.slice(indent.length).match(/ *[^ ]+/g) ?? []) {
    const width = Math.max(MIN_WRAP_WIDTH, lines.length === 0 ? first : rest);
    const isEmpty = current.trim() === '';
    if (isEmpty || current.length + token.length <= width) {
      current += isEmpty ? token.trimStart() : token;
    } else {
      lines.push(current);
      current = hang + token.trimStart();
    }
  }
  return [...lines, current];
}
