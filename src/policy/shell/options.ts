import type { Word } from '../classifier.js';
import { isLiteral } from './words.js';

/** The allowed options of one program. Any unlisted option is treated as unknown, so the check fails closed. */
export interface OptionSpec {
  /** Short options without a value, which may be combined as in `-abc`. */
  readonly flags?: string;
  /** Short options with a value, as in `-n5` or `-n 5`. */
  readonly valued?: string;
  /** Long options without a value, listed without their dashes. */
  readonly longs?: readonly string[];
  /** Long options with a value, as in `--lines=5` or `--lines 5`. */
  readonly longValued?: readonly string[];
  /** Short options whose optional value is in the same word, as in `-i` or `-i:20160`. */
  readonly attached?: string;
  /**
   * Options whose value may look like another option, as in `grep -e -x`. List one only if the program requires its
   * value. Where the value is optional, as in `journalctl -n --rotate`, the program reads that word as an option.
   */
  readonly dashValues?: readonly string[];
  /** Long options followed by a name and a value, as in `--arg host kv-1`. */
  readonly pairs?: readonly string[];
  /** Set if long options start with a single dash, as in `-noout`. Short options then cannot be combined. */
  readonly dashes?: 'one';
  /** Accepts numeric options such as `-20`, which are reported under the name `#`. */
  readonly digits?: true;
  /** `mixed` also accepts options after operands, as GNU programs do. Defaults to `first`, the POSIX order. */
  readonly order?: 'first' | 'mixed';
}

export interface ParsedOption {
  readonly name: string;
  readonly value: string | null;
}

export interface ParsedArguments {
  readonly given: readonly ParsedOption[];
  readonly operands: readonly Word[];
}

/** `words` excludes the program. Returns `null` for an unknown option or a word that could become an option. */
export function readOptions(words: readonly Word[], spec: OptionSpec): ParsedArguments | null {
  const given: ParsedOption[] = [];
  const operands: Word[] = [];
  for (let at = 0; at < words.length; ) {
    const word = words[at] as Word;
    if (word.text === '--' && isLiteral(word)) return { given, operands: [...operands, ...words.slice(at + 1)] };
    if (isOperand(word)) {
      if (spec.order !== 'mixed') return { given, operands: words.slice(at) };
      operands.push(word);
      at += 1;
      continue;
    }
    const read = isLiteral(word) ? readOption(words, at, spec) : null;
    if (!read) return null;
    given.push(...read.given);
    at = read.next;
  }
  return { given, operands };
}

/** A glob that starts with a slash expands to paths, never to an option. A lone `-` means standard input. */
function isOperand(word: Word): boolean {
  if (isLiteral(word)) return word.text === '-' || !word.text.startsWith('-');
  return (
    word.pipe === true || word.sample !== undefined || isOneWord(word) || (!word.dynamic && word.text.startsWith('/'))
  );
}

/** A glob such as `[t]ikv`, which keeps grep from matching itself, either stays unchanged or becomes `tikv`. */
export const isOneWord = (word: Word): boolean =>
  isLiteral(word) || (!word.dynamic && /^\[\w\][\w.-]*$/.test(word.text));

interface OptionReadResult {
  readonly given: readonly ParsedOption[];
  readonly next: number;
}

function readOption(words: readonly Word[], at: number, spec: OptionSpec): OptionReadResult | null {
  const text = words[at]?.text ?? '';
  return spec.dashes === 'one' || text.startsWith('--') ? readLong(words, at, spec) : readShort(words, at, spec);
}

function readLong(words: readonly Word[], at: number, spec: OptionSpec): OptionReadResult | null {
  const text = words[at]?.text.replace(/^--?/, '') ?? '';
  const equals = text.indexOf('=');
  if (equals < 0 && spec.longs?.includes(text)) return { given: [{ name: text, value: null }], next: at + 1 };
  const name = equals < 0 ? text : text.slice(0, equals);
  if (equals < 0 && spec.pairs?.includes(name)) return takePair(words, at, name);
  if (!spec.longValued?.includes(name) && !(spec.dashes === 'one' && spec.valued?.includes(name))) return null;
  if (equals >= 0) return { given: [{ name, value: text.slice(equals + 1) }], next: at + 1 };
  return takeNext(words, at, { name, before: [], spec });
}

function readShort(words: readonly Word[], at: number, spec: OptionSpec): OptionReadResult | null {
  const letters = words[at]?.text.slice(1) ?? '';
  if (spec.digits && /^\d+$/.test(letters)) return { given: [{ name: '#', value: letters }], next: at + 1 };
  const before: ParsedOption[] = [];
  for (let i = 0; i < letters.length; i += 1) {
    const name = letters.charAt(i);
    if (spec.valued?.includes(name)) {
      const rest = letters.slice(i + 1);
      if (rest === '') return takeNext(words, at, { name, before, spec });
      return { given: [...before, { name, value: rest }], next: at + 1 };
    }
    if (spec.attached?.includes(name))
      return { given: [...before, { name, value: letters.slice(i + 1) }], next: at + 1 };
    if (!spec.flags?.includes(name)) return null;
    before.push({ name, value: null });
  }
  return { given: before, next: at + 1 };
}

function takeNext(
  words: readonly Word[],
  at: number,
  option: { name: string; before: readonly ParsedOption[]; spec: OptionSpec },
): OptionReadResult | null {
  const next = words[at + 1];
  if (!next || !(isLiteral(next) || next.sample)) return null;
  if (/^--?[a-zA-Z]/.test(next.text) && !option.spec.dashValues?.includes(option.name)) return null;
  return { given: [...option.before, { name: option.name, value: next.sample ?? next.text }], next: at + 2 };
}

function takePair(words: readonly Word[], at: number, name: string): OptionReadResult | null {
  const [key, value] = words.slice(at + 1, at + 3);
  return key && value && isLiteral(key) && isLiteral(value)
    ? { given: [{ name, value: value.text }], next: at + 3 }
    : null;
}
