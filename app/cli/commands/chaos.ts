import { Option } from '@commander-js/extra-typings';
import {
  type CommandDeps,
  homeOption,
  integerParser,
  jsonOption,
  machinesOption,
  type ParentCommand,
  typeOption,
} from './options.js';

const INJECTION_COMMAND_HELP = {
  confirm: 'Check whether the fault has taken effect',
  truth: 'Check whether the fault is still present',
  heal: 'Remove the injected fault',
} as const;

export function addChaosCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const chaos = parent
    .command('chaos')
    .description('Inject, check and remove faults (only in labs that Medic created)');
  chaos
    .command('list')
    .description('List available faults and past injections')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../chaos.js')).listFaults));
  chaos
    .command('inject <fault>')
    .description('Inject a fault and wait until it takes effect')
    .option('--target <node>', 'Target node (default: depends on the fault, such as the store with the most leaders)')
    .addOption(new Option('--seed <n>', 'Random seed for choosing the target').argParser(integerParser(0, 2 ** 31)))
    .addOption(homeOption())
    .addOption(machinesOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../chaos.js')).inject));
  chaos
    .command('matrix')
    .description('Inject, confirm and remove every fault on a fresh lab, with no automatic repairs')
    .addOption(homeOption())
    .addOption(machinesOption())
    .addOption(typeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../chaos.js')).matrix));
  for (const subcommand of ['confirm', 'truth', 'heal'] as const)
    chaos
      .command(`${subcommand} <injection>`)
      .description(INJECTION_COMMAND_HELP[subcommand])
      .addOption(homeOption())
      .addOption(jsonOption())
      .action(async (id, options) => {
        const { runInjectionCommand } = await import('../chaos.js');
        done(await runInjectionCommand(subcommand, id, options, screen));
      });
}
