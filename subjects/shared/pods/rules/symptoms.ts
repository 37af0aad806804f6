import { msBetween } from '../../../../src/domain/ids.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import type { Assessment } from '../../../../src/subject/candidate.js';
import { findErrorLine, findLastLine } from '../../processes/log-errors.js';
import { open, refuted, supported, tooEarly } from '../../verdicts/assessment.js';
import { describePod } from '../lookup.js';
import type { Claim, PodEvent } from '../state.js';
import type { PodFacts } from './queries.js';

/**
 * Confidence given to a diagnosis that only restates the pod's status, such as a crash loop. A diagnosis that explains
 * the status, such as a bad rollout, ranks higher.
 */
const SYMPTOM = 0.75;

/** Describes a pod's problem and quotes the log line that most likely explains the problem. */
export function describeExit({ pod, log }: PodFacts): string {
  const line = log && (findErrorLine(log.lines) ?? findLastLine(log.lines));
  if (line) return `${describePod(pod)}; its log says "${toOneLine(line, 300)}"`;
  return `${describePod(pod)}${log ? '; its log is empty' : ''}`;
}

/** The kubelet counts restarts itself, so its verdict is taken as it is. */
export function assessBackOff(facts: PodFacts): Assessment {
  const { pod, reportId, log } = facts;
  if (pod.health.kind !== 'crash-loop')
    return refuted('the container is not crashing on its own', { against: [reportId] });
  return supported(SYMPTOM, describeExit(facts), { for: [reportId, log?.id ?? null] });
}

export const assessOutOfMemory = ({ pod, reportId }: PodFacts): Assessment =>
  pod.health.kind === 'out-of-memory'
    ? supported(0.85, describePod(pod), { for: [reportId] })
    : refuted('the last exit was not an OOM kill', { against: [reportId] });

/**
 * Builds an assessment from the pod's problem and its newest warning event. The event explains why an image pull, a
 * volume mount or the creation of a pod or container failed.
 */
export function assessStatus({ pod, events, reportId }: PodFacts): Assessment {
  const isDetailed = ({ type, message }: PodEvent) => type === 'Warning' && !/^(Error: \w+$|Back-off )/.test(message);
  const warning = events.find(isDetailed);
  const isNew = warning && !describePod(pod).includes(warning.message.slice(0, 60));
  const detail = isNew ? `; ${warning.reason}: ${warning.message}` : '';
  return supported(SYMPTOM, `${describePod(pod)}${detail}`, { for: [reportId] });
}

/** An autoscaler usually adds a Kubernetes node within this time. */
const SCALE_UP_MS = 600_000;

export function assessUnschedulable(facts: PodFacts): Assessment {
  const remedy = findRecentEvent(facts, SCALE_UP_MS, ({ reason }) =>
    ['TriggeredScaleUp', 'Nominated'].includes(reason),
  );
  return remedy ? waitFor(`an autoscaler is adding a node: ${remedy.message}`, facts) : assessStatus(facts);
}

/**
 * Maximum age of a relevant probe event. The kubelet's longest back-off is 5 minutes, so a probe that causes a crash
 * loop fails at least once within this time.
 */
const PROBE_EVENT_MS = 600_000;

export function assessProbe(facts: PodFacts): Assessment {
  const { pod, reportId, unreadable } = facts;
  const find = (reason: string, pattern: RegExp) =>
    findRecentEvent(facts, PROBE_EVENT_MS, (event) => event.reason === reason && pattern.test(event.message));
  if (pod.health.kind === 'not-ready') {
    const failure = find('Unhealthy', /^(Readiness|Startup) probe/);
    return supported(0.8, `${describePod(pod)}${failure ? `: ${failure.message}` : ''}`, { for: [reportId] });
  }
  const kill = find('Killing', /failed (liveness|startup) probe/);
  if (kill) {
    const failure = find('Unhealthy', /^(Liveness|Startup) probe/) ?? kill;
    return supported(0.85, `the kubelet keeps restarting pod ${pod.name}: ${failure.message}`, { for: [reportId] });
  }
  if (unreadable.length > 0) return open(0.2, unreadable.join('; '));
  return refuted('the container has not been restarted for failing a probe', { against: [reportId] });
}

export function assessUnboundVolume(facts: PodFacts): Assessment {
  const { claims, pod, reportId } = facts;
  if (claims.length < pod.claims.length) return open(0.3, facts.unreadable.join('; '));
  // A volume claim in `WaitForFirstConsumer` mode stays `Pending` as long as its pod is unscheduled, whatever keeps the
  // pod from being scheduled. So for an unschedulable pod, blame a pending claim only if the scheduler's message
  // mentions volumes.
  const isAboutVolumes = pod.health.kind !== 'unschedulable' || /volume/i.test(pod.health.message);
  const claim = claims.find(({ phase }) => phase !== 'Bound' && (phase !== 'Pending' || isAboutVolumes));
  if (!claim) return refuted('the pod is not waiting for a volume claim', { against: [reportId] });
  const why = claim.event?.type === 'Warning' ? claim.event.message : describePod(pod);
  return supported(0.85, `${describeClaim(claim)} is ${claim.phase}: ${why}`, { for: [reportId] });
}

const NO_SPACE = /no space left on device|\bENOSPC\b|disk (is )?full|disk quota exceeded/i;

/**
 * Detects a full volume from the container's log. The kubelet's volume statistics are not used, because reading them
 * needs a permission that also allows `exec` in any pod.
 */
export function assessFullVolume({ claims, pod, log, reportId }: PodFacts): Assessment {
  const line = log?.lines.findLast((text) => NO_SPACE.test(text));
  if (!log || !line) return open(0.1, 'no log line reports a full volume; Medic does not measure free space in pods');
  const named = claims.filter(({ mountPath }) => mountPath && line.includes(mountPath));
  const volumes = (named.length > 0 ? named : claims).map(describeClaim).join(' and ') || 'no volume claim';
  const because = `pod ${pod.name} logs "${toOneLine(line, 300)}"; it uses ${volumes}`;
  return supported(0.97, because, { for: [log.id, reportId] });
}

function describeClaim({ name, size, storageClass, mountPath }: Claim): string {
  const details = [size, storageClass && `class ${storageClass}`, mountPath && `at ${mountPath}`].filter(Boolean);
  return `claim ${name}${details.length > 0 ? ` (${details.join(', ')})` : ''}`;
}

/** If a liveness probe failed within this time, the kubelet may still be about to restart the container. */
const LIVENESS_EVENT_MS = 60_000;

/**
 * Assesses a pod that Kubernetes considers healthy, although the service in it is not responding. `problem` describes
 * that symptom.
 */
export function assessUnresponsive(facts: PodFacts, problem: string): Assessment {
  const { pod, reportId } = facts;
  const failure = findRecentEvent(facts, LIVENESS_EVENT_MS, ({ message }) => message.startsWith('Liveness probe'));
  if (failure) return waitFor(`the kubelet is about to restart the container: ${failure.message}`, facts);
  if (pod.health.kind === 'ready' && !pod.health.isStable)
    return waitFor(`pod ${pod.name} has only just started`, facts);
  return supported(0.7, `${problem}, although ${describePod(pod)} and Kubernetes is not restarting it`, {
    for: [reportId],
  });
}

export const assessStarting = (facts: PodFacts): Assessment =>
  facts.pod.health.kind === 'starting'
    ? waitFor(describePod(facts.pod), facts)
    : refuted(describePod(facts.pod), { against: [facts.reportId] });

const waitFor = (why: string, { pod, reportId }: PodFacts): Assessment => ({
  ...tooEarly(0.6, `waiting for Kubernetes: ${why}`, { for: [reportId] }),
  decidedBy: `whether pod ${pod.name} becomes ready (${why})`,
});

const findRecentEvent = ({ events, at }: PodFacts, withinMs: number, test: (event: PodEvent) => boolean) =>
  events.find((event) => msBetween(event.at, at) < withinMs && test(event));
