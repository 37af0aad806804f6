import { formatRecalledKnowledge, isKnowledgeEmpty } from '../diagnosis/memory.js';
import { msBetween } from '../ids.js';
import { escapeMarkdown } from '../text/markdown.js';
import type { Ticket } from '../ticket/ticket.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { listClientSummaries } from '../ticket/timeline.js';
import type { Section } from './card.js';
import { formatMsAsSeconds } from './format-values.js';
import { formatHypotheses } from './hypothesis-lines.js';
import { formatEvidenceLine, renderTimelineEvent } from './narrative.js';
import { describeInterruptedPlan, formatRetryPrompt, listNextCommands } from './next-commands.js';
import { buildOverview, formatSectionsAsText } from './overview.js';

/** The first line can be read on its own. It gives the cause or, if none was found, the reason for the handover. */
export function renderHandoffSummary(ticket: Ticket, reason: string): string {
  const nextCommands = listNextCommands({ ...ticket, phase: 'escalated' }).map(
    ({ args, what }) => `./medic ${args}  (${what})`,
  );
  const sections = buildOverview(ticket);
  const cause = sections.find(([, , role]) => role?.id === 'cause')?.[1].join(' ');
  return [
    `${ticket.id} needs a person: ${cause ?? reason}`,
    ...(cause === undefined ? [] : [reason]),
    '',
    ...formatSectionsAsText([
      ...sections.filter(([, , role]) => role?.id !== 'next' && role?.id !== 'cause'),
      ['Next', ticket.agentRun ? [] : [describeInterruptedPlan(ticket) ?? formatRetryPrompt(ticket.id)]],
      ['Left', [formatRemainingLimits(ticket)]],
      ['Commands', nextCommands],
    ]),
  ].join('\n');
}

/** Uses the ticket's current symptoms. The reason for the escalation is unchanged. */
export function refreshHandoffSummary(ticket: Ticket): string {
  const handOver = ticket.trail.events.findLast((event) => event.type === 'moved');
  if (handOver?.type !== 'moved') return ticket.brief ?? ticket.symptom;
  return renderHandoffSummary({ ...ticket, brief: null }, handOver.because);
}

function formatRemainingLimits({ limits, spent }: Ticket): string {
  return `${limits.turns - spent.turns} turns · ${limits.looks - spent.looks} queries · ${limits.acts - spent.acts} actions`;
}

export function renderTicketReport(ticket: Ticket): string {
  const start = ticket.trail.events[0]?.at ?? ticket.openedAt;
  return [
    `# ${ticket.id}: ${ticket.phase}`,
    '',
    ...formatSectionsAsMarkdown([
      ...buildOverview(ticket, { showsAll: true }).filter(([, , role]) => role?.id !== 'history'),
      ...buildClientSections(ticket),
      ['About', [`severity ${ticket.severity} · ${ticket.environment} · ${ticket.agent}`]],
    ]),
    '',
    ...(ticket.memory && !isKnowledgeEmpty(ticket.memory)
      ? ['## Related incidents and runbooks', '', ...formatBullets(formatRecalledKnowledge(ticket.memory)), '']
      : []),
    '## Hypotheses',
    '',
    ...formatBullets(formatHypotheses(ticket.hypotheses)),
    '',
    '## What happened',
    '',
    `Times are relative to ${start}.`,
    '',
    ...ticket.trail.events.flatMap((event) => formatReportEvent(event, start)),
    '',
    '## Evidence',
    '',
    ...formatBullets(
      ticket.evidence.map((e) => `${formatEvidenceLine(e)} (sha256 ${e.sha256.slice(0, 12)}, ${e.bytes} bytes)`),
    ),
    '',
  ].join('\n');
}

export const formatSectionsAsMarkdown = (sections: readonly Section[]): string[] =>
  sections.flatMap(([name, [first = '', ...rest]]) => [
    `- **${name.trim()}** ${escapeMarkdown(first)}`,
    ...rest.map((line) => `  - ${escapeMarkdown(line)}`),
  ]);

function buildClientSections({ trail }: Ticket): Section[] {
  const clientSummaries = listClientSummaries(trail);
  const [first, last] = [clientSummaries[0], clientSummaries.at(-1)];
  return first === undefined || last === undefined
    ? []
    : [['Clients', [`at the start: ${first}`, `at the end: ${last}`]]];
}

const formatBullets = (lines: readonly string[]): string[] =>
  (lines.length > 0 ? lines : ['nothing']).map((line) => `- ${escapeMarkdown(line)}`);

function formatReportEvent(event: TimelineEvent, start: string): string[] {
  const { tag, lines, details } = renderTimelineEvent(event);
  const [first, ...rest] = [...lines, ...details];
  return [
    `- t+${formatMsAsSeconds(msBetween(start, event.at))} **${tag}** ${escapeMarkdown(first ?? '')}`,
    ...rest.map((line) => `  - ${escapeMarkdown(line)}`),
  ];
}
