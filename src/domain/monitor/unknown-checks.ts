import type { Instant } from '../ids.js';
import { type CheckResult, isFullyEvaluated, type Violation } from './violation.js';

export interface CheckDefinition {
  readonly name: string;
  readonly title: string;
  readonly optional?: true;
  readonly explainsUnknown?: true;
}

/** The checks and sources that had no data in a service's last sample. */
export interface Coverage {
  /** Checks that found no violation but lack a result for some target, although Medic can access the source. */
  readonly unknownChecks: readonly string[];
  readonly missingSources: readonly string[];
}

export type CheckHistories = Readonly<Record<string, CheckHistory>>;

interface CheckHistory {
  /** True if the check has ever had a result for at least one of the nodes or other parts that it examines. */
  readonly everKnown: boolean;
  /** True if the check has ever had a result for everything that it examines. */
  readonly everComplete: boolean;
  /** The current run of samples in which the check was unknown and no other violation explained why. */
  readonly outage: { readonly since: Instant; readonly samples: number } | null;
}

export interface UnknownChecksInput {
  readonly subject: string;
  readonly at: Instant;
  readonly definitions: readonly CheckDefinition[];
  readonly checks: readonly CheckResult[];
  /** The current violations, including those still within their grace period. */
  readonly broken: readonly Violation[];
  /** The reason that data is missing, for the ticket's message. */
  readonly reason: string | null;
}

/** With 5 s samples this is 2 minutes, enough for PD to elect a leader and for it to hear from every region. */
const CORE_GRACE_SAMPLES = 24;
/** With 5 s samples this is 3 minutes, which allows for optional sources that are polled once a minute. */
const OPTIONAL_GRACE_SAMPLES = 36;

const NO_HISTORY: CheckHistory = { everKnown: false, everComplete: false, outage: null };

/**
 * Records one sample's health check results, and returns a violation for each check that has had no result for too
 * long.
 *
 * These violations name no particular node, so they are all grouped into one ticket. Each one clears only when its own
 * check has results again.
 */
export function trackUnknownChecks(
  before: CheckHistories,
  input: UnknownChecksInput,
): { readonly histories: CheckHistories; readonly violations: readonly Violation[] } {
  const changed: [string, CheckHistory][] = [];
  const violations: Violation[] = [];
  for (const [index, definition] of input.definitions.entries()) {
    const isOwn = (result?: CheckResult) => result?.invariant === definition.name;
    const check = isOwn(input.checks[index]) ? input.checks[index] : input.checks.find(isOwn);
    if (!check) continue;
    const history = before[definition.name] ?? NO_HISTORY;
    const outage = nextOutage(history, { definition, check }, input);
    const everKnown = history.everKnown || check.known;
    const everComplete = history.everComplete || isFullyEvaluated(check);
    if (everKnown !== history.everKnown || everComplete !== history.everComplete || outage !== history.outage)
      changed.push([definition.name, { everKnown, everComplete, outage }]);
    if (outage && outage.samples >= getGraceSamples(definition))
      violations.push(toViolation({ definition, check }, outage.since, input));
  }
  return { histories: changed.length === 0 ? before : { ...before, ...Object.fromEntries(changed) }, violations };
}

interface DefinedCheck {
  readonly definition: CheckDefinition;
  readonly check: CheckResult;
}

const getGraceSamples = ({ optional }: CheckDefinition): number =>
  optional ? OPTIONAL_GRACE_SAMPLES : CORE_GRACE_SAMPLES;

function nextOutage(history: CheckHistory, defined: DefinedCheck, input: UnknownChecksInput): CheckHistory['outage'] {
  const { outage } = history;
  if (isFullyEvaluated(defined.check) || isCoverageGap(history, defined)) return null;
  const isReported = outage !== null && outage.samples >= getGraceSamples(defined.definition);
  // Leave the count of unknown samples unchanged if a violation already reports the missing data, or if the response
  // was late because Medic's own machine was overloaded. An overload says nothing about the source's health, and is
  // reported separately by `medic status`.
  if (isReported || defined.check.late) return outage;
  if (isExplained(defined.check, input)) return null;
  return { since: outage?.since ?? input.at, samples: (outage?.samples ?? 0) + 1 };
}

/** Checks whether the missing data comes from a source that has never worked and that Medic can do without. */
function isCoverageGap({ everKnown, everComplete }: CheckHistory, { definition, check }: DefinedCheck): boolean {
  if (check.known) return check.unavailable === true || (definition.optional === true && !everComplete);
  return !everKnown && (check.unavailable === true || definition.optional === true);
}

/** Checks whether another violation already tells a person why this check has no result. */
function isExplained(
  { broken: own, unjudged = [], explained }: CheckResult,
  { broken, definitions }: UnknownChecksInput,
): boolean {
  const explainsAll = ({ invariant, severity }: Violation) =>
    severity === 'critical' || definitions.some(({ name, explainsUnknown }) => explainsUnknown && name === invariant);
  if (explained || own.length > 0 || broken.some(explainsAll)) return true;
  return unjudged.length > 0 && unjudged.every((name) => broken.some(({ target }) => target === name));
}

function toViolation(
  { definition, check }: DefinedCheck,
  since: Instant,
  { subject, reason }: UnknownChecksInput,
): Violation {
  const targets = check.known ? ` for ${check.unjudged?.join(', ')}` : '';
  return {
    invariant: definition.name,
    fingerprint: `${subject}:${definition.name}:(unknown)`,
    target: null,
    severity: definition.optional ? 'medium' : 'high',
    message: `Medic cannot check "${definition.title}"${targets}${reason === null ? '' : ` (${reason})`}`,
    since,
    unknown: true,
  };
}
