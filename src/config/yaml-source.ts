import type { Document, ErrorCode, Node, Scalar } from 'yaml';
import { isMap, isNode, isPair, isScalar, LineCounter, parseDocument, visit } from 'yaml';
import { toOneLine } from '../domain/text/plain-text.js';
import type { ConfigIssue, Position } from './config-issue.js';
import { buildConfigError } from './config-issue.js';
import { normalizeYamlSpaces } from './unicode-spaces.js';

export interface YamlText {
  readonly path: string;
  readonly text: string;
  /** The file line on which the text starts. It is 1 unless the text is another file's front matter. */
  readonly firstLine?: number;
  /** Set for the file of another program that applies YAML 1.1's merge keys (`<<`). */
  readonly hasMergeKeys?: boolean;
}

export type YamlPath = readonly PropertyKey[];

export interface YamlSource {
  readonly value: unknown;
  /** Returns a path as the file spells it, for messages. It differs for a key that has two names. */
  getWrittenPath(path: YamlPath): YamlPath;
  /** Returns a scalar's source text, such as `0.10` or `yes`. */
  getSourceText(path: YamlPath): string | undefined;
  /** Returns the position of a value, or of its nearest ancestor if the value does not exist. */
  getPosition(path: YamlPath): Position;
  /** Returns the position of a character within the text value at `path`. `offset` counts from 0. */
  getTextPosition(path: YamlPath, offset: number): Position;
  getKeyPosition(path: YamlPath, key: string): Position;
}

/**
 * Parses one YAML 1.2 document without executing anything. Duplicate keys, unknown tags, unresolved aliases and
 * additional documents are errors. Throws `MEDIC_CONFIG_SYNTAX`, listing every problem.
 */
export function parseYamlSource({ path, text: given, firstLine = 1, hasMergeKeys }: YamlText): YamlSource {
  const text = normalizeYamlSpaces(given);
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, merge: hasMergeKeys });
  const at = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { line: line + firstLine - 1, column: col };
  };
  const complaints = [...listSyntaxIssues(document, text, at), ...listUnusableValues(document, text, at)];
  if (complaints.length > 0) throw buildConfigError(path, complaints);
  return {
    value: toPlainValue(document, path, at),
    getWrittenPath: (where) => where,
    getSourceText: (where) => {
      const node = document.getIn(where, true);
      return isScalar(node) ? node.source : undefined;
    },
    getPosition: (where) => at(getValueOffset(document, where)),
    getTextPosition: (where, offset) =>
      at(getCharacterOffset(document.getIn(where, true), text, offset) ?? getValueOffset(document, where)),
    getKeyPosition: (where, key) => at(getKeyOffset(document, where, key) ?? getValueOffset(document, where)),
  };
}

function listSyntaxIssues(document: Document.Parsed, text: string, at: (offset: number) => Position): ConfigIssue[] {
  const found = [...document.errors, ...document.warnings].map(({ code, message, pos: [offset] }): SyntaxIssue => {
    const cause = code === 'TAB_AS_INDENT' ? { offset, message: TAB_ERROR } : findRootCause(text, offset);
    if (cause) return cause;
    const errorText =
      code === 'DUPLICATE_KEY' ? `\`${getKeyAt(text, offset)}\` is given more than once` : MESSAGE_OVERRIDES[code];
    return { offset, message: errorText ?? message };
  });
  const causes = found.filter(({ message }) => [TAB_ERROR, FENCE_ERROR, QUOTES_ERROR].includes(message));
  const uniqueFaults = new Map(
    (causes.length > 0 ? causes : found).map((fault) => [`${fault.offset} ${fault.message}`, fault]),
  );
  return [...uniqueFaults.values()].map(({ offset, message }) => ({
    code: 'MEDIC_CONFIG_SYNTAX',
    at: at(offset),
    message: `${message}.`,
  }));
}

interface SyntaxIssue {
  readonly offset: number;
  readonly message: string;
}

/** Replacements for parser messages that are aimed at programmers. */
const MESSAGE_OVERRIDES: Partial<Record<ErrorCode, string>> = {
  MULTIPLE_DOCS: 'A second YAML document starts here, but only one is supported',
};

const TAB_ERROR = 'This line is indented with a tab; use spaces';
const QUOTES_ERROR = 'A value that starts with `{{` or `!` must be in quotes';
const FENCE_ERROR = 'This line is a Markdown code fence, not YAML: keep only the text between the fences';

/**
 * Finds the root cause of a parser error: a Markdown fence around a pasted example, an unquoted placeholder or
 * negation, or a tab in the indentation. The line after the error is also checked for a tab, because the parser may
 * have treated it as a continuation of the failing line.
 */
function findRootCause(text: string, offset: number): SyntaxIssue | null {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  const lines = text.slice(start);
  if (/^ *(?:```|~~~)/.test(lines)) return { offset: start, message: FENCE_ERROR };
  const unquoted = /^[ -]*[\w-]+: +(?=\{\{|![\w(])/.exec(lines);
  if (unquoted) return { offset: start + unquoted[0].length, message: QUOTES_ERROR };
  const tab = /^(?:[^\n]*\n)?? *\t/.exec(lines);
  return tab && { offset: start + tab[0].length - 1, message: TAB_ERROR };
}

const getKeyAt = (text: string, offset: number): string => /^[^\s:]+/.exec(text.slice(offset))?.[0] ?? '';

/**
 * Finds values that parse but are unusable: unresolved aliases, characters corrupted when the file was saved, and
 * forms of a command that YAML has joined into one.
 */
function listUnusableValues(document: Document.Parsed, text: string, at: (offset: number) => Position): ConfigIssue[] {
  const found: ConfigIssue[] = [];
  const complain = (errorText: string, { range }: Node) =>
    found.push({ code: 'MEDIC_CONFIG_SYNTAX', at: at(range?.[0] ?? 0), message: errorText });
  visit(document, {
    Alias(_key, alias) {
      if (!alias.resolve(document)) complain(`\`*${alias.source}\` does not match any anchor defined above it.`, alias);
    },
    Scalar(_key, scalar, ancestors) {
      if (isCommandForm(ancestors) && joinsLines(scalar, text)) complain(JOINED_FORMS_ERROR, scalar);
      if (typeof scalar.value === 'string' && scalar.value.includes(REPLACEMENT_CHARACTER))
        complain(
          `\`${toOneLine(scalar.value, 60)}\` contains a character that is not valid UTF-8: save the file as UTF-8.`,
          scalar,
        );
    },
  });
  return found;
}

const JOINED_FORMS_ERROR =
  'YAML joins the lines of this value into one form. Put `|` after the key, or `- ` before each form.';

function isCommandForm(ancestors: readonly unknown[]): boolean {
  const keys = ancestors.flatMap((one) => (isPair(one) ? String(one.key) : []));
  return keys.at(-2) === 'knownCommands' && keys.at(-1) !== 'program' && keys.at(-1) !== 'notRead';
}

/** A line break beside the `|` between two alternatives does no harm. */
function joinsLines({ type, range }: Scalar, text: string): boolean {
  if (!range || type === 'BLOCK_LITERAL') return false;
  const written = text.slice(range[0], range[1]);
  return /[^|\s][ \t\r]*\n\s*[^|\s]/.test(type === 'BLOCK_FOLDED' ? written.replace(/^.*/, '') : written);
}

/** The replacement character, which decoding substitutes for invalid UTF-8. */
const REPLACEMENT_CHARACTER = '\ufffd';

/** Converts the document to plain values. The parser rejects runaway alias expansion at this point. */
function toPlainValue(document: Document.Parsed, path: string, at: (offset: number) => Position): unknown {
  try {
    return document.toJS();
  } catch (failure) {
    throw buildConfigError(path, [
      { code: 'MEDIC_CONFIG_SYNTAX', at: at(0), message: `${(failure as Error).message}.` },
    ]);
  }
}

function getValueOffset(document: Document.Parsed, path: YamlPath): number {
  const node = path.length === 0 ? document.contents : document.getIn(path, true);
  const offset = isNode(node) ? node.range?.[0] : undefined;
  if (offset !== undefined) return offset;
  return path.length === 0 ? 0 : getValueOffset(document, path.slice(0, -1));
}

/** Offsets in a scalar's value and in the file differ because of quotes, escapes and folded lines. */
function getCharacterOffset(node: unknown, text: string, offset: number): number | undefined {
  if (!isScalar(node) || typeof node.value !== 'string' || !node.range) return undefined;
  const [start, end] = node.range;
  const isBlock = node.type === 'BLOCK_FOLDED' || node.type === 'BLOCK_LITERAL';
  let next = isBlock ? text.indexOf('\n', start) : start + (node.type === 'PLAIN' ? 0 : 1);
  for (const character of node.value.slice(0, offset + 1).replace(/\s/g, '')) {
    next = text.indexOf(character, next) + 1;
    if (next === 0 || next > end) return undefined;
  }
  return Math.max(start, next - 1);
}

/** Returns the part of a document at `root`, with paths relative to it. */
export function selectYaml(source: YamlSource, root: YamlPath): YamlSource {
  return {
    value: root.reduce((holder, key) => (holder as Record<PropertyKey, unknown> | null)?.[key], source.value),
    getWrittenPath: (path) => source.getWrittenPath([...root, ...path]).slice(root.length),
    getSourceText: (path) => source.getSourceText([...root, ...path]),
    getPosition: (path) => source.getPosition([...root, ...path]),
    getTextPosition: (path, offset) => source.getTextPosition([...root, ...path], offset),
    getKeyPosition: (path, key) => source.getKeyPosition([...root, ...path], key),
  };
}

function getKeyOffset(document: Document.Parsed, path: YamlPath, key: string): number | undefined {
  const map = path.length === 0 ? document.contents : document.getIn(path, true);
  if (!isMap(map)) return undefined;
  const pair = map.items.find((item) => isScalar(item.key) && String(item.key.value) === key);
  return isNode(pair?.key) ? pair.key.range?.[0] : undefined;
}

/** Formats a path for display, such as `preApproved[0].max`. */
export function formatYamlPath(path: YamlPath): string {
  return path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`))
    .join('')
    .replace(/^\./, '');
}
