import {
  byOption,
  type CommandDeps,
  homeOption,
  identityOption,
  type ParentCommand,
  unsignedOption,
} from './options.js';

export function addDecisionCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  parent
    .command('decide <ticket>')
    .description('Review the pending proposal and respond interactively')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { runDecideCommand } = await import('../decide.js');
      done(await runDecideCommand(ticket, options, screen));
    });
  parent
    .command('amend <ticket>')
    .description('Replace the pending plan, or send a plan for an escalated ticket; policy checks the new steps')
    .option('--file <plan>', 'Plan in YAML or JSON (default: open the current plan in your editor)')
    .requiredOption('--reason <text>', 'Reason to record')
    .option('--approve', 'Also approve the amended plan, if it needs approval')
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../amend.js')).amend));
  parent
    .command('patch <ticket> [file]')
    .description("Save a ticket's proposed code patch to a file and show how to apply it")
    .addOption(homeOption())
    .action(run(async () => (await import('../patch.js')).savePatch));
  parent
    .command('take <ticket>')
    .description('Take over a ticket; Medic stops proposing and acting, but keeps monitoring')
    .requiredOption('--reason <text>', 'Reason to record')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('take', ticket, options, screen));
    });
}
