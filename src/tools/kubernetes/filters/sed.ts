import {
  type Arguments,
  compilePattern,
  type Filter,
  mapLines,
  refuse,
  type Syntax,
  translatePattern,
} from './stage.js';

const ADDRESS = String.raw`\d+|\$|/(?:\\.|[^/\\])*/`;
const RANGE = new RegExp(`^(${ADDRESS})(?:,(${ADDRESS}))?([pd])$`);
const SUBSTITUTION = /^s([/|#,])((?:\\.|(?!\1)[^\\])*)\1((?:\\[^\d]|(?!\1)[^\\&])*)\1(g?)$/;
const USAGE = "sed takes one command here: `-n 'FROM,TOp'`, `FROM,TOd`, or `s/OLD/NEW/` with plain new text";
const MAX_GROWTH_CHARS = 4 * 1024 ** 2;

export function buildSed({ has, getAll, operands }: Arguments): Filter {
  const [script = '', ...others] = [...getAll('e'), ...operands];
  const syntax = has('E') || has('r') ? 'extended' : 'basic';
  const [, , old, written = '', flag] = SUBSTITUTION.exec(script) ?? [];
  if (others.length > 0) refuse(USAGE);
  if (old !== undefined && !has('n')) {
    const pattern = compilePattern(translatePattern(old, syntax));
    const text = written.replace(/\\(.)/g, (_, one: string) => ({ n: '\n', t: '\t' })[one] ?? one);
    return mapLines((line) => {
      const matcher = pattern.matcher(line);
      let [result, end] = ['', 0];
      for (let isFirst = true; (isFirst || flag) && matcher.find(); isFirst = false) {
        [result, end] = [result + line.slice(end, matcher.start()) + text, matcher.end()];
        if (result.length > MAX_GROWTH_CHARS) refuse('sed can make a line up to 4 MiB long');
      }
      return (result + line.slice(end)).split('\n');
    });
  }
  const [, from = '$', to, command] = RANGE.exec(script) ?? [];
  if (from === '$' || (command === 'p') !== has('n')) refuse(USAGE);
  const [starts, ends] = [buildAddress(from, syntax), buildAddress(to ?? '0', syntax)];
  return {
    async *run(lines) {
      let [number, isInside] = [0, false];
      for await (const line of lines) {
        number += 1;
        const isFirst: boolean = !isInside && (/^\d/.test(from) ? number === Number(from) : starts(line, number));
        if ((isInside || isFirst) === (command === 'p')) yield line;
        // A pattern that ends a range is not tried on the range's first line.
        isInside = (isInside || isFirst) && ((isFirst && to?.startsWith('/') === true) || !ends(line, number));
      }
    },
  };
}

function buildAddress(text: string, syntax: Syntax): (line: string, number: number) => boolean {
  if (!text.startsWith('/')) return (_, number) => number >= Number(text);
  const pattern = compilePattern(translatePattern(text.slice(1, -1), syntax));
  return (line) => pattern.test(line);
}
