import {
  type Argv,
  type CommandClass,
  type CommandClassifier,
  READ,
  restrictedQuery,
  type Word,
} from '../classifier.js';
import { readOptions } from '../shell/options.js';
import { isFormattingVariable, isPublicVariable } from '../shell/variables.js';
import { isLiteral, literal } from '../shell/words.js';
import { XARGS } from '../shell/wrappers.js';
import { isReadable } from './restricted-paths.js';

/** Harmless with any arguments. Dangerous builtins are refused earlier, when the command line is split. */
const BUILTINS = ['echo', 'true', 'false', ':', 'test', '[', 'read', 'exit', 'return', 'break', 'continue'];
const QUIET_BUILTINS = ['shift', 'pwd', 'wait', 'unset', 'command', 'type', 'trap', 'times', 'jobs'];

const SHOWS_ENV_QUERY = restrictedQuery('the command prints environment variables, which may contain secrets');

/** Programs that shut down or restart a whole host, whether Medic's own or another. */
const SHUTDOWN_PROGRAMS = ['reboot', 'shutdown', 'poweroff', 'halt', 'kexec', 'telinit'];
const SHUTDOWN_SUBCOMMANDS =
  /^(reboot|soft-reboot|poweroff|halt|kexec|exit|isolate|rescue|emergency|suspend|hibernate|hybrid-sleep|switch-root)$/;
const KILL_BY_NAME_PROGRAMS = ['pkill', 'killall', 'skill', 'fuser'];

export const OTHER_CLASSIFIERS: readonly CommandClassifier[] = [
  ...[...BUILTINS, ...QUIET_BUILTINS].map((program) => createClassifier(program, () => READ)),
  createClassifier('printf', ({ words }) =>
    words.some(({ text }) => /%[-+ 0#]*\d{5}/.test(text)) ? restrictedQuery('the command could exhaust memory') : READ,
  ),
  createClassifier('env', () => SHOWS_ENV_QUERY),
  createClassifier('printenv', ({ words }) =>
    hasSpecificArguments(words) && words.slice(1).every(({ text }) => isPublicVariable(text)) ? READ : SHOWS_ENV_QUERY,
  ),
  createClassifier('set', ({ words }) => (hasSpecificArguments(words) ? READ : SHOWS_ENV_QUERY)),
  createClassifier('export', ({ words }) =>
    hasSpecificArguments(words) ? (words.slice(1).every(isFormattingExport) ? READ : null) : SHOWS_ENV_QUERY,
  ),
  createClassifier('kill', classifyKill),
  createClassifier('tee', ({ words }) => (words.slice(1).every(({ text }) => text === '/dev/null') ? READ : null)),
  createClassifier('xargs', ({ words }) => (isArgFileReadable(words.slice(1)) ? READ : null)),
  createClassifier('cd', ({ words }) => (words.length === 2 && words.slice(1).every(isReadable) ? READ : null)),
  createClassifier('systemctl', ({ words }) =>
    words.some(({ text }) => SHUTDOWN_SUBCOMMANDS.test(text)) ? forbid('the command takes the whole host down') : null,
  ),
  ...SHUTDOWN_PROGRAMS.map((program) =>
    createClassifier(program, () => forbid('the command takes the whole host down')),
  ),
  ...KILL_BY_NAME_PROGRAMS.map((program) =>
    createClassifier(program, () =>
      forbid('the command kills processes by pattern and could hit the wrong ones; specify a single PID'),
    ),
  ),
];

function createClassifier(program: string, classify: (argv: Argv) => CommandClass | null): CommandClassifier {
  return { program, classify };
}

const forbid = (reason: string): CommandClass => ({ kind: 'forbidden', reason });

/** Without a first argument other than `-p`, commands such as `set` and `export` print all variables. */
const hasSpecificArguments = ([, first]: readonly Word[]): boolean => first !== undefined && first.text !== '-p';

/** Allows exporting only variables that affect output formatting. Any other could change what later programs do. */
const isFormattingExport = ({ text }: Word): boolean => isFormattingVariable(text.replace(/=.*$/s, ''));

/** A PID decided at run time is forbidden, because the policy cannot tell which process it would hit. */
function classifyKill({ words }: Argv): CommandClass | null {
  const args = words.slice(1).map(({ text }) => text);
  if (words.every(isLiteral)) return /^(-l( \w+)?|-0( [1-9]\d*)+)$/.test(args.join(' ')) ? READ : null;
  return forbid('the process to signal is only known at run time; specify its PID');
}

const isArgFileReadable = (args: readonly Word[]): boolean =>
  (readOptions(args, XARGS)?.given ?? []).every(
    ({ name, value }) => !/^(a|arg-file)$/.test(name) || isReadable(literal(value ?? '')),
  );
