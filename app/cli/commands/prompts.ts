import { type CommandDeps, homeOption, jsonOption, type ParentCommand } from './options.js';
import { reasonerOption } from './reasoner-option.js';

export function addPromptCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const prompts = parent.command('prompts').description('Show how a prompt change would have affected past tickets');
  prompts
    .command('diff <ticket...>')
    .description('Rerun recorded investigation rounds with the current prompt and list the decisions that differ')
    .addOption(homeOption())
    .addOption(reasonerOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../prompts.js')).promptsDiff));
}
