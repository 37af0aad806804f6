import { join } from 'node:path';
import type { ExpectedOutcome, FaultInfo } from '../../chaos/protocol.js';
import { type Instant, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { formatCountWithNoun, formatMsAsSeconds } from '../../src/domain/render/format-values.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { RunningMedic } from '../instance/bring-up.js';
import { getPageUrl } from '../web/links.js';
import type { DemoSummary } from './demo-summary.js';
import { formatCliCommand } from './format-command.js';
import { createNarrativePrinter } from './narrative-printer.js';
import { printParagraph } from './paragraph.js';
import type { Screen } from './screen.js';
import type { EventPrinter } from './timeline.js';
import { VERSION } from './version.js';
import { wrap } from './wrap.js';

export type LinePrinter = (tag: string, text: string, right?: string) => void;

/** Returns a function that prints lines in the timeline format, stamped with the current time. */
export const createLinePrinter =
  (screen: Screen): LinePrinter =>
  (tag, text, right) =>
    printParagraph(screen, { tag, lines: [text], at: new Date().toISOString(), right });

export interface Heading {
  readonly home: string;
  readonly profile: string;
  /** The name of the model or rules in use, with the reason for that choice if there is one. */
  readonly reasoner: string;
}

export function printHeading({ home, profile, reasoner }: Heading, screen: Screen): void {
  const text = `${VERSION} · instance ${home} · profile ${profile} · reasoner ${reasoner}`;
  if (!screen.isTty) return createLinePrinter(screen)('medic', text);
  for (const line of wrap(`medic ${text}`, { first: screen.columns })) screen.out(screen.paint.bold(line));
}

export interface DemoResult {
  readonly summary: DemoSummary;
  readonly expected: ExpectedOutcome['kind'];
  /** The handoff summary, or `null` if the ticket was not escalated. */
  readonly brief: string | null;
  readonly running: Pick<RunningMedic, 'home' | 'uiUrl' | 'webUrl' | 'metricsUrl'>;
  /** The home directory as the user typed it. */
  readonly home: string;
}

/** What the demo shows at each of its stages. */
export interface DemoView {
  begin(heading: Heading & { readonly service: string }): void;
  /** For something unusual, such as a download or an overloaded machine. */
  readonly note: LinePrinter;
  /** For the addresses and timings of the start-up. */
  readonly detail: LinePrinter;
  started(running: DemoResult['running']): void;
  healthy(baseline: { readonly checks: number; readonly lab: string; readonly tookMs: number }): void;
  broken(injected: { readonly fault: FaultInfo; readonly target: string; readonly seen: string }): void;
  follow(ticket: {
    readonly id: TicketId;
    readonly start: Instant;
    readonly readTicket: () => Promise<Ticket>;
  }): EventPrinter;
  /** Called for a plan that the demo does not approve itself. */
  awaitApproval(ticket: TicketId): void;
  end(result: DemoResult): void;
}

/** The view of `--verbose`, which follows the ticket's timeline. */
export function createVerboseView(screen: Screen, home: string): DemoView {
  const printLine = createLinePrinter(screen);
  return {
    begin: (heading) => printHeading(heading, screen),
    note: printLine,
    detail: printLine,
    started({ webUrl }) {
      if (webUrl) printLine('web', screen.isTty ? webUrl : `${webUrl} (until the demo exits)`);
    },
    healthy: ({ checks, tookMs }) =>
      printLine('quiet', `${checks} health checks evaluated, none failing`, formatMsAsSeconds(tookMs)),
    broken: ({ fault, target, seen }) => printLine('fault', `${fault.name} ${target}: ${seen}`, 't+0.0'),
    follow: ({ id, start }) => createNarrativePrinter(screen, { depth: 'brief', start, answerable: { id, home } }),
    // The timeline has already shown the request.
    awaitApproval() {},
    end: (result) => printDemoResult(result, screen),
  };
}

export const getWorkflowUrl = (uiUrl: RunningMedic['uiUrl'], ticket: TicketId): string =>
  `${uiUrl}/namespaces/default/workflows/${encodeURIComponent(ticketWorkflowId(ticket))}`;

/** Shows links only on a terminal, where the demo keeps running. */
export function printDemoResult({ summary, brief, running, home }: DemoResult, screen: Screen): void {
  const printLine = createLinePrinter(screen);
  // Print the handoff summary only in piped output. On a terminal, the timeline has just shown it.
  if (brief && !screen.isTty) for (const line of brief.split('\n')) printLine('', line);
  const { ticket } = summary;
  printLine(ticket ?? 'end', formatVerdict(summary, screen));
  if (ticket) printLine('report', join(running.home, 'tickets', `${ticket.replace('/', '-')}.md`));
  if (ticket) printLine('read', formatCliCommand(`ticket timeline ${ticket}`, home));
  if (!screen.isTty) return;
  if (running.webUrl) printLine('web', getPageUrl(running.webUrl, ticket));
  if (ticket) printLine('workflow', getWorkflowUrl(running.uiUrl, ticket));
  printLine('metrics', running.metricsUrl);
  printLine('next', formatCliCommand(`lab inject ${summary.fault}`, home));
  printLine('', 'Ctrl-C stops everything');
}

function formatVerdict(summary: DemoSummary, { paint }: Screen): string {
  const { ticket, phase, detectMs, repairMs, provenMs, looks, acts, proof, faultTruth } = summary;
  const color = summary.right ? paint.green : paint.red;
  const took = (ms: number | null) => (ms === null ? 'never' : formatMsAsSeconds(ms));
  if (!ticket) return `${color('no ticket')} · the fault is ${faultTruth}`;
  return [
    color(phase),
    `time to detect ${took(detectMs)} · to repair ${took(repairMs)} · to verify ${took(provenMs)}`,
    `${formatCountWithNoun(looks, 'query')} · ${formatCountWithNoun(acts, 'action')} · verification: ${proof} · the fault is ${faultTruth}`,
  ].join(' · ');
}
