import { type Arguments, compilePattern, type Filter, mapLines, refuse, translatePattern } from './stage.js';

/** A line, then its fields. */
type Fields = readonly string[];
type Term = (fields: Fields, number: number) => string;
type Test = (fields: Fields, number: number) => boolean;

const TERM = String.raw`\$(?:\d+|NF)|N[RF]|"(?:\\.|[^"\\])*"|-?\d+(?:\.\d+)?`;
const REGEX = String.raw`/((?:\\.|[^/\\])*)/`;
const TEST = new RegExp(
  String.raw`^\s*(?:(?:(${TERM})\s*)?(!?)~?\s*${REGEX}|(${TERM})\s*([=!]=|[<>]=?)\s*(${TERM}))\s*(&&|\|\||(?=\{)|$)`,
);
const PRINT = new RegExp(String.raw`^\{\s*print((?:\s*(?:${TERM}|,))*)\s*;?\s*\}$`);
const USAGE =
  'awk takes only a condition and a print of fields here, as in `$3 != "Running" {print $1, $3}`; use jq for more';

/** Supports what people use on a table: `CONDITION {print FIELDS}`, either part of which is optional. */
export function buildAwk({ getAll, operands }: Arguments): Filter {
  const [separator] = getAll('F').map((one) => (one === '\\t' ? '\t' : one));
  if (operands.length !== 1 || (separator ?? ' ').length !== 1) refuse(USAGE);
  let rest = operands[0]?.trim() ?? '';
  const alternatives: Test[][] = [[]];
  for (let match = TEST.exec(rest); match; match = TEST.exec(rest)) {
    alternatives.at(-1)?.push(buildTest(match));
    if (match[7] === '||') alternatives.push([]);
    rest = rest.slice(match[0].length);
  }
  const printed = rest === '' ? '' : (PRINT.exec(rest)?.[1] ?? refuse(USAGE));
  const terms = (printed.match(new RegExp(`${TERM}|,`, 'g')) ?? ['$0']).map(buildTerm);
  return mapLines((line, number) => {
    const fields = [line, ...(separator && separator !== ' ' ? line.split(separator) : (line.match(/\S+/g) ?? []))];
    const isWanted = alternatives.some((tests) => tests.every((test) => test(fields, number)));
    return isWanted ? [terms.map((term) => term(fields, number)).join('')] : [];
  });
}

function buildTerm(text: string): Term {
  if (text === ',') return () => ' ';
  if (text === 'NR') return (_, number) => String(number);
  if (text === 'NF') return (fields) => String(fields.length - 1);
  if (text.startsWith('$')) return (fields) => fields.at(text === '$NF' ? -1 : Number(text.slice(1))) ?? '';
  const constant = text.replace(/^"|"$/g, '').replace(/\\(.)/g, (_, one: string) => (one === 't' ? '\t' : one));
  return () => constant;
}

function buildTest([, searched = '$0', negation, regex, left = '', operator = '', right = '']: RegExpExecArray): Test {
  if (regex !== undefined) {
    const [term, pattern] = [buildTerm(searched), compilePattern(translatePattern(regex, 'extended'))];
    return (fields, number) => pattern.test(term(fields, number)) !== (negation === '!');
  }
  const terms = [left, right].map(buildTerm);
  return (fields, number) => {
    const [a = '', b = ''] = terms.map((term) => term(fields, number));
    const areNumbers = [a, b].every((one) => /^-?\d+(\.\d+)?$/.test(one));
    const order = areNumbers ? Number(a) - Number(b) : Number(a > b) - Number(a < b);
    if (operator === '!=') return order !== 0;
    return order === 0 ? operator.endsWith('=') : operator.startsWith(order < 0 ? '<' : '>');
  };
}
