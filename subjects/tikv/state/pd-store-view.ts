import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { PdLeadership, PdStore, Store, TikvState } from '../state.js';
import { doesRespond, findStore, getAgeMs, getTimings, isTiFlashStore, isUnresponsive } from './lookup.js';

/** A store's status according to PD. It is `unknown` if PD has not had time to receive the store's heartbeat. */
export type PdStoreView =
  /** No conclusion is possible, because PD is unreadable or its leader is too new. */
  | { readonly kind: 'unknown'; readonly why: string }
  /** PD does not list the store. It never joined or was removed. */
  | { readonly kind: 'unlisted' }
  /** `silentMs` is the time since the last heartbeat, or `null` if there never was one. */
  | { readonly kind: 'listed'; readonly store: PdStore; readonly silentMs: number | null };

/**
 * Returns PD's view of a store. A PD leader keeps heartbeats in memory. A new leader therefore shows every store as
 * Disconnected, with a last heartbeat that is minutes old, until that store sends it a heartbeat. For such a store,
 * Medic counts the time without heartbeats from the leader change. The result is unknown until that time reaches PD's
 * Disconnected threshold.
 */
export function getPdStoreView(state: TikvState, { pd }: Store): PdStoreView {
  if (!pd.known) return { kind: 'unknown', why: `PD cannot be read: ${pd.reason}` };
  if (pd.value === null) return { kind: 'unlisted' };
  const blindness = isDisconnectedOrDown(pd.value) ? explainStalePdView(state, pd.value) : null;
  if (blindness !== null) return { kind: 'unknown', why: blindness };
  const { lastHeartbeat } = pd.value;
  return { kind: 'listed', store: pd.value, silentMs: lastHeartbeat === null ? null : getAgeMs(state, lastHeartbeat) };
}

/** Checks that the last heartbeat is too recent for PD to mark the store Disconnected, whatever state PD reports. */
export const hasRecentHeartbeat = (state: TikvState, pdView: PdStoreView): boolean =>
  pdView.kind === 'listed' && pdView.silentMs !== null && pdView.silentMs <= getTimings(state).disconnectedMs;

export function isUp(state: TikvState, name: Target): boolean {
  const pdView = getPdViewByName(state, name);
  return pdView.kind === 'listed' && pdView.store.state === 'Up' && hasRecentHeartbeat(state, pdView);
}

export function isMissingHeartbeats(state: TikvState, store: Store): boolean {
  const pdView = getPdStoreView(state, store);
  return pdView.kind === 'listed' && isDisconnectedOrDown(pdView.store);
}

/** Detects a store whose host was removed without informing PD, which lists it until an operator deletes it. */
export function isAbandonedStore(state: TikvState, store: Store): boolean {
  const pdView = getPdStoreView(state, store);
  if (pdView.kind !== 'listed' || pdView.store.state !== 'Down' || pdView.store.regions > 0) return false;
  const mayRun = store.witness.known && store.witness.value.state !== 'exited';
  return !mayRun && (!store.reach.known || store.reach.value.kind !== 'answers');
}

export const describeLastHeartbeat = (silentMs: number | null): string =>
  silentMs === null ? 'no heartbeat received' : `last heartbeat ${formatPreciseAge(silentMs)} ago`;

/** Returns PD's entries for the stores that can hold voters, or `null` unless PD's view of each is reliable. */
export function listVotingStores(state: TikvState): readonly PdStore[] | null {
  const views = state.health.stores
    .filter((store) => !isTiFlashStore(store))
    .map((store) => getPdStoreView(state, store));
  const listed = views.flatMap((pdView) => (pdView.kind === 'listed' ? pdView.store : []));
  return listed.length < views.length ? null : listed;
}

/** A store is lost if it does not respond to Medic, or if PD has had no heartbeat from it for a long time. */
export function isStoreLost(state: TikvState, store: Store): boolean {
  if (isUnresponsive(store)) return true;
  const pdView = getPdStoreView(state, store);
  if (pdView.kind !== 'listed') return false;
  // PD keeps a store Offline even if it dies during its removal, so check the heartbeat age of an Offline store.
  return isDisconnectedOrDown(pdView.store) || (pdView.store.state === 'Offline' && !hasRecentHeartbeat(state, pdView));
}

/**
 * Returns the reason why the PD leader's information may still be incomplete, or `null` if it can be trusted. By default
 * it must have led long enough to have heard from every region.
 */
export function explainNewPdLeader(state: TikvState, withinMs = getTimings(state).regionHeartbeatMs): string | null {
  const { leadership } = state.health;
  if (!leadership.known) return `PD cannot be read: ${leadership.reason}`;
  const { leader, etcdLeader, seenBy, seenSince } = leadership.value;
  if (leader !== etcdLeader)
    return `the PD leader is changing (PD: ${leader ?? 'none'}, etcd: ${etcdLeader ?? 'none'})`;
  const ledMs = getAgeMs(state, seenSince);
  return seenBy === 'change' && ledMs <= withinMs
    ? `${leader} has been PD leader for only ${formatPreciseAge(ledMs)}`
    : null;
}

const isDisconnectedOrDown = ({ state }: PdStore): boolean => state === 'Disconnected' || state === 'Down';

function explainStalePdView(state: TikvState, store: PdStore): string | null {
  const { leadership } = state.health;
  if (!leadership.known) return `PD cannot be read: ${leadership.reason}`;
  if (store.lastHeartbeat === null) return explainFirstHeartbeatWait(state, store);
  if (hasReceivedHeartbeat(leadership.value, store)) return null;
  const ledMs = getAgeMs(state, leadership.value.seenSince);
  if (ledMs > getTimings(state).disconnectedMs) return null;
  return `PD leader ${leadership.value.leader ?? '-'} was first seen ${formatPreciseAge(ledMs)} ago and has no heartbeat from this store yet`;
}

/** Slow scores exist only in the PD leader's memory, so having one proves that a heartbeat reached it. */
function hasReceivedHeartbeat({ seenSince, seenBy }: PdLeadership, { lastHeartbeat, slowScore }: PdStore): boolean {
  if (lastHeartbeat !== null && lastHeartbeat >= seenSince) return true;
  return seenBy === 'first-look' && slowScore !== null;
}

/** A store sends its first heartbeat one interval after it registers. Until then, PD reports it as Down. */
function explainFirstHeartbeatWait(state: TikvState, { startedAt }: PdStore): string | null {
  if (startedAt === null) return null;
  const sinceStart = getAgeMs(state, startedAt);
  if (sinceStart > 2 * getTimings(state).storeHeartbeatMs) return null;
  return `the store started ${formatPreciseAge(sinceStart)} ago and its first heartbeat is not due yet`;
}

export function getPdViewByName(state: TikvState, name: Target): PdStoreView {
  const store = findStore(state, name);
  return store
    ? getPdStoreView(state, store)
    : { kind: 'unknown', why: `${name} is not among the nodes that Medic knows` };
}

/** Returns the age of the last heartbeat, or `null` if it is unknown or older than `withinMs`. */
export function getRecentHeartbeatAgeMs(state: TikvState, store: Target, withinMs: number): number | null {
  const pdView = getPdViewByName(state, store);
  if (pdView.kind !== 'listed' || pdView.silentMs === null) return null;
  return pdView.silentMs <= withinMs ? pdView.silentMs : null;
}

export function countDisconnectedStores(state: TikvState) {
  const silent = state.health.stores.filter((store) => isMissingHeartbeats(state, store));
  return {
    silent: silent.length,
    answering: silent.filter(doesRespond).length,
    leaders: silent.reduce((sum, { pd }) => sum + (getValueOrNull(pd)?.leaders ?? 0), 0),
  };
}

export const knowsAllStores = (state: TikvState): boolean =>
  state.health.stores.every((store) => getPdStoreView(state, store).kind !== 'unknown');
