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

/**
 * Registers `approve`, `deny`, `hint`, `abort`, `close`, `reset`, `freeze` and `unfreeze`, which all need a running
 * instance.
 */
export function addControlCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  for (const answer of ['approve', 'deny'] as const)
    parent
      .command(`${answer} <ticket>`)
      .helpGroup('Say:')
      .description(`${answer} the pending proposal`)
      .option('--reason <text>', 'recorded, and told to the reasoner (without it: the decision card)')
      .addOption(byOption())
      .addOption(identityOption())
      .addOption(unsignedOption())
      .addOption(new Option('--for <time>', 'how long it may be acted on, like `15m`').argParser(parseDurationOption))
      .option('--print', 'print the signed answer instead of sending it, for an assistant to hand in')
      .addOption(homeOption())
      .action(async (ticket, options) => {
        const { decideOrPrompt } = await import('../decide.js');
        done(await decideOrPrompt(answer, ticket, options, screen));
      });
  parent
    .command('hint <ticket> <text>')
    .helpGroup('Say:')
    .description('tell the reasoner something; wakes an escalated ticket')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, text, options) => {
      const { hint } = await import('../messages.js');
      done(await hint(ticket, text, options, screen));
    });
  parent
    .command('abort <ticket>')
    .helpGroup('Say:')
    .description('stop it: a running step is let to end, nothing begins after it')
    .requiredOption('--reason <text>', 'recorded')
    .option('--kill', 'end a running command and its processes at once')
    .option('--undo', 'take back what was done, then end')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('abort', ticket, options, screen));
    });
  parent
    .command('close <ticket>')
    .helpGroup('Say:')
    .description('end it once no command runs')
    .requiredOption('--reason <text>', 'recorded')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { endTicket } = await import('../messages.js');
      done(await endTicket('close', ticket, options, screen));
    });
  parent
    .command('reset <ticket>')
    .helpGroup('Say:')
    .description('do one of its turns again, on fresh facts and without its approvals')
    .addOption(new Option('--turn <n>', 'which turn').argParser(integerParser(1, 10_000)).makeOptionMandatory())
    .requiredOption('--hint <text>', 'what the reasoner did not know')
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (ticket, options) => {
      const { reset } = await import('../reset.js');
      done(await reset(ticket, options, screen));
    });
  parent
    .command('freeze')
    .helpGroup('Say:')
    .description('let nothing act on a subject')
    .requiredOption('--reason <text>', 'recorded')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(homeOption())
    .action(async (options) => {
      const { freeze } = await import('../messages.js');
      done(await freeze(options, screen));
    });
  parent
    .command('unfreeze')
    .helpGroup('Say:')
    .description('let it act again')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(async (options) => {
      const { unfreeze } = await import('../messages.js');
      done(await unfreeze(options, screen));
    });
}
