import { CST, Lexer } from 'yaml';

/** YAML treats these spaces as part of a word. Web pages and office programs insert them. */
const UNICODE_SPACES = '\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000';
const ANY_UNICODE_SPACE = new RegExp(`[${UNICODE_SPACES}]`, 'g');
const AROUND_TEXT = new RegExp(`^[${UNICODE_SPACES}]+|[${UNICODE_SPACES}]+$`, 'gm');
/** Matches Unicode spaces before a value: in the indentation, after a list dash, or after a key's colon. */
const BEFORE_VALUE = new RegExp(
  `^(?:-?[${UNICODE_SPACES}])+|^[^:\\n]*:[${UNICODE_SPACES}]+|[${UNICODE_SPACES}]+$`,
  'gm',
);

/** A nested line such as `- - key: value` can need one pass per level. */
const MAX_PASSES = 20;

/**
 * Replaces Unicode spaces with normal spaces in indentation and around keys and values. Unicode spaces inside values,
 * quoted strings, block scalars and comments are kept. Line and column numbers do not change.
 */
export function normalizeYamlSpaces(text: string): string {
  let before = text;
  for (let pass = 0; pass < MAX_PASSES && before.search(ANY_UNICODE_SPACE) !== -1; pass += 1) {
    const after = normalizeOnce(before);
    if (after === before) break;
    before = after;
  }
  return before;
}

function normalizeOnce(text: string): string {
  let written = '';
  let isScalar = false;
  let isBlock = false;
  let isValue = false;
  for (const token of new Lexer().lex(text)) {
    if (token === CST.DOCUMENT || token === CST.FLOW_END) continue;
    if (token === CST.SCALAR) {
      isScalar = true;
      continue;
    }
    if (isScalar && !isBlock) written += token.replaceAll(isValue ? AROUND_TEXT : BEFORE_VALUE, replaceUnicodeSpaces);
    else written += token;
    const type = isScalar ? null : CST.tokenType(token);
    if (type !== null && type !== 'space') isValue = type === 'map-value-ind';
    isBlock = type === 'block-scalar-header' || (isBlock && !isScalar);
    isScalar = false;
  }
  return written.length === text.length ? written : text;
}

export const replaceUnicodeSpaces = (text: string): string => text.replaceAll(ANY_UNICODE_SPACE, ' ');
