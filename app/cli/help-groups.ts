import type { Command } from '@commander-js/extra-typings';

/** The sections of `--help`, with everyday commands first. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'See what is happening:': ['status', 'tickets', 'show', 'watch', 'timeline', 'ask'],
  'Respond to a ticket:': ['decide', 'approve', 'deny', 'amend', 'patch', 'hint', 'take', 'abort', 'close', 'reset'],
  'Pause automation:': ['maintenance', 'freeze', 'unfreeze'],
  'Run Medic:': ['up', 'down', 'observe', 'worker', 'mcp', 'agent'],
  'Set up:': ['init', 'doctor', 'identity', 'notify', 'policy', 'playbook', 'knowledge', 'route', 'completion'],
  'Review past tickets:': ['replay', 'whatif', 'backtest', 'prompts', 'trust', 'budget', 'export', 'import'],
  'Practise on a lab:': ['demo', 'lab', 'chaos', 'eval'],
};

const ORDER = Object.values(GROUPS).flat();

/**
 * Sorts the program's commands into the sections of `--help`, and names the subcommands in each description. A command that is not
 * listed comes last.
 */
export function groupCommands(program: Command): void {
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
