import type { Setback } from '../../src/domain/replay/setback.js';
import { isInquiry } from '../../src/domain/ticket/inquiry.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { installQuietRuntime, replay } from '../replay/replay.js';
import { rerunRules } from '../replay/rerun-rules.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { printNarrative } from './narrative-printer.js';
import { getSessionOptions, loadTicketRun, type TicketRecord } from './record.js';
import { printReplaySummary } from './replay-screen.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';

export interface ReplayCommandOptions extends CliOptions {
  /** The last turn (investigation round) to print. Defaults to all turns. */
  readonly until?: number;
  /** Also prints the recorded timeline. */
  readonly verbose?: boolean;
}

/** Checks that the workflow code still replays the history, then compares its decisions with those of today's rules. */
export async function runReplayCommand(what: string, options: ReplayCommandOptions, screen: Screen): Promise<number> {
  const record = await withSession(getSessionOptions(what, options, screen), (session) =>
    loadTicketRun(what, session, options.home),
  );
  const events = await replayRecord(record);
  const { until = Number.POSITIVE_INFINITY } = options;
  const end = events.findIndex((event) => event.type === 'turn' && event.turn > until);
  const shown = end === -1 ? events : events.slice(0, end);
  if (options.json) {
    printJson(screen, 'replay', shown);
    return EXIT.ok;
  }
  // The history of any other workflow has no timeline.
  const summary = events.length > 0 ? await rerunRules({ ...record, trail: events, turn: 1 }) : null;
  if (summary) printReplaySummary(screen, { ...summary, turns: summary.turns.filter(({ turn }) => turn <= until) });
  if (options.verbose) {
    screen.out('');
    printNarrative(shown, screen, { depth: 'brief', showsTurns: true });
  }
  screen.err(`replayed ${record.source}: ${events.length} events, with today's rules and without touching the service`);
  if (summary?.setback && record.archive) suggestCommands(what, summary.setback, options, screen);
  return EXIT.ok;
}

async function replayRecord(record: TicketRecord): Promise<TimelineEvent[]> {
  const runtime = installQuietRuntime();
  const events: TimelineEvent[] = [];
  try {
    for (const text of [...record.earlier, record.history])
      await replay({ ...record, text, onEvent: (_ticket, event) => events.push(event) });
  } finally {
    await runtime.shutdown();
  }
  return events;
}

function suggestCommands(ticket: string, { turn }: Setback, { home }: CliOptions, screen: Screen): void {
  const from = `${ticket} --turn ${turn} --hint TEXT`;
  const suggestions = [
    ['read every query and step', `ticket timeline ${ticket}`],
    isInquiry(ticket)
      ? ['investigate again, with a hint', "investigate 'TEXT'"]
      : ['redo it on the live service (needs a running Medic)', `ticket reset ${from}`],
    [
      'try a hint on the recording (needs a running Medic, and ANTHROPIC_API_KEY or other access to Claude)',
      `history whatif ${from} --reasoner claude`,
    ],
  ] as const;
  for (const [purpose, command] of suggestions) {
    screen.err(`${purpose}:`);
    screen.err(`  ${formatCliCommand(command, home)}`);
  }
}
