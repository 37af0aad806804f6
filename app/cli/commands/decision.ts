import {
  byOption,
  type CommandDeps,
  homeOption,
  identityOption,
  type ParentCommand,
  unsignedOption,
} from './options.js';

/** Registers `decide`, `amend`, `patch` and `take`, for tickets that are waiting for a person. */
export function addDecisionCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  parent
    .command('decide <ticket>')
    .helpGroup('Say:')
    .description('the decision card: everything to decide by, and a key for each answer')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { runDecideCommand } = await import('../decide.js');
      done(await runDecideCommand(ticket, options, screen));
    });
  parent
    .command('amend <ticket>')
    .helpGroup('Say:')
    .description('answer the pending proposal with other steps, which are judged from scratch')
    .option('--file <plan>', 'YAML or JSON (default: your editor, with the present plan)')
    .requiredOption('--reason <text>', 'recorded')
    .option('--approve', 'approve the amended plan at once, if a person has to')
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { amend } = await import('../amend.js');
      done(await amend(ticket, options, screen));
    });
  parent
    .command('patch <ticket> [file]')
    .helpGroup('Say:')
    .description('the patch that waits for you as a file, and how it is applied')
    .addOption(homeOption())
    .action(async (ticket, file, options) => {
      const { savePatch } = await import('../patch.js');
      done(await savePatch(ticket, file, options, screen));
    });
  parent
    .command('take <ticket>')
    .helpGroup('Say:')
    .description('take it over: Medic proposes and does nothing more, and watches on')
    .requiredOption('--reason <text>', 'recorded')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('take', ticket, options, screen));
    });
}
