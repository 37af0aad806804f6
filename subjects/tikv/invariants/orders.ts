import type { Reading } from '../../../src/domain/monitor/reading.js';
import type { HealthCheck } from '../../../src/subject/protocol.js';
import { asOld, broken, buildCheck, type Finding, HOLDS, UNKNOWN, unknownWithout } from '../../shared/verdicts/check.js';
import { IMPORT_PAUSE_NOTE, isImportLike } from '../picture/maintenance.js';
import { brakesIn, describeSchedulingBlocker, forgottenSchedulers } from '../picture/orders.js';
import type { TikvState } from '../picture.js';

/**
 * Checks for non-default scheduler configuration. Evictions and pauses are also used for maintenance, in which case an
 * operator must confirm or end them. The check reads PD's own configuration, so load and latency cannot make it fail.
 */
export const ordersAsShipped: HealthCheck<TikvState> = {
  name: 'orders-as-shipped',
  title: 'PD schedules as it does by itself',
  use: 'files',
  optional: true,
  ordered: true,
  check: (picture) => {
    const { schedulers, paused, limits } = picture.vitals.scheduling;
    const foreign = forgottenSchedulers(picture);
    const brakes = brakesIn(picture);
    const words = [...(foreign ?? []).map((name) => `${name} was added`), ...(brakes ?? []).map(describeSchedulingBlocker)];
    if (isImportLike(picture)) words.push(IMPORT_PAUSE_NOTE);
    const finding = buildFinding(words, foreign !== null && brakes !== null, [schedulers, limits, paused]);
    return asOld(buildCheck('orders-as-shipped', 'cluster', finding), schedulers, paused, limits);
  },
};

function buildFinding(words: readonly string[], isKnown: boolean, facts: readonly Reading<unknown>[]): Finding {
  if (words.length > 0) return broken('medium', `PD is told otherwise: ${words.join(', ')}`);
  if (isKnown) return HOLDS;
  const missing = facts.find(({ known }) => !known);
  return missing ? unknownWithout(missing) : UNKNOWN;
}
