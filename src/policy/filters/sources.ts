import type * as bash from 'unbash';
import type { Word } from '../classifier.js';
import { literal, readWord } from '../shell/words.js';
import { unwrapCommand } from '../shell/wrappers.js';
import { type Filter, hasOption, isRecursive } from './programs.js';

export interface Span {
  readonly pos: number;
  readonly end: number;
}

/** The start of a pipeline, up to the last stage that only picks whole lines. It can cut a large input down to size. */
export interface LineSelection extends Span {
  readonly command: string;
}

interface SourceBase extends Span {
  readonly selection?: LineSelection;
}

/** A command whose output goes to a filter. */
interface CommandSource extends SourceBase {
  readonly kind: 'command';
  readonly command: string;
}

/** A filter that opens files itself. */
export interface FileSource extends SourceBase {
  readonly kind: 'files';
  readonly program: string;
  /** Shell words that expand to the files, or to folders if there is a `lister`. */
  readonly operands: string;
  /** A command that takes the operands and prints the names of the files in them, each followed by a NUL. */
  readonly lister?: string;
  /** A command that takes one file and prints it whole. */
  readonly printer: string;
  /** The program with any variables that are set for it, and its arguments other than files. */
  readonly filter: string;
  readonly args: string;
  readonly redirections: string;
  /** True if the filter does not complain about unreadable files. */
  readonly isSilent: boolean;
}

/** A file that is redirected to standard input. The span covers only its name. */
interface RedirectedSource extends SourceBase {
  readonly kind: 'redirected';
  readonly operands: string;
}

/** A part of a command line that produces text which a filter would otherwise see before it is redacted. */
export type Source = CommandSource | FileSource | RedirectedSource;

/** One simple command, with any wrappers that only run it elsewhere or as someone else set apart. */
export interface Stage {
  readonly text: string;
  /** The wrappers as written, such as `sudo -n` or `docker exec db`. */
  readonly wrappers: readonly string[];
  readonly words: readonly Word[];
  /** Each word as written, with its quotes. */
  readonly written: ReadonlyMap<Word, string>;
  readonly assignments: readonly string[];
  readonly redirections: string;
}

export function readStage(node: bash.Command, line: string): Stage {
  const slice = ({ pos, end }: Span) => line.slice(pos, end);
  const all = node.name ? [node.name, ...node.args] : [];
  const written = new Map(all.map((word) => [readArgument(word), word.text]));
  const words = stripWrappers([...written.keys()]);
  return {
    text: slice(node),
    wrappers: [...written.values()].slice(0, all.length - words.length),
    words,
    written,
    assignments: node.prefix.filter(({ type }) => type === 'Assignment').map(slice),
    redirections: node.redirects.map(slice).join(' '),
  };
}

/**
 * Matches a word such as `/proc/$pid/limits`, which stays one operand. The classifier accepts such a word only if the
 * variable's values have no spaces or globs.
 */
const OPERAND_WITH_VARIABLE = /^[\w/:.][\w/:.-]*\$[\w/:.$-]+$/;

function readArgument(argument: bash.CommandArgument): Word {
  if (argument.type !== 'Word') return literal(argument.text);
  const word = readWord(argument);
  return OPERAND_WITH_VARIABLE.test(argument.text) ? { ...word, sample: word.text } : word;
}

function stripWrappers(words: readonly Word[]): readonly Word[] {
  const wrapped = unwrapCommand(words, 'bash');
  const [run] = wrapped.kind === 'runs' && !wrapped.often ? wrapped.runs : [];
  return run?.kind === 'argv' ? stripWrappers(run.words) : words;
}

/** The options with which `grep` chooses files by name. */
const FILE_CHOICE = /^--(include|exclude|exclude-dir)(=|$)/;

/** Splits a filter that opens files into the commands that print those files, and a filter that opens none. */
export function describeFileFilter(stage: Stage, filter: Filter): Omit<FileSource, keyof SourceBase> {
  const { wrappers, words, written, assignments, redirections } = stage;
  const write = (some: readonly Word[]) => some.map((word) => written.get(word) ?? word.text);
  const choices = words.filter(
    ({ text }, at) => FILE_CHOICE.test(text) || FILE_CHOICE.exec(words[at - 1]?.text ?? '')?.[2] === '',
  );
  const args = words.slice(1).filter((word) => !filter.inputs.includes(word) && !choices.includes(word));
  const isGrep = /grep$/.test(filter.program);
  const isCompressed = filter.program === 'zgrep';
  const program = isCompressed ? 'grep' : filter.program;
  const depth = hasOption(filter, /^R$/) ? 'R' : isRecursive(filter) ? 'r' : '';
  const lister = [...wrappers, 'grep', `-slZ${depth}`, ...write(choices), "-e ''"].join(' ');
  return {
    kind: 'files',
    program,
    operands: write(filter.inputs).join(' '),
    ...(isGrep && (depth !== '' || choices.length > 0) ? { lister } : {}),
    printer: [...wrappers, isCompressed ? 'zcat -f' : 'cat'].join(' '),
    filter: [...assignments, program].join(' '),
    args: write(args).join(' '),
    redirections,
    isSilent: isGrep && hasOption(filter, /^(s|no-messages)$/),
  };
}
