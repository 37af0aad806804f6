import { Command } from '@commander-js/extra-typings';
import { MEDIC } from '../../src/util/command-name.js';
import { addAgentCommands } from './commands/agent.js';
import { addChaosCommands } from './commands/chaos.js';
import { addCheckCommands } from './commands/check.js';
import { addCompletionCommands } from './commands/completion.js';
import { addControlCommands } from './commands/control.js';
import { addDecisionCommands } from './commands/decision.js';
import { addEvalCommands } from './commands/eval.js';
import { addIdentityCommands } from './commands/identity.js';
import { addKnowledgeCommands } from './commands/knowledge.js';
import { addLabCommands } from './commands/lab.js';
import { addLifecycleCommands } from './commands/lifecycle.js';
import { addMaintenanceCommands } from './commands/maintenance.js';
import type { CommandDeps } from './commands/options.js';
import { addPlaybookCommands } from './commands/playbook.js';
import { addPolicyCommands } from './commands/policy.js';
import { addPromptCommands } from './commands/prompts.js';
import { addReadOnlyCommands } from './commands/read-only.js';
import { addSchemaCommand } from './commands/schema.js';
import { addWebCommands } from './commands/web.js';
import { addWhatIfCommands } from './commands/whatif.js';
import { VERSION } from './version.js';

/** The sections of `--help`, with everyday commands first. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'See what is happening:': ['status', 'tickets', 'show', 'watch', 'timeline', 'evidence', 'ask', 'review', 'diff'],
  'Respond to a ticket:': [
    'decide',
    'approve',
    'deny',
    'amend',
    'patch',
    'hint',
    'retry',
    'take',
    'abort',
    'close',
    'reset',
  ],
  'Pause automation:': ['maintenance', 'freeze', 'unfreeze'],
  'Run Medic:': ['up', 'down', 'observe', 'worker', 'mcp', 'agent'],
  'Set up:': [
    'init',
    'doctor',
    'identity',
    'passkey',
    'token',
    'notify',
    'policy',
    'check',
    'playbook',
    'knowledge',
    'route',
    'schema',
    'completion',
  ],
  'Review past tickets:': ['replay', 'whatif', 'backtest', 'prompts', 'trust', 'budget', 'export', 'import'],
  'Practise on a lab:': ['demo', 'lab', 'chaos', 'eval'],
};

const ORDER = Object.values(GROUPS).flat();

const HELP_FOOTER = `
Help for a command: ${MEDIC} help COMMAND
A ticket ID is \`tikv/42\`, or just \`42\` if there is only one service.

Environment:
  MEDIC_HOME         Medic home directory, instead of --home
  MEDIC_CONFIG       Path to medic.yaml, instead of --config
  MEDIC_IDENTITY     Key file that signs your decisions
  ANTHROPIC_API_KEY  Enables Claude; docs/claude-platforms.md has other ways
  MEDIC_LOG          Worker log level
  MEDIC_DEBUG        Print stack traces for unexpected errors
  NO_COLOR           Disable colors
  TEMPORAL_CLI_PATH  Path to the Temporal CLI
  MEDIC_METRICS_HOST Listen address for /metrics (default: 127.0.0.1)

Exit codes: 0 success, 1 failure, 2 invalid input, 3 findings, 4 unreachable,
5 denied by policy, 6 not remediated, 8 waiting for a person, 130 interrupted.
See docs/cli.md for details.`;

export function createProgram({ screen, done }: Omit<CommandDeps, 'run'>): Command {
  const run: CommandDeps['run'] =
    (load) =>
    async (...args) => {
      // Commander passes the command itself last. The screen takes its place.
      const implementation = await load();
      done(await implementation(...(args.with(-1, screen) as Parameters<typeof implementation>)));
    };
  const deps = { screen, done, run };
  const program = new Command('medic')
    .description('On-call operator for stateful services')
    .version(VERSION)
    // Suppress Commander's error output, because the caller prints errors with a Medic error code.
    .configureOutput({ writeOut: (text) => screen.out(text.trimEnd()), outputError: () => {} })
    .helpCommand(false)
    .addHelpText('after', HELP_FOOTER)
    .showSuggestionAfterError()
    .exitOverride();
  addLifecycleCommands(program, deps);
  addReadOnlyCommands(program, deps);
  addAgentCommands(program, deps);
  addPolicyCommands(program, deps);
  addCheckCommands(program, deps);
  addPlaybookCommands(program, deps);
  addKnowledgeCommands(program, deps);
  addPromptCommands(program, deps);
  addWhatIfCommands(program, deps);
  addDecisionCommands(program, deps);
  addControlCommands(program, deps);
  addIdentityCommands(program, deps);
  addWebCommands(program, deps);
  addMaintenanceCommands(program, deps);
  addLabCommands(program, deps);
  addChaosCommands(program, deps);
  addEvalCommands(program, deps);
  addSchemaCommand(program, deps);
  addCompletionCommands(program, deps);
  groupCommands(program as unknown as Command);
  return program as unknown as Command;
}

/** Returns the full name of a command, such as `./medic chaos inject`. */
export const getCommandPath = (command: Command): string =>
  command.parent ? `${getCommandPath(command.parent as unknown as Command)} ${command.name()}` : MEDIC;

/** Appends subcommands to each description in `--help`. A command that is not in `GROUPS` comes last. */
function groupCommands(program: Command): void {
  const rank = (name: string) => (ORDER.includes(name) ? ORDER.indexOf(name) : ORDER.length);
  for (const [heading, names] of Object.entries(GROUPS))
    for (const command of program.commands) if (names.includes(command.name())) command.helpGroup(heading);
  for (const command of program.commands) {
    const subcommands = command.commands.map((subcommand) => subcommand.name()).join(', ');
    if (subcommands !== '') command.description(`${command.description()} (${subcommands})`);
  }
  // Commander prints sections and commands in the order of this array.
  (program.commands as Command[]).sort((a, b) => rank(a.name()) - rank(b.name()));
}
