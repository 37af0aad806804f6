/*
 * kubectl's dialect of JSONPath. It differs from the standard one in its templates, ranges and escaped dots, so no
 * library reads it.
 */

/** Selects values from one value. */
export type Path = (value: unknown) => readonly unknown[];

export type Template = readonly (string | Path | { readonly over: Path; readonly body: Template })[];

const listChildren: Path = (value) => (typeof value === 'object' && value !== null ? Object.values(value) : []);
const listAll: Path = (value) => [value, ...listChildren(value).flatMap(listAll)];
const selectKey = (value: unknown, key: string): readonly unknown[] =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, key) ? [Reflect.get(value, key)] : [];
const dropEscapes = (text: string): string => text.replace(/\\(.)/g, '$1');

/** Each kind of step, with the function that builds it from its match. */
const STEPS: readonly (readonly [RegExp, (match: RegExpExecArray) => Path | null])[] = [
  [/^\.\./, () => listAll],
  [/^\.?(\*|\[\*?\])/, () => listChildren],
  [
    /^\.?((?:[\w/-]|\\.)+)/,
    ([, key = '']) =>
      (value) =>
        selectKey(value, dropEscapes(key)),
  ],
  [
    /^\.?\[(-?\d+)\]/,
    ([, at]) =>
      (value) =>
        Array.isArray(value) ? value.slice(Number(at)).slice(0, 1) : [],
  ],
  [
    /^\.?\[(-?\d*):(-?\d*)\]/,
    ([, from, to]) =>
      (value) =>
        Array.isArray(value) ? value.slice(Number(from), to ? Number(to) : undefined) : [],
  ],
  [/^\.?\[((?:\s*(?:'[^']*'|"[^"]*")\s*,?)+)\]/, ([, keys = '']) => selectQuoted(keys)],
  [/^\[\?\(\s*@([^\s=!<>)]*)\s*(?:([=!]=|[<>]=?)\s*('[^']*'|"[^"]*"|[\w.-]+))?\s*\)\]/, selectWhere],
  [/^\.$/, () => (value) => [value]],
];

/** A quoted name is a key if the value has it, and otherwise a path. */
function selectQuoted(list: string): Path {
  const keys = [...new Set(list.match(/'[^']*'|"[^"]*"/g)?.map((key) => key.slice(1, -1)))];
  return (value) =>
    keys.flatMap((key) => {
      const own = selectKey(value, dropEscapes(key));
      return own.length > 0
        ? own
        : key
            .split('.')
            .reduce<readonly unknown[]>((found, part) => found.flatMap((one) => selectKey(one, part)), [value]);
    });
}

function selectWhere([, field = '', operator, written = '']: RegExpExecArray): Path | null {
  const path = parsePath(field);
  const wanted = written.replace(/^(["'])(.*)\1$/s, '$2');
  const holds = (found: unknown) => {
    if (!operator) return true;
    if (operator === '==' || operator === '!=') return (String(found) === wanted) === (operator === '==');
    const difference = typeof found === 'number' ? found - Number(wanted) : Number.NaN;
    return (difference === 0 && operator.endsWith('=')) || (operator.startsWith('<') ? difference < 0 : difference > 0);
  };
  return path && ((value) => listChildren(value).filter((item) => path(item).some(holds)));
}

/** Each further `..` would multiply the work. */
const hasOneDescent = (text: string): boolean => text.split('..').length <= 2;

/** Parses a path such as `.items[*].metadata.name`, with or without braces. Returns `null` if it is not valid. */
export function parsePath(text: string): Path | null {
  const steps: Path[] = [];
  if (!hasOneDescent(text)) return null;
  for (
    let rest = text
      .trim()
      .replace(/^\{(.*)\}$/s, '$1')
      .replace(/^[$@]/, '');
    rest !== '';
  ) {
    const [pattern, build] = STEPS.find(([one]) => one.test(rest)) ?? [];
    const match = pattern?.exec(rest);
    const step = match && build?.(match);
    if (!match || !step) return null;
    steps.push(step);
    rest = rest.slice(match[0].length);
  }
  return (value) => steps.reduce<readonly unknown[]>((found, step) => found.flatMap(step), [value]);
}

const ACTION = /(\{(?:"(?:\\.|[^"\\])*"|'[^']*'|[^{}"'])*\})/;

/** Parses the value of `-o jsonpath`. Returns `null` if it is not valid. */
export function parseTemplate(text: string): Template | null {
  const open: Template[number][][] = [[]];
  for (const [at, part] of text.split(ACTION).entries()) {
    const action = part.slice(1, -1).trim();
    const [, keyword, rest = ''] = /^(range\b|end$)?(.*)/s.exec(action) ?? [];
    const current = open.at(-1);
    const isText = at % 2 === 0 || /^["']/.test(action);
    const path = isText ? undefined : parsePath(rest);
    if (!current || path === null || (at % 2 === 0 && /[{}]/.test(part))) return null;
    if (!path)
      current.push(
        at % 2 === 0 ? part : dropEscapes(action.slice(1, -1).replaceAll('\\n', '\n').replaceAll('\\t', '\t')),
      );
    else if (keyword === 'end') open.pop();
    else if (keyword === 'range') {
      const body: Template[number][] = [];
      current.push({ over: path, body });
      open.push(body);
    } else current.push(path);
  }
  return hasOneDescent(text) ? (open[0] ?? null) : null;
}

export const formatValues = (values: readonly unknown[], separator = ' '): string =>
  values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value))).join(separator);

/** Yields the text in pieces, because a short template can print far more than its input. */
export function* renderTemplate(template: Template, value: unknown): Generator<string> {
  for (const part of template) {
    if (typeof part === 'string') yield part;
    else if (typeof part === 'function') yield formatValues(part(value));
    else for (const item of part.over(value)) yield* renderTemplate(part.body, item);
  }
}

const MAX_COLUMNS = 20;

/** Parses the value of `-o custom-columns`. Returns `null` if it is not valid. */
export function parseColumns(text: string): readonly { readonly head: string; readonly path: Path }[] | null {
  const written = text.split(/,(?![^[]*\])/);
  const columns = written.flatMap((column) => {
    const [, head, field = ''] = /^([^:]*):(.+)$/s.exec(column) ?? [];
    const path = head !== undefined && parsePath(field);
    return path ? { head: head.trim(), path } : [];
  });
  return columns.length === written.length && columns.length <= MAX_COLUMNS ? columns : null;
}
