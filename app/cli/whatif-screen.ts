import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { renderTimelineEvent } from '../../src/domain/render/narrative.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { WhatIfResult } from '../replay/whatif/what-if.js';
import { printNarrative } from './narrative-printer.js';
import { formatTag, printLine, printParagraph } from './paragraph.js';
import type { Screen } from './screen.js';
import { wrap } from './wrap.js';

export interface WhatIfView extends WhatIfResult {
  /** Origin of the recorded ticket, such as the archive or a file. */
  readonly source: string;
  /** The turn (investigation round) at which the what-if run starts. */
  readonly at: number;
}

/** Minimum terminal width for a readable two-column layout. */
const MIN_COLUMNS = 100;
const GAP = ' | ';

/** Shows the shared events, then both timelines: side by side on a wide terminal, otherwise in sequence. */
export function printWhatIf(screen: Screen, view: WhatIfView): void {
  const { common, recorded, now, divergence, notes, usd } = view;
  printNarrative(common, screen, { depth: 'brief' });
  if (divergence) {
    printLine(screen, `diverges in turn ${divergence.turn}: ${divergence.what}`, screen.paint.bold);
    printLine(screen, `  recorded  ${divergence.recorded}`);
    printLine(screen, `  what if   ${divergence.now}`);
  }
  if (recorded.length + now.length > 0) printBothTimelines(screen, { recorded, now });
  printLine(screen, describeOutcome(view));
  for (const note of notes) screen.err(`note: ${note}`);
  if (usd > 0) screen.err(`model calls cost $${usd.toFixed(4)}`);
  screen.err(`${view.source} from turn ${view.at}: ${describeDivergence(view)}; ${describeServiceAccess(view)}`);
}

const describeServiceAccess = ({ liveQueries }: WhatIfResult): string =>
  liveQueries === 0
    ? 'the service was not queried, and no commands were run'
    : `${formatCountWithNoun(liveQueries, 'query')} ran against the live service, and nothing was changed`;

function describeDivergence({ divergence, end, now }: WhatIfResult): string {
  if (divergence) return 'diverges from the recording';
  if (end === 'stopped') return 'matched the recording until the replay stopped';
  return now.length > 0 ? 'takes the same steps, with different wording' : 'matches the recording';
}

function describeOutcome({ stopped, now, common }: WhatIfResult): string {
  if (stopped) return `the replay stops here: ${stopped}`;
  const closed = [...common, ...now].findLast((event) => event.type === 'closed');
  return closed?.type === 'closed' ? `the ticket ends as ${closed.phase}` : 'the replay ends here';
}

function printBothTimelines(screen: Screen, { recorded, now }: Pick<WhatIfResult, 'recorded' | 'now'>): void {
  if (screen.isTty && screen.columns >= MIN_COLUMNS) return printColumns(screen, { recorded, now });
  for (const [whose, events] of [['recorded', recorded] as const, ['what if', now] as const]) {
    if (screen.isTty) screen.out(screen.paint.bold(whose.toUpperCase()));
    for (const event of events.filter(isDisplayed)) {
      const { tag, lines } = renderTimelineEvent(event);
      const marked = screen.isTty ? lines : lines.map((line) => `${whose}: ${line}`);
      printParagraph(screen, { tag, lines: marked, at: event.at });
    }
  }
}

function printColumns(screen: Screen, { recorded, now }: Pick<WhatIfResult, 'recorded' | 'now'>): void {
  const width = Math.floor((screen.columns - GAP.length) / 2);
  const left = ['RECORDED', ...renderEventLines(recorded, width)];
  const right = ['WHAT IF', ...renderEventLines(now, width)];
  for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
    const line = `${(left[i] ?? '').padEnd(width)}${GAP}${right[i] ?? ''}`.trimEnd();
    screen.out(i === 0 ? screen.paint.bold(line) : line);
  }
}

const MARGIN = formatTag('').length;

const renderEventLines = (events: readonly TimelineEvent[], width: number): string[] =>
  events.filter(isDisplayed).flatMap((event) => {
    const { tag, lines } = renderTimelineEvent(event);
    const wrapped = lines.flatMap((line) => wrap(line, { first: width - MARGIN }));
    // Truncate, because a word wider than its column would shift the other column.
    return wrapped.map((line, i) => (formatTag(i === 0 ? tag : '') + line).slice(0, width));
  });

/** Verification samples are skipped, because the verification event summarises them. */
const isDisplayed = (event: TimelineEvent): boolean => event.type !== 'sampled';
