import { addGroup, type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

export function addPolicyCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const policy = addGroup(parent, {
    name: 'policy',
    summary: 'What Medic may run',
    description: 'Show what Medic may repair, and how it classifies commands.',
  });
  policy
    .command('repairs [service]')
    .summary('Show whether Medic may repair each service, and what is missing')
    .description(
      'Show whether Medic may repair each service or `host.NAME`, and which setting or permission is missing',
    )
    .option('--offline', 'Do not log in to the hosts to test sudo')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../repairs.js')).showRepairRights));
  policy
    .command('explain <command>')
    .summary('Show whether a command is read-only, a change or forbidden')
    .description('Show whether each part of a command line is read-only, a change or forbidden, and the reason')
    .option('--host <name>', 'Host that the command would run on')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../policy.js')).explainCommand));
  policy
    .command('test <file>')
    .summary('Run your own test cases')
    .description('Run your test cases, one `{"command": ..., "expect": "read"}` per line; exit 3 on a mismatch')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../policy.js')).testPolicy));
}
