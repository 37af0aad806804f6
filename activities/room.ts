import type { WatchTimes } from '../src/domain/profile.js';
import type { Rules } from '../src/policy/classify.js';
import type { SelfScope } from '../src/policy/rows/self.js';
import type { Reasoner } from '../src/reasoner/reasoner.js';
import type { OpenSubject } from '../src/subject/type.js';
import type { TicketTimes } from '../workflows/contract.js';

/**
 * One subject with everything activities need to work on it. `P` is the subject's picture; activities only pass it
 * from the subject's eyes to its pure functions.
 */
export interface Room<P = unknown> extends OpenSubject<P> {
  readonly reasoner: Reasoner;
  readonly watch: WatchTimes;
  readonly times: TicketTimes;
}

/** The rooms of this worker by the name of their subject. */
export type Rooms = ReadonlyMap<string, Room>;

/** A subject that this worker was not told about is a fault of its configuration; retrying on another worker may help. */
export function roomOf(rooms: Rooms, subject: string): Room {
  const room = rooms.get(subject);
  if (!room) throw new Error(`this worker has no subject named ${subject}`);
  return room;
}

/** Everything a call about this subject is classified by. */
export const rulesOf = ({ subject, endpoints, hosts }: Room, self: SelfScope): Rules => ({
  commandRows: subject.commandRows,
  httpRows: subject.httpRows,
  self,
  endpoints: endpoints(),
  hosts: [...hosts.keys()],
});
