import { formatTarget } from '../src/domain/diagnosis/cause.js';
import { describeProbeSample, type ProbeRun } from '../src/domain/diagnosis/probe-check.js';
import { buildLoneDiffCall, type Comparison, parseComparisonBody } from '../src/domain/drift/comparison.js';
import { hasDifferentError } from '../src/domain/drift/recorded.js';
import { getActionSubject, type Instant, instant, msBetween, type Target } from '../src/domain/ids.js';
import { limitAlike } from '../src/domain/monitor/consequences.js';
import type { Verdict } from '../src/domain/monitor/reading.js';
import { type CheckResult, fingerprint, type Violation } from '../src/domain/monitor/violation.js';
import { isInTicketScope, type SymptomKey, type TicketScope } from '../src/domain/ticket/ticket-scope.js';
import type { VerificationSample } from '../src/domain/ticket/verification.js';
import { isDiffCall } from '../src/drift/diff-api.js';
import { listSuspects } from '../src/drift/rules/explain.js';
import type { EvidenceStore } from '../src/evidence/store.js';
import type { CauseVerdict } from '../src/subject/health-check.js';
import type { QueryActivities } from '../workflows/activity-contract.js';
import type { DispatcherPort } from '../workflows/contract.js';
import { getCancellationSignal } from './cancellation.js';
import {
  listFailingFingerprints,
  listIncompleteChecks,
  listTicketingChecks,
  listUnknownChecks,
  listViolations,
  observeImpact,
} from './health.js';
import type { ProbeRunner } from './probe.js';
import { awaitRecovery, weighEvidence } from './recovery-evidence.js';
import { describeProbeFault, isDownForAnotherReason, isLateEffect } from './repair-effects.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface SampleDeps {
  readonly subjectContexts: SubjectContexts;
  readonly now: () => number;
  readonly evidence?: Pick<EvidenceStore, 'get'>;
  /** If omitted, verification returns an unknown result for any cause that only a probe can check. */
  readonly runProbe?: ProbeRunner;
  /** If omitted, every verification takes its full window. */
  readonly dispatcher?: Pick<DispatcherPort, 'read'>;
}

/** Samples the service once during verification. It never asks the model or the diagnosis rules. */
export function createSampleActivities({
  subjectContexts,
  now,
  evidence,
  runProbe,
  dispatcher,
}: SampleDeps): Pick<QueryActivities, 'sample'> {
  return {
    async sample({
      ticket,
      subject,
      cause: diagnosed,
      since,
      concern = ALL_TARGETS,
      symptoms = [],
      probe,
      failingBeforePlan = [],
      comparisonBeforePlan,
      changedPaths,
      withoutRepair,
      awaits,
      alerts: questions,
    }) {
      const context = getSubjectContext(subjectContexts, getActionSubject({ ticket, subject }));
      const owner = diagnosed.service ? getSubjectContext(subjectContexts, diagnosed.service) : context;
      // To the ticket's service, a neighbour's cause is none of its failure modes, and on none of its nodes.
      const cause = owner === context ? diagnosed : { class: 'other', target: formatTarget(diagnosed) };
      const verified = { ...cause, since, targets: concern.targets };
      const observe = async () => {
        if (awaits) await awaitRecovery(context, awaits, now);
        const at = instant(now());
        return { at, state: await context.observer.observe('placement', getCancellationSignal(), verified) };
      };
      const [{ at, state }, probed, alerts = []] = await Promise.all([
        observe(),
        probe && runProbe?.(ticket, probe.id, probe),
        questions && context.checkAlerts?.(questions, getCancellationSignal()),
      ]);
      const site = owner === context ? verified : { ...diagnosed, since, targets: [diagnosed.target] };
      const ownerState =
        owner === context ? state : await owner.observer.observe('placement', getCancellationSignal(), site);
      const all = listViolations(context.subject, state, at).filter((one) =>
        withoutRepair ? isInTicketScope(concern, one) : isCountedAgainstRepair(context, concern, one),
      );
      const { broken, wanted } = excludeExpectedViolations(context, state, all);
      const unknown = listIncompleteChecks(context.subject, state).filter(
        (check) => !check.unavailable || symptoms.some((symptom) => isUnjudged(check, symptom)),
      );
      const repaired = owner === context ? [cause.target] : concern.targets;
      const lingering = [
        ...[
          ...listLingeringSymptoms(context, state, { ...concern, targets: repaired }),
          ...(withoutRepair ? [] : listFailingServiceChecks(context, state)),
        ].map((name) => `the health check \`${name}\` has not passed yet`),
        // Prometheus also resolves an alert whose exporter has died.
        ...alerts
          .filter((one) => one.state === 'target-down')
          .map((one) => `Prometheus cannot scrape the target of ${one.fingerprint}`),
      ];
      const before = new Set(concern.before);
      const listed = limitAlike(broken, (one) => !before.has(one.fingerprint));
      const consequences = listed.flatMap((one) =>
        isLateEffect(context.subject, one, { cause, before: concern.before }) ? one.fingerprint : [],
      );
      const exit = findExit(owner, ownerState, site);
      const gone = checkCauseGone(owner, ownerState, diagnosed, probed);
      const healthy: Verdict = broken.length > 0 ? 'no' : unknown.length + lingering.length > 0 ? 'unknown' : 'yes';
      const readEarlier = () => readStoredComparison(evidence, comparisonBeforePlan);
      const probeFault = probed && describeProbeFault(owner.subject, ownerState, probed, site);
      const current = changedPaths && probed?.showsFault === 'no' && (await compareNode(owner, site.target));
      const isRollbackFutile = current && isDownForAnotherReason(await readEarlier(), current, changedPaths);
      const hasImproved =
        hasAnyRecovered(context, state, preferOwn(failingBeforePlan, cause.target)) ||
        (exit?.isNewStart &&
          probed?.showsFault === 'no' &&
          (await hasUncoveredCause(owner, probed, site.target, readEarlier)));
      const clients = context.subject.clients?.(state);
      const isLate =
        healthy === 'unknown' && lingering.length === 0 && gone.verdict === 'yes' && unknown.every(({ late }) => late);
      const isGood = healthy === 'yes' && gone.verdict === 'yes';
      const recovery = { state, cause, hasProbe: probed !== undefined, isGood, symptoms, before: concern.before };
      return {
        at,
        healthy,
        evidence: withoutRepair ? 'none' : await weighEvidence(context, recovery, dispatcher),
        tookMs: Math.max(0, now() - Date.parse(at)),
        ...(clients ? { clients } : {}),
        impact: observeImpact(context.subject, state),
        ...(isLate ? { late: true } : {}),
        ...(hasImproved && { hasImproved: true as const }),
        ...(probed && { probed: probed.evidence }),
        ...(probed?.showsFault === 'no' && gone.verdict !== 'yes' && { isProbeClear: true as const }),
        ...(probeFault && { probeFault }),
        ...(isRollbackFutile && { isRollbackFutile }),
        ...(exit && { exit }),
        ...(alerts.length > 0 && { alerts }),
        ...(consequences.length > 0 && { consequences }),
        ...(broken.length > 0 && !withoutRepair && { violations: broken.slice(0, MAX_VIOLATIONS) }),
        broken: listed.map((v) => v.fingerprint),
        causeGone: gone.verdict,
        needsFurtherStep: gone.needsFurtherStep,
        reason: [
          ...broken.slice(0, MAX_VIOLATIONS).map((v) => v.message),
          ...(broken.length > MAX_VIOLATIONS ? [`${broken.length - MAX_VIOLATIONS} more failures`] : []),
          ...unknown.map(({ invariant }) => `the result of the health check \`${invariant}\` is unknown`),
          ...(broken.length > 0 ? [] : lingering),
          gone.reason,
          ...wanted.map((reason) => `${reason}, which is intentional`),
        ].join('; '),
      };
    },
  };
}

/**
 * Checks whether a node that had a healthy value restored now fails with a different error, or one that points to
 * another change. It has then got further, and a rollback would only bring the first fault back.
 */
async function hasUncoveredCause(
  context: SubjectContext,
  { evidence }: ProbeRun,
  node: Target,
  readEarlier: () => Promise<Comparison | null>,
): Promise<boolean> {
  if (!evidence.call || !isDiffCall(evidence.call)) return false;
  const comparison = await compareNode(context, node);
  if (comparison === null) return false;
  if (listSuspects(comparison, []).some(([{ message }]) => message !== null)) return true;
  const earlier = await readEarlier();
  return earlier !== null && hasDifferentError(earlier, comparison);
}

const compareNode = async ({ observer }: SubjectContext, node: Target): Promise<Comparison | null> =>
  parseComparisonBody((await observer.http(buildLoneDiffCall(node), getCancellationSignal())).body);

const readStoredComparison = async (store: SampleDeps['evidence'], sha256?: string): Promise<Comparison | null> =>
  parseComparisonBody((sha256 && (await store?.get(sha256).catch(() => undefined))) ?? '');

/** Limit on the violations that a sample returns in full, because every sample is stored in the workflow's history. */
const MAX_VIOLATIONS = 10;

const isUnjudged = ({ invariant, known, unjudged = [] }: CheckResult, symptom: SymptomKey): boolean =>
  invariant === symptom.invariant && (!known || unjudged.some((target) => target === symptom.target));

/**
 * Lists the ticket's health checks whose failure condition is still true on `targets`. This covers failures that do not
 * count against a repair: one that has not lasted for its check's `for` duration, and one on a node that a person has
 * stopped. Neither is a reason to roll back, and neither is a recovery.
 */
function listLingeringSymptoms(
  { subject }: SubjectContext,
  state: unknown,
  { checks = [], targets }: TicketScope,
): string[] {
  const failing = listFailingFingerprints(subject, state);
  return checks.filter((name) => targets.some((target) => failing.includes(fingerprint(subject.name, name, target))));
}

/** Such a failure may belong to another ticket. It then does not count against the repair, but leaves it unverified. */
const listFailingServiceChecks = ({ subject }: SubjectContext, state: unknown): string[] =>
  listTicketingChecks(subject).flatMap(({ name, provesService, check }) =>
    provesService && check(state).broken.length > 0 ? name : [],
  );

function findExit(
  { subject }: SubjectContext,
  state: unknown,
  { target, since }: { readonly target: Target; readonly since: Instant },
): VerificationSample['exit'] {
  const status = subject.processStatus?.(state, target);
  if (!status?.known || status.value.state !== 'exited' || status.value.stoppedByRequest) return undefined;
  const { startedAt } = status.value;
  // Hosts report start times in whole seconds.
  return { isNewStart: startedAt !== null && msBetween(since, startedAt) > -1_000 };
}

/**
 * Returns only the repaired node's violations, or all violations if that node has none. Violations elsewhere can clear
 * because the cluster works around the node, which does not show that the repair helped.
 */
function preferOwn(fingerprints: readonly string[], node: string): readonly string[] {
  const own = fingerprints.filter((one) => one.endsWith(`:${node}`));
  return own.length > 0 ? own : fingerprints;
}

/** A health check with an incomplete result does not count as passing. */
function hasAnyRecovered({ subject }: SubjectContext, state: unknown, before: readonly string[]): boolean {
  if (before.length === 0) return false;
  const failing = listFailingFingerprints(subject, state);
  const incomplete = listUnknownChecks(subject, state);
  const isIncomplete = (one: string) => incomplete.some((name) => one.startsWith(fingerprint(subject.name, name, '')));
  return before.some((one) => !failing.includes(one) && !isIncomplete(one));
}

const ALL_TARGETS: TicketScope = { targets: [], before: [] };

/**
 * Checks whether a violation indicates that the repair failed. A violation counts if it belongs to the ticket or if the
 * action could have caused it. Unrelated configuration changes are ignored, and so are risks, unless the ticket is about
 * that risk.
 */
function isCountedAgainstRepair({ subject }: SubjectContext, concern: TicketScope, violation: Violation): boolean {
  if (violation.risk) return concern.onlyChecks === true && isInTicketScope(concern, violation);
  if (isInTicketScope(concern, violation)) return true;
  const isOrdered = subject.checks.some(({ name, configOnly }) => configOnly && name === violation.invariant);
  return !isOrdered && !concern.before.includes(violation.fingerprint);
}

/**
 * Excludes non-critical violations on targets that an operator has deliberately stopped. These violations would
 * otherwise cause the repair to be rolled back. Whether the cause is gone is checked separately.
 */
function excludeExpectedViolations(context: SubjectContext, state: unknown, all: readonly Violation[]) {
  const expected = context.subject.expectations?.(state) ?? [];
  const whyWanted = ({ target, severity }: Violation): string | undefined =>
    severity === 'critical' || target === null ? undefined : expected.find((e) => e.target === target)?.reason;
  const wanted = new Set(all.map(whyWanted).filter((reason) => reason !== undefined));
  return { broken: all.filter((violation) => whyWanted(violation) === undefined), wanted: [...wanted] };
}

/** The result is unknown if there is neither a probe result nor a service check for this cause. */
function checkCauseGone(
  context: SubjectContext,
  state: unknown,
  cause: { class: string; target: string },
  probed: ProbeRun | undefined,
): CauseVerdict {
  const own = context.subject.modes.find(({ id }) => id === cause.class)?.isGone(state, cause.target);
  if (!probed) return own ?? { verdict: 'unknown', reason: `there is no check for the cause ${cause.class}` };
  const byProbe = { verdict: IS_GONE[probed.showsFault], reason: describeProbeSample(probed) };
  return own && own.verdict !== 'yes' && byProbe.verdict !== 'no' ? own : byProbe;
}

const IS_GONE: Readonly<Record<Verdict, Verdict>> = { yes: 'no', no: 'yes', unknown: 'unknown' };
