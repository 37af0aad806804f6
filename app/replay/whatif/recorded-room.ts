import type { SubjectContext } from '../../../activities/room.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import type { WithDeployed } from '../../../src/source/deployed.js';
import { withSource } from '../../../src/source/subject.js';
import { typeOfSubject } from '../../../subjects/registry.js';
import type { TicketTimes } from '../../../workflows/contract.js';
import { withShipped } from '../../config/playbooks.js';

export interface RecordedContextOptions {
  /** Evidence body of a cluster state, as JSON text. */
  readonly picture: string;
  readonly times: TicketTimes;
  /** See `serviceOf`. */
  readonly service: string;
}

/** Opens a subject context backed by a single recorded cluster state. */
export async function openRecordedContext({ picture, times, service }: RecordedContextOptions): Promise<SubjectContext> {
  const type = typeOfSubject(service);
  const seen: WithDeployed = JSON.parse(picture);
  const open = await type.openRecorded(seen);
  const subject = seen.deployed ? withSource(open.subject, seen.deployed.source.deploy) : open.subject;
  return {
    ...{ ...open, subject: await withShipped(subject, type.name) },
    reasoner: NOBODY,
    watch: { ...type.watch.real, sampleMs: times.proof.sampleMs },
    times,
  };
}

const NOBODY: Reasoner = {
  name: 'nobody',
  reason: () => Promise.reject(new Error('a recorded room has no reasoner of its own')),
};
