import { Option } from '@commander-js/extra-typings';
import { type CommandDeps, homeOption, jsonOption, type ParentCommand } from './options.js';

/** Registers `eval run`, `resume`, `status`, `report`, `compare`, `export` and `import`. */
export function addEvalCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  const verbs = () => import('../eval.js');
  const results = () => import('../eval-results.js');
  const evaluation = parent
    .command('eval')
    .helpGroup('Practise:')
    .description('run, resume, status, report, compare, export, import: how far to trust Medic, in numbers');
  evaluation
    .command('run <file>')
    .description('run the trials of a campaign')
    .option('--like <medic.yaml>', 'labs with the sizes, versions and settings of a service of yours')
    .option('--subject <name>', 'which one, where that file has several')
    .addOption(homeOption())
    .action(async (file, options) => done(await (await verbs()).runEval(file, options, screen)));
  evaluation
    .command('resume <campaign>')
    .description('go on with one that was ended')
    .option('--void', 'try again, too, what said nothing')
    .addOption(homeOption())
    .action(async (name, options) => done(await (await verbs()).resumeEval(name, options, screen)));
  evaluation
    .command('status [campaign]')
    .description('how far they are, and how it looks')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (name, options) => done(await (await results()).evalStatus(name, options, screen)));
  evaluation
    .command('report <campaign>')
    .description('write it as HTML, JSON and CSV')
    .option('--out <file>', 'for the HTML (default: beside its trials)')
    .addOption(homeOption())
    .action(async (name, options) => done(await (await results()).evalReport(name, options, screen)));
  evaluation
    .command('compare <before> <after>')
    .description('better, worse, or cannot tell')
    .addOption(new Option('--fail-if <what>', 'exit 3 if it is').choices(['worse'] as const))
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (before, after, options) =>
      done(await (await results()).compareEvals(before, after, options, screen)),
    );
  evaluation
    .command('export <campaign>')
    .description('all that was measured, as JSON')
    .option('--csv', 'a row for each trial instead')
    .addOption(homeOption())
    .action(async (name, options) => done(await (await results()).exportEval(name, options, screen)));
  evaluation
    .command('import <file>')
    .description('one that was exported: to read, compare or go on with it here')
    .addOption(homeOption())
    .action(async (file, options) => done(await (await results()).importEval(file, options, screen)));
}
