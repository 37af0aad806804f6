import type { ProposalDraft, StepDraft } from '../approval/proposal.js';
import { toCanonicalJson } from '../canonical.js';
import { truncateText } from '../text/plain-text.js';
import { shortHash } from '../text/short-hash.js';
import { formatCause } from './cause.js';
import type { Evidence } from './evidence.js';
import type { NextStep } from './next-step.js';
import { type Call, describeCall, serializeCall } from './query.js';

/** Detects that an investigation is repeating itself. It is plain data, so it survives continue-as-new. */
export interface Progress {
  /** Past queries and proposals with their outcomes, newest last. At most {@link MAX_ENTRIES} are kept. */
  readonly noted: readonly ProgressEntry[];
  /** Number of consecutive turns (investigation rounds) without progress. */
  readonly idle: number;
  /** One line for each distinct step that was repeated during the turns that made no progress. */
  readonly repeats: readonly string[];
  /** Short hash of which health checks failed or had no result in the last cluster state. */
  readonly world: string;
  /** True if the cluster state changed since the last turn or has no violations, which excuses a repeat. */
  readonly excused: boolean;
}

interface ProgressEntry {
  /** Short hash of the normalised query or proposal. */
  readonly key: string;
  /** Short hash of the response, or of the reason for the refusal. */
  readonly outcome: string;
}

export const INITIAL_PROGRESS: Progress = { noted: [], idle: 0, repeats: [], world: '', excused: false };

/** Maximum number of entries, after which the oldest is dropped. A ticket has about 30 turns of at most 8 queries. */
export const MAX_ENTRIES = 200;
export const WARN_AFTER_TURNS = 3;
export const ESCALATE_AFTER_TURNS = 6;

/** Holds only names, so that changing ages and counts in messages do not count as progress. */
export interface ClusterProblems {
  /** Fingerprints of the violations. */
  readonly broken: readonly string[];
  /** Health checks that had no result. */
  readonly unknown: readonly string[];
}

/** Call at the start of a turn. While no check fails, turns do not count as idle, so the ticket can wait. */
export function trackClusterState(progress: Progress, { broken, unknown }: ClusterProblems): Progress {
  const world = shortHash([...broken, ...unknown].sort().join(' '));
  const moved = world !== progress.world;
  return { ...progress, world, excused: moved || broken.length === 0, ...(moved ? NOT_IDLE : {}) };
}

/** `found` is `null` if a call could not be made. Any new call or new result counts as progress. */
export function trackQueryResults(
  progress: Progress,
  queryResults: readonly { readonly call: Call; readonly found: Evidence | null }[],
): Progress {
  const notes = queryResults.map(({ call, found }) => ({ key: normalizeCall(call), outcome: getResultKey(found) }));
  const what = queryResults.map(({ call }) => collapseWhitespace(describeCall(call))).join(', ');
  return recordEntries(progress, notes, what === '' ? 'no queries' : `the same queries with the same results: ${what}`);
}

/** Waiting again when nothing has changed is not progress, which stops a ticket from waiting forever. */
export const trackWait = (progress: Progress): Progress =>
  recordEntries(
    progress,
    [{ key: 'wait', outcome: progress.world }],
    'another wait, although nothing changed during the previous wait',
  );

/**
 * Records a failed proposal. Repeats are detected by comparing `why`, so the same reason must always give the same
 * text. Use an error code or the list of missing items, and never include values that change, such as elapsed times.
 */
export function trackFailedProposal(
  progress: Progress,
  draft: Pick<ProposalDraft, 'title' | 'cause' | 'steps'>,
  why: string,
): Progress {
  const key = ['propose', formatCause(draft.cause), ...draft.steps.map(normalizeStep)].join('\n');
  return recordEntries(
    progress,
    [{ key, outcome: stripIdNumbers(why) }],
    `the same proposal, rejected for the same reason: ${draft.title} (${why})`,
  );
}

/** Repeating a conclusion is not progress, even if its text differs because the cluster state has changed. */
export function trackRejectedConclusion(progress: Progress, step: Extract<NextStep, { kind: 'conclude' }>): Progress {
  const claim = [step.conclusion, step.expectation, step.of].filter((part) => part !== undefined).join(' ');
  return recordEntries(progress, [{ key: `conclude ${claim}`, outcome: '' }], `the same rejected conclusion: ${claim}`);
}

/** A repair or a user's message changes the situation. Past queries and proposals are still remembered. */
export const resetIdleTurns = (progress: Progress): Progress => ({ ...progress, ...NOT_IDLE });

/** Warns only when the number of turns without progress first reaches the threshold. */
export function getNoProgressWarning(before: Progress, now: Progress): string | null {
  if (now.idle < WARN_AFTER_TURNS || before.idle >= WARN_AFTER_TURNS) return null;
  return `${describeIdleTurns(now)}. Run a different query, propose a different plan, or hand off. After ${ESCALATE_AFTER_TURNS} turns without progress, a person takes over`;
}

export const getStuckReason = (progress: Progress): string | null =>
  progress.idle < ESCALATE_AFTER_TURNS ? null : `no progress: ${describeIdleTurns(progress)}`;

const NOT_IDLE = { idle: 0, repeats: [] } as const;

const describeIdleTurns = ({ idle, repeats }: Progress): string =>
  `${idle} investigation turns in a row produced nothing new: ${repeats.join(' | ')}`;

function recordEntries(progress: Progress, notes: readonly ProgressEntry[], what: string): Progress {
  const hashed = notes.map(({ key, outcome }) => ({ key: shortHash(key), outcome: shortHash(outcome) }));
  const known = new Map(progress.noted.map(({ key, outcome }) => [key, outcome]));
  const hasNewInformation = hashed.some(({ key, outcome }) => known.get(key) !== outcome);
  const touched = new Set(hashed.map(({ key }) => key));
  const noted = [...progress.noted.filter(({ key }) => !touched.has(key)), ...hashed].slice(-MAX_ENTRIES);
  if (hasNewInformation) return { ...progress, noted, ...NOT_IDLE };
  if (progress.excused) return { ...progress, noted };
  const repeats = [...new Set([...progress.repeats, truncateText(what, MAX_DESCRIPTION_LENGTH)])].slice(
    -ESCALATE_AFTER_TURNS,
  );
  return { ...progress, noted, idle: progress.idle + 1, repeats };
}

const MAX_DESCRIPTION_LENGTH = 200;

/** Identifies a result by its exit status, body hash and failure reason, ignoring its time and duration. */
const getResultKey = (found: Evidence | null): string =>
  found ? [found.exit, found.sha256, found.failure ?? ''].join(' ') : 'not asked';

/** Normalises a call, ignoring whitespace and the order of query parameters. */
export function normalizeCall(call: Call): string {
  if (call.kind === 'shell') return serializeCall({ ...call, command: collapseWhitespace(call.command) });
  const { body, ...rest } = call;
  const path = sortQueryParameters(call.path);
  return serializeCall({ ...rest, path, ...(body === undefined ? {} : { body: collapseWhitespace(body) }) });
}

function normalizeStep(step: StepDraft): string {
  switch (step.kind) {
    case 'action':
      return `${step.action} ${step.target}`;
    case 'call':
      return `${normalizeCall(step.call)} ${step.target}`;
    case 'change':
      return `${toCanonicalJson(step.change)} ${step.target}`;
    case 'patch':
      return `${collapseWhitespace(step.patch.diff)} ${step.target}`;
  }
}

/** The numbers in IDs such as `e12` and `H3` change in every turn, and would make a repeated step look new. */
const stripIdNumbers = (text: string): string => text.replace(/\b([eH])\d+\b/g, '$1');

const collapseWhitespace = (text: string): string => text.trim().replace(/\s+/g, ' ');

/** Sorts a path's query parameters. Case is preserved, because PD distinguishes `/Stores` from `/stores`. */
function sortQueryParameters(path: string): string {
  const [route = '', query = ''] = path.trim().split('?', 2);
  const parameters = query.split('&').filter((part) => part !== '');
  return parameters.length === 0 ? route : `${route}?${parameters.sort().join('&')}`;
}
