import { formatReportSections } from '../agents/agent-report.js';
import { describeRequiredApprovers } from '../approval/approval.js';
import { formatCause } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import { getConfidence, getLeadingHypothesis } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import { formatRecalledKnowledge } from '../diagnosis/memory.js';
import { describeCall } from '../diagnosis/query.js';
import type { Instant } from '../ids.js';
import { isClosed } from '../ticket/phases.js';
import type { PendingProposal, Ticket } from '../ticket/ticket.js';
import type { Section } from './card.js';
import { formatUtcTime } from './format-time.js';
import { dots, formatAuthor, formatEvidenceLine, formatPolicyDecision, formatTicketUsage } from './narrative.js';
import { listSymptoms, withAge } from './symptom-lines.js';

/** Maximum number of lines per section. The rest are only counted. */
const MAX_SECTION_LINES = 3;

/**
 * Summarises a ticket for someone who has just been paged: what is wrong and since when, the reasoning, and what is
 * proposed or was done. The CLI, reports, notifications and Temporal's UI all use it. Without `now`, every time
 * includes its date.
 */
export function buildOverview(ticket: Ticket, now?: Instant): readonly Section[] {
  if (ticket.errand) return buildAgentRunOverview(ticket);
  const sections: readonly Section[] = [
    ['needs you', formatEscalationReason(ticket)],
    ['history', ticket.memory ? formatRecalledKnowledge(ticket.memory).slice(0, MAX_SECTION_LINES) : []],
    ['symptom', listSymptoms(ticket, now)],
    ['cluster', formatLastState(ticket, now)],
    ['cause', formatCauseLines(ticket, now)],
    ['evidence', keepLastLines(selectEvidence(ticket).map(formatEvidenceLine))],
    ['ruled out', formatRefutedCauses(ticket)],
    ['tried', keepLastLines(formatPastProposals(ticket))],
    ...(ticket.pending ? buildPendingSections(ticket.pending, now) : []),
    ['verify', formatVerification(ticket)],
    ['used', isClosed(ticket.phase) ? [formatTicketUsage(ticket.spent)] : []],
  ];
  return sections.filter(([, lines]) => lines.length > 0);
}

/** Summarises an agent run's input and findings. */
function buildAgentRunOverview(ticket: Ticket): readonly Section[] {
  const { report, explained = '', symptom, spent } = ticket;
  const sections: readonly Section[] = [
    ['needs you', formatEscalationReason(ticket).filter((why) => why !== report?.summary)],
    ['given', [symptom]],
    ['found', report ? [report.summary] : []],
    ...(report ? formatReportSections(report) : []),
    ['explained', explained === '' ? [] : explained.split('\n')],
    ['tried', keepLastLines(formatPastProposals(ticket))],
    ...(ticket.pending ? buildPendingSections(ticket.pending) : []),
    ['verify', formatVerification(ticket)],
    ['used', isClosed(ticket.phase) ? [formatTicketUsage(spent)] : []],
  ];
  return sections.filter(([, lines]) => lines.length > 0);
}

/** Formats sections as text, with their names in a column. */
export const formatSectionsAsText = (sections: readonly Section[]): string[] =>
  sections.flatMap(([name, lines]) => lines.map((line, i) => `${(i === 0 ? name : '').padEnd(9)} ${line}`));

function keepLastLines(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_SECTION_LINES;
  return more > 0 ? [`${more} earlier`, ...lines.slice(-MAX_SECTION_LINES)] : lines;
}

/** Returns the reason for the escalation, which is the first line of the handoff summary. */
function formatEscalationReason({ id, phase, brief }: Ticket): readonly string[] {
  const [first = ''] = brief?.split('\n') ?? [];
  return phase === 'escalated' && first !== '' ? [first.replace(`${id} needs a person: `, '')] : [];
}

/** Returns the first line of the most recent cluster state. */
function formatLastState({ trail, phase, symptomLog }: Ticket, now?: Instant): readonly string[] {
  const last = trail.events.findLast((event) => event.type === 'picture');
  if (last?.type !== 'picture' || isClosed(phase) || last.at < (symptomLog?.reopenedAt ?? '')) return [];
  return last.lines.slice(0, 1).map((line) => withAge(line, last.at, now));
}

function formatCauseLines({ board, trail, phase }: Ticket, now?: Instant): readonly string[] {
  const first = getLeadingHypothesis(board);
  const others = board.filter((h) => h !== first && h.status !== 'refuted').map(formatCauseConfidence);
  if (!first) return board.length > 0 ? ['no known cause matches'] : [];
  const line = `${formatCauseConfidence(first)}: ${first.because}`;
  const diagnosedAt = isClosed(phase) ? undefined : trail.events.findLast(({ type }) => type === 'thought')?.at;
  return [
    diagnosedAt ? withAge(line, diagnosedAt, now) : line,
    ...(others.length > 0 ? [`or ${others.join(', ')}`] : []),
  ];
}

const formatCauseConfidence = (h: Hypothesis): string => `${formatCause(h.cause)} (${getConfidence(h).toFixed(2)})`;

/** Returns the evidence for the leading hypothesis, or else the latest queries. */
function selectEvidence({ board, evidence: all, symptomLog }: Ticket): readonly Evidence[] {
  const queries = all.filter(({ call, at }) => call !== null && at >= (symptomLog?.reopenedAt ?? ''));
  const cited = queries.filter(({ id }) => getLeadingHypothesis(board)?.for.includes(id));
  return cited.length > 0 ? cited : queries;
}

/** Lists the refuted causes in one line. The target is omitted if it is the same as the leading cause's. */
function formatRefutedCauses({ board }: Ticket): readonly string[] {
  const target = getLeadingHypothesis(board)?.cause.target;
  const refuted = board.filter(({ status }) => status === 'refuted').map(({ cause: one }) => one);
  const names = refuted.map((one) => (one.target === target ? one.class : formatCause(one)));
  return names.length > 0 ? [names.join(', ')] : [];
}

const formatPastProposals = ({ proposals }: Ticket): readonly string[] =>
  proposals
    .filter(({ end }) => end !== null)
    .map((p) => `#${p.number} ${p.title} (${formatCause(p.cause)}): ${p.end}${p.note ? `, ${p.note}` : ''}`);

function buildPendingSections(
  { proposal, ruling, need, approvals = [], expiresAt, changes = [] }: PendingProposal,
  now?: Instant,
): Section[] {
  const { number, title, by, steps, effect, risk } = proposal;
  const calls = steps.slice(0, MAX_SECTION_LINES).map(({ call }) => describeCall(call));
  const more = steps.length - calls.length;
  const given = approvals.map(
    (approval) => `; approved by ${approval.by}, valid until ${formatUtcTime(approval.expiresAt, now)}`,
  );
  return [
    ['proposed', [`#${number} ${title}${by === undefined ? '' : ` (by ${formatAuthor(proposal)})`}`]],
    ['will run', [...calls, ...(more > 0 ? [`and ${more} more steps`] : [])]],
    ['effect', [`${effect}; risk: ${risk}`]],
    ['changed', keepLastLines(changes)],
    ['policy', [ruling ? formatPolicyDecision(ruling) : 'being evaluated']],
    ['approval', need && expiresAt ? [`${describeRequiredApprovers(need)}${given.join('')}`] : []],
  ];
}

function formatVerification({ phase, proof: done, trail }: Ticket): readonly string[] {
  if (phase !== 'verifying')
    return done ? [`${done.result}; cause gone: ${CAUSE_GONE_LABELS[`${done.causeGone}`]}`] : [];
  const last = trail.events.findLast((event) => event.type === 'sampled');
  return last?.type === 'sampled' ? [`${dots(last.inRow, last.needed)} ${last.sample.reason}`] : ['begins'];
}

const CAUSE_GONE_LABELS = { true: 'yes', false: 'no', unknown: 'unknown' } as const;
