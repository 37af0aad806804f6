import type { SubjectContext } from '../../../activities/subject-context.js';
import { contributeConsole, type RecordedConsole } from '../../../src/checks/console/contribution.js';
import { contributeChecks } from '../../../src/checks/contribution.js';
import { contributeDiff, type WithDiffApi } from '../../../src/drift/diff-api.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import { contributeSource } from '../../../src/source/contribution.js';
import type { WithDeploymentState } from '../../../src/source/deployed.js';
import { getChecksState } from '../../../src/subject/check-outcome.js';
import { extendService, parseState } from '../../../src/subject/definition.js';
import { contributePods } from '../../../subjects/shared/pods/contribution.js';
import type { WithPods } from '../../../subjects/shared/pods/state.js';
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

/** Reads from one recorded cluster state instead of the live cluster. */
export async function openRecordedContext({
  stateJson,
  times,
  service,
}: RecordedContextOptions): Promise<SubjectContext> {
  const type = await loadRecordedType(service);
  const seen = parseState(await type.describe(), stateJson) as WithDeploymentState &
    WithRecordedPlaybooks &
    WithDiffApi &
    Partial<WithPods> & { readonly console?: RecordedConsole };
  const open = await type.openRecorded(seen);
  const checks = getChecksState(seen);
  const subject = extendService<unknown, WithPods & WithDeploymentState>(
    open.subject,
    ...(seen.kubernetes ? [contributePods(open.subject, () => seen as WithPods)] : []),
    ...(checks ? [contributeChecks(checks, open.subject)] : []),
    ...(seen.console ? [contributeConsole(seen.console, open.subject)] : []),
    ...(seen.deployed ? [contributeSource(seen.deployed.source.deploy)] : []),
    ...(seen.hasDiffApi ? [contributeDiff()] : []),
  );
  return {
    ...open,
    subject: await withBuiltInPlaybooks(subject, type.name, seen),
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
