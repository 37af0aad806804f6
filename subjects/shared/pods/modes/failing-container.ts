import { open, refuted, supported, withFacts } from '../../verdicts/assessment.js';
import { describeExit, findRecentEvent, type PodMode, quoteLog, SYMPTOM, waitFor } from '../diagnosis.js';
import { describePod } from '../lookup.js';

/** The kubelet's longest back-off is 5 minutes, so a probe that causes a crash loop fails within this time. */
const PROBE_EVENT_MS = 600_000;
/** If a liveness probe failed within this time, the kubelet may still be about to restart the container. */
const LIVENESS_EVENT_MS = 60_000;

export const failingProbe: PodMode = {
  id: 'failing-probe',
  title: "a container's readiness, liveness or startup probe fails",
  claim: 'fails its Kubernetes health probe',
  behind: ['crash-loop', 'not-ready'],
  action: 'restart-pod',
  isRestartAGuess: true,
  // If a liveness probe fails, the kubelet already restarts the container.
  canRepair: ({ health }) => health.kind === 'not-ready',
  advise: ({ describe, definition }) =>
    `Run ${describe} to see what the probe tests. If the program is only slow, raise the probe's timeout or threshold in ${definition}`,
  assess(facts) {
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
  },
};

export const oomKilled: PodMode = {
  id: 'oom-killed',
  title: 'a container keeps running out of memory (OOMKilled)',
  claim: 'keeps running out of memory',
  behind: ['crash-loop', 'out-of-memory'],
  action: 'raise-memory-limit',
  advise: ({ container, definition }) =>
    `Raise the memory limit of container ${container} in ${definition}, or make the program use less memory`,
  assess: ({ pod, reportId }) =>
    pod.health.kind === 'out-of-memory'
      ? supported(0.85, describePod(pod), { for: [reportId] })
      : refuted('the last exit was not an OOM kill', { against: [reportId] }),
};

/** The kubelet counts restarts itself, so its verdict is taken as it is. */
export const crashLoopBackOff: PodMode = {
  id: 'crash-loop-backoff',
  title: 'a container keeps exiting (CrashLoopBackOff)',
  claim: 'exits soon after each start',
  behind: ['crash-loop', 'out-of-memory'],
  advise: ({ kubectl, pod, container }) =>
    `Fix what makes the container exit, starting from ${kubectl(`logs ${pod.name} -c ${container} --previous`)}. Kubernetes keeps restarting the container, so another restart will not help`,
  assess: (facts) =>
    facts.pod.health.kind === 'crash-loop'
      ? withFacts(
          supported(SYMPTOM, describeExit(facts), { for: [facts.reportId, facts.log?.id ?? null] }),
          quoteLog(facts),
        )
      : refuted('the container is not crashing on its own', { against: [facts.reportId] }),
};

export const podUnresponsive: PodMode = {
  id: 'pod-unresponsive',
  title: 'Kubernetes reports the pod as ready, but the service in it is not responding',
  claim: 'does not respond properly, although Kubernetes reports it as ready',
  behind: ['ready'],
  action: 'restart-pod',
  isRestartAGuess: true,
  advise: ({ pod }) =>
    `Check that Medic can reach the pod's network, then restart pod ${pod.name}. With a liveness probe, Kubernetes would restart the container automatically`,
  /**
   * Assesses a pod that Kubernetes considers healthy, although the service in it is not responding. `problem` describes
   * that symptom.
   */
  assess(facts, problem) {
    const { pod, reportId } = facts;
    const failure = findRecentEvent(facts, LIVENESS_EVENT_MS, ({ message }) => message.startsWith('Liveness probe'));
    if (failure) return waitFor(`the kubelet is about to restart the container: ${failure.message}`, facts);
    if (pod.health.kind === 'ready' && !pod.health.isStable)
      return waitFor(`pod ${pod.name} has only just started`, facts);
    return supported(0.7, `${problem}, although ${describePod(pod)} and Kubernetes is not restarting it`, {
      for: [reportId],
    });
  },
};
