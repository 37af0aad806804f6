import { Option } from '@commander-js/extra-typings';
import {
  addGroup,
  byOption,
  type CommandDeps,
  configOption,
  homeOption,
  identityOption,
  jsonOption,
  type ParentCommand,
  serviceOption,
  unsignedOption,
} from './options.js';
import { reasonerOption } from './reasoner-option.js';

export function addServiceCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const service = addGroup(parent, {
    name: 'service',
    summary: 'Inspect or pause a service',
    description: 'Inspect a service now, or pause what Medic does to it.',
    note: '`medic status` shows whether Medic is running and what needs a person.',
  });
  service.commandsGroup('Inspect (read-only):');
  service
    .command('review [service]')
    .summary('List all failing checks and latent risks')
    .description('List failing checks and latent risks, in one read-only run')
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../review.js')).review));
  service
    .command('diff <node>')
    .summary('Show how a node differs from its healthy state and its peers')
    .description("Show a node's recent errors, and how it differs from its healthy snapshot and its peers")
    .addOption(serviceOption('Service that the node belongs to (default: the only one)'))
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../diff.js')).diff));
  service
    .command('files <host> [path]')
    .summary('List the files that Medic watches on a host')
    .description('List the files that Medic watches on a host, what it keeps of each, and which services it validates')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../watched-files.js')).watchedFiles));
  service
    .command('ask <question>')
    .summary('Answer a question, such as "is it safe to restart db-1?"')
    .description('Investigate a question with read-only queries')
    .addOption(serviceOption('Service to investigate (default: the only one, or the one named in the question)'))
    .addOption(reasonerOption())
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../ask.js')).ask));
  service.commandsGroup('Pause:');
  service
    .command('freeze')
    .summary('Block all repairs; Medic still opens tickets')
    .description('Block all actions on one service, or on all of them')
    .addOption(new Option('--all', 'Freeze every service, including any that is added later').conflicts('subject'))
    .requiredOption('--reason <text>', 'Reason to record')
    .addOption(serviceOption())
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../freeze.js')).freeze));
  service
    .command('unfreeze')
    .summary('Allow repairs again')
    .description('Lift a freeze, the stop for a mass failure, or the suspension of a pre-approval')
    .addOption(new Option('--all', 'Lift the freeze of all services').conflicts(['subject', 'massFailure', 'action']))
    .addOption(
      new Option('--mass-failure', 'Allow unattended repairs during this mass failure').conflicts([
        'subject',
        'action',
      ]),
    )
    .addOption(new Option('--action <name>', 'Restore the suspended pre-approval of this action').conflicts('subject'))
    .addOption(serviceOption())
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../freeze.js')).unfreeze));
  const maintenance = service
    .command('maintenance')
    .summary('Open no tickets during planned work (also: list, end)')
    .description('Start a window in which failing checks are recorded but open no tickets')
    .option('--target <name>', 'Node or other target that is under maintenance')
    .option('--all', 'Put the whole service under maintenance')
    .option('--for <duration>', 'Duration, such as 30m or 2h (at most 7d)')
    .option('--reason <text>', 'Reason to record')
    .addOption(serviceOption())
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../maintenance.js')).beginMaintenance));
  maintenance
    .command('list')
    .summary('List open and recent windows')
    .description('List open and recent maintenance windows and the failing checks recorded in each')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (_options, command) => {
      const { listMaintenance } = await import('../maintenance.js');
      done(await listMaintenance(command.optsWithGlobals(), screen));
    });
  maintenance
    .command('end <id>')
    .summary('End a window now')
    .description('End a maintenance window now and open tickets for checks that still fail')
    .addOption(serviceOption())
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(async (id, _options, command) => {
      const { endMaintenance } = await import('../maintenance.js');
      done(await endMaintenance(id, command.optsWithGlobals(), screen));
    });
}
