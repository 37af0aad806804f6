import { Option } from '@commander-js/extra-typings';
import {
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
} from './options.js';
import { reasonerOption } from './reasoner-option.js';

/**
 * Registers `tickets`, `show`, `watch`, `timeline`, `replay`, `export` and `import`, which also work on the archive,
 * plus `budget`, `ask` and `mcp`.
 */
export function addReadOnlyCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  parent
    .command('tickets')
    .helpGroup('Read:')
    .description('open tickets, one row each')
    .option('--all', 'closed ones too')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { listTickets } = await import('../tickets.js');
      done(await listTickets(options, screen));
    });
  parent
    .command('show <ticket>')
    .helpGroup('Read:')
    .description('one ticket on one screen: what is wrong, why, what to do')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (ticket, options) => {
      const { showTicket } = await import('../show.js');
      done(await showTicket(ticket, options, screen));
    });
  parent
    .command('watch <ticket>')
    .helpGroup('Read:')
    .description('its story, live; Ctrl-C only stops watching')
    .addOption(homeOption())
    .addOption(new Option('--json', 'one event a line'))
    .action(async (ticket, options) => {
      const { watchTicket } = await import('../timeline.js');
      done(await watchTicket(ticket, options, screen));
    });
  parent
    .command('timeline <ticket>')
    .alias('trail')
    .helpGroup('Read:')
    .description('everything that happened, with all details')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (ticket, options) => {
      const { printTimeline } = await import('../timeline.js');
      done(await printTimeline(ticket, options, screen));
    });
  parent
    .command('replay <ticket-or-file>')
    .helpGroup('Read:')
    .description('run the workflow code on a recorded history and narrate')
    .addOption(new Option('--until <turn>', 'tell no more after this turn').argParser(integerParser(1, 10_000)))
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (what, options) => {
      const { runReplayCommand } = await import('../replay.js');
      done(await runReplayCommand(what, options, screen));
    });
  parent
    .command('export <ticket> [file]')
    .helpGroup('Read:')
    .description('one ticket with its history and evidence, as one file')
    .addOption(homeOption())
    .action(async (ticket, file, options) => {
      const { exportTicket } = await import('../bundle.js');
      done(await exportTicket(ticket, file, options, screen));
    });
  parent
    .command('import <file>')
    .helpGroup('Read:')
    .description('an exported ticket into the archive of a home')
    .addOption(homeOption())
    .action(async (file, options) => {
      const { importBundle } = await import('../bundle.js');
      done(await importBundle(file, options, screen));
    });
  parent
    .command('budget')
    .helpGroup('Read:')
    .description('what paid calls cost, what is left, and the forecast')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { showBudget } = await import('../budget.js');
      done(await showBudget(options, screen));
    });
  parent
    .command('ask <question>')
    .helpGroup('Read:')
    .description('what Medic finds out about it now, read-only, and the queries that it rests on')
    .option('--subject <name>', 'which service (default: the only one, or the one that the question names)')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (question, options) => {
      const { ask } = await import('../ask.js');
      done(await ask(question, options, screen));
    });
  parent
    .command('mcp')
    .helpGroup('Read:')
    .description('serve tickets and read-only queries to your own assistant (MCP, on stdin and stdout)')
    .addOption(homeOption())
    .addOption(configOption())
    .action(async (options) => {
      const { mcp } = await import('../mcp.js');
      done(await mcp(options, screen));
    });
}
