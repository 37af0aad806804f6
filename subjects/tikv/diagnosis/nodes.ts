import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Contact } from '../../shared/node-view.js';
import type { ProcessView } from '../../shared/processes/role.js';
import { getProcessManager } from '../processes.js';
import { findPdMember, findPdStore, findStore, getAgeMs, getReachability, isResponding } from '../state/lookup.js';
import { getUnresponsiveMs } from '../state/trends.js';
import type { Reachability, TikvState } from '../state.js';
import { getStatusPortReport } from './facts.js';
import { checkPdMemberServing, checkStoreServing } from './recovery.js';

/** A store in a crash loop may respond between two crashes, but it does not stay up for this long. */
const STABLE_UPTIME_MS = 10 * 60_000;

export const STORES: ProcessView<TikvState> = {
  getManager: getProcessManager,
  checkServing: checkStoreServing,
  find(state, name) {
    const store = findStore(state, name);
    const startedAt = findPdStore(state, name)?.startedAt;
    return (
      store && {
        process: store.witness,
        contact: toContact(getValueOrNull(store.reach)),
        unresponsiveMs: getUnresponsiveMs(state, name),
        mayHaveRestarted: !startedAt || getAgeMs(state, startedAt) <= STABLE_UPTIME_MS,
      }
    );
  },
  readContact(facts, store) {
    const { value, id } = getStatusPortReport(facts, store);
    // A port that Medic has never reached may be bound to loopback, so a refused connection proves nothing.
    const isClosedToMedic = value?.kind === 'refused' && !getReachability(facts.state, store).known;
    return { contact: isClosedToMedic ? 'unknown' : toContact(value), id };
  },
};

export const PD_MEMBERS: ProcessView<TikvState> = {
  getManager: getProcessManager,
  checkServing: checkPdMemberServing,
  find(state, name) {
    const member = findPdMember(state, name);
    return (
      member && {
        process: member.witness,
        contact: toContact(getValueOrNull(member.reach)),
        unresponsiveMs: getUnresponsiveMs(state, name),
        mayHaveRestarted: true,
      }
    );
  },
};

function toContact(reach: Reachability | null): Contact {
  if (!reach) return 'unknown';
  if (isResponding(reach)) return 'serves';
  return reach.kind === 'refused' ? 'refused' : 'silent';
}
