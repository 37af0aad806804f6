import { Option } from '@commander-js/extra-typings';
import { type CommandDeps, configOption, jsonOption, type ParentCommand } from './options.js';

const fileOption = () =>
  new Option('--file <file>', 'Key file (default: medic/identity.json in your user config directory)').env(
    'MEDIC_IDENTITY',
  );

export function addIdentityCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const identity = parent.command('identity').description('Create or show the key that signs your approvals');
  identity
    .command('create')
    .description('Create a key pair and print the line to add to medic.yaml')
    .option('--name <name>', 'Your name (default: your login name)')
    .addOption(fileOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../identity.js')).newIdentity));
  identity
    .command('show')
    .description('Print the medic.yaml line for your key')
    .addOption(fileOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../identity.js')).showIdentity));
}
