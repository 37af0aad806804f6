import { Option } from '@commander-js/extra-typings';
import { MAX_LISTED_CHANGES } from '../../../src/domain/change-log/logged-change.js';
import {
  addGroup,
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
  parseDurationOption,
  serviceOption,
} from './options.js';

export function addChangeCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const change = addGroup(parent, {
    name: 'change',
    summary: 'Report and list changes',
    description: 'Report a deploy or another change, and list what has changed.',
  });
  change
    .command('report <summary>')
    .summary('Tell Medic about a change, such as a deploy or a flag')
    .description('Tell Medic about a change. From another machine, set MEDIC_INTAKE_URL and MEDIC_INTAKE_TOKEN.')
    .addOption(serviceOption('Service that changed, whether or not medic.yaml has it'))
    .option('--host <name>', 'Host that changed')
    .option('--environment <name>', "Environment (default: the service's or host's, or else all)")
    .option('--revision <revision>', 'Commit or version')
    .option('--author <name>', 'Who made the change (not verified)')
    .option('--url <url>', 'Link for people to follow; Medic never fetches it')
    .option('--time <time>', 'When it happened, such as 2026-11-03T14:05:00Z (default: now)')
    .option('--id <id>', 'Your ID for this occasion, so that a rerun logs nothing twice')
    .addOption(new Option('--intake <url>', "Address of Medic's intake").env('MEDIC_INTAKE_URL'))
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../change/report.js')).reportChange));
  change
    .command('list')
    .description('List the logged changes, newest first')
    .addOption(serviceOption("Only this service's changes, and those of the whole environment"))
    .option('--host <name>', "Only this host's changes, and those of the whole environment")
    .option('--environment <name>', 'Only this environment')
    .addOption(
      new Option('--since <duration>', 'How far back to look').argParser(parseDurationOption).default(86_400_000, '1d'),
    )
    .addOption(
      new Option('--limit <n>', 'Most changes to list').argParser(integerParser(1, MAX_LISTED_CHANGES)).default(50),
    )
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../change/list.js')).listChanges));
}
