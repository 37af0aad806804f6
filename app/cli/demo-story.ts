import type { ExpectedOutcome } from '../../chaos/protocol.js';
import type { TicketId } from '../../src/domain/ids.js';
import { toSentence } from '../../src/domain/render/format-values.js';
import { formatAge } from '../../src/domain/text/age.js';
import { getPageUrl } from '../web/links.js';
import { type DemoResult, type DemoView, getWorkflowUrl } from './demo-lines.js';
import { formatCliCommand } from './format-command.js';
import { printLine, printSection } from './paragraph.js';
import type { Screen } from './screen.js';
import { createStoryteller, type StoryLine } from './ticket-story.js';
import { VERSION } from './version.js';

/** After this much silence, the demo says what it is waiting for. */
const MAX_SILENCE_MS = 20_000;

const ENDINGS: Record<ExpectedOutcome['kind'], string> = {
  repaired: 'repair this fault',
  escalated: 'find the cause of this fault and leave the repair to a person',
  'self-cleared': 'leave this fault alone, because it clears by itself',
  'no-ticket': 'open no ticket',
};

/** Shows the demo as one line for each thing that happens. */
export function createStoryView(screen: Screen, home: string): DemoView {
  let webUrl: string | undefined;
  let timer: NodeJS.Timeout | undefined;

  function tell({ label, lines, tone, awaits }: StoryLine): void {
    const { green, red } = screen.paint;
    const paint = tone === 'ok' ? green : tone === 'bad' ? red : (text: string) => text;
    printSection(screen, label, lines.map(paint));
    if (awaits === undefined) return;
    clearInterval(timer);
    const began = performance.now();
    const remind = () =>
      printSection(screen, '', [screen.paint.dim(`still ${awaits} (${formatAge(performance.now() - began)})`)]);
    if (awaits !== null) timer = setInterval(remind, MAX_SILENCE_MS).unref();
  }

  const describeWhereToAnswer = (ticket: TicketId) =>
    screen.isTty
      ? [
          ...(webUrl ? [`Approve or deny it at ${getPageUrl(webUrl, ticket)}, or run:`] : []),
          formatCliCommand(`approve ${ticket} --reason TEXT`, home),
        ]
      : ['Nobody can answer through a pipe. Run the demo on a terminal to approve it.'];

  return {
    begin({ reasoner, service }) {
      printLine(screen, `Medic ${VERSION} demo: break a cluster, and watch what Medic does`, screen.paint.bold);
      const lines = [`A test cluster (${service}), Temporal and Medic. Diagnosis: ${reasoner}.`];
      tell({ label: 'Starting', lines, awaits: 'starting' });
    },
    note: (_tag, text) => tell({ label: 'Note', lines: [toSentence(text)] }),
    detail() {},
    started(running) {
      webUrl = running.webUrl;
    },
    healthy({ checks, lab }) {
      const invitation = screen.isTty ? 'Follow along' : 'The demo exits when it is done. Until then, follow along';
      const page = webUrl ? ` ${invitation} at ${webUrl}` : '';
      tell({ label: 'Healthy', lines: [`${lab}: all ${checks} checks pass.${page}`], awaits: 'injecting the fault' });
    },
    broken({ fault, target }) {
      const lines = [fault.targets === 'nothing' ? fault.describe : `${target}: ${fault.describe}`];
      tell({ label: 'Fault', lines, awaits: 'watching the checks' });
    },
    follow({ readTicket }) {
      const storyteller = createStoryteller(readTicket);
      return { print: async (event) => (await storyteller(event)).forEach(tell) };
    },
    awaitApproval: (ticket) =>
      tell({
        label: 'Approval',
        lines: ['Nothing runs until a person approves this plan.', ...describeWhereToAnswer(ticket)],
        awaits: null,
      }),
    end(result) {
      clearInterval(timer);
      for (const line of [...describeVerdict(result), ...listNextSteps(result, screen)]) tell(line);
    },
  };
}

/** The lines of a repair that went as expected need no comment. */
function describeVerdict({ summary, expected }: DemoResult): StoryLine[] {
  const { ticket, phase, end, right, faultTruth } = summary;
  const aim = ENDINGS[expected];
  if (right && end === 'repaired') return [];
  if (right) return [{ label: 'Result', lines: [`As expected: Medic should ${aim}.`], tone: 'ok' }];
  if (phase === 'awaiting-approval') return [];
  const seen = `${ticket ? `The ticket is ${phase}` : 'No ticket was opened'}, and the fault is ${faultTruth}.`;
  return [{ label: 'Result', lines: [`Not as expected: Medic should ${aim}. ${seen}`], tone: 'bad' }];
}

/** Has links only on a terminal, where the demo keeps running. */
function listNextSteps({ summary: { ticket, fault }, running, home }: DemoResult, { isTty }: Screen): StoryLine[] {
  const show = ticket ? [formatCliCommand(`show ${ticket}`, home)] : [];
  if (!isTty) return [{ label: 'Next', lines: show }];
  const again = `Break it again with ${formatCliCommand(`lab inject ${fault}`, home)}, or stop everything with Ctrl-C.`;
  return [
    { label: 'Ticket', lines: running.webUrl ? [getPageUrl(running.webUrl, ticket)] : show },
    { label: 'Temporal', lines: ticket ? [getWorkflowUrl(running.uiUrl, ticket)] : [] },
    { label: 'Next', lines: [again] },
  ];
}
