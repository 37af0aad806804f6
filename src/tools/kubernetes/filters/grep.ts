import type { RE2JS } from 're2js';
import type { OptionSpec } from '../../../policy/shell/options.js';
import { type Arguments, compilePattern, type Filter, refuse, translatePattern } from './stage.js';

export const GREP_OPTIONS: OptionSpec = {
  flags: 'ivEFPwxcnoahs',
  valued: 'eABCm',
  longs: ['color', 'line-buffered', 'no-group-separator'],
  longValued: ['color'],
  dashValues: ['e'],
};

const MAX_CONTEXT_LINES = 200;

export function buildGrep({ program, has, getAll, getCount, operands, ignoresCase }: Arguments): Filter {
  const patterns = has('e') ? getAll('e') : operands.slice(0, 1);
  if (patterns.length === 0 || operands.length > (has('e') ? 0 : 1)) refuse('grep takes one pattern, and no file');
  const syntax =
    has('F') || program === 'fgrep' ? 'fixed' : has('E') || has('P') || program === 'egrep' ? 'extended' : 'basic';
  const any = patterns.map((one) => `(?:${translatePattern(one, syntax)})`).join('|');
  const whole = has('x') ? `^(?:${any})$` : has('w') ? `\\b(?:${any})\\b` : any;
  const pattern = compilePattern(whole, has('i') || (ignoresCase && !has('v')));
  const [before = 0, after = 0] = ['B', 'A'].map((side) => getCount(side) ?? getCount('C'));
  if (before > MAX_CONTEXT_LINES) refuse(`grep shows up to ${MAX_CONTEXT_LINES} lines before a match`);
  const limit = getCount('m') ?? Infinity;
  const isWanted = (line: string) => pattern.test(line) !== has('v');
  const label = (number: number, mark: string) => (has('n') ? `${number}${mark}` : '');
  if (has('c'))
    return {
      async *run(lines) {
        let count = 0;
        for await (const line of lines) if (isWanted(line) && ++count >= limit) break;
        yield String(count);
      },
    };
  return {
    isSearch: true,
    async *run(lines) {
      const earlier: string[] = [];
      let [number, found, shown, shownUntil] = [0, 0, 0, 0];
      for await (const line of lines) {
        number += 1;
        if (found < limit && isWanted(line)) {
          if (before + after > 0 && found > 0 && number - earlier.length > shown + 1) yield '--';
          yield* earlier.splice(0);
          yield* (has('o') ? listMatches(pattern, line) : [line]).map((text) => label(number, ':') + text);
          [found, shown, shownUntil] = [found + 1, number, number + after];
        } else if (number <= shownUntil) {
          yield label(number, '-') + line;
          shown = number;
        } else if (earlier.push(label(number, '-') + line) > before) earlier.shift();
        if (found >= limit && number >= shownUntil) return;
      }
    },
  };
}

function listMatches(pattern: RE2JS, line: string): readonly string[] {
  const [matcher, found]: [ReturnType<RE2JS['matcher']>, string[]] = [pattern.matcher(line), []];
  while (matcher.find()) found.push(matcher.group() ?? '');
  return found.filter(Boolean);
}
