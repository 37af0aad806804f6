import type { ParsedOption } from '../shell/options.js';
import { checkAwkProgram } from './awk.js';
import { checkJqFilter } from './jq.js';
import type { ArgumentKind, Finding, ReadOnlySpec } from './reader.js';

const ADDRESS = String.raw`(?:\d+(?:~\d+)?|\$|\/(?:[^/\\\n\[]|\\.|\[[^\]/\n]+\])+\/I?)`;
const ADDRESS_RANGE = String.raw`(?:${ADDRESS}(?:\s*,\s*(?:${ADDRESS}|\+\d+))?\s*!?\s*)?`;
/**
 * Matches the pattern and replacement of a sed `s` command, with any of the usual delimiters. A delimiter inside
 * brackets is rejected, because sed implementations parse it differently.
 */
const SUBSTITUTION_PARTS = ['/', '|', '#', ',', '@', ':', '%']
  .map((mark) => {
    const part = String.raw`(?:[^\\\n\[\]${mark}]|\\.|\[[^\]${mark}\n]+\])*`;
    return `${mark === '|' ? String.raw`\|` : mark}${part}${mark === '|' ? String.raw`\|` : mark}${part}${mark === '|' ? String.raw`\|` : mark}`;
  })
  .join('|');
const COMMAND = String.raw`(?:[pdqQ=lnN]\d*|s(?:${SUBSTITUTION_PARTS})[gpIi\d]*|y/(?:[^/\\\n]|\\.)*/(?:[^/\\\n]|\\.)*/)`;
const STATEMENT = String.raw`\s*${ADDRESS_RANGE}(?:${COMMAND}|\{\s*${COMMAND}(?:\s*;\s*${COMMAND})*\s*;?\s*\})\s*`;
const SCRIPT = new RegExp(`^${STATEMENT}(?:[;\\n]${STATEMENT})*[;\\n]?\\s*$`);

/** Allows selecting and transforming lines, but not file access (`w`, `r`), execution (`e`) or jumps. */
const checkSedScript = (script: string): Finding =>
  SCRIPT.test(script.replace(/[ \t]+/g, ' ').replace(/\s*\n\s*/g, '\n')) ? 'reads' : 'unknown';

/** The first operand is a pattern or script, unless one of `options`, such as `-e`, supplies it. */
const filesAfterFirstOperand =
  (first: ArgumentKind, ...options: string[]) =>
  (given: readonly ParsedOption[]): readonly ArgumentKind[] =>
    given.some(({ name }) => options.includes(name)) ? ['file'] : [first, 'file'];

const GREP: ReadOnlySpec = {
  flags: 'abcEFGHhiIlLnoPqrRsvwxzTZ',
  digits: true,
  longs: [
    'color',
    'count',
    'ignore-case',
    'line-number',
    'invert-match',
    'only-matching',
    'recursive',
    'extended-regexp',
    'fixed-strings',
    'files-with-matches',
    'no-filename',
    'with-filename',
    'quiet',
    'word-regexp',
    'text',
    'no-messages',
    'perl-regexp',
    'line-buffered',
    'line-regexp',
    'files-without-match',
    'no-group-separator',
  ],
  values: {
    'A B C e m regexp include exclude exclude-dir max-count color after-context before-context context': 'text',
  },
  dashValues: ['e', 'regexp'],
  operands: filesAfterFirstOperand('text', 'e', 'regexp'),
  descends: ['r', 'R', 'recursive'],
};

const HEAD_TAIL: ReadOnlySpec = {
  flags: 'qvz',
  digits: true,
  longs: ['quiet', 'verbose'],
  values: { 'n c lines bytes': /^[-+]?\d+[kKMG]?B?$/ },
  operands: ['file'],
};

const HASH: ReadOnlySpec = { flags: 'b', operands: ['file'] };

const COMPRESSED_GREP: ReadOnlySpec = {
  ...GREP,
  flags: 'abcEFGHhiIlLnoPqsvwxz',
  longs: GREP.longs?.filter((name) => name !== 'recursive'),
  descends: [],
};

const JSON_TOOL: ReadOnlySpec = {
  values: { m: /^json\.tool$/ },
  operands: ['file'],
  maxOperands: 1,
  must: 'm',
  order: 'first',
};

const DECOMPRESSOR: ReadOnlySpec = { operands: ['file'], printsFilesTogether: true };

/** Without `-c`, it would replace the file. */
const GZIP: ReadOnlySpec = { ...DECOMPRESSOR, flags: 'cdfq', must: 'c' };

export const FILE_READERS: Readonly<Record<string, ReadOnlySpec>> = {
  cat: { flags: 'AbEensTtuv', longs: ['number', 'show-all'], operands: ['file'] },
  head: HEAD_TAIL,
  tail: { ...HEAD_TAIL, endless: ['f', 'F', 'follow'] },
  tac: { operands: ['file'] },
  rev: { operands: ['file'] },
  nl: { flags: 'p', values: { 'b w s': 'text' }, operands: ['file'] },
  wc: { flags: 'lwcmL', longs: ['lines', 'words', 'bytes'], operands: ['file'] },
  cut: {
    flags: 's',
    longs: ['complement', 'only-delimited'],
    values: { 'd f c b delimiter fields output-delimiter': 'text' },
    operands: ['file'],
  },
  paste: { flags: 's', values: { 'd delimiters': 'text' }, operands: ['file'] },
  join: { values: { 'a t 1 2 j o e v': 'text' }, operands: ['file'] },
  comm: { flags: '123', longs: ['nocheck-order'], operands: ['file'] },
  fold: { flags: 'bs', values: { w: 'text' }, operands: ['file'] },
  fmt: { values: { w: 'text' }, operands: ['file'] },
  expand: { values: { t: 'text' }, operands: ['file'] },
  sort: {
    flags: 'bdfghinMruVszcCm',
    longs: ['reverse', 'numeric-sort', 'human-numeric-sort', 'unique', 'general-numeric-sort', 'version-sort'],
    values: { 'k t key field-separator': 'text' },
    operands: ['file'],
  },
  uniq: {
    flags: 'cdiuD',
    longs: ['count', 'repeated'],
    values: { 'f s w': 'text' },
    operands: ['file'],
    maxOperands: 1,
  },
  tr: { flags: 'cCdst', operands: ['text'] },
  column: { flags: 'tnxJ', longs: ['table'], values: { 's o c N': 'text' }, operands: ['file'] },
  numfmt: {
    longs: ['grouping'],
    values: { 'to from to-unit from-unit field format suffix padding header delimiter d': 'text' },
    operands: ['text'],
  },
  strings: { flags: 'a', values: { n: 'text' }, operands: ['file'] },
  od: { flags: 'abcdoxv', values: { 'A N j t w': 'text' }, operands: ['file'] },
  hexdump: { flags: 'Cbcdoxv', values: { 'n s': 'text' }, operands: ['file'] },
  xxd: { flags: 'bpu', values: { 'l s c g': 'text' }, operands: ['file'], maxOperands: 1 },
  cmp: { flags: 'ls', operands: ['file'] },
  diff: {
    flags: 'uqrsiwbBNycp',
    longs: [
      ...['brief', 'recursive', 'unified', 'side-by-side', 'suppress-common-lines', 'new-file'],
      ...['ignore-case', 'ignore-all-space', 'ignore-space-change', 'ignore-blank-lines'],
    ],
    values: { 'U W x exclude': 'text' },
    operands: ['file'],
    descends: ['r', 'recursive'],
  },
  md5sum: HASH,
  sha1sum: HASH,
  sha256sum: HASH,
  sha512sum: HASH,
  base64: { flags: 'di', longs: ['decode'], values: { w: 'text' }, operands: ['file'], maxOperands: 1 },
  cksum: { operands: ['file'] },
  grep: GREP,
  egrep: GREP,
  fgrep: GREP,
  gzip: { ...GZIP, checkOptions: ({ given }) => (given.some(({ name }) => name === 'd') ? 'reads' : 'unknown') },
  gunzip: GZIP,
  zcat: { ...DECOMPRESSOR, flags: 'f' },
  bzcat: DECOMPRESSOR,
  xzcat: DECOMPRESSOR,
  zstdcat: DECOMPRESSOR,
  zgrep: COMPRESSED_GREP,
  less: { flags: 'FRSXNn', operands: ['file'] },
  more: { operands: ['file'] },
  awk: { values: { F: 'text', v: /^\w+=[^\\]*$/ }, operands: [checkAwkProgram, 'file'], order: 'first' },
  gawk: { values: { F: 'text', v: /^\w+=[^\\]*$/ }, operands: [checkAwkProgram, 'file'], order: 'first' },
  sed: {
    flags: 'nErsuz',
    longs: ['quiet', 'silent', 'regexp-extended'],
    values: { 'e expression': checkSedScript },
    operands: filesAfterFirstOperand(checkSedScript, 'e', 'expression'),
  },
  // Python passes all arguments after `-m json.tool` to that module, so they cannot act as interpreter options.
  python3: JSON_TOOL,
  python: JSON_TOOL,
  jq: {
    flags: 'rcSesMnjRaC',
    longs: [
      'tab',
      'raw-output',
      'compact-output',
      'sort-keys',
      'slurp',
      'null-input',
      'exit-status',
      'monochrome-output',
    ],
    values: { indent: 'text' },
    pairs: ['arg', 'argjson'],
    operands: [checkJqFilter, 'file'],
  },
};
