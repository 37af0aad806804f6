/** Returns the name that a configuration line sets, as in `name = value`, `name: value` or `name value`. */
export const getKey = (line: string): string => /^\s*([\w.-]+)/.exec(line)?.[1] ?? '';

/** The `prlimit` resource that each option of the shell's `ulimit` sets. */
const ULIMIT_RESOURCES: Readonly<Record<string, string>> = {
  d: 'data',
  f: 'fsize',
  l: 'memlock',
  n: 'nofile',
  s: 'stack',
  t: 'cpu',
  u: 'nproc',
  v: 'as',
};

/** Lists what a line of a configuration file, unit file or script sets: its key, environment variables and limits. */
export function listSettingNames(line: string): readonly string[] {
  const capture = (pattern: RegExp) => [...line.matchAll(pattern)].map(([, name = '']) => name);
  const key = getKey(line);
  if (key === 'ulimit') return capture(/ -[SH]*([a-z])/g).flatMap((option) => ULIMIT_RESOURCES[option] ?? []);
  return [key, ...(/^(\w*Environment|export)$/.test(key) ? capture(/[ "'=](\w+)(?==)/g) : [])];
}

export interface Assignment {
  readonly name: string;
  readonly value: string;
}

const FLAG = /(?<=^|\s)(--?[a-z][\w.-]*)(?:(?:=| +(?![-\\]|\d?[<>]))(\S+))?/gi;
const SETTING = /^\s*(?:export |Environment="?)?(\w[\w.-]*)(?:\s*[=:]\s*|\s+)("[^"]*"|\S+)\s*(?:#.*)?$/g;

const listAssignments = (line: string): readonly Assignment[] =>
  [...line.matchAll(FLAG), ...line.matchAll(SETTING)].map(([, name = '', value = '']) => ({
    name,
    value: value.replace(/^["']|["';]+$/g, ''),
  }));

export function subtractAssignments(lines: readonly string[], others: readonly string[]): readonly Assignment[] {
  const known = new Set(others.flatMap(listAssignments).map(({ name, value }) => `${name}=${value}`));
  return lines.flatMap(listAssignments).filter(({ name, value }) => !known.has(`${name}=${value}`));
}
