import {
  addGroup,
  type CommandDeps,
  configOption,
  homeOption,
  jsonOption,
  type ParentCommand,
  serviceOption,
} from './options.js';

export function addPlaybookCommands(parent: ParentCommand, { run }: CommandDeps): void {
  const playbook = addGroup(parent, {
    name: 'playbook',
    summary: 'Stored repair plans',
    description: 'Work with playbooks, which are repair plans stored in files.',
  });
  playbook
    .command('list')
    .summary('List playbooks and the causes that they repair')
    .description('List playbooks, the causes they fix, and the hashes used to pre-approve them')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook.js')).listPlaybooks));
  playbook
    .command('show <name>')
    .summary("Show a playbook's steps, and how to pre-approve it")
    .description("Show a playbook's steps, its Ansible tasks and the policy lines that pre-approve the playbook")
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook.js')).showPlaybook));
  playbook
    .command('check [name]')
    .summary('Validate playbooks and their Ansible plays')
    .description('Validate playbooks and their Ansible plays; install a copy of Ansible for Medic if none is found')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook.js')).checkPlaybooks));
  playbook
    .command('run <name>')
    .summary('Show what a playbook would do to a node now')
    .description('Show what a playbook would do to a node now; Medic only applies playbooks when handling a ticket')
    .requiredOption('--target <name>', 'Target node, as named in tickets')
    .requiredOption('--dry-run', 'Make no changes')
    .addOption(serviceOption('Name of a service in medic.yaml (default: the first)'))
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook.js')).dryRunPlaybook));

  playbook
    .command('drafts')
    .description('Show the playbooks that Medic drafted from repairs and recoveries')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook-drafts.js')).listDrafts));
  playbook
    .command('accept <name>')
    .summary('Accept a draft, so that Medic proposes it for the same fault')
    .description('Accept a draft playbook, so that Medic proposes it whenever it detects the same fault')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../playbook-drafts.js')).acceptPlaybook));
}
