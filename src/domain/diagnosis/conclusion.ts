import { getTicketSubject, type Instant, parseTicketId, type Target, type TicketId } from '../ids.js';
import { isAlert, type Violation } from '../monitor/violation.js';
import { describeUnclearedAlerts } from '../ticket/alerts.js';
import { describeRemoval } from '../ticket/gone-nodes.js';
import type { Evidence } from './evidence.js';
import type { Expectation, ExpectationKind } from './expectation.js';
import type { NextStep } from './next-step.js';
import type { OtherTicket } from './reasoner-input.js';

type ConcludeStep = Extract<NextStep, { kind: 'conclude' }>;

export interface ConclusionContext {
  readonly ticket: TicketId;
  /** The affected node or other part of the service, or `null` if the ticket's symptoms name none. */
  readonly target: Target | null;
  readonly evidence: readonly Evidence[];
  readonly firstActAt: Instant | null;
  /** Violations in the latest cluster state, ignoring grace periods, and the alerts that have not cleared. */
  readonly broken: readonly Violation[];
  /** Health checks that had no result in this cluster state. */
  readonly unknown: readonly string[];
  /** Conditions in this cluster state that explain an apparent fault, such as a planned stop. */
  readonly expected: readonly Expectation[];
  /** Why the service does not do its job, if it does not. */
  readonly outage?: string;
  /** The ticket's nodes that were removed for good. */
  readonly removed?: readonly Target[];
  readonly others: readonly OtherTicket[];
  /** The nodes or other components that the evidence points to, such as `tikv-2` for `process-dead/tikv-2`. */
  readonly causeTargets?: readonly Target[];
}

export type ConclusionVerdict =
  | { readonly accepted: true; readonly because: string }
  /** `reason` tells the model (or the built-in diagnosis rules) why the ticket cannot be closed. */
  | { readonly accepted: false; readonly reason: string };

/**
 * Checks a claim, by the model or the built-in diagnosis rules, that the ticket can close without a repair. The claim
 * is accepted only if Medic's own checks confirm it independently. Once a repair has started, the ticket can close only
 * by verifying that repair. A refusal lists all of its reasons.
 */
export function validateConclusion(step: ConcludeStep, seen: ConclusionContext): ConclusionVerdict {
  // Once a repair has started, the ticket can close only by verifying that repair. Refuse the conclusion even if no
  // health check is failing now.
  if (seen.firstActAt) return refuse([...checkCitedEvidence(step, seen.evidence), ACTION_STARTED_MESSAGE]);
  const kind = validateByKind(step, seen);
  const reasons = [
    ...checkCitedEvidence(step, seen.evidence),
    ...(kind.accepted ? [] : [kind.reason]),
    ...(step.conclusion === 'duplicate' ? [] : listLosses(seen)),
  ];
  return reasons.length === 0 ? kind : refuse(reasons);
}

const listLosses = ({ outage, removed = [] }: ConclusionContext): string[] => [
  ...(outage === undefined ? [] : [`cannot close during an outage, whatever caused it: ${outage}`]),
  ...(removed.length === 0 ? [] : [`${describeRemoval(removed)}, so escalate the ticket`]),
];

const ACTION_STARTED_MESSAGE = 'an action has already started, so this ticket can only be closed by verifying the fix';

export function checkCitedEvidence({ evidence: cited }: ConcludeStep, evidence: readonly Evidence[]): string[] {
  const known = new Set(evidence.map(({ id }) => id));
  const unknown = cited.filter((id) => !known.has(id));
  if (unknown.length === cited.length) return ['a conclusion must cite evidence from this ticket'];
  return unknown.length > 0 ? [`the conclusion cites evidence that does not exist: ${unknown.join(', ')}`] : [];
}

function validateByKind(step: ConcludeStep, seen: ConclusionContext): ConclusionVerdict {
  switch (step.conclusion) {
    case 'transient':
      return acceptIfHealthy(seen, 'cannot conclude that the problem was transient', '');
    case 'monitoring-fault':
      return acceptIfHealthy(
        seen,
        'cannot conclude that monitoring is at fault',
        ': while the symptom persists, a person must confirm a monitoring fault, so escalate the ticket',
      );
    case 'expected':
      return validateExpected(step, seen);
    case 'duplicate':
      return validateDuplicate(step, seen);
  }
}

const ALERT_LAG = 'a sender reports that some time after the recovery, and the ticket then closes by itself';

function acceptIfHealthy({ broken, unknown }: ConclusionContext, claim: string, advice: string): ConclusionVerdict {
  const [alerts, failing] = [broken.filter(isAlert), broken.filter((one) => !isAlert(one))];
  const messageParts = [
    ...(failing.length > 0 ? [joinMessages(failing)] : []),
    ...(alerts.length > 0 ? [`${describeUnclearedAlerts(alerts)} (${ALERT_LAG})`] : []),
    ...(unknown.length > 0 ? [`${unknown.join(', ')} could not be evaluated`] : []),
  ];
  if (messageParts.length > 0) return refuse([`${claim}: ${messageParts.join('; ')}${advice}`]);
  return accept('all health checks that can open a ticket pass in the latest cluster state');
}

const EXPECTATION_NAMES: Readonly<Record<ExpectationKind, string>> = {
  'planned-stop': 'planned stop',
  'cold-start': 'cold start',
  'even-by-score': 'uneven distribution with equal balance scores',
};

/** A critical violation never counts as expected, even if an operator's action caused it. */
function validateExpected(
  { expectation }: ConcludeStep,
  { broken, expected, target }: ConclusionContext,
): ConclusionVerdict {
  if (!expectation)
    return refuse([
      'to close as expected behaviour, set `expectation` to the reason: `planned-stop`, `cold-start` or `even-by-score`',
    ]);
  const recognised = expected.filter(({ kind }) => kind === expectation);
  const own = recognised.find((e) => e.target === null || target === null || e.target === target);
  const critical = broken.filter(({ severity }) => severity === 'critical');
  const targets = new Set(recognised.map((e) => e.target));
  const beyond = broken.filter((v) => v.target !== null && !targets.has(v.target) && v.severity !== 'critical');
  const name = EXPECTATION_NAMES[expectation];
  const reasons: string[] = [];
  if (!own)
    reasons.push(
      `cannot close as expected behaviour: the cluster state shows no ${name}${target ? ` for ${target}` : ''}`,
    );
  if (critical.length > 0)
    reasons.push(`cannot close as expected behaviour, because the violation is critical: ${joinMessages(critical)}`);
  // List the violations that the cited condition (such as a planned stop) does not explain. Skip this objection if
  // the condition was not found in the cluster state at all.
  if (own && beyond.length > 0) reasons.push(`the ${name} does not explain: ${joinMessages(beyond)}`);
  return own && reasons.length === 0 ? accept(`${expectation}: ${own.reason}`) : refuse(reasons);
}

/**
 * Validates a conclusion that this ticket duplicates another. Either the evidence must support a cause on
 * the other ticket's target, or both tickets must have the same target. In the second case, the other ticket must also
 * be older, so that two tickets do not close as duplicates of each other.
 */
function validateDuplicate({ of }: ConcludeStep, seen: ConclusionContext): ConclusionVerdict {
  const { ticket, target, others, causeTargets = [] } = seen;
  if (!of) return refuse(['a `duplicate` conclusion must name the other ticket']);
  const other = others.find((one) => one.ticket === of && one.ticket !== ticket);
  if (!other && getTicketSubject(of) !== getTicketSubject(ticket))
    return refuse([`not a duplicate: ${of} belongs to another service: wait for its repair, or propose one there`]);
  if (!other) return refuse([`not a duplicate: ${of} is not another open ticket for this service`]);
  if (other.target !== null && other.target !== target && causeTargets.includes(other.target))
    return accept(
      `${of} is open and is about ${other.target}, which the evidence points to as the source of this problem`,
    );
  const reasons = [
    ...(target === null || other.target !== target
      ? [
          `not a duplicate: ${of} is about ${other.target ?? 'no target'}, and this ticket is about ${target ?? 'no target'}`,
        ]
      : []),
    ...(getTicketNumber(of) > getTicketNumber(ticket) ? [`not a duplicate: ${of} is newer than this ticket`] : []),
  ];
  return reasons.length === 0 ? accept(`${of} is open and is also about ${target}`) : refuse(reasons);
}

const getTicketNumber = (id: TicketId): number => parseTicketId(id)?.number ?? 0;

const joinMessages = (violations: readonly Violation[]): string => violations.map((v) => v.message).join('; ');

const accept = (because: string): ConclusionVerdict => ({ accepted: true, because });

const refuse = (reasons: readonly string[]): ConclusionVerdict => ({ accepted: false, reason: reasons.join('; ') });
