import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import { leading } from '../domain/diagnosis/board.js';
import { causeName } from '../domain/diagnosis/cause.js';
import type { Hypothesis } from '../domain/diagnosis/hypothesis.js';
import { describeRecurrence, formatSetting } from '../domain/diagnosis/memory.js';
import { describeCall } from '../domain/diagnosis/query.js';
import { between } from '../domain/ids.js';
import { renderTimelineEvent, formatEvidenceLine } from '../domain/render/story.js';
import { inCode, inMarkdown } from '../domain/text/markdown.js';
import { beganAt, everyViolation, type Ticket, getTicketTarget } from '../domain/ticket/ticket.js';
import type { TimelineEvent } from '../domain/ticket/trail.js';
import { unfoundedClaims } from './claims.js';

/** A post-mortem drafted by Medic. */
export interface Draft {
  /** `post-mortems/2026-12-24-tikv-12` */
  readonly name: string;
  /** The file content: front matter for searching, followed by Markdown for readers. */
  readonly text: string;
}

/**
 * Drafts a post-mortem covering what happened, the cause as far as the evidence shows it, and open questions. The
 * ticket is the only source.
 */
export function draftPostMortem(ticket: Ticket): Draft {
  const belief = leading(ticket.board);
  const cause = belief && isFounded(belief) ? belief : null;
  const body = [
    `# ${inMarkdown(ticket.symptom)}`,
    '',
    ...section('Impact', impact(ticket)),
    ...section('Cause', cause ? [describeCause(cause)] : []),
    ...section(
      'Ruled out',
      ticket.board
        .filter(({ status }) => status === 'refuted')
        .filter(isFounded)
        .map(describeCause),
    ),
    ...section('What nobody knows', unknowns(ticket, cause)),
    ...section('What was done', done(ticket)),
    ...section('What was undone', undone(ticket)),
    ...section('Timeline', timeline(ticket)),
    ...section(
      'Follow-ups',
      followUps(ticket, cause).map((line) => `[ ] ${line}`),
    ),
    ...section(
      'Evidence',
      ticket.evidence.map((one) => inMarkdown(formatEvidenceLine(one))),
    ),
  ].join('\n');
  refuseUnfounded(ticket, body);
  const head = stringify(buildFrontMatter(ticket, { cause, body }), { lineWidth: 0 });
  return { name: draftName(ticket), text: `---\n${head}---\n\n${body}` };
}

/** Returns the draft's file name. There is one post-mortem per date and ticket. */
export const draftName = ({ id, openedAt }: Pick<Ticket, 'id' | 'openedAt'>): string =>
  `post-mortems/${openedAt.slice(0, 10)}-${id.replace('/', '-')}`;

/** Hashes a draft's text, so that later edits can be detected. */
export const draftHash = (body: string): string =>
  createHash('sha256').update(body.replace(/\s+/g, ' ').trim()).digest('hex').slice(0, 12);

/**
 * Applies the evidence rule for human authors to Medic's own draft. A draft that breaks it indicates a bug and is not
 * written.
 */
function refuseUnfounded(ticket: Ticket, body: string): void {
  const [first] = unfoundedClaims(body, new Set(ticket.evidence.map(({ id }) => id)));
  if (first) throw new Error(`the draft claims without evidence, line ${first.line}: ${first.sentence} (${first.why})`);
}

function buildFrontMatter(ticket: Ticket, { cause, body }: { readonly cause: Hypothesis | null; readonly body: string }) {
  const named = cause && causeName(cause.cause);
  const cures = new Set(
    ticket.applied.flatMap(({ action }) => (action === null ? [] : [action.replace(/\/\d+$/, '')])),
  );
  const contradicts = contradicted(ticket, cause);
  return {
    title: ticket.symptom,
    ticket: ticket.id,
    subject: ticket.subject,
    date: ticket.openedAt,
    severity: ticket.severity,
    symptoms: [...new Set(everyViolation(ticket).map(({ invariant }) => invariant))],
    node: getTicketTarget(ticket),
    cause: named,
    confirmed: cause?.status === 'confirmed' ? 'by the proof' : 'no',
    cure: cures.size > 0 ? [...cures] : null,
    outcome: ticket.phase,
    ...(contradicts.length > 0 ? { contradicts } : {}),
    // Medic uses this field to detect later edits.
    drafted: `${named ?? '-'} ${draftHash(body)}`,
  };
}

/**
 * Returns the recalled incident that had the same symptom but suggested a cause that turned out to be wrong this time.
 */
function contradicted({ memory }: Ticket, cause: Hypothesis | null): string[] {
  if (!memory?.likely || cause?.status !== 'confirmed' || cause.cause.class === memory.likely) return [];
  const misled = memory.hits.find((hit) => hit.cause.startsWith(`${memory.likely}/`) && !hit.contradicted);
  return misled ? [misled.name] : [];
}

const isFounded = ({ status, for: pro, against }: Hypothesis): boolean =>
  (status === 'refuted' ? against : pro).length > 0 && status !== 'open';

const describeCause = ({ cause, status, claim, because, for: pro, against }: Hypothesis): string => {
  const cited = status === 'refuted' ? against : pro;
  return inMarkdown(
    `${causeName(cause)} (${status}): ${claim}; ${because} (${cited.join(', ')})`.replaceAll('. ', '; '),
  );
};

const section = (title: string, lines: readonly string[]): string[] => [
  `## ${title}`,
  '',
  ...(lines.length > 0 ? lines.map((line) => `- ${line}`) : ['- Nothing.']),
  '',
];

const plural = (ms: number): string => (ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`);

function impact(ticket: Ticket): string[] {
  const { events } = ticket.trail;
  const from = beganAt(ticket);
  const to = ticket.proof?.result === 'healthy' ? ticket.proof.at : (events.at(-1)?.at ?? from);
  const clients = events.flatMap((event) => {
    if (event.type === 'picture') return event.clients ?? [];
    return event.type === 'sampled' ? (event.sample.clients ?? []) : [];
  });
  return [
    `${from} to ${to}: ${plural(between(from, to))}, severity ${ticket.severity}.`,
    ...everyViolation(ticket).map(({ invariant, message }) => `${invariant}: ${inMarkdown(message)}`),
    ...(clients[0] ? [`Clients at first: ${inMarkdown(clients[0])}`] : []),
    ...(clients.length > 1 ? [`Clients at the end: ${inMarkdown(clients.at(-1) ?? '')}`] : []),
  ];
}

function unknowns({ board, evidence }: Ticket, cause: Hypothesis | null): string[] {
  const open = board.filter((one) => one.status === 'open' || !isFounded(one));
  const silent = evidence.filter(({ failure }) => failure !== undefined);
  return [
    cause
      ? `What made it so: ${inMarkdown(cause.claim)}, and nothing that was asked tells why.`
      : 'The cause: no evidence names one.',
    ...open.map((one) => `Whether it was ${causeName(one.cause)}: ${inMarkdown(one.because || 'nothing was asked')}`),
    ...silent.map((one) => `What ${one.host} would have said: ${inMarkdown(formatEvidenceLine(one))}`),
  ];
}

function done({ trail }: Ticket): string[] {
  return trail.events.flatMap((event) =>
    event.type === 'acted' ? [`${event.at} ${inCode(event.command)}: ${event.outcome}`] : [],
  );
}

function undone({ trail }: Ticket): string[] {
  return trail.events.flatMap((event) =>
    event.type === 'undid' ? [`${event.at} ${inCode(event.command)}: ${inMarkdown(event.outcome)}`] : [],
  );
}

/** Event types shown in the post-mortem's timeline. Samples, turns and reminders appear only in the report. */
const SHOWN_EVENT_TYPES: readonly TimelineEvent['type'][] = [
  ...(['filed', 'recalled', 'sighted', 'cleared', 'proposed', 'asked', 'decided', 'amended', 'taken', 'hint'] as const),
  ...(['acted', 'undid', 'proof', 'concluded', 'escalated', 'closed'] as const),
];

function timeline({ trail }: Ticket): string[] {
  return trail.events
    .filter(({ type }) => SHOWN_EVENT_TYPES.includes(type))
    .flatMap((event) => {
      const { tag, lines } = renderTimelineEvent(event);
      return lines[0] === undefined ? [] : [`${event.at} ${tag}: ${inMarkdown(lines[0])}`];
    });
}

function followUps(ticket: Ticket, cause: Hypothesis | null): string[] {
  const { memory, applied } = ticket;
  const again = memory?.recurring.filter((one) => cause && causeName(one.cause) === causeName(cause.cause)) ?? [];
  const left = applied.filter(({ inverse }) => inverse.kind === 'restore');
  return [
    ...again.map((one) => `Find a cure that lasts: ${inMarkdown(describeRecurrence(one))}`),
    cause ? `Find out what made it so: ${inMarkdown(cause.claim)}.` : 'Find the cause.',
    ...left.map(({ describe, inverse }) =>
      inverse.kind === 'restore'
        ? `Is it to stay: ${inMarkdown(describe)}? Taken back by ${inCode(describeCall(inverse.call))}`
        : '',
    ),
    ...(memory?.settings ?? []).map((one) => `Is it still wanted: ${inMarkdown(formatSetting(one))}?`),
  ];
}
