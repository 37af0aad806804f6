import { type CommandDeps, homeOption, jsonOption, type ParentCommand } from './options.js';
import { reasonerOption } from './reasoner-option.js';

/** Registers `prompts diff`. */
export function addPromptCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const prompts = parent.command('prompts').description('Show how a prompt change would have affected past tickets');
  prompts
    .command('diff <ticket...>')
    .description('Rerun recorded investigation rounds with the current prompt and list the decisions that differ')
    .addOption(homeOption())
    .addOption(reasonerOption())
    .addOption(jsonOption())
    .action(async (tickets, options) => {
      const { promptsDiff } = await import('../prompts.js');
      done(await promptsDiff(tickets, options, screen));
    });
}
