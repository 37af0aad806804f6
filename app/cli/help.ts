import { type Command, type CommandUnknownOpts, Help } from '@commander-js/extra-typings';
import { getCommandWords, isGroup, listVisibleCommands } from './find-command.js';

/** What `medic help TOPIC` prints. */
export const HELP_TOPICS: ReadonlyMap<string, string> = new Map([
  [
    'exit-codes',
    `Exit codes:
  0    Success
  1    Failure
  2    Invalid command line
  3    Findings: something needs fixing, a fault is still present, or a replay
       reached a different decision
  4    Medic, Temporal, the lab or the service is unreachable
  5    Denied by policy, or your response is unauthorised or has expired
  6    Not remediated: the ticket was escalated or aborted, or the repair was
       not verified
  8    Waiting for a person
  130  Interrupted`,
  ],
  [
    'environment',
    `Environment variables:
  MEDIC_HOME          Medic home directory, instead of --home
  MEDIC_CONFIG        Path to medic.yaml, instead of --config
  MEDIC_IDENTITY      Key file that signs your decisions, instead of --identity
  MEDIC_STORE         Storage that workers share, instead of --store
  MEDIC_INTAKE_URL    Where to report a change, instead of --intake
  MEDIC_INTAKE_TOKEN  The intake's token, for reporting a change
  MEDIC_LOG           Worker log level
  MEDIC_DEBUG         Print stack traces for unexpected errors
  MEDIC_METRICS_HOST  Listen address for /metrics (default: 127.0.0.1)
  ANTHROPIC_API_KEY   Enables Claude; docs/claude.md has other ways
  TEMPORAL_CLI_PATH   Path to the Temporal CLI
  NO_COLOR            Disable colours
  FORCE_COLOR         Keep colours in a pipe`,
  ],
]);

/** Commands that no one needs on call. The first screen only names them, and completion still offers them. */
const RARE_COMMANDS = ['change', 'lab', 'agent', 'completion'];

/** The width of one of the two columns of groups, which together fill 80 characters. */
const COLUMN_WIDTH = 39;

/** Gives the program and each group a page that fits 80x24. Other commands get Commander's usual page. */
export function formatHelp(untyped: CommandUnknownOpts, helper: Help): string {
  const command = untyped as unknown as Command;
  if (!command.parent) return formatProgramHelp(command);
  return isGroup(command) ? formatGroupHelp(command) : Help.prototype.formatHelp.call(helper, untyped, helper);
}

function formatProgramHelp(program: Command): string {
  const commands = listVisibleCommands(program).filter((command) => !RARE_COMMANDS.includes(command.name()));
  const [width, groupWidth] = [getNameWidth(commands), getNameWidth(commands.filter(isGroup))];
  const everyday = commands.filter((command) => !isGroup(command)).map((command) => formatRow(command, width));
  const groups = commands.filter(isGroup).map((group) => formatRow(group, groupWidth));
  const half = Math.ceil(groups.length / 2);
  return [
    'Usage: medic COMMAND [options]     The on-call operator for alerts and services',
    ...everyday,
    'Or: medic GROUP COMMAND [options]    `medic GROUP` lists its commands',
    ...groups.slice(0, half).map((left, row) => `${left.padEnd(COLUMN_WIDTH)}${groups[half + row] ?? ''}`.trimEnd()),
    `More: medic help ${['COMMAND', ...RARE_COMMANDS].join(' | ')}`,
    `      medic help ${[...HELP_TOPICS.keys()].join(' | ')}    medic --version`,
  ].join('\n');
}

function formatGroupHelp(group: Command): string {
  const commands = listVisibleCommands(group);
  const width = getNameWidth(commands);
  const getHeading = (command: Command) => command.helpGroup() || 'Commands:';
  const sections = [...new Set(commands.map(getHeading))].map((heading) =>
    [
      heading,
      ...commands.filter((command) => getHeading(command) === heading).map((command) => formatRow(command, width)),
    ].join('\n'),
  );
  const usage = `Usage: medic ${getCommandWords(group).join(' ')} COMMAND [options]`;
  return [usage, group.description(), ...sections].filter((part) => part !== '').join('\n\n');
}

export const getSummary = (command: Command): string => command.summary() || command.description();

const getNameWidth = (commands: readonly Command[]): number =>
  Math.max(...commands.map((command) => command.name().length));

const formatRow = (command: Command, nameWidth: number): string =>
  `  ${command.name().padEnd(nameWidth)}  ${getSummary(command)}`;
