import { formatReportSections } from '../agents/agent-report.js';
import { describeRequiredApprovers } from '../approval/approval.js';
import type { Step } from '../approval/proposal.js';
import { describeStep } from '../changes/describe-step.js';
import { formatCause } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import { getConfidence, getLeadingHypothesis, isUntested } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import { formatRecalledKnowledge } from '../diagnosis/memory.js';
import { describeProbeGoal } from '../diagnosis/probe.js';
import { isAboutRisk } from '../dispatch/cause-groups.js';
import { CLUSTER, type Instant } from '../ids.js';
import { formatViolationName, sortBySeverity } from '../monitor/violation.js';
import {
  describeUnclearedAlerts,
  isAwaitingAlerts,
  listUnclearedAlerts,
  REPAIRED_NOT_VERIFIED,
} from '../ticket/alerts.js';
import { describeManualFix, findLastHandover } from '../ticket/manual-fix.js';
import { isClosed } from '../ticket/phases.js';
import { listCurrentEvidence } from '../ticket/retry.js';
import { getTicketTarget, type PendingProposal, type Ticket } from '../ticket/ticket.js';
import { markSectionLineBreaks, type Section } from './card.js';
import { formatUtcTime } from './format-time.js';
import { capitalise, dots, formatCountWithNoun, formatTicketUsage } from './format-values.js';
import { formatEvidenceLine } from './narrative.js';
import { canHintHelp, describeInterruptedPlan, formatRetryPrompt } from './next-commands.js';
import { describeRollback, formatPlanTitle, formatPolicyDecision } from './proposal-lines.js';
import { listSymptoms, withAge } from './symptom-lines.js';

const MAX_SECTION_LINES = 3;
const MIN_LABEL_WIDTH = 10;

/**
 * Summarises a ticket for someone who has just been paged: what is wrong and since when, its impact, the diagnosis, the
 * plan, and what the reader has to do. The CLI, reports, notifications and Temporal's UI all use it. Without `now`,
 * every time includes its date.
 */
export const buildOverview = (ticket: Ticket, now?: Instant): readonly Section[] =>
  Object.values(buildOverviewParts(ticket, now)).flat();

/** Returns three groups of sections, which the CLI separates with blank lines. Empty sections are left out. */
export function buildOverviewParts(ticket: Ticket, now?: Instant) {
  const { agentRun, symptom, phase, spent } = ticket;
  return {
    problem: toShownSections([agentRun ? ['Input', [symptom]] : ['Symptom', listSymptoms(ticket, now)]]),
    diagnosis: toShownSections(agentRun ? buildAgentFindings(ticket) : buildDiagnosis(ticket, now)),
    response: toShownSections([
      ['Merged', ticket.duplicateOf ? [`into ${ticket.duplicateOf}, which now tracks these symptoms`] : []],
      ['Tried', keepLastLines(formatPastProposals(ticket))],
      ['Retry', formatRetry(ticket)],
      ['Fix', ticket.fixedBy ? [describeManualFix(ticket.fixedBy)] : []],
      ...buildPlan(ticket),
      ['Verify', formatVerification(ticket)],
      ...buildRequest(ticket, now),
      ['Used', isClosed(phase) ? [formatTicketUsage(spent)] : [], { id: 'usage' }],
    ]),
  };
}

const toShownSections = (sections: readonly Section[]): readonly Section[] =>
  sections.filter(([, lines]) => lines.length > 0).map(markSectionLineBreaks);

const buildDiagnosis = (ticket: Ticket, now?: Instant): readonly Section[] => [
  ['Impact', formatImpact(ticket, now), { id: 'impact' }],
  ['Cause', formatCauseLines(ticket, now)],
  ['Advice', listAdvice(ticket)],
  ['Evidence', keepLastLines(selectEvidence(ticket).map(formatEvidenceLine)), { id: 'evidence' }],
  ['Ruled out', formatRefutedCauses(ticket)],
  ['Not checked', formatUncheckedCauses(ticket)],
  [
    'History',
    ticket.memory ? formatRecalledKnowledge(ticket.memory).slice(0, MAX_SECTION_LINES) : [],
    { id: 'history' },
  ],
];

const buildAgentFindings = ({ report, explained = '' }: Ticket): readonly Section[] => [
  ['Found', report ? [report.summary] : []],
  ...(report ? formatReportSections(report) : []).map(([name, lines]): Section => [capitalise(name), lines]),
  ['Explained', explained === '' ? [] : explained.split('\n')],
];

export const getLabelWidth = (sections: readonly Section[]): number =>
  Math.max(MIN_LABEL_WIDTH, ...sections.map(([name]) => name.length + 1));

export const formatSectionsAsText = (sections: readonly Section[], labelWidth = getLabelWidth(sections)): string[] =>
  sections.flatMap(([name, lines]) => lines.map((line, i) => (i === 0 ? name : '').padEnd(labelWidth) + line));

function keepLastLines(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_SECTION_LINES;
  return more > 0 ? [`${more} earlier`, ...lines.slice(-MAX_SECTION_LINES)] : lines;
}

function formatImpact({ trail, phase, symptomLog }: Ticket, now?: Instant): readonly string[] {
  const last = trail.events.findLast((event) => event.type === 'picture');
  if (last?.type !== 'picture' || isClosed(phase) || last.at < (symptomLog?.reopenedAt ?? '')) return [];
  const facts = [last.lines[0], last.clients].filter((fact) => fact !== undefined);
  return facts.length > 0 ? [withAge(facts.join('; '), last.at, now)] : [];
}

function formatCauseLines({ hypotheses, trail, phase }: Ticket, now?: Instant): readonly string[] {
  const first = getLeadingHypothesis(hypotheses);
  if (!first) return hypotheses.length > 0 ? ['no known cause matches'] : [];
  const others = hypotheses.filter((h) => h !== first && h.status !== 'refuted' && !isUntested(h));
  const line = `${first.status === 'open' ? 'possibly ' : ''}${formatCauseConfidence(first)}: ${first.because}`;
  const diagnosedAt = isClosed(phase) ? undefined : trail.events.findLast(({ type }) => type === 'thought')?.at;
  return [
    diagnosedAt ? withAge(line, diagnosedAt, now) : line,
    ...(others.length > 0 ? [`or ${others.map(formatCauseConfidence).join(', ')}`] : []),
  ];
}

/** There is no advice for a closed ticket, or while a plan is pending, because the plan is shown instead. */
function listAdvice({ hypotheses, violations, phase, pending }: Ticket): readonly string[] {
  if (isClosed(phase) || pending) return [];
  const [worst, ...others] = sortBySeverity(violations).map(({ advice }) => advice);
  const all = [worst, getLeadingHypothesis(hypotheses)?.advice, ...others].filter((advice) => advice !== undefined);
  return [...new Set(all)].slice(0, MAX_SECTION_LINES);
}

const formatCauseConfidence = (h: Hypothesis): string => `${formatCause(h.cause)} (${getConfidence(h).toFixed(2)})`;

/** Returns the evidence for the leading hypothesis, or else the latest queries. */
function selectEvidence(ticket: Ticket): readonly Evidence[] {
  const { hypotheses, symptomLog, phase } = ticket;
  const all = isClosed(phase) ? ticket.evidence : listCurrentEvidence(ticket);
  const queries = all.filter(({ call, at }) => call !== null && at >= (symptomLog?.reopenedAt ?? ''));
  const cited = queries.filter(({ id }) => getLeadingHypothesis(hypotheses)?.for.includes(id));
  return cited.length > 0 ? cited : queries;
}

function formatRefutedCauses({ hypotheses }: Ticket): readonly string[] {
  const refuted = hypotheses.filter(({ status }) => status === 'refuted');
  return listCauses(refuted, hypotheses, (h) =>
    [h.against.join(' '), explainRefutedExit(h, hypotheses)].filter(Boolean).join('; '),
  );
}

/** If `crash-loop` ruled out `process-dead`, a reader would wrongly conclude that the process did not die. */
function explainRefutedExit({ cause }: Hypothesis, hypotheses: readonly Hypothesis[]): string {
  const isCrashLoop = (h: Hypothesis) =>
    h.status === 'supported' && h.cause.class === 'crash-loop' && h.cause.target === cause.target;
  return cause.class === 'process-dead' && hypotheses.some(isCrashLoop)
    ? 'the process did die, but a restart alone will not help'
    : '';
}

/** Lists the possible causes that have no evidence for or against them, and why. Omits the most likely cause. */
function formatUncheckedCauses({ hypotheses }: Ticket): readonly string[] {
  const leading = getLeadingHypothesis(hypotheses);
  const unchecked = hypotheses.filter((h) => h !== leading && isUntested(h));
  return listCauses(unchecked, hypotheses, ({ because }) => because);
}

/** Shortens `process-dead/tikv-2` to `process-dead` if the most likely cause is also about `tikv-2`. */
function listCauses(
  listed: readonly Hypothesis[],
  hypotheses: readonly Hypothesis[],
  getNote: (hypothesis: Hypothesis) => string,
): readonly string[] {
  const target = getLeadingHypothesis(hypotheses)?.cause.target;
  const names = listed.map((h) => {
    const name = h.cause.target === target ? h.cause.class : formatCause(h.cause);
    return getNote(h) === '' ? name : `${name} (${getNote(h)})`;
  });
  return names.length > 0 ? [names.join(', ')] : [];
}

const formatPastProposals = ({ proposals }: Ticket): readonly string[] =>
  proposals
    .filter(({ end }) => end !== null)
    .map((p) => `#${p.number} ${p.title} (${formatCause(p.cause)}): ${p.end}${p.note ? `, ${p.note}` : ''}`);

const formatRetry = ({ retry, fixedBy }: Ticket): readonly string[] =>
  retry && !fixedBy ? [`by ${retry.by}${retry.note === '' ? '' : `: ${retry.note}`}`] : [];

function buildPlan({ pending, phase, violations }: Ticket): readonly Section[] {
  if (!pending) return [];
  const { proposal, ruling, changes = [] } = pending;
  const { number, steps, effect, risk } = proposal;
  const shown = steps.slice(0, MAX_SECTION_LINES);
  const checks = violations.map(formatViolationName).join(', ');
  const goal = proposal.probe ? describeProbeGoal(proposal.probe) : 'the cause is gone';
  const isVerificationAhead = phase !== 'verifying' && checks !== '';
  const sections: Section[] = [
    [`Plan #${number}`, [formatPlanTitle(proposal)], { id: 'title' }],
    ...shown.map(
      (step, i): Section => [`  Step ${i + 1}`, [describeStep(step), ...(step.change?.diff ?? [])], { id: 'step' }],
    ),
    [
      '  Then',
      steps.length > shown.length ? [formatCountWithNoun(steps.length - shown.length, 'more step')] : [],
      { id: 'more-steps' },
    ],
    ['  Effect', [effect]],
    ['  Verify', isVerificationAhead ? [`${goal} and these checks pass: ${checks}`] : [], { id: 'goal' }],
    ['  Undo', formatRollbacks(steps)],
    ['  Risk', [risk]],
    ['  Changed', keepLastLines(changes), { id: 'changes' }],
    ['  Policy', phase === 'awaiting-approval' ? [] : [ruling ? formatPolicyDecision(ruling) : 'being evaluated']],
  ];
  return sections.map(([name, lines, role]) => [name, lines, { ...role, isPlan: true }]);
}

/** Describes the rollback of every step in one line. Steps are numbered only if their rollbacks differ. */
function formatRollbacks(steps: readonly Step[]): readonly string[] {
  const rollbacks = steps.map(describeRollback);
  if (new Set(rollbacks).size <= 1) return rollbacks.slice(0, 1);
  return [rollbacks.map((rollback, i) => `step ${i + 1}: ${rollback}`).join('; ')];
}

/** Explains why the ticket needs a person and what that person should do. Empty if it does not need one. */
function buildRequest(ticket: Ticket, now?: Instant): readonly Section[] {
  const { phase, pending, brief, report } = ticket;
  if (phase === 'awaiting-approval' && pending) return buildApprovalRequest(pending, now);
  const reason = brief && (findLastHandover(ticket)?.because ?? brief).split('\n')[0];
  if (phase !== 'escalated' || !reason) return [];
  return [
    ['Why you', reason === report?.summary ? [] : [reason]],
    ['Next', [describeNextAction(ticket)], { id: 'next' }],
  ];
}

function describeNextAction(ticket: Ticket): string {
  const { id, taken, agentRun, violations } = ticket;
  if (agentRun?.unrouted && !taken) return 'Handle this yourself, then close the ticket.';
  if (agentRun && taken)
    return `Medic keeps monitoring but takes no action until ${taken.by} gives it a hint or closes the ticket.`;
  if (agentRun) return 'Fix the problem yourself, or give Medic a hint so that it tries again.';
  const retry = formatRetryPrompt(id);
  if (taken)
    return `Medic keeps monitoring but takes no action until the service recovers or ${taken.by} hands the ticket back. ${retry}`;
  if (violations.length === 0) return `The failing checks have recovered. ${retry}`;
  const interruption = describeInterruptedPlan(ticket);
  if (interruption) return interruption;
  if (isAboutRisk(violations))
    return `Fix the risk. If you accept the risk, close the ticket: Medic then opens a new ticket only if the check passes and later fails again. ${retry}`;
  if (listAdvice(ticket).length > 0)
    return `Follow the advice${canHintHelp(ticket) ? ', or give Medic a hint' : ''}. ${retry}`;
  const target = getTicketTarget(ticket);
  const place = target === null || target === CLUSTER ? ticket.subject : target;
  return `Check the logs of ${place}, and any changes to it, from just before the first symptom. ${retry}`;
}

function buildApprovalRequest({ ruling, need, approvals = [] }: PendingProposal, now?: Instant): readonly Section[] {
  const given = approvals.map(
    ({ by, expiresAt }) => `; approved by ${by}, valid until ${formatUtcTime(expiresAt, now)}`,
  );
  const approvers = need ? ` Approvers: ${describeRequiredApprovers(need)}${given.join('')}` : '';
  return [
    ['Why you', ruling ? [ruling.reason] : []],
    ['Next', [`Approve or deny the plan.${approvers}`], { id: 'next' }],
  ];
}

function formatVerification(ticket: Ticket): readonly string[] {
  const { phase, proof: done, trail } = ticket;
  if (isAwaitingAlerts(ticket))
    return [`${REPAIRED_NOT_VERIFIED}: ${describeUnclearedAlerts(listUnclearedAlerts(ticket))}`];
  if (phase !== 'verifying')
    return done ? [`${done.result}; cause gone: ${CAUSE_GONE_LABELS[`${done.causeGone}`]}`] : [];
  const last = trail.events.findLast((event) => event.type === 'sampled');
  return last?.type === 'sampled' ? [`${dots(last.inRow, last.needed)} ${last.sample.reason}`] : ['begins'];
}

const CAUSE_GONE_LABELS = { true: 'yes', false: 'no', unknown: 'unknown' } as const;
