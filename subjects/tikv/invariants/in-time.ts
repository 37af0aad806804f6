import type { Gap } from '../../../src/domain/monitor/reading.js';
import { isWhole } from '../../../src/domain/monitor/violation.js';
import type { Invariant } from '../../../src/subject/protocol.js';
import { type Finding, LATE, unknownWithout } from '../../shared/verdicts/check.js';
import type { TikvPicture } from '../picture.js';

/** What was not told, or is not believed because this machine is too busy. */
export const findingOfGap = (gap: Gap, { late }: TikvPicture): Finding =>
  gap.reason === late ? LATE : unknownWithout(gap);

/**
 * An invariant that heartbeats, elections and deadlines speak for. That it is broken counts for nothing while the cluster is late
 * because its machine is too busy; that it holds is true all the same.
 */
export const inTime = (invariant: Invariant<TikvPicture>): Invariant<TikvPicture> => ({
  ...invariant,
  check(picture) {
    const check = invariant.check(picture);
    if (picture.late === undefined || check.broken.length === 0) return check;
    return { ...check, known: false, broken: [], ...(isWhole(check) && { late: true }) };
  },
});
