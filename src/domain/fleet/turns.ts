import { type Instant, msBetween } from '../ids.js';
import { isMoreSevere, sortBySeverity } from '../monitor/violation.js';
import type { Member } from './members.js';

const MAX_INVESTIGATIONS = 4;
/** After this many stability windows, a slow or terminated ticket no longer holds up the others. */
const TURN_UNITS = 5;

/** A failure of Medic's own checks never queues, because no one else has reported it. */
const needsTurn = ({ sign, stage, wait, hasRecovered }: Member): boolean =>
  sign === 'alert' && stage === 'open' && !wait && !hasRecovered;

export const isQueued = (member: Member): boolean => needsTurn(member) && !member.turnAt;

/** Lists the queued tickets that may begin, the most severe first. None waits only for less severe ones. */
export function listNextTurns(members: readonly Member[], now: Instant): readonly Member[] {
  const running = members.filter(
    (one) => needsTurn(one) && one.turnAt && msBetween(one.turnAt, now) < TURN_UNITS * one.unitMs,
  );
  const queue = sortBySeverity(members.filter(isQueued));
  const [first] = queue;
  const overtakes = first && running.every(({ severity }) => isMoreSevere(first.severity, severity));
  return queue.slice(0, Math.max(MAX_INVESTIGATIONS - running.length, overtakes ? 1 : 0));
}
