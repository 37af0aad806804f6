import { parseJsonOrUndefined } from '../../domain/text/json.js';

/** The JSON values in a text. `isComplete` is false if any of them is truncated or invalid. */
export interface JsonValues {
  readonly values: readonly unknown[];
  readonly isComplete: boolean;
}

/** Skips other text between the values, because a program's stdout and stderr often go to the same file. */
export function splitJsonValues(text: string): JsonValues {
  const whole = parseJsonOrUndefined(text);
  if (whole !== undefined) return { values: [whole], isComplete: true };
  const values: unknown[] = [];
  let isComplete = true;
  for (let at = 0; at < text.length; ) {
    const startsValue = /^[ \t]*(?:\{|\[\s*[{\]])/.test(text.slice(at, at + 80));
    const end = startsValue ? findEndOfValue(text, at) : text.indexOf('\n', at) + 1 || text.length;
    const part = text.slice(at, end);
    const value = startsValue ? parseJsonOrUndefined(part) : undefined;
    if (value !== undefined) values.push(value);
    else if (startsValue || part.includes('":')) isComplete = false;
    at = end;
  }
  return { values, isComplete };
}

/** Returns the index after the bracket that closes the object or array at `start`, or the text's length. */
function findEndOfValue(text: string, start: number): number {
  let [depth, isInString] = [0, false];
  for (let at = start; at < text.length; at += 1) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === '{' || char === '[') depth += 1;
    else if (char === '}' || char === ']') {
      depth -= 1;
      if (depth === 0) return at + 1;
    }
  }
  return text.length;
}
