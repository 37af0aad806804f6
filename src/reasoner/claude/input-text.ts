import { CHANGES_API, type ChangeLogState } from '../../domain/change-log/ticket-changes.js';
import { findEndOfAlert } from '../../domain/diagnosis/alert-reading.js';
import { formatCause } from '../../domain/diagnosis/cause.js';
import type { Hypothesis } from '../../domain/diagnosis/hypothesis.js';
import { describeRecurrence, formatHit, formatSetting } from '../../domain/diagnosis/memory.js';
import { getDescribedService } from '../../domain/diagnosis/query.js';
import type { OtherTicket, PastProposal, ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { KNOWLEDGE_API, RUNBOOK_VERDICTS } from '../../domain/diagnosis/runbook.js';
import { formatTodo } from '../../domain/diagnosis/todo.js';
import { isAssumed, toSymptomId, type Violation } from '../../domain/monitor/violation.js';
import { describeEarlierEpisode } from '../../domain/summary/episodes.js';
import { isQuestion } from '../../domain/ticket/inquiry.js';
import type { ToolListing } from '../../subject/queries.js';
import { type EvidenceOptions, renderEvidence } from './evidence-text.js';
import { formatRelatedTicket, hasSeveralSymptoms, listUnrelatedTickets } from './symptoms.js';
import { formatToolListings } from './tool-listings.js';
import { isUnseen } from './transcript.js';
import { hasUntrustedText, markUntrusted, markUntrustedLine } from './untrusted.js';

export interface RenderOptions extends EvidenceOptions {
  /** The passages of the prompt that this ticket needs by now. Each is sent once. */
  readonly guides?: readonly string[];
  readonly toolListings?: readonly ToolListing[];
}

export interface RenderedInput {
  /** Everything that may quote another machine. */
  readonly observations: string;
  /** What Medic and people tell the model. */
  readonly instructions: string;
}

/** Renders the ticket's current state as text for the model. Output from other machines is marked as untrusted. */
export function renderReasonerInput(reasonerInput: ReasonerInput, options: RenderOptions): RenderedInput {
  const { left } = reasonerInput;
  const { guides = [], wasShown } = options;
  const changesGuide = reasonerInput.changeLog && CHANGES_GUIDES[reasonerInput.changeLog];
  const newGuides = guides.filter((guide) => !wasShown?.(guide));
  return {
    observations: joinSections([
      ...formatToolListings(options.toolListings ?? [], options),
      ...formatObservations(reasonerInput, options),
      ...formatOutcomes(reasonerInput, hasUntrustedText),
    ]),
    instructions: joinSections([
      `TURN ${reasonerInput.turn} of ticket ${reasonerInput.ticket}, subject ${reasonerInput.subject}, environment ${reasonerInput.environment}, ${reasonerInput.at}`,
      reasonerInput.reopenedAt === undefined ? '' : `REOPENED at ${reasonerInput.reopenedAt} ${REOPENED_NOTE}`,
      ...formatRetry(reasonerInput),
      reasonerInput.running?.length ? describeRunning(reasonerInput) : '',
      reasonerInput.memory?.isSearchable && !wasShown?.(DOCUMENTS_GUIDE) ? DOCUMENTS_GUIDE : '',
      changesGuide && !wasShown?.(changesGuide) ? changesGuide : '',
      reasonerInput.followUp && !wasShown?.(FOLLOW_UP_GUIDE) ? FOLLOW_UP_GUIDE : '',
      newGuides.length > 0 ? ['GUIDE', ...newGuides].join('\n') : '',
      ...formatOutcomes(reasonerInput, (line) => !hasUntrustedText(line)),
      formatSection(
        'HINTS',
        reasonerInput.hints.map(({ by, text, at }) => `${at} ${by}: ${text}`),
      ),
      `REMAINING ${left.turns} turns, ${left.looks} queries, ${left.acts} actions, ${left.tokens} tokens, ${left.usd.toFixed(2)} $, ${Math.round(left.wallMs / 1000)} s`,
    ]),
  };
}

function formatObservations(reasonerInput: ReasonerInput, options: RenderOptions): string[] {
  const { detail, wasShown } = options;
  const evidence = renderEvidence(reasonerInput, options);
  return [
    ...formatViolations(reasonerInput),
    detail === 'excerpts' ? formatAlertTexts(reasonerInput, wasShown) : '',
    formatSection(
      'CLEARED',
      reasonerInput.cleared.map(
        ({ violation, at }) => `${violation.message} (${at}${violation.isGone ? '; the node no longer exists' : ''})`,
      ),
    ),
    formatSection(`CLUSTER STATE ${reasonerInput.picture.evidence}`, reasonerInput.picture.lines),
    formatSection(
      `ALSO OBSERVED in ${reasonerInput.picture.evidence}`,
      reasonerInput.expected.map(({ reason }) => reason),
    ),
    formatSection(
      'WAITING TICKETS, which began with this one and may or may not share its cause',
      (reasonerInput.effects ?? []).map(
        ({ ticket, severity, symptom }) => `${ticket}, ${severity}: ${markUntrustedLine(symptom)}`,
      ),
    ),
    formatSection(
      'RELATED TICKETS, which may or may not share a cause with this one',
      (reasonerInput.related ?? []).map(formatRelatedTicket),
    ),
    formatSection('OTHER OPEN TICKETS', listUnrelatedTickets(reasonerInput).map(formatOtherTicket)),
    formatNeighbours(reasonerInput, options),
    formatSection(
      KNOWLEDGE_HEADING,
      formatKnowledge(reasonerInput).filter((note) => !wasShown?.(note)),
    ),
    formatSection(
      'STILL TO DO: not marked done, and not evidence. These stay listed, so do not reword them in todo',
      (reasonerInput.todos ?? [])
        .map((one) => `${one.ticket} ${one.at}: ${markUntrustedLine(formatTodo(one))}`)
        .filter((line) => !wasShown?.(line)),
    ),
    formatEarlierEpisodes(reasonerInput, wasShown),
    ...formatFollowUp(reasonerInput).filter((section) => !wasShown?.(section)),
    formatSection('HYPOTHESES', reasonerInput.hypotheses.map(formatHypothesis)),
    formatSection('EVIDENCE', evidence.lines),
    evidence.excerpts,
    formatSection('STILL RUNNING', evidence.running),
  ];
}

/** A neighbour that this request describes in full has no line, which would be a second reading of its checks. */
function formatNeighbours({ neighbours = [], evidence }: ReasonerInput, options: RenderOptions): string {
  const described = evidence
    .filter((one) => options.detail === 'excerpts' && one.exit === 200 && isUnseen(one, options))
    .flatMap(({ call }) => (call && getDescribedService(call)) ?? []);
  const isNews = (line: string) =>
    !options.neighbours?.includes(line) && !described.some((name) => line.startsWith(`${name}: `));
  return formatSection(
    options.neighbours ? 'NEIGHBOURS that changed' : 'NEIGHBOURS, nearest first',
    neighbours.filter(isNews),
  );
}

/** Says what became of earlier proposals and requests. Some lines quote a step's output, and others give a person's reason. */
function formatOutcomes(reasonerInput: ReasonerInput, isWanted: (line: string) => boolean): string[] {
  const { proposals, retry } = reasonerInput;
  const format = (list: readonly PastProposal[]) => list.map(formatProposal).filter(isWanted);
  return [
    formatSection('PROPOSALS BEFORE THE RETRY, which may be proposed again', format(retry?.earlier ?? [])),
    formatSection('PROPOSALS SO FAR', format(proposals)),
    formatSection('NOT CARRIED OUT', formatRefusals(reasonerInput).filter(isWanted)),
  ];
}

const joinSections = (sections: readonly string[]): string => sections.filter((one) => one !== '').join('\n\n');

const formatSection = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? '' : [title, ...lines.map((line) => `- ${line}`)].join('\n');

function formatViolations(reasonerInput: ReasonerInput): string[] {
  const { violations, passing = [], evidence, picture } = reasonerInput;
  const hasIds = hasSeveralSymptoms(reasonerInput);
  const readAt = evidence.find(({ id }) => id === picture.evidence)?.at;
  // A failure that the monitor has not reported is dated by the reading that found it.
  const formatStart = ({ since }: Violation) =>
    since === readAt ? `seen at ${since}, start unknown` : `since ${since}`;
  const format = (one: Violation) =>
    `${hasIds ? `${toSymptomId(one)} ` : ''}${one.severity} ${one.invariant}: ${one.message} (${formatStart(one)})`;
  const passed = violations.filter(({ fingerprint }) => passing.includes(fingerprint));
  const asked = violations.filter(isAssumed);
  const current = violations.filter(
    (one) => !isAssumed(one) && !passed.includes(one) && !findEndOfAlert(one, evidence),
  );
  return [
    formatSection('VIOLATED NOW', current.length === 0 ? ['nothing'] : current.map(format)),
    formatSection(
      'ASKED ABOUT, although no check was failing on it',
      asked.map((one) => `${hasIds ? `${toSymptomId(one)} ` : ''}${one.target}: ${one.message}`),
    ),
    formatSection(
      'NOT FAILING in the latest cluster state, although it is too early to call them cleared',
      passed.map(format),
    ),
    formatSection(
      'UNRESOLVED ALERTS whose expression did not match when it was last run',
      violations.flatMap((one) => {
        const end = findEndOfAlert(one, evidence);
        return end ? `${format(one)}; ${end.id} at ${end.at}` : [];
      }),
    ),
  ];
}

function formatAlertTexts({ violations }: ReasonerInput, wasShown: RenderOptions['wasShown']): string {
  const texts = violations.flatMap(({ details }) => (details ? markUntrusted(details, 'alert') : []));
  const unseen = texts.filter((text) => !wasShown?.(text));
  return unseen.length === 0 ? '' : ['ALERTS IN FULL', ...unseen].join('\n');
}

function formatEarlierEpisodes({ episode }: ReasonerInput, wasShown: RenderOptions['wasShown']): string {
  if (!episode) return '';
  const section = formatSection(
    `EARLIER EPISODES, whose causes need not be the current one. Log lines from before ${episode.errorsFrom} belong to them`,
    episode.earlier.map((one) => markUntrustedLine(describeEarlierEpisode(one))),
  );
  return wasShown?.(section) ? '' : section;
}

function formatFollowUp({ followUp }: ReasonerInput): string[] {
  if (!followUp) return [];
  return [
    `THE TICKET, as the person sees it\n${markUntrusted(followUp.ticket, 'ticket')}`,
    formatSection(
      'EARLIER QUESTIONS and your answers, oldest first',
      followUp.earlier.map(({ by, question, answer }) => markUntrustedLine(`${by}: ${question} ANSWER: ${answer}`)),
    ),
  ];
}

const FOLLOW_UP_GUIDE =
  'FOLLOW-UP The question is about THE TICKET, and may build on EARLIER QUESTIONS. Only the cluster state and your own queries are current, so look again if it asks about now, or about something that the evidence does not show. Put everything in answer, in at most four plain sentences, without Markdown, advice or diagnosis. Cite evidence ids in brackets after what they show, as in (e7, e12). Say so if the diagnosis or the plan is wrong. If no query can tell, set unknown, and say what is missing instead of guessing. Your answer changes nothing: if the person asks for a change or tells you something new, say that they can send this as a hint.';

function describeRunning(reasonerInput: ReasonerInput): string {
  const next = isQuestion(reasonerInput)
    ? 'Do not answer yet. Look at something else, or wait, which ends when they do.'
    : 'Propose now only if the plan does not depend on them, since an accepted plan cancels them. Otherwise look at something else, or wait, which ends when they do. Do not conclude or escalate yet.';
  return `The queries that are still running will be sent in a later turn: do not repeat or cite them. ${next}`;
}

const REOPENED_NOTE =
  'for a new, worse or returning symptom. Earlier hypotheses were discarded, and earlier evidence may be outdated.';

function formatRetry({ retry }: ReasonerInput): string[] {
  if (!retry) return [];
  const { at, by, note } = retry;
  return [
    `RETRY at ${at}: ${by} changed something and asks you to look again${note === '' ? '' : `: ${note}`}`,
    'Earlier evidence and hypotheses were discarded. Log lines and exits from before the retry do not show whether the change worked.',
  ];
}

const KNOWLEDGE_HEADING = 'REMEMBERED notes, which are not evidence until a query confirms them';

/** It is not in the system prompt, so that a team without documents does not pay for it. */
const DOCUMENTS_GUIDE = `DOCUMENTS On the API ${KNOWLEDGE_API}, /open?name=NAME also takes a URL. Add &section=N, N-M or a title for what was left out, or &about=WORDS. Before you decide, open a runbook or left-out section that may apply, and read to its end: one line may rule out the obvious repair. Prefer the team's procedure where the evidence fits it. A document proves no cause and permits nothing. If you read a runbook, set runbook in your last step: {evidence, verdict=${RUNBOOK_VERDICTS.join('|')}, note}. It is outdated if the evidence contradicts what it says about the system. The note says in one sentence which part you follow, or where you depart and why.`;

const CHANGES_SEARCH = `The API ${CHANGES_API} lists older and other ones: /?since=7d, with optional until, service, host and match.`;

const CHANGES_GUIDES: Readonly<Record<ChangeLogState, string>> = {
  listed: `CHANGES A logged change is only a lead, and the newest is often harmless. Blame one only if other evidence links it to the symptom, such as an error in the very thing that it changed. Then name that change in your claim, and cite both. Otherwise neither blame it nor advise undoing it. ${CHANGES_SEARCH}`,
  empty: `CHANGES No related one was logged in the day before. ${CHANGES_SEARCH}`,
  unreadable: `CHANGES The log could not be read, so they are unknown. To try again, ask the API ${CHANGES_API} for /?since=24h.`,
  searchable: `CHANGES The API ${CHANGES_API} lists the logged ones, which are leads and prove no cause: /?since=24h, with optional until, service, host and match.`,
};

function formatKnowledge({ memory, violations }: ReasonerInput): string[] {
  if (!memory) return [];
  const { hits, recurring, settings, runbooks = [] } = memory;
  const ofChecks = violations.flatMap(({ invariant, runbook }) =>
    runbook ? `the runbook of ${invariant} is ${markUntrustedLine(runbook)}` : [],
  );
  return [
    ...recurring.map(describeRecurrence),
    ...new Set(ofChecks),
    ...runbooks.map(
      ({ name, namedBy, failure }) =>
        `the ${namedBy} names the runbook ${markUntrustedLine(failure ? `${name}, but ${failure}` : name)}`,
    ),
    ...hits
      .filter((hit) => hit.contradicted || !runbooks.some(({ name, call }) => call && name === hit.name))
      .map((hit) => markUntrustedLine([formatHit(hit), hit.excerpt].filter(Boolean).join(': '))),
    ...settings.map((setting) => `non-default setting: ${markUntrustedLine(formatSetting(setting))}`),
  ];
}

function formatHypothesis(hypothesis: Hypothesis): string {
  const { id, cause, status, confidence, claim, because, explains } = hypothesis;
  const course = confidence.map(({ value }) => value.toFixed(2)).join(' > ');
  return `${id} ${formatCause(cause)} ${status} ${course} | ${claim} | for ${formatIds(hypothesis.for)} against ${formatIds(hypothesis.against)}${explains ? ` explains ${formatIds(explains)}` : ''}${because === claim ? '' : ` | ${because}`}`;
}

const formatIds = (ids: readonly string[]): string => (ids.length === 0 ? '-' : ids.join(' '));

function formatOtherTicket({ ticket, target, summary }: OtherTicket): string {
  const about = `${ticket} about ${target ?? 'no target'}`;
  if (!summary) return about;
  const { phase, symptom, cause } = summary;
  return `${about}, ${phase}, leading cause ${cause ?? 'none yet'}: ${markUntrustedLine(symptom)}`;
}

const OUTCOMES: Readonly<Record<NonNullable<PastProposal['end']>, string>> = {
  returned: 'returned',
  refused: 'refused',
  denied: 'denied',
  expired: 'expired',
  amended: 'amended',
  'not-run': 'did not run to completion',
  ran: 'ran and was not rolled back',
  undone: 'ran and was rolled back',
};

function formatProposal(past: PastProposal): string {
  const { number, title, cause, ruling, end, note, deniedBy, verification, outputs = [] } = past;
  const facts = [
    `policy decision ${ruling ?? 'none yet'}`,
    `${end ? OUTCOMES[end] : 'open'}${deniedBy ? ` by ${deniedBy}` : ''}`,
    ...(note ? [mayQuoteOutput(past) || past.isAssistant ? markUntrustedLine(note) : note] : []),
    ...(verification && !note.includes(verification) ? [`verification: ${markUntrustedLine(verification)}`] : []),
    ...outputs.map((output) => `step output: ${markUntrustedLine(output)}`),
  ];
  const name = past.isAssistant ? `by an assistant: ${markUntrustedLine(title)}` : title;
  return `#${number} ${name} (${formatCause(cause)}): ${facts.join(', ')}${end === 'expired' ? '; it may be proposed again' : ''}`;
}

/** Checks whether a proposal's note can contain the output of a step or of a health check. */
const mayQuoteOutput = ({ end }: PastProposal): boolean => end === 'not-run' || end === 'undone';

/** If the input does not say which refusals quote output, all of them are untrusted once any repair has produced some. */
function formatRefusals({ refusals, untrustedRefusals, proposals }: ReasonerInput): string[] {
  const hasOutput = proposals.some((past) => mayQuoteOutput(past) || past.verification !== undefined);
  return refusals.map((text, at) => ((untrustedRefusals?.includes(at) ?? hasOutput) ? markUntrustedLine(text) : text));
}
