import { failure, type Result, success } from '../../../domain/result.js';
import { KubernetesError } from '../../../kubernetes/objects.js';
import type { Word } from '../../../policy/classifier.js';
import { type OptionSpec, readOptions } from '../../../policy/shell/options.js';
import { buildAwk } from './awk.js';
import { buildGrep, GREP_OPTIONS } from './grep.js';
import { buildJq } from './jq.js';
import { buildCut, buildHead, buildSort, buildTail, buildTr, buildUniq, buildWc } from './lines.js';
import { buildSed } from './sed.js';
import { type Arguments, type Filter, refuse } from './stage.js';

interface Program {
  readonly options: OptionSpec;
  readonly hasOperands?: true;
  build(args: Arguments): Filter;
}

const GREP: Program = { options: GREP_OPTIONS, hasOperands: true, build: buildGrep };
/** These only change how a terminal shows the text. */
const PAGER: Program = { options: { flags: 'tSR' }, build: () => ({ run: (lines) => lines }) };

const PROGRAMS: Readonly<Record<string, Program>> = {
  grep: GREP,
  egrep: GREP,
  fgrep: GREP,
  head: { options: { valued: 'nc', digits: true }, build: buildHead },
  tail: { options: { valued: 'n', digits: true }, build: buildTail },
  wc: { options: { flags: 'lwc' }, build: buildWc },
  sort: { options: { flags: 'rnhguVb', valued: 'kt' }, build: buildSort },
  uniq: { options: { flags: 'cdu' }, build: buildUniq },
  cut: { options: { valued: 'dfc' }, build: buildCut },
  tr: { options: { flags: 'ds' }, hasOperands: true, build: buildTr },
  awk: { options: { valued: 'F' }, hasOperands: true, build: buildAwk },
  sed: { options: { flags: 'nEr', valued: 'e' }, hasOperands: true, build: buildSed },
  jq: { options: { flags: 'rcsSjRCM' }, hasOperands: true, build: buildJq },
  cat: PAGER,
  less: PAGER,
  more: PAGER,
  column: PAGER,
};

/** Each long option, with the short one that means the same. */
const SHORT_FORMS: Readonly<Record<string, string>> = {
  'ignore-case': 'i',
  'invert-match': 'v',
  'extended-regexp': 'E',
  'after-context': 'A',
  'before-context': 'B',
  context: 'C',
  count: 'c',
  lines: 'n',
  reverse: 'r',
  'raw-output': 'r',
  'compact-output': 'c',
};

function shorten(word: Word): Word {
  const [, name = '', value = ''] = /^--([\w-]+)=?(.*)$/.exec(word.text) ?? [];
  return Object.hasOwn(SHORT_FORMS, name) ? { ...word, text: `-${SHORT_FORMS[name]}${value}` } : word;
}

/** Parses a stage of a pipeline, such as `grep -i error`. */
export function parseFilter(
  [first, ...words]: readonly Word[],
  { ignoresCase }: Pick<Arguments, 'ignoresCase'>,
): Result<Filter> {
  const program = first?.text ?? '';
  const known = Object.hasOwn(PROGRAMS, program) ? PROGRAMS[program] : undefined;
  if (!known)
    return failure(`Medic runs a pipe after kubectl itself, and has only ${Object.keys(PROGRAMS).join(', ')}`);
  const { flags = '', valued = '' } = known.options;
  const parsed = readOptions(words.map(shorten), { ...known.options, order: 'mixed' });
  if (!parsed || (parsed.operands.length > 0 && !known.hasOperands))
    return failure(`${program} takes no file here, and only these options: -${[...flags, ...valued].join(', -')}`);
  const getAll = (name: string) => parsed.given.flatMap((one) => (one.name === name ? (one.value ?? '') : []));
  const getCount = (name: string) => {
    const text = getAll(name).at(-1);
    if (text === undefined) return undefined;
    return /^\+?\d{1,9}$/.test(text) ? Number(text) : refuse(`${program} -${name} takes a positive number here`);
  };
  const operands = parsed.operands.map(({ text }) => text);
  try {
    return success(
      known.build({ program, operands, ignoresCase, getAll, getCount, has: (name) => getAll(name).length > 0 }),
    );
  } catch (error) {
    if (error instanceof KubernetesError) return failure(error.message);
    throw error;
  }
}
