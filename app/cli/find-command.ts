import type { Command } from '@commander-js/extra-typings';

/** Finds the deepest subcommand that a command line names. `rest` is the remaining arguments. */
export function findSubcommand(
  program: Command,
  argv: readonly string[],
): { subcommand: Command; rest: readonly string[] } {
  const [name, ...rest] = argv;
  const found = program.commands.find((command) => command.name() === name || command.aliases().includes(name ?? ''));
  return found ? findSubcommand(found as unknown as Command, rest) : { subcommand: program, rest: argv };
}
