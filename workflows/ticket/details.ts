import { buildOverview } from '../../src/domain/render/overview.js';
import { formatSectionsAsMarkdown } from '../../src/domain/render/report.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import type { PendingProposal, Ticket } from '../../src/domain/ticket/ticket.js';

/**
 * Renders Markdown for the Temporal UI: a one-screen summary of the ticket, and the values that a `decide` update must
 * include.
 */
export function formatTicketDetails(ticket: Ticket, awaiting: string): string {
  return [
    `**${ticket.phase}** (${ticket.severity}): ${escapeMarkdown(awaiting)}`,
    formatSectionsAsMarkdown(buildOverview(ticket).filter(([, [first]]) => first !== awaiting)).join('\n'),
    ...(ticket.pending?.expiresAt ? [formatDecideInstructions(ticket.pending)] : []),
  ].join('\n\n');
}

const formatDecideInstructions = ({ proposal, basisHash }: PendingProposal): string =>
  `Update \`decide\`: proposal \`${proposal.id}\`, basisHash \`${basisHash}\``;
