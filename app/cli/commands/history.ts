import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { type EvidenceId, evidenceId } from '../../../src/domain/ids.js';
import { MAX_NOTE_LENGTH } from '../../../src/domain/ticket/interventions.js';
import type { Replacement } from '../whatif.js';
import {
  addGroup,
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
  serviceOption,
  turnOption,
} from './options.js';
import { reasonerOption, whatIfReasonerOption } from './reasoner-option.js';

export function addHistoryCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  const history = addGroup(parent, {
    name: 'history',
    summary: 'Learn from past tickets',
    description: 'Learn from recorded tickets. Nothing here changes a service.',
    note: '`medic replay` reruns one ticket with no change of yours.',
  });
  history.commandsGroup('Try a change:');
  history
    .command('whatif <ticket-or-file>')
    .summary('On one ticket: a hint, or other evidence, policy or model')
    .description('Replay a ticket from an investigation round with a hint, or other evidence, policy or model')
    .addOption(turnOption('Turn (investigation round) to start from').makeOptionMandatory())
    .addOption(
      new Option('--set <evidence=file>', 'Replace the content of an evidence item (repeatable)')
        .argParser(addReplacement)
        .default([] as readonly Replacement[], 'none'),
    )
    .addOption(new Option('--hint <text>', 'Give the model this hint at the start of that turn').argParser(parseHint))
    .addOption(new Option('--live', 'Query the live service (read-only) for results that were not recorded'))
    .addOption(new Option('--approve', 'Approve every pending plan').conflicts('deny'))
    .addOption(new Option('--deny', 'Deny every pending plan').conflicts('approve'))
    .addOption(whatIfReasonerOption().conflicts('model'))
    .addOption(new Option('--model <name>', 'Same as `--reasoner claude:NAME`').hideHelp())
    .addOption(new Option('--policy <file>', 'Policy file to use'))
    .option('--verbose', 'Also show the recorded and the new timeline')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (what, { turn, approve, deny, model, ...options }) => {
      const { runWhatIfCommand } = await import('../whatif.js');
      const answer = approve ? 'approve' : deny ? 'deny' : null;
      const reasoner = model === undefined ? options.reasoner : ({ kind: 'claude', model } as const);
      done(await runWhatIfCommand(what, { ...options, at: turn, answer, reasoner }, screen));
    });
  history
    .command('backtest [bundle...]')
    .summary('On every archived ticket: another policy, prompt or model')
    .description('Show how a different policy, prompt or model would have changed each archived ticket')
    .addOption(
      new Option('--policy <file>', 'Re-evaluate every recorded plan with this policy').conflicts(['prompt', 'model']),
    )
    .addOption(new Option('--prompt <file>', 'Rerun each investigation round with this system prompt or agent file'))
    .option('--model <name>', 'Rerun each investigation round with this model')
    .option('--rated', 'Skip the archived tickets that no one has rated')
    .addOption(new Option('--ceiling <usd>', 'Spending limit for all model calls').argParser(parseDollars).default(1))
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../backtest.js')).backtest));
  history
    .command('diff-prompts <ticket...>')
    .summary('On chosen tickets: the prompt that Medic uses now')
    .description('Rerun recorded investigation rounds with the current prompt and list the decisions that differ')
    .addOption(homeOption())
    .addOption(reasonerOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../prompts.js')).promptsDiff));
  history.commandsGroup('Measure:');
  history
    .command('score')
    .summary('Show how often Medic was right, and what to pre-approve')
    .description("Show Medic's score and each action's success rate, and suggest which to pre-approve")
    .addOption(serviceOption('Count only this service'))
    .addOption(
      new Option('--bar <percent>', 'Required success rate (lower bound at 95% confidence)')
        .argParser(integerParser(1, 99))
        .default(80),
    )
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../trust.js')).trust));
  history
    .command('budget')
    .summary('Show spending on models, and the remaining budget')
    .description('Show spending on paid model calls, the remaining budget and the forecast')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../budget.js')).showBudget));
  history.commandsGroup('Share:');
  history
    .command('export <ticket> [file]')
    .description('Export a ticket with its history and evidence to one file')
    .addOption(homeOption())
    .action(run(async () => (await import('../bundle.js')).exportTicket));
  history
    .command('import <file>')
    .description('Import an exported ticket into the archive')
    .addOption(homeOption())
    .action(run(async () => (await import('../bundle.js')).importBundle));
}

function addReplacement(text: string, before: readonly Replacement[]): readonly Replacement[] {
  const [, id, file] = /^(e[1-9][0-9]*)=(.+)$/.exec(text) ?? [];
  if (!id || !file) throw new InvalidArgumentError('Expected an evidence ID and a file, such as `e12=answer.txt`.');
  const evidence: EvidenceId = evidenceId(Number(id.slice(1)));
  return [...before.filter((other) => other.evidence !== evidence), { evidence, file }];
}

function parseHint(text: string): string {
  if (text.trim() !== '' && text.length <= MAX_NOTE_LENGTH) return text;
  throw new InvalidArgumentError(`Expected 1 to ${MAX_NOTE_LENGTH} characters.`);
}

function parseDollars(text: string): number {
  const usd = Number(text);
  if (text.trim() !== '' && usd >= 0 && Number.isFinite(usd)) return usd;
  throw new InvalidArgumentError('Expected an amount in USD, such as `0.50`.');
}
