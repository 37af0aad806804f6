import type { Word } from '../classifier.js';
import { FILE_READERS } from '../readers/files.js';
import { toOptionSpec } from '../readers/reader.js';
import { type ParsedOption, readOptions } from '../shell/options.js';
import { isLiteral } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';

/**
 * Programs whose output cannot contain a secret that was not in their arguments or standard input. They print counters,
 * names or addresses. The output of any other program is redacted before a filter sees it.
 */
const PUBLIC_PROGRAMS = new Set(
  `: [ basename cd date df dig dirname du echo exit export expr false find free getent hostname id iostat ip ls lsblk
  lscpu lsof mpstat netstat nproc openssl pidof ping printf pwd read readlink realpath sar seq set sleep ss stat tc tee
  test true uname uptime vmstat which whoami`.split(/\s+/),
);

/** Checks whether a command's output is safe for a filter without redaction. `pgrep -a` prints command lines. */
export function hasPublicOutput(words: readonly Word[]): boolean {
  const program = getProgramName(words);
  return program === 'pgrep' ? !words.some(({ text }) => /^-\w*[al]|^--/.test(text)) : PUBLIC_PROGRAMS.has(program);
}

/** Checks whether a path names kernel counters or state. A process's command line may contain a secret. */
export function isPublicFile({ text, dynamic }: Word): boolean {
  if (dynamic) return /^\/proc\/[^/]+\/(status|limits|statm?|io|oom_score(_adj)?)$/.test(text);
  return !text.includes('..') && /^(\/dev\/null$|\/sys\/|\/proc\/(.*\/)?(?!cmdline$)[\w.-]+$)/.test(text);
}

/** Filters that print no part of a file: only its size or a hash of all of it. */
const SUMMARISERS = /^(wc|cksum|md5sum|sha\d+sum)$/;

/** Programs that print a compressed file whole. They count as commands whose output is redacted. */
const DECOMPRESSORS = /^(\w*z\w*cat|gzip|gunzip)$/;

export interface Filter {
  readonly program: string;
  readonly options: readonly ParsedOption[];
  /** The operands that name its input. Empty if it reads only standard input. */
  readonly inputs: readonly Word[];
  /** True if it prints only whole, unchanged lines, or counts them. */
  readonly picksLines: boolean;
  readonly isSummary: boolean;
}

/** Parses a filter's arguments. Returns `null` for another program, and `unclear` if its inputs cannot be determined. */
export function readFilter(words: readonly Word[]): Filter | 'unclear' | null {
  const program = getProgramName(words);
  const spec = Object.hasOwn(FILE_READERS, program) && !DECOMPRESSORS.test(program) ? FILE_READERS[program] : undefined;
  if (!spec) return null;
  const parsed = readOptions(words.slice(1), toOptionSpec(spec));
  if (!parsed) return 'unclear';
  const { given: options, operands } = parsed;
  const kinds = typeof spec.operands === 'function' ? spec.operands(options) : (spec.operands ?? []);
  const inputs = operands.filter((_, at) => kinds[Math.min(at, kinds.length - 1)] === 'file');
  const texts = operands.filter((word) => !inputs.includes(word));
  if (texts.some((word) => word.dynamic && word.sample === undefined)) return 'unclear';
  const picksLines = isLinePicker(program, options, texts);
  const filter = { program, options, inputs, picksLines, isSummary: SUMMARISERS.test(program) };
  return inputs.length === 0 && isRecursive(filter) ? 'unclear' : filter;
}

export const hasOption = ({ options }: Pick<Filter, 'options'>, names: RegExp): boolean =>
  options.some(({ name }) => names.test(name));

export const isRecursive = (filter: Filter): boolean =>
  /grep$|^diff$/.test(filter.program) && hasOption(filter, /^([rR]|recursive)$/);

const MAX_WINDOW_BYTES = 2 ** 20;

/** Returns the number of bytes that `head -c` or `tail -c` prints from its end of the input, unless that is many. */
export function getByteCount({ program, options }: Filter): number | null {
  const [only, more] = options;
  if (!/^(head|tail)$/.test(program) || more || !/^(c|bytes)$/.test(only?.name ?? '')) return null;
  const [, digits, unit] = /^(\d+)([kK]|M)?$/.exec(only?.value ?? '') ?? [];
  const bytes = Number(digits) * (unit === 'M' ? 2 ** 20 : unit ? 2 ** 10 : 1);
  return bytes <= MAX_WINDOW_BYTES ? bytes : null;
}

const SED_ADDRESS = String.raw`(\d+|\$|/[^/\\]*/)`;
const SED_RANGE = String.raw`${SED_ADDRESS}(,(${SED_ADDRESS}|\+\d+))?`;
const SED_PRINT = new RegExp(String.raw`^(${SED_RANGE}[pd](; ?\d+q)?|\d+q)$`);

/** An awk program without an action prints the lines that it matches. */
const AWK_TEST = String.raw`!?(/[^/\\]*/|NR ?(<=?|>=?|==) ?\d+)`;
const AWK_PRINT = new RegExp(String.raw`^${AWK_TEST}( ?(&&|\|\||,) ?${AWK_TEST})*$`);

function isLinePicker(program: string, options: readonly ParsedOption[], [script]: readonly Word[]): boolean {
  const hasOnly = (names: RegExp) => options.every(({ name }) => names.test(name));
  const hasColour = options.some(({ name, value }) => /^colou?r$/.test(name) && value === 'always');
  if (/grep$/.test(program)) return !hasColour && !hasOption({ options }, /^([obzZT]|only-matching)$/);
  if (/awk$/.test(program)) return options.length === 0 && !!script && isLiteral(script) && AWK_PRINT.test(script.text);
  if (/^(head|tail)$/.test(program)) return hasOnly(/^([nqv#]|lines|quiet|verbose)$/);
  if (program === 'wc') return options.length > 0 && hasOnly(/^(l|lines)$/);
  if (program === 'sed') return hasOnly(/^[nE]$/) && !!script && isLiteral(script) && SED_PRINT.test(script.text);
  return /^(cat|tac)$/.test(program) && options.length === 0;
}
