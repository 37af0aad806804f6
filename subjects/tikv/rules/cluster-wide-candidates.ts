import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import { open, refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { buildStoresQuery } from '../services.js';
import { isResponding } from '../state/lookup.js';
import { getPdStoreView } from '../state/pd-store-view.js';
import type { TikvState } from '../state.js';
import { buildPdStaleCandidate } from './pd-candidates.js';
import type { TikvFacts } from './responses.js';
import { getEvidenceId } from './responses.js';

/** Candidate causes when most stores fail at once. The cause is something they share rather than any one store. */
export const listClusterWideCandidates = (): readonly CandidateCause<TikvState>[] => [
  {
    cause: { class: 'pd-stale', target: 'cluster' },
    claim: 'PD is not accepting store heartbeats',
    queries: [buildStoresQuery()],
    assess: assessPdMissingHeartbeats,
  },
  {
    cause: { class: 'link-loss', target: 'cluster' },
    claim: 'something shared by all stores has failed, such as the network or power',
    queries: [buildStoresQuery()],
    assess: assessSharedFailure,
  },
  buildPdStaleCandidate(),
];

interface DisconnectedCounts {
  readonly silent: number;
  readonly answering: number;
  readonly leaders: number;
}

function countDisconnectedStores(state: TikvState): DisconnectedCounts {
  const silent = state.health.stores.flatMap((store) => {
    const pdView = getPdStoreView(state, store);
    return pdView.kind === 'listed' && ['Disconnected', 'Down'].includes(pdView.store.state)
      ? [{ store, leaders: pdView.store.leaders }]
      : [];
  });
  return {
    silent: silent.length,
    answering: silent.filter(({ store: { reach } }) => reach.known && isResponding(reach.value)).length,
    leaders: silent.reduce((sum, { leaders }) => sum + leaders, 0),
  };
}

const knowsAllStores = (state: TikvState): boolean =>
  state.health.stores.every((store) => getPdStoreView(state, store).kind !== 'unknown');

const getEvidenceIds = (facts: TikvFacts) => [facts.stateId, getEvidenceId(facts, buildStoresQuery())];

function assessPdMissingHeartbeats(facts: TikvFacts): Assessment {
  const { silent, answering, leaders } = countDisconnectedStores(facts.state);
  const ids = getEvidenceIds(facts);
  if (silent === 0 && !knowsAllStores(facts.state))
    return open(0.2, 'Medic could not get the state of some stores from PD');
  if (silent === 0) return refuted('PD is receiving heartbeats from its stores', { against: ids });
  if (answering < silent)
    return answering === 0
      ? open(0.2, `none of the ${silent} stores with missing heartbeats is known to be responding to Medic`)
      : open(0.4, `${answering} of the ${silent} stores with missing heartbeats respond to Medic`, { for: ids });
  const message = `PD is missing heartbeats from ${silent} stores at once, but all of those stores respond to Medic`;
  const led = leaders > 0 ? ` and lead ${leaders} regions` : '';
  return supported(0.85, `${message}${led}: the problem is PD itself or connectivity from the stores to PD`, {
    for: ids,
  });
}

function assessSharedFailure(facts: TikvFacts): Assessment {
  const { silent, answering } = countDisconnectedStores(facts.state);
  if (answering > 0) return refuted(`${answering} of the stores respond to Medic`, { against: getEvidenceIds(facts) });
  const heartbeatSuffix = knowsAllStores(facts.state) ? ', but PD is receiving heartbeats from the stores' : '';
  return undecided(
    silent > 0
      ? `heartbeats from ${silent} stores are missing at once`
      : `the stores are not responding to Medic${heartbeatSuffix}`,
    { checkNext: 'the network and power supply that the stores share' },
    { for: getEvidenceIds(facts) },
  );
}
