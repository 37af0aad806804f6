import { Option } from '@commander-js/extra-typings';
import { getAuthorName } from '../author.js';
import { byOption, type CommandDeps, configOption, homeOption, jsonOption, type ParentCommand } from './options.js';

/** Registers `knowledge search`, `add`, `check`, `forget` and `publish`. */
export function addKnowledgeCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const knowledge = parent
    .command('knowledge')
    .helpGroup('Read:')
    .description('search, add, check, forget, publish: runbooks and post-mortems of your team');
  knowledge
    .command('search <words...>')
    .description('what a ticket would remember of these words, the likeliest first')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (words, options) => {
      const { searchKnowledge } = await import('../knowledge.js');
      done(await searchKnowledge(words.join(' '), options, screen));
    });
  knowledge
    .command('add <file-or-ticket>')
    .description('a file of yours, and how it is read; or the post-mortem of an archived ticket')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (what, options) => {
      const { addKnowledge } = await import('../knowledge.js');
      done(await addKnowledge(what, options, screen));
    });
  knowledge
    .command('check [name]')
    .description('what cannot be read, says why without evidence, or was edited; exit 3 with something to mend')
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { checkKnowledge } = await import('../knowledge.js');
      done(await checkKnowledge(name, options, screen));
    });
  knowledge
    .command('forget <name>')
    .description('no ticket is reminded of it any more; its file stays')
    .requiredOption('--reason <text>', 'why')
    .addOption(byOption())
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { forgetKnowledge } = await import('../knowledge.js');
      done(await forgetKnowledge(name, { ...options, by: getAuthorName(options.by) }, screen));
    });
  knowledge
    .command('publish <name>')
    .description('let others read it: as a file, on a git branch, or in Confluence')
    .addOption(
      new Option('--to <place>', 'where').choices(['markdown', 'git', 'confluence'] as const).makeOptionMandatory(),
    )
    .option('--file <file>', 'of `markdown`')
    .option('--branch <name>', 'of `git` (default: the name of the document); it is not pushed')
    .option('--replace', 'also a page that somebody edited in Confluence')
    .addOption(byOption())
    .addOption(configOption())
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => {
      const { publishKnowledge } = await import('../knowledge-publish.js');
      done(await publishKnowledge(name, { ...options, by: getAuthorName(options.by) }, screen));
    });
}
