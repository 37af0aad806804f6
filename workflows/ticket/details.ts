import { overview } from '../../src/domain/render/overview.js';
import { sectionsInMarkdown } from '../../src/domain/render/report.js';
import { inMarkdown } from '../../src/domain/text/markdown.js';
import type { Pending, Ticket } from '../../src/domain/ticket/ticket.js';

/** Markdown for the Temporal UI: the ticket on one screen, and what an update from there has to name. */
export function currentDetails(ticket: Ticket, awaiting: string): string {
  return [
    `**${ticket.phase}** (${ticket.severity}): ${inMarkdown(awaiting)}`,
    sectionsInMarkdown(overview(ticket).filter(([, [first]]) => first !== awaiting)).join('\n'),
    ...(ticket.pending?.expiresAt ? [answerTo(ticket.pending)] : []),
  ].join('\n\n');
}

const answerTo = ({ proposal, basisHash }: Pending): string =>
  `Update \`decide\`: proposal \`${proposal.id}\`, basisHash \`${basisHash}\``;
