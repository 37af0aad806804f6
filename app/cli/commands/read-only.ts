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
 * Registers `budget`, `ask`, `review`, `diff` and `mcp`, and the ticket commands `tickets`, `show`, `watch`,
 * `timeline`, `evidence`, `replay`, `export` and `import`. The ticket commands also work on archived tickets.
 */
export function addReadOnlyCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  parent
    .command('tickets')
    .description('List open tickets')
    .option('--all', 'Include closed tickets')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { listTickets } = await import('../tickets.js');
      done(await listTickets(options, screen));
    });
  parent
    .command('show <ticket>')
    .description('Show a ticket: what is wrong, why, and what to do')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (ticket, options) => {
      const { showTicket } = await import('../show.js');
      done(await showTicket(ticket, options, screen));
    });
  parent
    .command('watch <ticket>')
    .description('Follow a ticket live; Ctrl-C only stops watching')
    .addOption(homeOption())
    .addOption(new Option('--json', 'Print one JSON event per line'))
    .action(async (ticket, options) => {
      const { watchTicket } = await import('../timeline.js');
      done(await watchTicket(ticket, options, screen));
    });
  parent
    .command('timeline <ticket>')
    .alias('trail')
    .description("Show a ticket's full timeline")
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (ticket, options) => {
      const { printTimeline } = await import('../timeline.js');
      done(await printTimeline(ticket, options, screen));
    });
  parent
    .command('evidence <ticket> [id]')
    .description("Print one piece of evidence in full, such as e12, or list a ticket's evidence")
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (ticket, id, options) => {
      const { runEvidenceCommand } = await import('../evidence.js');
      done(await runEvidenceCommand(ticket, { ...options, id }, screen));
    });
  parent
    .command('replay <ticket-or-file>')
    .description('Replay a recorded ticket on the current code and print the decisions')
    .addOption(
      new Option('--until <turn>', 'Stop printing after this turn (investigation round)').argParser(
        integerParser(1, 10_000),
      ),
    )
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (what, options) => {
      const { runReplayCommand } = await import('../replay.js');
      done(await runReplayCommand(what, options, screen));
    });
  parent
    .command('export <ticket> [file]')
    .description('Export a ticket with its history and evidence to one file')
    .addOption(homeOption())
    .action(async (ticket, file, options) => {
      const { exportTicket } = await import('../bundle.js');
      done(await exportTicket(ticket, file, options, screen));
    });
  parent
    .command('import <file>')
    .description('Import an exported ticket into the archive')
    .addOption(homeOption())
    .action(async (file, options) => {
      const { importBundle } = await import('../bundle.js');
      done(await importBundle(file, options, screen));
    });
  parent
    .command('budget')
    .description('Show spending on paid model calls, the remaining budget and the forecast')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { showBudget } = await import('../budget.js');
      done(await showBudget(options, screen));
    });
  parent
    .command('ask <question>')
    .description('Investigate a question with read-only queries')
    .option('--subject <name>', 'Service to investigate (default: the only one, or the one named in the question)')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (question, options) => {
      const { ask } = await import('../ask.js');
      done(await ask(question, options, screen));
    });
  parent
    .command('review [subject]')
    .description('List failing checks and latent risks, in one read-only run')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (subject, options) => {
      const { review } = await import('../review.js');
      done(await review(subject, options, screen));
    });
  parent
    .command('diff <node>')
    .description("Show a node's recent errors, and how it differs from its healthy snapshot and its peers")
    .option('--subject <name>', 'Service that the node belongs to (default: the only one)')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (node, options) => {
      const { diff } = await import('../diff.js');
      done(await diff(node, options, screen));
    });
  parent
    .command('mcp')
    .description('Serve tickets and read-only queries to your AI assistant (MCP over stdio)')
    .addOption(homeOption())
    .addOption(configOption())
    .action(async (options) => {
      const { mcp } = await import('../mcp.js');
      done(await mcp(options, screen));
    });
}
