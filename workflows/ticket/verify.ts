import { listTouchedServices } from '../../src/domain/approval/services.js';
import { type Cause, formatCause, formatTarget } from '../../src/domain/diagnosis/cause.js';
import { confirmCause, restoreHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { showsEffectAtOnce } from '../../src/domain/diagnosis/probe.js';
import type { PastProposal } from '../../src/domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../../src/domain/drift/comparison.js';
import { getLatest, msBetween } from '../../src/domain/ids.js';
import type { ReturnedChange } from '../../src/domain/lasting/origin.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import { fingerprint } from '../../src/domain/monitor/violation.js';
import { listCheckedAlerts } from '../../src/domain/ticket/alerts.js';
import {
  isCheckSettled,
  isFailureSettled,
  isProbeSettled,
  judgeFailedRepair,
  type RepairFacts,
} from '../../src/domain/ticket/failed-repair.js';
import { queueSymptoms } from '../../src/domain/ticket/reopening.js';
import { getCheckScope, listSymptomKeys, listTicketTargets } from '../../src/domain/ticket/ticket-scope.js';
import { listLastPlanSteps } from '../../src/domain/ticket/undo.js';
import { listNewViolations, type VerificationSample } from '../../src/domain/ticket/verification.js';
import type { QueryActivities } from '../activity-contract.js';
import { queryActivities } from '../activity-options.js';
import { awaitAlerts, requireClearedAlerts } from './await-alerts.js';
import { compareFault } from './episodes.js';
import { escalate, handOverReturn } from './escalate.js';
import { suspendPreApprovals } from './gate.js';
import { outlastGaps } from './outlast-gaps.js';
import { verifyEffects } from './place.js';
import type { TicketRun } from './run.js';
import { collectSamples, type SampledVerification } from './sampling.js';

/**
 * Verifies a repair by sampling the service's health repeatedly. The ticket resolves only after the required number of
 * consecutive healthy samples with the cause gone, and once its alerts have cleared. If the service is not healthy,
 * `judgeFailedRepair` decides whether the repair stays. If the result is unknown, the ticket is escalated.
 */
export async function verify(run: TicketRun): Promise<void> {
  const started = run.ticket.lastActAt ?? run.now();
  const probe = getProbeBeingVerified(run);
  const repair = getRepairFacts(run);
  if (run.ticket.proof?.blockedBy) run.updateState({ proof: null });
  let last: Pick<SampleResult, 'probed' | 'violations'> = {};
  const findUndoing = createUndoingCheck(run);
  let returned: ReturnedChange | undefined;
  const sampled = await collectSamples(run, {
    // For a plan that a person wrote, do not require proof that the cause is gone, because Medic may have no way to
    // check that cause.
    isCauseOptional: getLastRepair(run)?.isOwnPlan && !getLastRepair(run)?.probe,
    hasFailed: (samples) =>
      returned !== undefined || isUnchanged(run, repair, samples) || isFailureSettled(repair, samples, run.ticket),
    async takeSample(number, awaits) {
      const { probed, violations, ...sample } = await takeSample(run, `verify the repair: sample ${number}`, {
        cause: getCauseBeingVerified(run),
        probe,
        awaits,
      });
      last = { probed, violations };
      if (sample.healthy === 'no' && run.ticket.episodes) returned = await findUndoing();
      return sample;
    },
  });
  if (last.probed) run.addEvidence('probe for the fault after the repair', [last.probed]);
  if (!sampled) return;
  const verification = requireClearedAlerts(run, sampled);
  const { result, reason, causeGone, blockedBy, isEarly } = verification;
  const gaps = result === 'healthy' && run.ticket.episodes ? await outlastGaps(run) : 'proven';
  if (gaps !== 'proven') return gaps === 'returned' ? handleReturn(run) : undefined;
  run.updateState({
    proof: { result, causeGone, at: run.now(), ...(blockedBy ? { blockedBy } : isEarly && { isEarly }) },
  });
  run.recordEvent({
    type: 'proof',
    result,
    reason,
    overMs: msBetween(started, run.now()),
    ...(blockedBy && { blockedBy }),
  });
  if (result !== 'healthy') updateLastRepair(run, { verification: reason });
  if (isUnchanged(run, repair, sampled.samples)) updateLastRepair(run, { isProbeUnchanged: true });
  const episode = run.ticket.episodes?.count;
  switch (result) {
    case 'healthy':
      restoreRepairedCause(run);
      if (causeGone === true) confirm(run);
      if (run.ticket.incident) await verifyEffects(run);
      if (run.ticket.episodes?.count !== episode) return handleReturn(run);
      return run.transition('proven', reason);
    case 'unknown':
      if (!blockedBy) return escalate(run, `the repair could not be verified: ${reason}`);
      updateLastRepair(run, { isKept: true });
      return awaitAlerts(
        run,
        sampled.samples.some(({ alerts }) => alerts)
          ? () => takeSample(run, "run the alerts' expressions", { cause: getCauseBeingVerified(run) })
          : undefined,
      );
    case 'unhealthy':
      if (run.ticket.episodes) returned ??= (await compareFault(run, last.violations)).returned;
      return returned
        ? handOverReturn(run, returned)
        : handleFailedVerification(run, verification, last.violations ?? []);
  }
}

/** An agent's run has no episodes, and no failing check whose value could show that nothing has changed. */
function isUnchanged(run: TicketRun, repair: RepairFacts, samples: readonly VerificationSample[]): boolean {
  if (repair.hasProbe || !run.ticket.episodes) return isProbeSettled(repair, samples, run.times.proof);
  const cause = getCauseBeingVerified(run);
  return isCheckSettled(fingerprint(run.ticket.subject, cause.class, cause.target), samples, run.times.proof);
}

/** Asks whether something has undone the repair, once for each symptom that has begun since. */
function createUndoingCheck(run: TicketRun): () => Promise<ReturnedChange | undefined> {
  let checkedUpTo = run.ticket.lastActAt ?? run.now();
  return async () => {
    const latest = getLatest(checkedUpTo, ...run.ticket.violations.map(({ since }) => since));
    if (latest === checkedUpTo) return undefined;
    checkedUpTo = latest;
    return (await compareFault(run)).returned;
  };
}

/** The repair did no harm, so it stays. Whether this is the same fault is for fresh evidence to say. */
function handleReturn(run: TicketRun): void {
  const reason = 'a symptom began or came back while the repair was being verified';
  run.updateState({ proof: null });
  updateLastRepair(run, { verification: reason, isKept: true });
  run.recordRepairFailure(reason);
  run.transition('notBetter', reason);
}

type SampleResult = Awaited<ReturnType<QueryActivities['sample']>>;
type SampleInput = Parameters<QueryActivities['sample']>[0];

export function takeSample(
  run: TicketRun,
  summary: string,
  { cause, probe, awaits, changedPaths }: Pick<SampleInput, 'cause' | 'probe' | 'awaits' | 'changedPaths'>,
): Promise<SampleResult> {
  const { id, lastActAt, openedAt, brokenBefore, failingBeforePlan } = run.ticket;
  const concern = {
    targets: [...new Set([...listTicketTargets(run.ticket), ...(cause.service ? [] : [cause.target])])],
    before: brokenBefore,
    ...getCheckScope(run.ticket),
  };
  const { path } = buildDiffCall(cause.target);
  const comparison = run.ticket.evidence.findLast(
    ({ call }) => call?.kind === 'http' && call.path === path && call.service === cause.service,
  );
  const touched = listTouchedServices(run.ticket.applied, run.place.subject ?? run.ticket.subject);
  const alerts = listCheckedAlerts(run.ticket);
  return queryActivities.sample.executeWithOptions({ summary }, [
    {
      ticket: id,
      ...run.place,
      cause,
      since: lastActAt ?? openedAt,
      concern,
      symptoms: listSymptomKeys(run.ticket),
      ...(probe && { probe, failingBeforePlan, comparisonBeforePlan: comparison?.sha256 }),
      ...(touched.length > 0 && { touched }),
      ...(awaits && { awaits }),
      ...(alerts.length > 0 && { alerts }),
      ...(changedPaths && { changedPaths }),
    },
  ]);
}

const getLastRepair = (run: TicketRun): PastProposal | undefined =>
  run.ticket.proposals.findLast(({ end }) => end === 'ran');

/** The probe runs repeatedly, but gets a single evidence ID because only its last result is kept. */
function getProbeBeingVerified(run: TicketRun): SampleInput['probe'] {
  const probe = getLastRepair(run)?.probe;
  return probe && { ...probe, id: run.allocateEvidenceId() };
}

function getCauseBeingVerified(run: TicketRun): Cause {
  return getLastRepair(run)?.cause ?? { class: 'other', target: run.ticket.subject };
}

function getRepairFacts(run: TicketRun): RepairFacts {
  const { probe, changes } = getLastRepair(run) ?? {};
  const { brokenBefore } = run.ticket;
  const steps = listLastPlanSteps(run.ticket);
  return {
    target: formatTarget(getCauseBeingVerified(run)),
    before: brokenBefore,
    hasProbe: probe !== undefined,
    isProbeDirect: probe !== undefined && showsEffectAtOnce(probe),
    isTyped: changes !== undefined,
    hasRestarted: steps.some(({ change }) => change?.change.kind === 'control-unit'),
    isFinal: steps.length > 0 && steps.every(({ change }) => change?.change.kind === 'signal-process'),
  };
}

function updateLastRepair(run: TicketRun, part: Partial<PastProposal>): void {
  const repair = getLastRepair(run);
  run.updateState({ proposals: run.ticket.proposals.map((past) => (past === repair ? { ...past, ...part } : past)) });
}

/** A turn after the repair finds the cause gone, and so drops or refutes the hypothesis that turns out to be right. */
function restoreRepairedCause(run: TicketRun): void {
  const { hypotheses, repairedCause } = run.ticket;
  if (repairedCause && !hypotheses.includes(repairedCause))
    run.updateState({ hypotheses: restoreHypothesis(hypotheses, repairedCause) });
}

/** Verification samples are not stored as evidence, so this cites the latest evidence. */
function confirm(run: TicketRun): void {
  const cause = getCauseBeingVerified(run);
  const evidence = run.ticket.evidence.slice(-1).map(({ id }) => id);
  run.updateState({
    hypotheses: confirmCause(run.ticket.hypotheses, cause, evidence),
  });
  const confirmed = run.ticket.hypotheses.find((h) => formatCause(h.cause) === formatCause(cause));
  if (confirmed) run.recordEvent({ type: 'confirmed', hypothesis: confirmed.id, cause, evidence: confirmed.for });
}

async function handleFailedVerification(
  run: TicketRun,
  { reason, samples }: SampledVerification,
  violations: readonly Violation[],
): Promise<void> {
  const repair = getRepairFacts(run);
  const fresh = listNewViolations(repair.before, samples);
  const noHelp = `the repair did not help: ${reason}`;
  switch (judgeFailedRepair(repair, samples)) {
    case 'harmful':
      if (run.ticket.applied.at(-1)?.publish?.sync)
        return escalate(
          run,
          `checks began to fail after the merged repair, which Medic cannot roll back: ${fresh.join(', ')}`,
        );
      run.transition('worse', `health checks that started failing after the repair: ${fresh.join(', ')}`);
      return suspendPreApprovals(run, fresh);
    case 'ineffective':
      return run.transition('ineffective', noHelp);
    case 'symptom-remains':
      return keepRepair(run, reason);
    case 'new-failure': {
      const own = investigateNewFailure(run, { fresh, violations, reason });
      // The repair stays. But a service that was never healthy in between may have been broken by it.
      const isSuspect = own.length > 0 && samples.every(({ healthy }) => healthy !== 'yes');
      return isSuspect ? suspendPreApprovals(run, own) : undefined;
    }
    case 'helped':
      updateLastRepair(run, { isKept: true });
      run.recordRepairFailure(
        `the repair fixed the cause and stays in place, but some health checks still fail: ${reason}`,
      );
      return run.transition('notBetter', reason);
    case 'not-better':
      run.recordRepairFailure(noHelp);
      return run.transition('notBetter', reason);
  }
}

/** A rollback would bring back what the diagnosis called the fault, so the reasoner or a person has to ask for it. */
function keepRepair(run: TicketRun, reason: string): void {
  const kept = 'removed its cause and stays in place, but the symptom remains';
  updateLastRepair(run, {
    isKept: true,
    note: `${kept}. If the diagnosis was wrong: ./medic ticket abort ${run.ticket.id} --undo --reason TEXT`,
  });
  run.recordRepairFailure(`the repair ${kept}: ${reason}`);
  run.transition('notBetter', `the repair ${kept}: ${reason}`);
}

interface NewFailure {
  /** Fingerprints of the checks that began to fail after the repair. */
  readonly fresh: readonly string[];
  readonly violations: readonly Violation[];
  readonly reason: string;
}

/**
 * Keeps the repair, and queues the new failures so that the ticket is reopened with a fresh diagnosis. A failure on
 * another node is left to that node's own ticket.
 *
 * @returns The fingerprints of the failures that were queued.
 */
function investigateNewFailure(run: TicketRun, { fresh, violations, reason }: NewFailure): readonly string[] {
  const { id, proof, brokenBefore, agentRun } = run.ticket;
  const targets = [null, formatTarget(getCauseBeingVerified(run)), ...listTicketTargets(run.ticket)];
  const own = violations.filter(({ fingerprint, target }) => fresh.includes(fingerprint) && targets.includes(target));
  updateLastRepair(run, {
    isKept: true,
    note: `removed its cause and stays in place; a different failure followed. If it is to blame: ./medic ticket abort ${id} --undo --reason TEXT`,
  });
  run.updateState({
    ...(!agentRun && queueSymptoms(run.ticket, own)),
    brokenBefore: [...brokenBefore, ...fresh],
    proof: proof && { ...proof, blockedBy: 'new-failure' },
  });
  const message = `the repair removed its cause and stays in place; a different failure followed: ${reason}`;
  run.recordRepairFailure(message);
  run.transition('notBetter', message);
  return own.map(({ fingerprint }) => fingerprint);
}
