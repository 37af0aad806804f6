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

/** The ticket commands also work on archived tickets. */
export function addReadOnlyCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  parent
    .command('tickets')
    .description('List open tickets')
    .option('--all', 'Include closed tickets')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../tickets.js')).listTickets));
  parent
    .command('show <ticket>')
    .description('Show a ticket: what is wrong, why, and what to do')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../show.js')).showTicket));
  parent
    .command('watch <ticket>')
    .description('Follow a ticket live; Ctrl-C only stops watching')
    .addOption(homeOption())
    .addOption(new Option('--json', 'Print one JSON event per line'))
    .action(run(async () => (await import('../timeline.js')).watchTicket));
  parent
    .command('timeline <ticket>')
    .alias('trail')
    .description("Show a ticket's full timeline")
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../timeline.js')).printTimeline));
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
    .action(run(async () => (await import('../replay.js')).runReplayCommand));
  parent
    .command('export <ticket> [file]')
    .description('Export a ticket with its history and evidence to one file')
    .addOption(homeOption())
    .action(run(async () => (await import('../bundle.js')).exportTicket));
  parent
    .command('import <file>')
    .description('Import an exported ticket into the archive')
    .addOption(homeOption())
    .action(run(async () => (await import('../bundle.js')).importBundle));
  parent
    .command('budget')
    .description('Show spending on paid model calls, the remaining budget and the forecast')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../budget.js')).showBudget));
  parent
    .command('ask <question>')
    .description('Investigate a question with read-only queries')
    .option('--subject <name>', 'Service to investigate (default: the only one, or the one named in the question)')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../ask.js')).ask));
  parent
    .command('review [subject]')
    .description('List failing checks and latent risks, in one read-only run')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../review.js')).review));
  parent
    .command('diff <node>')
    .description("Show a node's recent errors, and how it differs from its healthy snapshot and its peers")
    .option('--subject <name>', 'Service that the node belongs to (default: the only one)')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../diff.js')).diff));
  parent
    .command('mcp')
    .description('Serve tickets and read-only queries to your AI assistant (MCP over stdio)')
    .addOption(homeOption())
    .addOption(configOption())
    .action(run(async () => (await import('../mcp.js')).mcp));
}
