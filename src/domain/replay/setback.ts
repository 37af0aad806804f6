import { formatCause } from '../diagnosis/cause.js';
import type { EvidenceId } from '../ids.js';
import { toSentence } from '../render/format-values.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { describeStepResult, findTurnCause, type Turn, withNote } from './turns.js';

export const SETBACK_KINDS = [
  'denied',
  'refused',
  'step-failed',
  'rolled-back',
  'not-verified',
  'cause-refuted',
  'other-cause',
  'gave-up',
] as const;

/** Where an investigation went wrong. It states what the record shows, and not why the decision was made. */
export interface Setback {
  readonly turn: number;
  readonly kind: (typeof SETBACK_KINDS)[number];
  readonly text: string;
  /** What the record shows about why a repair that ran did not work. */
  readonly errors: readonly { readonly source: string; readonly text: string }[];
}

type Finding = Pick<Setback, 'kind' | 'text'>;

/** Returns the first setback, or `null` if the record shows none. */
export function findSetback(turns: readonly Turn[]): Setback | null {
  for (const [index, turn] of turns.entries()) {
    const later = turns.slice(index).flatMap(({ events }) => events);
    const found = findFailedPlan(turn) ?? findWrongCause(turn, later) ?? findHandover(turn);
    if (!found) continue;
    const errors = FAILED_REPAIRS.includes(found.kind)
      ? [...listNewErrors(turn, turns[index + 1]), ...listStepErrors(turn)]
      : [];
    return { turn: turn.number, kind: found.kind, text: toSentence(found.text), errors };
  }
  return null;
}

const FAILED_REPAIRS: readonly Setback['kind'][] = ['step-failed', 'rolled-back', 'not-verified'];

/** A failed start often prints only that it failed. The reason is in the log, which the next turn reads. */
function listNewErrors(failed: Turn, next: Turn | undefined): Setback['errors'] {
  const before = listQuotes(failed);
  return [...listQuotes(next)]
    .filter(([quote]) => !before.has(quote))
    .map(([text, evidence]) => ({ source: `Found afterwards, in ${evidence}`, text }));
}

function listQuotes(turn: Turn | undefined): ReadonlyMap<string, EvidenceId> {
  const hypotheses = turn?.events.findLast((event) => event.type === 'thought')?.board ?? [];
  const facts = hypotheses.flatMap(({ status, facts = [] }) => (status === 'refuted' ? [] : facts));
  return new Map(facts.flatMap(({ quote, evidence }) => (quote ? [[quote, evidence] as const] : [])));
}

/** The end of a failed step's output is recorded with the change of phase that follows it. */
function listStepErrors({ events }: Turn): Setback['errors'] {
  const failedAt = events.findIndex((event) => event.type === 'acted' && event.outcome === 'failed');
  const move = failedAt === -1 ? undefined : events.slice(failedAt).find((event) => event.type === 'moved');
  return move?.why === 'interrupted' || move?.why === 'notRun' ? [{ source: 'From the step', text: move.because }] : [];
}

function findFailedPlan({ events }: Turn): Finding | null {
  let plan = 'the plan';
  for (const event of events) {
    if (event.type === 'proposed') plan = `the plan "${event.proposal.title}"`;
    if (event.type === 'decided' && event.answer === 'deny')
      return { kind: 'denied', text: withNote(`${plan} was denied by ${event.by}`, event.note) };
    if (event.type === 'ruled' && isRefusal(event, events))
      return { kind: 'refused', text: `the policy refused ${plan}: ${event.ruling.reason}` };
    if (event.type === 'acted' && event.outcome !== 'ok' && !wasMadeUp(event, events))
      return { kind: 'step-failed', text: `in ${plan}, ${describeStepResult(event, false)}` };
    if (event.type === 'proof' && event.result !== 'healthy' && !event.blockedBy && !event.withoutRepair)
      return events.some(({ type }) => type === 'undid')
        ? { kind: 'rolled-back', text: `${plan} ran and was rolled back: ${event.reason}` }
        : { kind: 'not-verified', text: `${plan} ran, but no recovery was verified: ${event.reason}` };
    if (event.type === 'undid') return { kind: 'rolled-back', text: `${plan} was rolled back` };
  }
  return null;
}

/** A plan that is not proven safe can still be put to a person. */
const isRefusal = ({ ruling, proposal }: Extract<TimelineEvent, { type: 'ruled' }>, events: Turn['events']): boolean =>
  ruling.kind === 'forbidden' ||
  (ruling.kind === 'unproven' &&
    !events.some(
      (event) =>
        (event.type === 'asked' && event.proposal === proposal) ||
        (event.type === 'moved' && event.why === 'needsPerson'),
    ));

/** A step that did not start, or whose result was lost, may have been repeated or settled afterwards. */
const wasMadeUp = (step: Extract<TimelineEvent, { type: 'acted' }>, events: Turn['events']): boolean =>
  events.some(
    (event) =>
      (event.type === 'settled' && event.done && event.journal === step.journal) ||
      (event.type === 'acted' &&
        event.outcome === 'ok' &&
        event.proposal === step.proposal &&
        event.step === step.step),
  );

function findWrongCause(turn: Turn, later: readonly TimelineEvent[]): Finding | null {
  const held = findTurnCause(turn);
  if (!held) return null;
  const name = formatCause(held.cause);
  const confirmed = later.flatMap((event) => (event.type === 'confirmed' ? formatCause(event.cause) : []));
  if (confirmed.includes(name)) return null;
  const refuted = later
    .flatMap((event) => (event.type === 'thought' ? event.board : []))
    .find(({ cause, status }) => status === 'refuted' && formatCause(cause) === name);
  if (refuted)
    return {
      kind: 'cause-refuted',
      text: `the cause ${name} was later refuted by ${refuted.against.join(', ')}: ${refuted.because}`,
    };
  // A turn that only asks for more evidence has not committed to its leading cause.
  const hasPlan = turn.events.some(({ type }) => type === 'proposed');
  return hasPlan && confirmed.length > 0
    ? { kind: 'other-cause', text: `the plan was for ${name}, but the confirmed cause was ${confirmed.join(', ')}` }
    : null;
}

/** A handover with a cause is an explanation, which is all that some tickets can give. */
function findHandover(turn: Turn): Finding | null {
  if (findTurnCause(turn)) return null;
  const handover = turn.events.find((event) => event.type === 'escalated');
  return handover ? { kind: 'gave-up', text: `Medic handed the ticket to a person: ${handover.reason}` } : null;
}
