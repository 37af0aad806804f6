import { describeUnwatched, describeWatched } from '../../src/checks/watched.js';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import type { Hypothesis, KeyFact } from '../../src/domain/diagnosis/hypothesis.js';
import { serializeCall } from '../../src/domain/diagnosis/query.js';
import type { Section } from '../../src/domain/render/card.js';
import { formatEvidenceLine } from '../../src/domain/render/narrative.js';
import { describeRunbookUse } from '../../src/domain/summary/runbooks.js';
import type { TicketRow } from '../../workflows/contract.js';
import { type DisruptionCheck, describeDisruption } from '../ask/disruption-check.js';
import type { Answer } from '../ask/question.js';
import { describeRecentChanges } from '../ask/recent-changes.js';
import { formatCliCommand } from './format-command.js';

export interface AnswerContext {
  /** Open tickets of the same service; `null` if they could not be listed. */
  readonly tickets: readonly TicketRow[] | null;
  readonly home: string;
}

export function answerSections(answer: Answer, { tickets, home }: AnswerContext): readonly Section[] {
  const { target, state, broken, brokenElsewhere, notChecked, quorum, hypotheses, queries, end } = answer;
  const open = hypotheses.filter((one) => one.status === 'open');
  const use = 'runbook' in end ? end.runbook : undefined;
  const runbook = queries.find(({ id }) => id === use?.evidence)?.document;
  const sections: readonly Section[] = [
    ...leadSections(answer),
    ['tickets', listTickets({ tickets, home })],
    ['state', state.filter((line, at) => at === 0 || (target !== null && line.includes(target)))],
    [
      'broken',
      broken.length > 0
        ? broken.map(({ message }) => message)
        : [`no failing checks${target && !quorum ? ` for ${target}` : ''}`],
    ],
    ['elsewhere', brokenElsewhere.map(({ message }) => message)],
    [
      'unknown',
      [...(notChecked.length > 0 ? [`not checked: ${notChecked.join(', ')}`] : []), ...(answer.changes?.gaps ?? [])],
    ],
    ['watched', broken.length === 0 ? describeWatched(answer.watched) : []],
    ['unwatched', broken.length === 0 ? describeUnwatched(answer.watched) : []],
    ['ruled out', formatCauseNames(hypotheses.filter((one) => one.status === 'refuted'))],
    ['possible', open.map((one) => `${formatCause(one.cause)}: ${one.because}`)],
    [
      'repair',
      end.kind === 'propose'
        ? [`${end.proposal.title}. Medic would propose this repair in a ticket; nothing has been changed`]
        : [],
    ],
    ['runbook', use && runbook ? [describeRunbookUse(runbook, use)] : []],
    ['queries', dedupeQueries(queries).map(formatEvidenceLine)],
  ];
  return sections.filter(([, lines]) => lines.length > 0);
}

const NOT_UNDERSTOOD = [
  "Medic's built-in rules did not understand this question. Only the current health of the service is shown below.",
  'The rules can answer "what is wrong with NODE?", "are customers affected?", "what changed in the last hour?" and "is it safe to restart NODE?". For other questions, use `medic service ask --reasoner claude`.',
];

const isUnderstood = ({ intent, reasoner }: Answer): boolean => intent !== 'other' || reasoner !== 'rules';

/** The diagnosis gets its own section if Medic's own data answers the question, or it was not understood. */
function leadSections(answer: Answer): readonly Section[] {
  const { reasoner, broken } = answer;
  const measured = describeMeasured(answer);
  if (!measured && isUnderstood(answer)) return [['answer', describeFinding(answer)]];
  return [
    ['answer', measured ?? NOT_UNDERSTOOD],
    reasoner === 'rules'
      ? ['diagnosis', broken.length > 0 ? describeFinding(answer) : []]
      : ['model', describeFinding(answer)],
  ];
}

function describeMeasured({ quorum, impact, changes }: Answer): readonly string[] | null {
  if (quorum) return [describeDisruption(quorum), ...listCaveats(quorum)];
  if (impact) return [impact.clients.text, impact.quorum.text];
  return changes && describeRecentChanges(changes);
}

function listCaveats({ verdict, isRolling }: DisruptionCheck): readonly string[] {
  if (verdict !== 'safe') return [];
  return [
    'This check covers only quorum and data replicas. Stopping a leader or primary interrupts writes until the node is back or another node takes over.',
    ...(isRolling ? ['Wait for each node to recover, and ask again before you stop the next node.'] : []),
  ];
}

function listTickets({ tickets, home }: AnswerContext): readonly string[] {
  if (tickets === null) return [`unknown: open tickets could not be listed. Try ${formatCliCommand('tickets', home)}`];
  return tickets.map(
    ({ ticket, phase, symptom, current }) =>
      `${ticket} is open (${phase}): ${current ?? symptom}: ${formatCliCommand(`show ${ticket}`, home)}`,
  );
}

/** Keeps only the latest result of each query. */
const dedupeQueries = (queries: readonly Evidence[]): readonly Evidence[] => [
  ...new Map(queries.map((one) => [one.call ? serializeCall(one.call) : one.id, one])).values(),
];

const formatCauseNames = (hypotheses: readonly Hypothesis[]): readonly string[] =>
  hypotheses.length > 0 ? [hypotheses.map(({ cause }) => formatCause(cause)).join(', ')] : [];

const formatFact = ({ text, quote }: KeyFact): string => (quote ? `${text.replace(/:$/, '')}: ${quote}` : text);

function describeFinding({ target, broken, brokenElsewhere, hypotheses, end, reasoner }: Answer): readonly string[] {
  // A model's answer to a question becomes the step `escalate`, with the answer in `why`.
  if (end.kind === 'escalate' && reasoner !== 'rules') return end.why.split('\n');
  const first = getLeadingHypothesis(hypotheses);
  const known = first && first.status !== 'open' ? first : null;
  if (end.kind === 'ask') return [end.question];
  if (known) return [known.claim, ...(known.facts?.map(formatFact) ?? [known.because])];
  const elsewhere = brokenElsewhere.length > 0 ? ', but the service has other problems' : '';
  if (broken.length === 0 && !first) return [`Medic found nothing wrong${target ? ` with ${target}` : ''}${elsewhere}`];
  return end.kind === 'propose' ? [end.proposal.title] : end.why.split('\n');
}

export function answerJson(answer: Answer, { tickets }: Pick<AnswerContext, 'tickets'>) {
  const { target, state, broken, brokenElsewhere, notChecked, quorum, hypotheses, queries, end, reasoner, usd } =
    answer;
  return {
    target,
    state,
    broken,
    board: hypotheses,
    end,
    reasoner,
    usd,
    understood: isUnderstood(answer),
    quorum,
    impact: answer.impact,
    changes: answer.changes,
    brokenElsewhere,
    notChecked,
    watched: answer.watched,
    tickets,
    queries: queries.map((one) => ({ id: one.id, call: one.call, says: one.failure ?? one.line, seenAt: one.seenAt })),
  };
}
