import { Option } from '@commander-js/extra-typings';
import { type CommandDeps, configOption, homeOption, type ParentCommand, parseDurationOption } from './options.js';

const printOption = () => new Option('--print', 'Print the line for medic.yaml instead of adding it');

export function addWebCommands(parent: ParentCommand, { run }: CommandDeps): void {
  parent
    .command('passkey')
    .description('Let a person approve repairs in the web UI')
    .command('enrol')
    .description('Print a one-time link that creates a passkey, and add the passkey to medic.yaml')
    .argument('<name>', 'A person listed under `people` in medic.yaml')
    .addOption(
      new Option('--for <duration>', 'How long the link is valid, up to 24h')
        .argParser(parseDurationOption)
        .default(15 * 60_000, '15m'),
    )
    .addOption(printOption())
    .addOption(homeOption())
    .addOption(configOption())
    .action(run(async () => (await import('../passkey.js')).enrolPasskey));
  parent
    .command('token')
    .description('Give a program access to the HTTP API')
    .command('create')
    .description('Print a new API token, and add its hash to medic.yaml')
    .argument('<name>', 'A name for the token, such as `dashboard`')
    .addOption(
      new Option('--scope <scopes...>', 'What the token may do')
        .choices(['read', 'respond', 'audit'] as const)
        .default(['read' as const], 'read'),
    )
    .addOption(
      new Option('--for <duration>', 'Time until the token expires')
        .argParser(parseDurationOption)
        .default(90 * 86_400_000, '90d'),
    )
    .addOption(printOption())
    .addOption(configOption())
    .action(run(async () => (await import('../token.js')).createToken));
}
