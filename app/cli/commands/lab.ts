import {
  type CommandDeps,
  homeOption,
  jsonOption,
  machinesOption,
  type ParentCommand,
  profileOption,
  programOption,
  storesOption,
  typeOption,
} from './options.js';

export function addLabCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const lab = parent.command('lab').description('Start, stop and inspect labs (local test clusters for practice)');
  lab
    .command('up')
    .description('Start a test cluster that runs until `lab down`')
    .addOption(homeOption())
    .addOption(typeOption())
    .addOption(storesOption())
    .addOption(profileOption())
    .addOption(machinesOption())
    .addOption(programOption('pd-server'))
    .addOption(programOption('tikv-server'))
    .action(async (options) => {
      if (options.machines) return done(await (await import('../lab-machines.js')).machinesUp(options, screen));
      const { labUp } = await import('../lab.js');
      done(await labUp(options, screen));
    });
  lab
    .command('down')
    .description('Stop the lab and keep its data')
    .addOption(homeOption())
    .addOption(machinesOption())
    .option('--force', 'Stop the lab even if a running Medic instance is using it')
    .action(async (options) => {
      if (options.machines) return done(await (await import('../lab-machines.js')).machinesDown(options, screen));
      const { labDown } = await import('../lab.js');
      done(await labDown(options, screen));
    });
  lab
    .command('status')
    .description("Show the state of the lab's nodes")
    .addOption(homeOption())
    .addOption(machinesOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../lab.js')).labStatus));
}
