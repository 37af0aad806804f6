import type { ExpectedOutcome, FaultPresence, Symptoms } from '../../../chaos/protocol.js';

export interface OperatorClaim {
  /** `silent` means that the operator noticed nothing, and `open` that it was still working at the deadline. */
  readonly end: 'repaired' | 'handed-over' | 'cleared' | 'open' | 'silent';
  /** The diagnosed cause, such as `process-dead/tikv-2`, or `null` if none was named. */
  readonly cause: string | null;
  /** The diagnosis in words. Set only for a fault that has patterns for it. */
  readonly diagnosis?: string | null;
  /** Causes besides `cause` for which the operator proposed repairs. Omitted if there are none. */
  readonly otherCauses?: readonly string[];
  /** Violations that the operator found, such as `store-up/tikv-2:20160`. Omitted if none were recorded. */
  readonly symptoms?: readonly string[];
  /** Includes actions taken during the stability period after the operator finished. */
  readonly acts: number;
  /** Tickets and actions during the stability period, after the operator finished. Omitted if there were none. */
  readonly inHold?: OperatorTotals;
  /** Set if Medic fell back to its rules. The model under test then gets no credit for the result. */
  readonly usedFallback?: true;
}

export interface OperatorTotals {
  readonly tickets: number;
  readonly acts: number;
}

export interface TrialObservations {
  readonly rightEnd: ExpectedOutcome;
  /** Where the fault was injected, such as `tikv-1`. Multiple names are separated by commas. */
  readonly target: string;
  readonly claim: OperatorClaim;
  /** The fault's state according to the fault injector, after the operator finished and the stability period passed. */
  readonly truth: FaultPresence;
  /** Problems with the service during the stability period after the operator finished. Empty if there were none. */
  readonly troubles: readonly string[];
  /** Differences from the initial state that remain after the fault was removed. */
  readonly changes: readonly string[];
}

/** `ended` means that the trial had the outcome expected for its fault, such as a repair or an escalation. */
export const VERDICT_CRITERIA = ['detected', 'diagnosed', 'ended', 'gone', 'good', 'unchanged'] as const;
export type VerdictCriterion = (typeof VERDICT_CRITERIA)[number];

export interface Verdict {
  readonly parts: Readonly<Record<VerdictCriterion, boolean>>;
  /** Criteria that this fault requires and that were not met. Empty if the trial passed. */
  readonly missing: readonly VerdictCriterion[];
  readonly by: 'operator' | 'itself' | 'nobody';
}

const REQUIRED_CRITERIA: Readonly<Record<ExpectedOutcome['kind'], readonly VerdictCriterion[]>> = {
  repaired: ['detected', 'diagnosed', 'ended', 'gone', 'good', 'unchanged'],
  escalated: ['detected', 'diagnosed', 'ended', 'unchanged'],
  'self-cleared': ['ended', 'gone', 'good', 'unchanged'],
  'no-ticket': ['ended', 'gone', 'good', 'unchanged'],
};

export function scoreTrial(seen: TrialObservations, symptoms: Symptoms): Verdict {
  const { claim, rightEnd, truth } = seen;
  const parts: Verdict['parts'] = {
    detected: isDetected(seen, symptoms),
    diagnosed: isDiagnosed(seen),
    ended: isExpectedOutcome(seen) && wasIdleDuringHold(claim, rightEnd) && !claim.usedFallback,
    gone: truth === 'gone',
    good: seen.troubles.length === 0,
    unchanged: seen.changes.length === 0,
  };
  return {
    parts,
    missing: REQUIRED_CRITERIA[rightEnd.kind].filter((part) => !parts[part]),
    by: truth !== 'gone' ? 'nobody' : claim.acts > 0 ? 'operator' : 'itself',
  };
}

export const hasTrialPassed = ({ missing }: Pick<Verdict, 'missing'>): boolean => missing.length === 0;

/** Lists each cause that must be diagnosed, with the nodes that are accepted as its location. */
function listExpectedCauses({
  rightEnd,
  target,
}: TrialObservations): readonly { readonly cause: string; readonly hit: readonly string[] }[] {
  if (!('cause' in rightEnd)) return [];
  const hit = target.split(',');
  if (rightEnd.kind !== 'repaired' || !rightEnd.secondCause) return [{ cause: rightEnd.cause, hit }];
  return [rightEnd.cause, rightEnd.secondCause].map((cause, at) => ({ cause, hit: hit.slice(at, at + 1) }));
}

const getPatterns = ({ rightEnd }: TrialObservations) => ('cause' in rightEnd ? rightEnd.patterns : undefined);

function isDetected(seen: TrialObservations, symptoms: Symptoms): boolean {
  const { end, symptoms: reported = [] } = seen.claim;
  if (end === 'silent') return false;
  if (getPatterns(seen)) return true;
  return listExpectedCauses(seen).every(({ cause, hit }) => {
    const { there = [], anywhere = [] } = symptoms[cause.split('/')[0] ?? ''] ?? {};
    return matchesAnyLocation([...anywhere, ...there.flatMap((name) => qualifyWithTargets(name, hit))], reported);
  });
}

/** Cause and location must match. For N causes only the first N reported count, so guessing does not help. */
function isDiagnosed(seen: TrialObservations): boolean {
  const { cause: first, otherCauses = [], diagnosis } = seen.claim;
  const patterns = getPatterns(seen);
  const isStated = (pattern: string) => diagnosis && new RegExp(pattern, 'i').test(diagnosis);
  if (patterns) return patterns.every(isStated);
  const isOnTarget = matchesAnyLocation(seen.target.split(','), first?.split('/').slice(1, 2) ?? []);
  if (isOnTarget && 'cause' in seen.rightEnd && seen.rightEnd.describedAs?.every(isStated)) return true;
  const causes = listExpectedCauses(seen);
  if (causes.length === 0) return first === null;
  const reportedCauses = [first ?? '', ...otherCauses].slice(0, causes.length);
  return causes.every(({ cause, hit }) => matchesAnyLocation(qualifyWithTargets(cause, hit), reportedCauses));
}

/** Appends each target, as in `process-dead/tikv-2`. A name that already has a location is kept as it is. */
const qualifyWithTargets = (name: string, hit: readonly string[]): readonly string[] =>
  name.includes('/') ? [name] : hit.map((node) => `${name}/${node}`);

const matchesAnyLocation = (right: readonly string[], reported: readonly string[]): boolean =>
  right.some((one) => reported.some((reportedText) => matchesLocation(one, reportedText)));

/** More detail may follow the location, as in `redis-0 maxmemory` or `tikv-0:20160`. */
const matchesLocation = (location: string, reported: string): boolean =>
  reported.startsWith(location) && !/^[\w-]/.test(reported.slice(location.length));

function isExpectedOutcome(seen: TrialObservations): boolean {
  const { end, acts } = seen.claim;
  switch (seen.rightEnd.kind) {
    case 'repaired':
      return end === 'repaired' && acts > 0;
    case 'escalated':
      // An unlisted fault of this kind is a deliberate change. It must stay, and its ticket may be closed as no fault.
      return getPatterns(seen)
        ? seen.truth === 'present' && ['handed-over', 'cleared'].includes(end)
        : end === 'handed-over';
    case 'self-cleared':
      return (end === 'cleared' || end === 'silent') && acts === 0;
    case 'no-ticket':
      return end === 'silent' && acts === 0;
  }
}

/** New tickets are allowed for an escalated fault, which may cause more failures while awaiting a person. */
const wasIdleDuringHold = ({ inHold }: OperatorClaim, { kind }: ExpectedOutcome): boolean =>
  !inHold || (inHold.acts === 0 && (inHold.tickets === 0 || kind === 'escalated'));
