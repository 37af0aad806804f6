import { condition } from '@temporalio/workflow';
import { msBetween } from '../../src/domain/ids.js';
import { isAlert, type Violation } from '../../src/domain/monitor/violation.js';
import { describeUnclearedAlerts, listUnclearedAlerts, REPAIRED_NOT_VERIFIED } from '../../src/domain/ticket/alerts.js';
import { getNewSymptoms, markHandled, queueSymptoms } from '../../src/domain/ticket/reopening.js';
import type { VerificationSample } from '../../src/domain/ticket/verification.js';
import { escalate } from './escalate.js';
import { notify } from './notify.js';
import type { TicketRun } from './run.js';
import type { SampledVerification } from './sampling.js';

/** Prometheus itself resolves an alert after a single evaluation. */
const SAMPLES_TO_CLEAR = 2;

const showsAllOver = (sample: VerificationSample, alerts: readonly Violation[]): boolean =>
  alerts.every(({ fingerprint }) =>
    sample.alerts?.some((one) => one.fingerprint === fingerprint && one.state === 'over'),
  );

/** Turns a healthy result into an unknown one, unless each alert has been resolved or its expression shows it to be over. */
export function requireClearedAlerts(run: TicketRun, verification: SampledVerification): SampledVerification {
  const alerts = verification.result === 'healthy' ? listUnclearedAlerts(run.ticket) : [];
  if (alerts.length === 0) return verification;
  if (verification.samples.slice(-SAMPLES_TO_CLEAR).every((sample) => showsAllOver(sample, alerts))) {
    clearAlerts(run, alerts);
    return { ...verification, reason: `${verification.reason}; the alert's own expression no longer matches` };
  }
  return { ...verification, result: 'unknown', reason: describeBlock(alerts), blockedBy: 'alert' };
}

function clearAlerts(run: TicketRun, alerts: readonly Violation[]): void {
  const violations = alerts.map(({ expired: _, ...violation }) => violation);
  run.updateState({
    violations: run.ticket.violations.filter((one) => !isAlert(one)),
    cleared: [...run.ticket.cleared, ...violations.map((violation) => ({ violation, at: run.now() }))],
  });
  run.recordEvent({ type: 'cleared', violations });
}

const describeBlock = (alerts: readonly Violation[]): string =>
  `Medic's own checks pass, but ${describeUnclearedAlerts(alerts)}`;

/**
 * How long an alert may outlast a repair before a person is paged, in verification deadlines. That is normally 12
 * minutes, which covers a rule over a 5-minute rate and Alertmanager's default `group_interval` of 5 minutes.
 */
const ALERT_WAIT_DEADLINES = 4;
/** How often the expressions are run meanwhile, in sample intervals. That is normally 30 seconds. */
const POLL_SAMPLES = 6;

/**
 * Waits for the alerts to clear after a repair has passed Medic's own checks, and escalates if they do not. If they
 * clear, or a health check starts to fail, the phase stays `verifying`, so that the repair is verified afresh.
 *
 * @param takeSample - Given if the alerts have expressions, which show a recovery sooner than Alertmanager reports it.
 */
export async function awaitAlerts(run: TicketRun, takeSample?: () => Promise<VerificationSample>): Promise<void> {
  const started = run.now();
  const known = new Set(run.ticket.violations.map(({ fingerprint }) => fingerprint));
  const isFiring = () => run.ticket.violations.some(isAlert);
  const hasCheckFailed = () => run.ticket.violations.some((one) => !isAlert(one) && !known.has(one.fingerprint));
  const findNewAlert = () =>
    getNewSymptoms(run.ticket).find((one) => isAlert(one) && one.since > (run.ticket.lastActAt ?? '')) ??
    findOutlastingAlert(run);
  const episode = run.ticket.episodes?.count;
  const hasReturned = () => {
    const { episodes, lastActAt } = run.ticket;
    // The episode may have begun while the repair was being verified, before this wait.
    return episodes?.count !== episode || (episodes?.isUnchecked === true && episodes.since > (lastActAt ?? ''));
  };
  const isInterrupted = () => run.stopRequest !== null || run.ticket.retryRequest !== undefined;
  const isOver = () =>
    isInterrupted() || !isFiring() || hasCheckFailed() || hasReturned() || findNewAlert() !== undefined;

  const leftMs = getWaitLeftMs(run);
  if (leftMs > 0 && !isOver()) {
    run.publishStatus(describeWait(run));
    const hasRecovered = await announceAndWatch(run, { leftMs, isOver, takeSample });
    run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
    if (hasRecovered && !isOver()) return;
  }

  if (run.stopRequest) return;
  const newAlert = findNewAlert();
  if (newAlert && run.ticket.episodes) run.updateState(queueSymptoms(run.ticket, [newAlert]));
  if (newAlert) return run.transition('notBetter', `the repair stays in place; a new alert fired: ${newAlert.message}`);
  const left = listUnclearedAlerts(run.ticket);
  if (left.length === 0 || hasCheckFailed()) return;
  if (hasReturned()) return run.transition('notBetter', 'the repair stays in place; a symptom came back');
  if (run.ticket.retryRequest) return run.transition('notBetter', describeWait(run));
  // The handover lists every alert, so none of them needs to reopen the ticket and page a second time.
  run.updateState({ symptomLog: markHandled(run.ticket, left) });
  await escalate(run, describeWait(run));
}

/** Checks whether time matters to an alert that the diagnosis never saw. */
const hasUnseenAlert = (run: TicketRun): boolean => getNewSymptoms(run.ticket).some(isAlert);

/** Finds an alert that nobody has explained, and that has outlasted the repair by a stability window. */
function findOutlastingAlert(run: TicketRun): Violation | undefined {
  const hasOutlasted = msBetween(run.ticket.lastActAt ?? run.now(), run.now()) >= run.times.stabilityMs;
  return hasOutlasted ? getNewSymptoms(run.ticket).find(isAlert) : undefined;
}

interface AlertWait {
  readonly leftMs: number;
  readonly isOver: () => boolean;
  readonly takeSample?: () => Promise<VerificationSample>;
}

/** An alert usually resolves moments after its repair, so people hear of the wait only if it outlasts one poll. */
async function announceAndWatch(run: TicketRun, wait: AlertWait): Promise<boolean> {
  const { isOver, takeSample } = wait;
  const firstPollMs = Math.min(wait.leftMs, getPollMs(run));
  await condition(isOver, firstPollMs, { summary: 'waiting for the alerts to resolve' });
  if (!isOver() && takeSample && showsAllOver(await takeSample(), listUnclearedAlerts(run.ticket))) return true;
  if (isOver()) return false;
  await notify(run, REPAIRED_NOT_VERIFIED, { kind: 'filed', text: describeWait(run) });
  return watchAlerts(run, { ...wait, leftMs: wait.leftMs - firstPollMs });
}

const getPollMs = (run: TicketRun): number => POLL_SAMPLES * run.times.proof.sampleMs;

/** Returns true if the wait ended because the alerts' expressions no longer match. */
async function watchAlerts(run: TicketRun, { leftMs, isOver, takeSample }: AlertWait): Promise<boolean> {
  const isPolling = takeSample || run.ticket.episodes;
  const everyMs = isPolling ? getPollMs(run) : leftMs;
  // Without expressions, time matters only to an alert that may outlast the diagnosed ones.
  const hasReasonToPoll = () => takeSample !== undefined || hasUnseenAlert(run);
  for (let waitMs = leftMs; waitMs > 0; waitMs = getWaitLeftMs(run)) {
    const summary = 'waiting for the alerts to resolve';
    if (isPolling && !hasReasonToPoll()) {
      await condition(() => isOver() || hasReasonToPoll(), waitMs, { summary });
      if (isOver()) break;
      continue;
    }
    const isWoken = await condition(isOver, Math.min(waitMs, everyMs), { summary });
    if (isWoken || !isPolling || (run.ticket.episodes && isOver())) break;
    if (takeSample && showsAllOver(await takeSample(), listUnclearedAlerts(run.ticket))) return true;
  }
  return false;
}

const describeWait = ({ ticket }: TicketRun): string =>
  `${REPAIRED_NOT_VERIFIED}: ${describeBlock(listUnclearedAlerts(ticket))}`;

/** The wait counts from the start of the `verifying` phase, so that a flapping alert cannot extend it. */
function getWaitLeftMs(run: TicketRun): number {
  const moved = run.ticket.trail.events.findLast(({ type }) => type === 'moved');
  return moved ? ALERT_WAIT_DEADLINES * run.times.proof.deadlineMs - msBetween(moved.at, run.now()) : 0;
}
