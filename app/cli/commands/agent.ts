import { Option } from '@commander-js/extra-typings';
import { getAuthorName } from '../author.js';
import { byOption, type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

/** Registers `agent list`, `agent run` and `route`. */
export function addAgentCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const agent = parent
    .command('agent')
    .helpGroup('Run:')
    .description('list, run: agents for red builds and other files that pile up');
  agent
    .command('list')
    .description('what each does, and what is routed to it')
    .addOption(jsonOption())
    .action(async (options) => {
      const { listAgents } = await import('../agent.js');
      done(await listAgents(options, screen));
    });
  agent
    .command('run <name>')
    .description('have it examine files now; exit 3 with something to do')
    .addOption(new Option('--input <path...>', 'files, folders, or `-` for standard input').makeOptionMandatory())
    .addOption(byOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { runAgent } = await import('../agent.js');
      done(await runAgent(name, { ...options, by: getAuthorName(options.by) }, screen));
    });
  parent
    .command('route <file...>')
    .helpGroup('Run:')
    .description('which agent a file or a saved webhook goes to; exit 3 where a person would have to decide')
    .requiredOption('--explain', 'say why, and run nothing')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (files, options) => {
      const { explainRoute } = await import('../route.js');
      done(await explainRoute(files, options, screen));
    });
}
