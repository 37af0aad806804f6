import { toCanonicalJson } from '../canonical.js';
import { formatCountWithNoun, toSentence } from '../render/format-values.js';
import type { Phase } from '../ticket/phases.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { findSetback, type Setback } from './setback.js';
import { splitIntoTurns, summariseTurn, type Turn, type TurnSummary, withNote } from './turns.js';

/** The result of a replay or a what-if, in reading order. The CLI, the web page and the API all show this. */
export interface ReplaySummary {
  /** Says that an input was ignored, which a reader must know before anything else. */
  readonly warning: string | null;
  /** `unknown` means that the rerun stopped before it either differed or reached the end of the recording. */
  readonly verdict: 'same' | 'different' | 'unknown';
  readonly headline: string;
  readonly recorded: Ending;
  readonly now: Ending;
  readonly setback: Setback | null;
  /** Says why `turns` does not start at turn 1. */
  readonly missingTurns: string | null;
  readonly turns: readonly TurnComparison[];
  /** How the rerun got results that the recording lacks. */
  readonly caveats: readonly string[];
}

export interface Ending {
  /** `null` if it is not known how the ticket would end. */
  readonly phase: Phase | null;
  readonly text: string;
}

export interface TurnComparison {
  readonly turn: number;
  /** `kept` is a turn before the one that the rerun starts from. `unknown` is one that the rerun did not decide. */
  readonly change: 'kept' | 'same' | 'different' | 'unknown';
  readonly recorded: TurnSummary | null;
  readonly now: TurnSummary | null;
}

export interface Rerun {
  /** The rerun's whole timeline, including the turns before `from`. */
  readonly events: readonly TimelineEvent[];
  readonly from: number;
  /** The first turn in which a decision differed, even if only in what it does and not in its words. */
  readonly divergence: { readonly turn: number; readonly what: string } | null;
  /** Why the rerun could not continue. `null` if it closed the ticket or reached the end of the recording. */
  readonly stopped: string | null;
  readonly hasHint: boolean;
  readonly unknownQueries: number;
  readonly caveats: readonly string[];
}

export const UNREAD_HINT_WARNING =
  'the built-in rules cannot interpret `--hint`; pass `--reasoner claude` to see what a model does with it';

export function summariseReplay(recorded: readonly TimelineEvent[], rerun: Rerun): ReplaySummary {
  const recordedTurns = splitIntoTurns(recorded);
  const turns = compareTurns(recordedTurns, rerun);
  const changed = turns.find(({ change }) => change === 'different');
  const verdict = changed ? 'different' : rerun.stopped === null ? 'same' : 'unknown';
  const ending = describeEnding(recorded);
  const setback = findSetback(recordedTurns);
  return {
    warning: isHintUnread(rerun) ? toSentence(UNREAD_HINT_WARNING) : null,
    verdict,
    headline: changed ? describeChange(changed, rerun) : describeNoChange(rerun, setback),
    recorded: ending,
    now: describeNewEnding(rerun, verdict === 'same' ? ending : null),
    setback,
    missingTurns: describeMissingTurns(recorded),
    turns,
    caveats: rerun.caveats,
  };
}

function describeNoChange({ stopped }: Rerun, setback: Setback | null): string {
  if (stopped !== null) return 'The replay could not tell whether a decision would change.';
  return setback ? `Turn ${setback.turn} went wrong, and no decision would change.` : 'No decision would change.';
}

/** A reopened ticket is a new workflow, which starts from `filed` again but keeps counting its turns. */
function describeMissingTurns(recorded: readonly TimelineEvent[]): string | null {
  const first = recorded.find((event) => event.type === 'turn');
  if (!first || first.turn === 1) return null;
  const before = recorded.slice(0, recorded.indexOf(first));
  const isReopened = before.some((event) => event.type === 'moved' && event.from === 'filed');
  const why = isReopened ? 'the ticket was reopened' : 'the recording starts';
  return `The replay starts at turn ${first.turn}, where ${why}. Earlier turns are in the ticket's timeline.`;
}

const describeChange = ({ turn }: TurnComparison, { divergence }: Rerun): string =>
  `Turn ${turn} would go differently: ${divergence?.turn === turn ? divergence.what : 'the diagnosis'} changes.`;

export function isHintUnread({ events, from, hasHint }: Pick<Rerun, 'events' | 'from' | 'hasHint'>): boolean {
  const thoughts = splitIntoTurns(events)
    .flatMap((turn) => (turn.number >= from ? turn.events : []))
    .filter((event) => event.type === 'thought');
  return hasHint && thoughts.length > 0 && thoughts.every(({ reasoner }) => reasoner === 'rules');
}

function compareTurns(recordedTurns: readonly Turn[], rerun: Rerun): TurnComparison[] {
  const newTurns = splitIntoTurns(rerun.events);
  const divergesAt = rerun.divergence?.turn ?? Number.POSITIVE_INFINITY;
  const numbers = [...new Set([...recordedTurns, ...newTurns].map(({ number }) => number))].sort((a, b) => a - b);
  return numbers.map((turn) => {
    const [was, is] = [recordedTurns, newTurns].map((turns) => turns.find(({ number }) => number === turn));
    const recorded = was ? summariseTurn(was, false) : null;
    const now = is ? summariseTurn(is, turn >= divergesAt) : null;
    return { turn, change: classifyChange({ turn, recorded, now }, rerun), recorded, now };
  });
}

/** Until the runs diverge they take the same steps, so a decision that is only worded differently is the same. */
function classifyChange(
  { turn, recorded, now }: Omit<TurnComparison, 'change'>,
  { from, divergence, stopped }: Rerun,
): TurnComparison['change'] {
  if (turn < from) return 'kept';
  if (turn === divergence?.turn) return 'different';
  if (stopped !== null && !now?.by) return 'unknown';
  const hasDiverged = divergence !== null && turn > divergence.turn;
  const [was, is] = [recorded, now].map((one) =>
    hasDiverged ? toCanonicalJson(one && { ...one, brief: '' }) : (one?.cause?.name ?? null),
  );
  return was === is ? 'same' : 'different';
}

/** @param unchanged - The recorded ending, if no decision differs. */
function describeNewEnding({ events, stopped, unknownQueries }: Rerun, unchanged: Ending | null): Ending {
  const ending = unchanged ? { ...unchanged, text: 'The same.' } : describeEnding(events);
  const needsPerson = ending.phase === 'escalated' || ending.phase === 'awaiting-approval';
  const { phase, text } =
    stopped === null || needsPerson ? ending : { phase: null, text: `Not known. ${toSentence(stopped)}` };
  const gap = `The recording has no result for ${formatCountWithNoun(unknownQueries, 'query')} that this run needed.`;
  return { phase, text: unknownQueries > 0 ? `${text} ${gap}` : text };
}

function describeEnding(events: readonly TimelineEvent[]): Ending {
  const move = events.findLast((event) => event.type === 'moved');
  const phase = move?.to ?? 'filed';
  const turn = events.findLast((event) => event.type === 'turn')?.turn;
  const when = turn === undefined ? '' : ` in turn ${turn}`;
  const plan = `"${events.findLast((event) => event.type === 'proposed')?.proposal.title}"`;
  const because = move?.because.split('\n')[0] ?? '';
  if (move?.why === 'proven') return { phase, text: `The ticket ends as resolved${when}, by the plan ${plan}.` };
  if (phase === 'awaiting-approval') return { phase, text: `The plan ${plan} waits for approval${when}.` };
  // The turn itself gives the reason for a handover.
  if (phase === 'escalated')
    return { phase, text: toSentence(withNote(`a person has to take over${when}`, turn === undefined ? because : '')) };
  if (!events.some(({ type }) => type === 'closed')) return { phase, text: `The ticket is still ${phase}${when}.` };
  return { phase, text: toSentence(withNote(`the ticket ends as ${phase}${when}`, because)) };
}
