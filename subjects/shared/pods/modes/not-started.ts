import type { Assessment } from '../../../../src/subject/candidate.js';
import { refuted, supported } from '../../verdicts/assessment.js';
import { findRecentEvent, type PodMode, SYMPTOM, waitFor } from '../diagnosis.js';
import { describePod } from '../lookup.js';
import type { PodFacts } from '../queries.js';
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
  advise: ({ describe }) => `Read the events with ${describe}, and check that the Kubernetes node is ready`,
  assess: assessStatus,
};

export const podStarting: PodMode = {
  id: 'pod-starting',
  title: 'Kubernetes is replacing or restarting the pod',
  claim: 'is being restarted by Kubernetes',
  behind: () => true,
  advise: podStuck.advise,
  assess: (facts) =>
    facts.pod.health.kind === 'starting'
      ? waitFor(describePod(facts.pod), facts)
      : refuted(describePod(facts.pod), { against: [facts.reportId] }),
};

/** The newest warning event explains why an image pull, a mount or creating a pod or container failed. */
function assessStatus({ pod, events, reportId }: PodFacts): Assessment {
  const isDetailed = ({ type, message }: PodEvent) => type === 'Warning' && !/^(Error: \w+$|Back-off )/.test(message);
  const warning = events.find(isDetailed);
  const isNew = warning && !describePod(pod).includes(warning.message.slice(0, 60));
  const detail = isNew ? `; ${warning.reason}: ${warning.message}` : '';
  return supported(SYMPTOM, `${describePod(pod)}${detail}`, { for: [reportId] });
}
