import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { installQuietRuntime, replay } from '../replay/replay.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { createNarrativePrinter } from './narrative-printer.js';
import { getSessionOptions, loadTicketRun } from './record.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';

export interface ReplayCommandOptions extends CliOptions {
  /** The last turn (investigation round) to print. Defaults to all turns. */
  readonly until?: number;
}

/** Runs the workflow code on the recorded history and prints its decisions, turn by turn. */
export async function runReplayCommand(what: string, options: ReplayCommandOptions, screen: Screen): Promise<number> {
  const recorded = await withSession(getSessionOptions(what, options, screen), (session) =>
    loadTicketRun(what, session, options.home),
  );
  const runtime = installQuietRuntime();
  const printer = createNarrativePrinter(screen, { depth: 'brief', showsTurns: true });
  const events: TimelineEvent[] = [];
  const { until = Number.POSITIVE_INFINITY } = options;
  let isOver = false;
  try {
    const onEvent = (event: TimelineEvent) => {
      if (event.type === 'turn' && event.turn > until) isOver = true;
      if (isOver) return;
      events.push(event);
      if (!options.json) printer.print(event);
    };
    for (const text of [...recorded.earlier, recorded.history])
      await replay({ ...recorded, text, onEvent: (_ticket, event) => onEvent(event) });
  } finally {
    await runtime.shutdown();
  }
  if (options.json) printJson(screen, 'replay', events);
  else screen.err(`replayed ${recorded.source}: ${events.length} events, all decisions match the recording`);
  return EXIT.ok;
}
