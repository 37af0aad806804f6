import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { CheckFailure } from '../../../src/domain/monitor/violation.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { findStore } from '../state/lookup.js';
import type { MajorityLoss, TikvState } from '../state.js';

const NAME = 'regions-have-majority';
const MAX_NAMED_STORES = 5;

/** Fails if regions no longer have a majority of their voters, and so can serve neither reads nor writes. */
export const regionsHaveMajorityCheck: HealthCheck<TikvState> = {
  name: NAME,
  title: 'every region has a majority of its voting replicas available',
  use: 'files',
  optional: true,
  check(state) {
    const { majorityLoss: loss, health } = state;
    // This check has no result if PD cannot be read or the regions of the down stores cannot all be counted. Other
    // checks already report the unreadable PD and the down stores.
    if (!health.leadership.known || loss?.known === false || (loss?.value.isPartial && loss.value.regions === 0))
      return { invariant: NAME, known: false, broken: [], explained: true, unavailable: true };
    const isLost = loss !== undefined && loss.value.regions > 0;
    return { invariant: NAME, known: true, broken: isLost ? [describeLoss(state, loss.value)] : [] };
  },
};

/**
 * Reports regions that have lost their majority. This becomes the main symptom on the ticket for the first down store.
 * Each other down store keeps its own ticket so that the stores can be repaired in parallel, unless Medic cannot access
 * its host. In that case, it is added to the first store's ticket.
 */
function describeLoss(state: TikvState, { regions, isPartial, stores }: MajorityLoss): CheckFailure {
  const [target = null, ...others] = stores;
  const count = `${isPartial ? 'at least ' : ''}${regions === 1 ? '1 region has lost its' : `${regions} regions have lost their`}`;
  const names = stores.length > MAX_NAMED_STORES ? `${stores.length} stores` : stores.join(' and ');
  const hasNoHostAccess = (name: string) => {
    const processStatus = findStore(state, name)?.witness;
    return processStatus === undefined || isUnavailable(processStatus);
  };
  return {
    target,
    severity: 'critical',
    message: `${count} majority and cannot serve reads or writes: ${names} ${others.length > 0 ? 'are' : 'is'} down`,
    advice:
      'Start the stores that are down, with their data, and do not delete them from PD. Use `pd-ctl unsafe remove-failed-stores` only if their data is gone for good, because it can lose acknowledged writes.',
    involves: others.filter(hasNoHostAccess),
  };
}
