import { open, refuted, supported, withFacts } from '../../verdicts/assessment.js';
import { describeExit, type PodMode, quoteLog } from '../diagnosis.js';
import { describePod, formatWorkload, hasRun, isProblem, type PodInWorkload } from '../lookup.js';
import { describeReason, namesChange } from '../reasons.js';
import { listTemplateChanges } from '../repair/describe.js';
import { isRolloutStuck } from '../repair/plan.js';
import type { PodReport, TemplateChange } from '../state.js';

const RESTART_STAMP = /^metadata\.annotations\b.*restartedAt/;

export const stuckRollout: PodMode = {
  id: 'stuck-rollout',
  title: 'the workload was corrected, but the pod is still on the bad revision',
  claim: 'was left on a bad revision',
  behind: isRolloutStuck,
  action: 'restart-pod',
  advise: ({ kubectl, pod }) => `Replace the pod with ${kubectl(`delete pod ${pod.name}`)}`,
  assess(facts) {
    const { pod, workload, reportId } = facts;
    if (!isRolloutStuck(facts)) return refuted(`${pod.name} runs the current revision`, { against: [reportId] });
    const because = `${formatWorkload(workload)} was corrected in revision ${workload.revision}, but has not replaced ${pod.name}, which is on ${pod.revision}; ${describePod(pod)}`;
    return supported(0.95, because, { for: [reportId] });
  },
};

export const badRollout: PodMode = {
  id: 'bad-rollout',
  title: 'the latest revision of the pod template does not work',
  claim: 'was broken by the latest rollout',
  behind: (found) => found.workload.kind !== 'pod' && isProblem(found.pod.health) && !failsOnGoodRevision(found),
  action: 'roll-back-revision',
  advise: ({ kubectl, workload, definition }) =>
    workload.owner
      ? `Revert the last change to ${definition}`
      : `Roll back with ${kubectl(`rollout undo ${definition}`)}, or deploy a corrected revision`,
  /** Blames the latest revision if no pod stayed healthy on it and it changed a field that can be the cause. */
  assess(facts) {
    const { pod, workload, reportId } = facts;
    const { revision, goodRevision, templateChanges } = workload;
    const [name, cited] = [formatWorkload(workload), { against: [reportId] }];
    if (!goodRevision || !revision) return open(0.2, `no revision of ${name} is known to have been healthy`, cited);
    if (revision === goodRevision)
      return refuted(`${name} is at revision ${revision}, which is its last known good revision`, cited);
    if (pod.uid && pod.revision !== revision) return refuted(`${pod.name} does not run the new revision`, cited);
    const changes = templateChanges.filter((one) => canCause(one, facts));
    if (changes.length === 0)
      return refuted(`nothing that revision ${revision} changed has run, or is named in Kubernetes' reason`, cited);
    const change = `${name} changed ${listTemplateChanges(changes)}`;
    const effect = hasRun(pod) ? describeExit(facts) : describeReason(facts);
    const found = supported(0.9, `${change}, and since then ${effect}`, { for: [reportId, facts.log?.id ?? null] });
    return withFacts(
      found,
      { text: change, id: reportId },
      hasRun(pod) ? quoteLog(facts) : { text: effect, id: reportId },
    );
  },
};

/** Going back cannot help if every pod that is left of the good revision has the same problem. */
function failsOnGoodRevision({ pod, workload }: PodInWorkload): boolean {
  const old = workload.pods.filter(({ uid, revision }) => uid && revision === workload.goodRevision);
  return old.length > 0 && !old.includes(pod) && old.every(({ health }) => health.kind === pod.health.kind);
}

function canCause(change: TemplateChange, report: PodReport): boolean {
  const { pod } = report;
  if (RESTART_STAMP.test(change.path)) return false;
  if (!hasRun(pod)) return namesChange(describeReason(report), change);
  // The main containers do not start before the init containers have finished.
  return !('isInit' in pod.health && /^(spec\.containers\[|metadata\.labels)/.test(change.path));
}
