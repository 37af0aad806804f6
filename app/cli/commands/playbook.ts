import { type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

/** Registers `playbook list`, `show`, `check` and `run`. */
export function addPlaybookCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const playbook = parent
    .command('playbook')
    .helpGroup('Read:')
    .description('list, show, check, run --dry-run: plans that Medic may carry out, as your team keeps them');
  playbook
    .command('list')
    .description('which causes each repairs, and its hash, by which a policy pre-approves it')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { listPlaybooks } = await import('../playbook.js');
      done(await listPlaybooks(options, screen));
    });
  playbook
    .command('show <name>')
    .description('its steps, the tasks of its plays, and the lines for a policy')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { showPlaybook } = await import('../playbook.js');
      done(await showPlaybook(name, options, screen));
    });
  playbook
    .command('check [name]')
    .description('read them all, and plays by Ansible, too; makes a private Ansible where there is none')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { checkPlaybooks } = await import('../playbook.js');
      done(await checkPlaybooks(name, options, screen));
    });
  playbook
    .command('run <name>')
    .description('what it would do to a target now; Medic runs it only in a ticket')
    .requiredOption('--target <name>', 'the node, as tickets name it')
    .requiredOption('--dry-run', 'change nothing')
    .option('--subject <name>', 'of medic.yaml (default: the first)')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { dryRunPlaybook } = await import('../playbook.js');
      done(await dryRunPlaybook(name, options, screen));
    });
}
