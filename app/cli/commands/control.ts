import { Option } from '@commander-js/extra-typings';
import {
  byOption,
  type CommandDeps,
  homeOption,
  identityOption,
  integerParser,
  type ParentCommand,
  parseDurationOption,
  subjectOption,
  unsignedOption,
} from './options.js';

/** All of these commands need a running instance. */
export function addControlCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  for (const answer of ['approve', 'deny'] as const)
    parent
      .command(`${answer} <ticket>`)
      .description(`${answer === 'approve' ? 'Approve' : 'Deny'} the pending proposal`)
      .option(
        '--reason <text>',
        'Reason for your decision; recorded and used in the investigation (omit to review the plan interactively)',
      )
      .addOption(byOption())
      .addOption(identityOption())
      .addOption(unsignedOption())
      .addOption(
        new Option('--for <time>', 'How long the approval or denial is valid, such as `15m`').argParser(
          parseDurationOption,
        ),
      )
      .option('--print', 'Print the signed decision for an AI assistant to submit, instead of sending it')
      .addOption(homeOption())
      .action(async (ticket, options) => {
        const { decideOrPrompt } = await import('../decide.js');
        done(await decideOrPrompt(answer, ticket, options, screen));
      });
  parent
    .command('hint <ticket> <text>')
    .description('Give Medic a hint for its investigation; also resumes an escalated ticket')
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../messages.js')).hint));
  parent
    .command('retry <ticket> [note]')
    .description('Tell Medic that you changed or fixed something; it discards its evidence and investigates again')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, note, options) => {
      const { retry } = await import('../retry.js');
      done(await retry(ticket, { ...options, note }, screen));
    });
  parent
    .command('abort <ticket>')
    .description('Abort a ticket after the current step finishes')
    .requiredOption('--reason <text>', 'Reason to record')
    .option('--kill', 'Kill the running command and its processes immediately')
    .option('--undo', 'Roll back the changes, then end the ticket')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('abort', ticket, options, screen));
    });
  parent
    .command('close <ticket>')
    .description('Close a ticket once no command is running')
    .requiredOption('--reason <text>', 'Reason to record')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('close', ticket, options, screen));
    });
  parent
    .command('reset <ticket>')
    .description('Redo a ticket from a given turn (investigation round), with fresh data and no earlier approvals')
    .addOption(
      new Option('--turn <n>', 'Number of the turn to redo').argParser(integerParser(1, 10_000)).makeOptionMandatory(),
    )
    .requiredOption('--hint <text>', 'Information that the investigation was missing')
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../reset.js')).reset));
  parent
    .command('freeze')
    .description('Block all actions on a service')
    .requiredOption('--reason <text>', 'Reason to record')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../messages.js')).freeze));
  parent
    .command('unfreeze')
    .description('Allow actions on a frozen service again')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../messages.js')).unfreeze));
}
