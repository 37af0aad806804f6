/** One condition of an alert's expression. `value` and `limit` are PromQL. */
export interface Term {
  readonly value: string;
  readonly operator?: string;
  readonly limit?: string;
}

const STRING = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/gs;
const MATCHING = String.raw`\s*(?:on|ignoring)\s*\(_*\)`;
const GROUPING = String.raw`\s*group_(?:left|right)(?:\s*\(_*\))?`;
const SET_OPERATOR = new RegExp(String.raw`(?<![\w:])(?:and|or|unless)(?![\w:])(?:${MATCHING})?`, 'i');
const COMPARISON = new RegExp(String.raw`([=!]=|[<>]=?)(\s*bool\b)?(?:${MATCHING}(?:${GROUPING})?)?`, 'gi');
/** As in `(load > 4) * on (instance) group_left (name) info`, which only adds labels. */
const LABEL_JOIN = new RegExp(String.raw`(?<=^\(_*\)\s*)[*+]${MATCHING}${GROUPING}`, 'i');
const MIRRORED: Readonly<Record<string, string>> = { '<': '>', '>': '<', '<=': '>=', '>=': '<=' };

/**
 * Cuts an expression at its outermost operators, because a comparison hides the value while it is healthy. Prometheus 2
 * has no API for its parser. Whatever is not recognised stays whole.
 */
export function listTerms(expression: string): Term[] {
  const text = expression.trim();
  const outline = blankNested(text);
  if (text.replace(STRING, '').includes('#')) return [{ value: text }];
  if (/^\(_*\)$/.test(outline)) return listTerms(text.slice(1, -1));
  const cutAt = ({ index, 0: found }: RegExpExecArray) =>
    [text.slice(0, index).trim(), text.slice(index + found.length).trim()] as const;
  const [comparison] = outline.matchAll(COMPARISON);
  const joint = SET_OPERATOR.exec(outline) ?? (comparison ? null : LABEL_JOIN.exec(outline));
  if (joint) return cutAt(joint).flatMap(listTerms);
  if (!comparison || comparison[2] || outline.match(COMPARISON)?.length !== 1) return [{ value: text }];
  const [[left, right], operator = ''] = [cutAt(comparison), comparison[1]];
  return Number.isNaN(Number(left))
    ? [{ value: left, operator, limit: right }]
    : [{ value: right, operator: MIRRORED[operator] ?? operator, limit: left }];
}

/** Replaces strings and the contents of brackets with underscores, so that positions stay the same. */
function blankNested(text: string): string {
  let depth = 0;
  return text
    .replace(STRING, (string) => '_'.repeat(string.length))
    .replace(/./gs, (character) => {
      if (')]}'.includes(character)) depth -= 1;
      const shown = depth > 0 ? '_' : character;
      if ('([{'.includes(character)) depth += 1;
      return shown;
    });
}
