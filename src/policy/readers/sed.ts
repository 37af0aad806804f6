import type { Finding } from './reader.js';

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

/**
 * Checks that a sed script only selects and transforms output lines, without file access (`w`, `r`), command execution
 * (`e`) or jumps.
 */
export const checkSedScript = (script: string): Finding =>
  SCRIPT.test(script.replace(/[ \t]+/g, ' ').replace(/\s*\n\s*/g, '\n')) ? 'reads' : 'unknown';
