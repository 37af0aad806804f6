import { type Command, CommanderError } from '@commander-js/extra-typings';
import { formatErrorLines } from '../../src/config/config-issue.js';
import { MedicError } from '../../src/domain/errors.js';
import { findFullDisk } from '../instance/home-disk.js';
import { toConnectionError } from './connection-errors.js';
import { EXIT, getExitCode } from './exit-codes.js';
import { type FoundCommand, findSubcommand, getCommandWords, isGroup } from './find-command.js';
import { formatCliCommand } from './format-command.js';
import { HELP_TOPICS } from './help.js';
import { toInstallError } from './install-errors.js';
import { toCanonical } from './old-spellings.js';
import { createProgram } from './program.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

const COMMAND_PATTERN = /`\.\/medic ([^`]+)`/g;
const SLOW_COMMAND_MS = 15_000;
const UNANSWERED_CODES: readonly string[] = ['MEDIC_WORKER_SILENT', 'MEDIC_TEMPORAL_UNREACHABLE'];

/** Runs one command line and returns its exit code. Every failure becomes a message and an exit code. */
export async function runCommandLine(argv: readonly string[], screen: Screen): Promise<number> {
  let code: number = EXIT.ok;
  const done = (ended: number) => {
    code = ended;
  };
  const program = createProgram({ screen, done });
  const { words, wantsHelp } = splitHelp(program, argv);
  const { subcommand, rest } = findSubcommand(program, words);
  const topic = wantsHelp ? HELP_TOPICS.get(words.join(' ')) : undefined;
  const report = ({ code, message, next }: MedicError) =>
    printError(screen, new MedicError(code, message, formatNextStep(next, program, subcommand)));
  const findFullHome = async () => {
    const home = subcommand.getOptionValue('home');
    return typeof home === 'string' ? findFullDisk(home) : null;
  };
  // A command that writes to Temporal waits for as long as the disk is full.
  const slow = setTimeout(() => void findFullHome().then((full) => full && report(full)), SLOW_COMMAND_MS).unref();
  try {
    if (topic !== undefined) screen.out(topic);
    else if (isGroup(subcommand) && /^[^-]/.test(rest[0] ?? '')) await refuseCommand(program, { subcommand, rest });
    else if (wantsHelp || (rest.length === 0 && subcommand.commands.length > 0)) subcommand.outputHelp();
    else await program.parseAsync([...words], { from: 'user' });
  } catch (error) {
    // Commander ends help and version output by throwing an error with exit code 0.
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.ok;
    const known = await asMedicError(error, subcommand);
    // Temporal stops answering when its disk is full, and its errors do not say why.
    const cause = known && UNANSWERED_CODES.includes(known.code) ? await findFullHome() : null;
    if (known) report(cause ?? known);
    else printUnexpected(screen, error);
    code = known ? getExitCode(known.code) : EXIT.failure;
    if (cause || error instanceof CommanderError || known?.code === 'MEDIC_DISK_FULL') return code;
  } finally {
    clearTimeout(slow);
  }
  // Even a command that succeeded, such as `hint`, may have no effect until there is room again.
  const full = await findFullHome();
  if (full) report(full);
  return code;
}

/** Takes the word `help` out of `help COMMAND` or `GROUP help COMMAND`, and returns the rest in today's spelling. */
function splitHelp(program: Command, argv: readonly string[]): { words: readonly string[]; wantsHelp: boolean } {
  const at = argv.indexOf('help');
  const before = at < 0 ? null : findSubcommand(program, toCanonical(program, argv.slice(0, at)));
  const wantsHelp = before !== null && before.rest.length === 0 && isGroup(before.subcommand);
  return { words: toCanonical(program, wantsHelp ? argv.toSpliced(at, 1) : argv), wantsHelp };
}

async function refuseCommand(program: Command, found: FoundCommand): Promise<never> {
  const { suggestCommand } = await import('./suggest-command.js');
  const meant = suggestCommand(program, found);
  const message = `unknown command '${found.rest[0]}'${meant === null ? '' : `. Did you mean \`./medic ${meant}\`?`}`;
  throw new MedicError('MEDIC_USAGE', message, formatSeeHelp(found.subcommand));
}

const formatSeeHelp = (command: Command): string =>
  `See \`${['./medic', ...getCommandWords(command), '--help'].join(' ')}\`.`;

function printUnexpected(screen: Screen, error: unknown): void {
  screen.err(process.env.MEDIC_DEBUG && error instanceof Error ? (error.stack ?? error.message) : String(error));
  screen.err('  Unexpected error. Rerun with MEDIC_DEBUG=1 for a stack trace.');
}

/** Piped output gets one line for each mistake. A terminal gets wrapped text, with the suggested fix on its own line. */
function printError(screen: Screen, error: MedicError): void {
  const { errColumns } = screen;
  const lines =
    errColumns === null
      ? formatErrorLines(error)
      : `${error.code}  ${error.message}\n  ${error.next}`
          .trimEnd()
          .split('\n')
          .flatMap((text) => wrap(text, { first: errColumns }));
  for (const line of lines) screen.err(line);
}

async function asMedicError(error: unknown, command: Command): Promise<MedicError | null> {
  if (error instanceof MedicError) return error;
  if (error instanceof CommanderError)
    return new MedicError('MEDIC_USAGE', formatUsageError(error), formatSeeHelp(command));
  return toInstallError(error) ?? toConnectionError(error);
}

/** Joins a Commander error and its `(Did you mean --fault?)` hint into one line. */
const formatUsageError = ({ message }: CommanderError): string =>
  message
    .replace(/^error: /, '')
    .replace(/\n\((Did you mean .*\?)\)$/, '. $1')
    .trim();

/** Makes the suggested commands use the same home directory and medic.yaml as the command that failed. */
function formatNextStep(next: string, program: Command, subcommand: Command): string {
  const given = (option: string, commandText: string) => {
    const value = subcommand.getOptionValue(option);
    return typeof value === 'string' && acceptsOption(program, commandText, option) ? { [option]: value } : {};
  };
  return next.replace(
    COMMAND_PATTERN,
    (_, commandText: string) =>
      `\`${formatCliCommand(commandText, { ...given('home', commandText), ...given('config', commandText) })}\``,
  );
}

function acceptsOption(program: Command, commandText: string, option: string): boolean {
  if (commandText.includes(` --${option}`) || /(^| )--help\b/.test(commandText)) return false;
  return findSubcommand(program, commandText.split(' ')).subcommand.options.some(({ long }) => long === `--${option}`);
}
