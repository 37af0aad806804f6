import { Option } from '@commander-js/extra-typings';
import {
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
} from './options.js';

/** Registers `policy explain`, `policy test` and `trust`, which suggests actions to pre-approve. */
export function addPolicyCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const policy = parent
    .command('policy')
    .helpGroup('Read:')
    .description('explain, test: what commands are taken for; nothing runs');
  policy
    .command('explain <command>')
    .description('each part of a command line with its class and the reason')
    .option('--host <name>', 'where it would run')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (command, options) => {
      const { explainCommand } = await import('../policy.js');
      done(await explainCommand(command, options, screen));
    });
  policy
    .command('test <file>')
    .description('cases of your own, `{"command": ..., "expect": "read"}` a line; exit 3 where one is judged otherwise')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (file, options) => {
      const { testPolicy } = await import('../policy.js');
      done(await testPolicy(file, options, screen));
    });
  parent
    .command('trust')
    .helpGroup('Read:')
    .description('how often Medic was right, for each action, and what has earned to run by itself')
    .addOption(
      new Option('--bar <percent>', 'lower end that its rate has to reach, by 95 %')
        .argParser(integerParser(1, 99))
        .default(80),
    )
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { trust } = await import('../trust.js');
      done(await trust(options, screen));
    });
}
