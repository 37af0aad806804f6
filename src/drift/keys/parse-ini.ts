import { buildCollection, buildScalar, type Parsed, ROOT, type Setting, type Span } from './setting.js';

/** Matches a comment, or else a line together with the lines that a final backslash joins to it. */
const STATEMENT = /[#;].*|\S(?:\\\r?\n|.)*/g;
const HEADER = /^\[([^\]]+)\]$/;
/** Matches a key and its `=`. MySQL also allows a key without a value. */
const KEY = /^([^\s=[!][^\s=]*(?: [^\s=]+)*)[ \t]*=[ \t]*|^([\w.-]+)$/;

/**
 * Parses an INI file or a systemd unit. INI has no standard, and its parsers on npm keep neither repeated keys nor
 * positions.
 *
 * @param dialect - In a `unit`, quotes are part of the value, because most of systemd's settings do not remove them.
 */
export function parseIni(text: string, dialect: 'ini' | 'unit'): Parsed {
  const top: Setting[] = [];
  const sections = new Map<string, { readonly entry: Span; readonly keys: Setting[] }>();
  let [keys, block] = [top, { start: 0, end: 0 }];
  for (const { 0: match, index: start } of text.matchAll(STATEMENT)) {
    if (/^[#;]/.test(match)) continue;
    const line = match.trimEnd();
    const end = start + line.length;
    const [, header] = HEADER.exec(line) ?? [];
    if (header !== undefined) {
      block = { start, end };
      const section = sections.get(header) ?? { entry: block, keys: [] };
      sections.set(header, section);
      keys = section.keys;
      continue;
    }
    const [key, name, flag] = KEY.exec(line) ?? [];
    if (key === undefined) return { errorAt: start };
    const value = line.slice(key.length).replace(/\\\r?\n/g, ' ');
    const place = { name: name ?? key, entry: { start, end }, body: { start: start + key.length, end } };
    keys.push(buildScalar(place, flag ? 'flag' : `text ${dialect === 'unit' ? joinWords(value) : unquote(value)}`));
    block.end = end;
  }
  const tables = [...sections].map(([name, { entry, keys: children }]) =>
    buildCollection({ name, entry, body: null }, 'table', children),
  );
  return { root: buildCollection(ROOT, 'table', [...top, ...tables]) };
}

/** Collapses the white space between words, such as the indentation of a continued line, but not inside quotes. */
const joinWords = (value: string): string => value.replace(/("[^"]*"|'[^']*')|\s+/g, (_, quoted = ' ') => quoted);

/** Removes quotes that protect nothing. */
const unquote = (value: string): string => /^(["'])((?! )[^"'#;$\\]*(?<! ))\1$/.exec(value)?.[2] ?? value;
