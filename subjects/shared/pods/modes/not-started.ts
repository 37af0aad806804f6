import type { Assessment } from '../../../../src/subject/candidate.js';
import { refuted, supported, withFacts } from '../../verdicts/assessment.js';
import { describeExit, findRecentEvent, type PodMode, quoteLog, SYMPTOM, waitFor } from '../diagnosis.js';
import { describePod, formatWorkload, hasRun, namePod } from '../lookup.js';
import type { PodFacts } from '../queries.js';
import { describeReason, explainReason } from '../reasons.js';
import type { PodEvent } from '../state.js';

export const missingImage: PodMode = {
  id: 'missing-image',
  title: "a container's image cannot be pulled",
  claim: 'cannot get its image',
  behind: ['image'],
  advise: ({ definition }) =>
    `Correct the image in ${definition}, or push the image to the registry. For a private registry, check imagePullSecrets`,
  assess: assessStatus,
};

/** An autoscaler usually adds a Kubernetes node within this time. */
const SCALE_UP_MS = 600_000;

export const unschedulable: PodMode = {
  id: 'unschedulable',
  title: 'no Kubernetes node can run the pod',
  claim: 'cannot be scheduled on any Kubernetes node',
  behind: ['unschedulable'],
  advise: ({ definition }) =>
    `Add or uncordon a Kubernetes node that can run the pod, or change the resource requests, node selector or tolerations in ${definition}`,
  assess(facts) {
    const isRemedy = ({ reason }: PodEvent) => ['TriggeredScaleUp', 'Nominated'].includes(reason);
    const remedy = findRecentEvent(facts, SCALE_UP_MS, isRemedy);
    return remedy ? waitFor(`an autoscaler is adding a node: ${remedy.message}`, facts) : assessStatus(facts);
  },
};

export const podStuck: PodMode = {
  id: 'pod-stuck',
  title: 'Kubernetes cannot create, start or remove the pod',
  claim: 'is stuck',
  behind: ['stuck'],
  advise({ pod, describe, kubectl, container }) {
    if (hasRun(pod))
      return `Find out what the init container waits for with ${kubectl(`logs ${pod.name} -c ${container}`)}`;
    return 'isStale' in pod.health
      ? `Read the events with ${describe}, and check that the Kubernetes node is ready`
      : `Fix the reason that Kubernetes gives, which ${describe} shows in full`;
  },
  assess(facts) {
    const { pod, workload, namespace } = facts;
    if (hasRun(pod))
      return withFacts(supported(SYMPTOM, describeExit(facts), { for: [facts.reportId] }), quoteLog(facts));
    const found = assessStatus(facts);
    const known = explainReason(found.because, namespace);
    const name = pod.uid ? namePod(pod) : formatWorkload(workload);
    return known ? { ...found, claim: `${name} is stuck because ${known.claim}`, advice: known.advice } : found;
  },
};

export const podEnded: PodMode = {
  id: 'pod-ended',
  title: 'a pod without a controller has ended, or was deleted',
  claim: 'has ended or was deleted, and nothing starts it again',
  behind: ['ended'],
  advise: ({ pod, kubectl, container }) =>
    hasRun(pod)
      ? `Fix what ended it, starting from ${kubectl(`logs ${pod.name} -c ${container}`)}`
      : 'If it is no longer needed, remove it from medic.yaml',
  assess: (facts) => withFacts(supported(SYMPTOM, describeExit(facts), { for: [facts.reportId] }), quoteLog(facts)),
};

export const podStarting: PodMode = {
  id: 'pod-starting',
  title: 'Kubernetes is replacing or restarting the pod',
  claim: 'is being restarted by Kubernetes',
  behind: () => true,
  advise: ({ describe }) => `Follow its progress with ${describe}`,
  assess: (facts) =>
    facts.pod.health.kind === 'starting'
      ? waitFor(describePod(facts.pod), facts)
      : refuted(describePod(facts.pod), { against: [facts.reportId] }),
};

function assessStatus(facts: PodFacts): Assessment {
  return supported(SYMPTOM, describeReason(facts), { for: [facts.reportId] });
}
