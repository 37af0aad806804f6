import { homedir } from 'node:os';
import type { Command } from '@commander-js/extra-typings';
import pTimeout from 'p-timeout';
import { allFaults } from '../../chaos/labs.js';
import { createArchive } from '../../src/evidence/archive.js';
import { readInstance } from '../instance/process/instance.js';
import { EXIT } from './exit-codes.js';
import { findSubcommand } from './find-command.js';
import type { Screen } from './screen.js';

interface Completion {
  readonly value: string;
  readonly what?: string;
}

/** Prints one value and its description per line, or `:files` to request the shell's file completion. */
export async function complete(words: readonly string[], program: Command, screen: Screen): Promise<number> {
  const [, option, typed = words.at(-1) ?? ''] = /^(--[\w-]+)=(.*)$/.exec(words.at(-1) ?? '') ?? [];
  const before = [...words.slice(0, -1), ...(option ? [option] : [])].filter((word) => word !== '=');
  const { subcommand, rest } = findSubcommand(program, before);
  const wanted = getExpectedOptionValue(subcommand, rest);
  const offers =
    wanted === null && typed.startsWith('-')
      ? listOptions(subcommand)
      : await listCompletions(subcommand, wanted, rest, before);
  const fitting = offers.filter(({ value }) => value.startsWith(typed));
  for (const { value, what = '' } of fitting) screen.out(`${option ? `${option}=` : ''}${value}\t${what}`);
  const expectedArgument = wanted ?? getNextArgument(subcommand, rest);
  if (fitting.length === 0 && expectedArgument && /file|dir|plan|bundle/.test(expectedArgument.name))
    screen.out(':files');
  return EXIT.ok;
}

/** The value that is expected next on the command line, named as in the help text, such as `ticket` or `file`. */
interface ExpectedValue {
  readonly name: string;
  readonly choices?: readonly string[];
}

/** Returns the value that the preceding option expects, or `null` if there is no such option or it takes no value. */
function getExpectedOptionValue(command: Command, rest: readonly string[]): ExpectedValue | null {
  const option = command.options.find(({ long }) => long === rest.at(-1));
  if (!option || !(option.required || option.optional)) return null;
  const [, placeholder = ''] = /[<[]([^>\]]+)/.exec(option.flags) ?? [];
  return { name: placeholder === 'name' ? option.name() : placeholder, choices: option.argChoices };
}

function getNextArgument(command: Command, rest: readonly string[]): ExpectedValue | null {
  const given = rest.filter(
    (word, at) => !word.startsWith('-') && getExpectedOptionValue(command, rest.slice(0, at)) === null,
  ).length;
  const last = command.registeredArguments.at(-1);
  const argument = command.registeredArguments[given] ?? (last?.variadic ? last : undefined);
  return argument ? { name: argument.name(), choices: argument.argChoices } : null;
}

const listOptions = (command: Command): Completion[] =>
  command
    .createHelp()
    .visibleOptions(command)
    .map(({ long, description }) => ({ value: long ?? '', what: description }));

async function listCompletions(
  command: Command,
  wanted: ExpectedValue | null,
  rest: readonly string[],
  before: readonly string[],
): Promise<Completion[]> {
  const expectedArgument = wanted ?? getNextArgument(command, rest);
  if (expectedArgument) return (await listValues(expectedArgument, before)).map((value) => ({ value }));
  if (rest.length > 0) return [];
  const below = command.createHelp().visibleCommands(command);
  return below.map((each) => ({ value: each.name(), what: each.description() }));
}

async function listValues({ name, choices }: ExpectedValue, before: readonly string[]): Promise<readonly string[]> {
  if (choices) return choices;
  if (name.startsWith('ticket')) return listTicketIds(parseHomeOption(before));
  return name === 'fault' ? (await allFaults()).map((fault) => fault.name) : [];
}

/** Finds the home directory in the typed words, which the shell has not yet unquoted or expanded. */
function parseHomeOption(words: readonly string[]): string {
  const at = words.indexOf('--home');
  const typed = at < 0 ? '' : (words[at + 1] ?? '').replaceAll(/["'\\]/g, '').replace(/^~(?=\/|$)/, homedir());
  return typed || process.env.MEDIC_HOME || '.medic';
}

/** Maximum number of archived tickets to offer. More would scroll off the screen. */
const MAX_ARCHIVED_TICKETS = 50;
const TEMPORAL_TIMEOUT_MS = 2_000;

async function listTicketIds(home: string): Promise<string[]> {
  const [open, archived] = await Promise.all([
    pTimeout(listOpenTicketIds(home), { milliseconds: TEMPORAL_TIMEOUT_MS }).catch(() => null),
    createArchive({ home }).ids(),
  ]);
  return [...new Set([...(open ?? []), ...archived.slice(-MAX_ARCHIVED_TICKETS).reverse()])];
}

/** Lists the open tickets. Throws if Temporal is not running or not responding. */
async function listOpenTicketIds(home: string): Promise<string[]> {
  const instance = readInstance({ home });
  const { connectClient } = await import('../client/connection.js');
  const { client, connection } = await connectClient(instance);
  const ids: string[] = [];
  for await (const { workflowId } of client.workflow.list({
    query: 'WorkflowType = "ticket" AND ExecutionStatus = "Running"',
  }))
    ids.push(workflowId.replace(/^ticket\//, ''));
  await connection.close();
  return ids;
}
