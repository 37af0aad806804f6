import {
  byOption,
  type CommandDeps,
  homeOption,
  identityOption,
  jsonOption,
  type ParentCommand,
  subjectOption,
  unsignedOption,
} from './options.js';

export function addMaintenanceCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const maintenance = parent
    .command('maintenance')
    .description('Start, list or end maintenance windows, in which failing checks are recorded but open no tickets')
    .option('--target <name>', 'Node or other target that is under maintenance')
    .option('--all', 'Put the whole service under maintenance')
    .option('--for <time>', 'Duration, such as 30m or 2h (at most 7d)')
    .option('--reason <text>', 'Reason to record')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(homeOption())
    .action(run(async () => (await import('../maintenance.js')).beginMaintenance));
  maintenance
    .command('list')
    .description('List open and recent maintenance windows and the failing checks recorded in each')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (_options, command) => {
      const { listMaintenance } = await import('../maintenance.js');
      done(await listMaintenance(command.optsWithGlobals(), screen));
    });
  maintenance
    .command('end <id>')
    .description('End a maintenance window now and open tickets for checks that still fail')
    .addOption(subjectOption())
    .addOption(byOption())
    .addOption(identityOption())
    .addOption(unsignedOption())
    .addOption(homeOption())
    .action(async (id, _options, command) => {
      const { endMaintenance } = await import('../maintenance.js');
      done(await endMaintenance(id, command.optsWithGlobals(), screen));
    });
}
