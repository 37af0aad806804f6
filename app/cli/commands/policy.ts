import { Option } from '@commander-js/extra-typings';
import {
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
} from './options.js';

export function addPolicyCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const policy = parent.command('policy').description('Show how policy classifies commands, without running them');
  policy
    .command('explain <command>')
    .description('Show whether each part of a command line is read-only, a change or forbidden, and the reason')
    .option('--host <name>', 'Host that the command would run on')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../policy.js')).explainCommand));
  policy
    .command('test <file>')
    .description('Run your test cases, one `{"command": ..., "expect": "read"}` per line; exit 3 on a mismatch')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../policy.js')).testPolicy));
  parent
    .command('trust')
    .description("Show each action's success rate and suggest which to pre-approve")
    .addOption(
      new Option('--bar <percent>', 'Required success rate (lower bound at 95% confidence)')
        .argParser(integerParser(1, 99))
        .default(80),
    )
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../trust.js')).trust));
}
