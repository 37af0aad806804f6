import { type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

/** Registers `playbook list`, `show`, `check` and `run`. */
export function addPlaybookCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const playbook = parent.command('playbook').description("List, show, check and dry-run your team's repair playbooks");
  playbook
    .command('list')
    .description('List playbooks with the causes they fix and their hashes for pre-approval')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { listPlaybooks } = await import('../playbook.js');
      done(await listPlaybooks(options, screen));
    });
  playbook
    .command('show <name>')
    .description("Show a playbook's steps, its Ansible tasks and the policy lines to pre-approve it")
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { showPlaybook } = await import('../playbook.js');
      done(await showPlaybook(name, options, screen));
    });
  playbook
    .command('check [name]')
    .description('Validate playbooks and their Ansible plays; install a private Ansible if none is found')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { checkPlaybooks } = await import('../playbook.js');
      done(await checkPlaybooks(name, options, screen));
    });
  playbook
    .command('run <name>')
    .description('Show what a playbook would do to a target now; real runs happen only in tickets')
    .requiredOption('--target <name>', 'Target node, as named in tickets')
    .requiredOption('--dry-run', 'Make no changes')
    .option('--subject <name>', 'Subject in medic.yaml (default: the first)')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { dryRunPlaybook } = await import('../playbook.js');
      done(await dryRunPlaybook(name, options, screen));
    });
}
