import type { SubjectContext } from '../../../activities/subject-context.js';
import { getChecksState } from '../../../src/checks/outcome.js';
import { withChecks } from '../../../src/checks/subject.js';
import { type WithDiffApi, withDiffApi } from '../../../src/drift/diff-api.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import type { WithDeploymentState } from '../../../src/source/deployed.js';
import { withSource } from '../../../src/source/subject.js';
import type { WithPods } from '../../../subjects/shared/pods/state.js';
import { withPods } from '../../../subjects/shared/pods/subject.js';
import type { TicketTimes } from '../../../workflows/contract.js';
import { type WithRecordedPlaybooks, withBuiltInPlaybooks } from '../../config/playbooks.js';
import { loadRecordedType } from '../recorded-type.js';

export interface RecordedContextOptions {
  /** A recorded cluster state, as JSON text. */
  readonly stateJson: string;
  readonly times: TicketTimes;
  /** The service type, such as `redis`. See `getServiceType`. */
  readonly service: string;
}

/**
 * Creates the `SubjectContext` through which activities access a service. It reads from one recorded cluster state
 * instead of the live cluster.
 */
export async function openRecordedContext({
  stateJson,
  times,
  service,
}: RecordedContextOptions): Promise<SubjectContext> {
  const seen: WithDeploymentState & WithRecordedPlaybooks & WithDiffApi & Partial<WithPods> = JSON.parse(stateJson);
  const type = await loadRecordedType(service);
  const open = await type.openRecorded(seen);
  const checks = getChecksState(seen);
  const own = seen.kubernetes ? withPods(open.subject, () => seen as WithPods) : open.subject;
  const checked = checks ? withChecks(own, checks) : own;
  const subject = seen.deployed ? withSource(checked, seen.deployed.source.deploy) : checked;
  const equipped = await withBuiltInPlaybooks(subject, type.name, seen);
  return {
    ...open,
    subject: seen.hasDiffApi ? withDiffApi(equipped) : equipped,
    reasoner: FAILING_REASONER,
    watch: { ...type.watch.real, sampleMs: times.proof.sampleMs },
    times,
  };
}

const FAILING_REASONER: Reasoner = {
  name: 'nobody',
  reason: () =>
    Promise.reject(
      new Error('internal error: a new diagnosis was requested for a service that was loaded from a recording'),
    ),
};
