import { type CommandDeps, homeOption, jsonOption, type ParentCommand } from './options.js';
import { reasonerOption } from './reasoner-option.js';

/** Registers `prompts diff`. */
export function addPromptCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const prompts = parent
    .command('prompts')
    .helpGroup('Read:')
    .description('diff: what a change of prompts would have changed');
  prompts
    .command('diff <ticket...>')
    .description('think recorded turns again with the present prompt, list other next steps')
    .addOption(homeOption())
    .addOption(reasonerOption())
    .addOption(jsonOption())
    .action(async (tickets, options) => {
      const { promptsDiff } = await import('../prompts.js');
      done(await promptsDiff(tickets, options, screen));
    });
}
