import { truncateText } from '../../domain/text/plain-text.js';
import { type CommandClass, READ, restrictedQuery, type Word } from '../classifier.js';
import { findHarm, readsStatementsFromInput } from '../classifiers/harm.js';
import { normalisePath } from '../classifiers/paths.js';
import { getQueryAccess } from '../classifiers/restricted-paths.js';
import type { Inventory } from '../inventory.js';
import { resolveRelativePath } from '../readers/reader.js';
import type { FlatArgv } from '../shell/walk.js';
import { isLiteral, literal } from '../shell/words.js';
import { getProgramName } from '../shell/wrappers.js';
import { type Match, matchExactly } from './match.js';
import {
  ALLOWING_CLASSES,
  type AllowingClass,
  type CommandEntry,
  type CommandTable,
  type KnownProgram,
  listForms,
} from './table.js';
import { DISK } from './word-pattern.js';

export interface TableRules extends Inventory {
  /** What is known about admin tools. Without it, each of them has an unknown effect. */
  readonly commands?: CommandTable;
}

/** A command, with the entries for its program. */
export interface ListedCommand {
  readonly argv: FlatArgv;
  readonly known: readonly KnownProgram[];
  readonly rules: TableRules;
}

const READS = ['read', 'privilegedRead'] as const;
const MAX_ADVICE_LENGTH = 900;

/** Leaves out a team's and a pack's entries, which cannot lift a refusal. */
export const keepShipped = (command: ListedCommand): ListedCommand => ({
  ...command,
  known: command.known.filter(({ isShipped }) => isShipped),
});

/** No form allows a command that does lasting harm, whoever wrote it. */
function match({ argv, known, rules }: ListedCommand, classes: readonly AllowingClass[]): Match {
  if (!argv.words.every(isLiteral)) return 'no';
  const args = argv.words.slice(1).map(({ text }) => text);
  const matches = known.flatMap(({ forms }) => classes.map((name) => matchExactly(forms[name], args, rules)));
  const best = matches.includes('yes') ? 'yes' : matches.find((one) => one !== 'no');
  return best && findHarm([argv], '', rules.commands) === null ? best : 'no';
}

/**
 * Returns `null` unless the command is listed as a read. A read skips every guard, so an added entry cannot make one of
 * a routine command, of a program that Medic has rules for, or of a client whose statements are not among its arguments.
 */
export function classifyListedRead(command: ListedCommand, hasOwnRules: boolean): CommandClass | null {
  const shipped = keepShipped(command);
  const found = matchRead(shipped);
  if (found !== 'no' || hasOwnRules || readsStatementsFromInput(command.argv) || match(shipped, ['routine']) !== 'no')
    return toClass(found);
  const added = toClass(matchRead(command));
  const secret = added && listPaths(command.argv).find((path) => getQueryAccess(literal(path)) === 'secret');
  return secret ? restrictedQuery(`${secret} may contain secrets`) : added;
}

function matchRead(command: ListedCommand): Match {
  const found = match(command, READS);
  const ask = found === 'yes' && match(command, ['privilegedRead']) === 'yes' && findDoubtfulPlace(command.argv);
  return ask ? { ask } : found;
}

/** Outside the sandbox, nothing confines what a program loads or opens. Some look for their configuration in `.`. */
function findDoubtfulPlace(argv: FlatArgv): string | undefined {
  const paths = listPaths(argv);
  const shared = [...paths, argv.folder ?? '/'].find(isShared);
  if (shared) return `it would run with privileges, and anyone on the host can put a file in ${shared}`;
  const special = paths.find(isSpecialFile);
  return special && `opening ${special} with privileges may change something, or never finish`;
}

const DISK_PATH = new RegExp(`^(${DISK})$`);

const isSpecialFile = (path: string): boolean => /^\/(dev|proc|sys)\//.test(path) && !DISK_PATH.test(path);

function toClass(found: Match): CommandClass | null {
  if (found === 'no') return null;
  return found === 'yes' ? READ : restrictedQuery(found.ask);
}

const listPaths = ({ words, folder }: FlatArgv): readonly string[] =>
  words
    .slice(1)
    .map(({ text }) => resolveRelativePath(literal(text.replace(/^(-\w|[^/]*[=:])(?=\/)/, '')), folder).text)
    .filter((text) => text.startsWith('/'));

/** Anyone on the host can put a script or a configuration file there. */
const SHARED_FOLDER = /^\/(dev\/(shm|mqueue)|(var\/)?run\/(lock|shm)|var\/(lock|crash))(\/|$)|\/(te?mp|uploads?)(\/|$)/;

const isShared = (path: string): boolean => SHARED_FOLDER.test(normalisePath(path));

export const isListedAsRoutine = (command: ListedCommand): boolean =>
  !listPaths(command.argv).some(isShared) && match(command, ['routine']) === 'yes';

/**
 * Finds each `/` that is a name and not the root folder, such as RabbitMQ's default virtual host in `-p /`. That is so
 * if the program's entry lists the option with that value, and not with other paths.
 */
export function listRootNames({ argv: { words }, known, rules }: ListedCommand): readonly Word[] {
  const takes = (option: string, value: string) =>
    known.some(({ forms }) => matchExactly(forms.options, [option, value], rules) !== 'no');
  return words.filter(({ text }, at) => {
    const option = words[at - 1]?.text ?? '';
    return text === '/' && takes(option, '/') && !takes(option, '/srv');
  });
}

/** Many programs load a script or their configuration from the folder that they start in. */
export function entersDoubtfulFolder({ words, transparent }: FlatArgv): boolean {
  const [program, args] = [getProgramName(words), words.slice(1).map(({ text }) => text)];
  if (program === 'cd') return args.some((path) => !path.startsWith('/') || isShared(path));
  return transparent && args.some((text) => /^(-[it]*[Cw]|--chdir|--workdir)/.test(text));
}

/** Tells a model which forms would have run. Those that share a word with its command come first. */
export function describeListedReads(program: string, { argv, known }: ListedCommand): string | undefined {
  const entries = known.flatMap(({ entry }) => (READS.some((name) => entry[name]) ? entry : []));
  if (entries.length === 0) return undefined;
  const isClose = (form: string) => Number(argv.words.slice(1).some(({ text }) => form.includes(text)));
  const forms = entries
    .flatMap((entry) => READS.flatMap((name) => listForms(entry[name])))
    .sort((a, b) => isClose(b) - isClose(a));
  const options = entries.flatMap((entry) => listForms(entry.options)).join(' | ');
  const list = `${forms.join('; ')}${options && `; with the options ${options}`}`;
  return `these forms of ${program} are reads: ${truncateText(list, MAX_ADVICE_LENGTH)}`;
}

const MAX_PROMPT_LENGTH = 1_500;

/** A model knows the shipped programs, but cannot guess a team's own. */
export function describeAddedCommands(entries: readonly CommandEntry[]): string | undefined {
  const lines = entries.flatMap((entry) =>
    ALLOWING_CLASSES.filter((name) => entry[name]).map(
      (name) =>
        `${name === 'routine' ? 'Routine' : 'Read-only'} forms of ${entry.program}: ${listForms(entry[name]).join('; ')}`,
    ),
  );
  return lines.length > 0 ? truncateText(lines.join('\n'), MAX_PROMPT_LENGTH) : undefined;
}
