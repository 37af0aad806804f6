import type * as bash from 'unbash';

export type KnownVariables = ReadonlyMap<string, string>;

/** Matches text that is not subject to word splitting or globbing. */
const PLAIN = /^[\w@%+=:,./-]+$/;

/** A longer list of values would be too much for an approver to review. */
export const MAX_EXPANSIONS = 64;

/** Expands braces and known variables in a word as bash would. Returns `null` if the result is decided at run time. */
export function expandWord(word: bash.Word, known: KnownVariables): readonly string[] | null {
  if (/(^|[=:])~/.test(word.text)) return null;
  let made: readonly string[] = [''];
  for (const part of word.parts ?? [{ type: 'Literal', value: word.value, text: word.text } as bash.LiteralPart]) {
    const texts = expandPart(part, known);
    if (!texts || texts.length * made.length > MAX_EXPANSIONS) return null;
    made = made.flatMap((before) => texts.map((text) => before + text));
  }
  return made;
}

function expandPart(part: bash.WordPart, known: KnownVariables): readonly string[] | null {
  switch (part.type) {
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return [part.value];
    case 'Literal':
      // Give up if the text contains a glob character, because it could combine with an adjacent expansion to form a
      // glob.
      return /[*?[\]]/.test(part.text) ? null : [part.value];
    case 'DoubleQuoted': {
      const texts = part.parts.map((inner) => (inner.type === 'Literal' ? [inner.value] : expandPart(inner, known)));
      return texts.every((text) => text !== null) ? [texts.flat().join('')] : null;
    }
    case 'SimpleExpansion':
      return expandVariable(part.text.slice(1), known);
    case 'ParameterExpansion':
      return part.prefix || part.index || part.operation ? null : expandVariable(part.parameter, known);
    case 'BraceExpansion':
      return expandBraces(part.text.slice(1, -1));
    default:
      return null;
  }
}

function expandVariable(name: string, known: KnownVariables): readonly string[] | null {
  const value = known.get(name);
  return value !== undefined && PLAIN.test(value) ? [value] : null;
}

/** Expands `a,b` or `0..3`. Nested, zero-padded and stepped forms give `null`, and so count as unknown. */
function expandBraces(inner: string): readonly string[] | null {
  const [, from, to] = /^(0|[1-9]\d{0,5})\.\.(0|[1-9]\d{0,5})$/.exec(inner) ?? [];
  if (from !== undefined && to !== undefined) return expandRange(Number(from), Number(to));
  const items = inner.split(',');
  return items.length > 1 && items.every((item) => PLAIN.test(item)) ? items : null;
}

function expandRange(from: number, to: number): readonly string[] | null {
  const count = Math.abs(to - from) + 1;
  if (count > MAX_EXPANSIONS) return null;
  return Array.from({ length: count }, (_, index) => String(from < to ? from + index : from - index));
}
