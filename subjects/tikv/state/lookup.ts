import type { Instant, Target } from '../../../src/domain/ids.js';
import { memoize } from '../../../src/domain/memoize.js';
import { type Gap, gap, getValueOrNull, type Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { type ClusterTimes, PROFILES } from '../profiles.js';
import type { PdMember, PdStore, Reachability, Store, TikvState } from '../state.js';

export const getTimings = ({ profile }: TikvState): ClusterTimes => PROFILES[profile].cluster;

const storeIndexes = new WeakMap<readonly Store[], ReadonlyMap<Target, Store>>();

export function findStore({ health: { stores } }: TikvState, name: Target): Store | null {
  const index = storeIndexes.get(stores) ?? new Map(stores.map((store) => [store.name, store]));
  storeIndexes.set(stores, index);
  return index.get(name) ?? null;
}

export function findPdStore(state: TikvState, name: Target): PdStore | null {
  const store = findStore(state, name);
  return store && getValueOrNull(store.pd);
}

export const findPdMember = ({ health }: TikvState, name: Target): PdMember | null =>
  health.pd.find((member) => member.name === name) ?? null;

export function getProcessStatus(state: TikvState, node: Target): Reading<ProcessStatus> {
  const found = findStore(state, node) ?? findPdMember(state, node);
  return found?.witness ?? buildUnknownNodeGap(state, node);
}

export function getReachability(state: TikvState, node: Target): Reading<Reachability> {
  const found = findStore(state, node) ?? findPdMember(state, node);
  return found?.reach ?? buildUnknownNodeGap(state, node);
}

export const isResponding = (reach: Reachability): boolean => reach.kind === 'answers' && reach.status === 200;

/** Cached, because several checks need the age of each store's heartbeat in every sample. */
const parseInstant = memoize(Date.parse, 2_000);

/** Returns the milliseconds from `then` to the time of the cluster state. Negative if `then` is later. */
export const getAgeMs = ({ at }: TikvState, then: Instant): number => parseInstant(at) - parseInstant(then);

const buildUnknownNodeGap = ({ at }: TikvState, node: Target): Gap =>
  gap(`${node} is not among the nodes that Medic knows`, { at, source: 'picture' });

export const getProcessState = (state: TikvState, node: Target): ProcessStatus['state'] | undefined =>
  getValueOrNull(getProcessStatus(state, node))?.state;

type Node = Pick<Store, 'reach' | 'witness'>;

/* These three are false if the reading is unknown, so none is the negation of another. */
export const doesRespond = ({ reach }: Pick<Node, 'reach'>): boolean => reach.known && isResponding(reach.value);
export const isUnresponsive = ({ reach }: Pick<Node, 'reach'>): boolean => reach.known && !isResponding(reach.value);
export const isNotRunning = ({ witness }: Pick<Node, 'witness'>): boolean =>
  witness.known && witness.value.state !== 'running';

export const isExitedOrPaused = (state: TikvState, node: Target): boolean =>
  isNotRunning({ witness: getProcessStatus(state, node) });

/**
 * Checks whether a store is TiFlash. TiFlash holds columnar replicas as learners, which never vote or lead. A node that
 * stores no data is labelled `tiflash_compute`.
 */
export const isTiFlash = ({ labels }: Pick<PdStore, 'labels'>): boolean =>
  labels?.engine?.startsWith('tiflash') ?? false;

export const isTiFlashStore = ({ pd }: Pick<Store, 'pd'>): boolean =>
  pd.known && pd.value !== null && isTiFlash(pd.value);
