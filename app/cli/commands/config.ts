import { Argument } from '@commander-js/extra-typings';
import { EXIT } from '../exit-codes.js';
import { addGroup, type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

export function addConfigCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const config = addGroup(parent, {
    name: 'config',
    summary: 'Schemas, test notifications',
    description: 'Work on medic.yaml.',
    note: '`medic init` writes the file, and `medic doctor` checks it.',
  });
  config
    .command('schema')
    .summary('Print a JSON Schema for your editor')
    .description('Print the JSON Schema of medic.yaml, a checks file or a playbook, for an editor')
    .addArgument(new Argument('<file>', 'the kind of file').choices(['medic', 'checks', 'playbook'] as const))
    .addOption(configOption())
    .action(async (name, { config }) => {
      const { loadJsonSchema } = await import('../../config/json-schema.js');
      const { resolveConfigFile } = await import('../config-file.js');
      screen.out(JSON.stringify(await loadJsonSchema(name, resolveConfigFile(config)), null, 2));
      done(EXIT.ok);
    });
  config
    .command('adopt')
    .summary("Share this worker's safety settings")
    .description("Make this worker's safety settings the shared ones, even if that undoes an edit")
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../adopt.js')).adoptSettings));
  config
    .command('test-notify')
    .description('Send one test notification to each target')
    .option('--page <target>', 'Send a real, critical page to this target only; it wakes whoever is on call')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../notify.js')).testNotify));
}
