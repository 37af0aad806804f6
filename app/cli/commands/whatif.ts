import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { type EvidenceId, evidenceId } from '../../../src/domain/ids.js';
import { MAX_NOTE_LENGTH } from '../../../src/domain/ticket/interventions.js';
import type { Replacement } from '../whatif.js';
import {
  type CommandDeps,
  configOption,
  homeOption,
  integerParser,
  jsonOption,
  type ParentCommand,
} from './options.js';
import { whatIfReasonerOption } from './reasoner-option.js';

export function addWhatIfCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  parent
    .command('whatif <ticket-or-file>')
    .description('Replay a ticket from an investigation round with a hint, or other evidence, policy or model')
    .addOption(
      new Option('--at <turn>', 'Turn (investigation round) to start from')
        .argParser(integerParser(1, 10_000))
        .makeOptionMandatory(),
    )
    .addOption(
      new Option('--set <evidence=file>', 'Replace the content of an evidence item (repeatable)')
        .argParser(addReplacement)
        .default([] as readonly Replacement[], 'none'),
    )
    .addOption(
      new Option('--hint <text>', 'Give the model this hint at the start of the --at turn').argParser(parseHint),
    )
    .addOption(new Option('--live', 'Query the live service (read-only) for results that were not recorded'))
    .addOption(new Option('--approve', 'Approve every pending proposal').conflicts('deny'))
    .addOption(new Option('--deny', 'Deny every pending proposal').conflicts('approve'))
    .addOption(whatIfReasonerOption().conflicts('model'))
    .addOption(new Option('--model <name>', 'Same as `--reasoner claude:NAME`'))
    .addOption(new Option('--policy <file>', 'Policy file to use'))
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (what, { approve, deny, model, ...options }) => {
      const { runWhatIfCommand } = await import('../whatif.js');
      const answer = approve ? 'approve' : deny ? 'deny' : null;
      const reasoner = model === undefined ? options.reasoner : ({ kind: 'claude', model } as const);
      done(await runWhatIfCommand(what, { ...options, answer, reasoner }, screen));
    });
  parent
    .command('backtest [bundle...]')
    .description('Show how a different policy or prompt would have changed each archived ticket')
    .addOption(
      new Option('--policy <file>', 'Re-evaluate every recorded proposal with this policy').conflicts('prompt'),
    )
    .addOption(new Option('--prompt <file>', 'Rerun each investigation round with this system prompt or agent file'))
    .addOption(new Option('--ceiling <usd>', 'Spending limit for all model calls').argParser(parseDollars).default(1))
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../backtest.js')).backtest));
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
