import type { Room } from '../../../activities/room.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import type { WithDeployed } from '../../../src/source/deployed.js';
import { withSource } from '../../../src/source/subject.js';
import { typeOfSubject } from '../../../subjects/registry.js';
import type { TicketTimes } from '../../../workflows/contract.js';
import { withShipped } from '../../config/playbooks.js';

export interface RecordedRoomOptions {
  /** Body of the evidence of a picture, as JSON text. */
  readonly picture: string;
  readonly times: TicketTimes;
  /** See `serviceOf`. */
  readonly service: string;
}

/** A subject of which one picture is left. */
export async function openRecordedRoom({ picture, times, service }: RecordedRoomOptions): Promise<Room> {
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
