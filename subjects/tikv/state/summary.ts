import { getValueOrNull, isUnavailable, type Reading } from '../../../src/domain/monitor/reading.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import type { ScoreRise, Store, TikvState } from '../state.js';
import { summarizeClients } from './clients.js';
import { describeReachability, formatRegionsHave } from './format.js';
import { doesRespond, getTimings, isNotRunning, isResponding } from './lookup.js';
import { describePdMembers, getPdMajority, isUnchecked, listMembersInQuorum } from './pd-quorum.js';
import { getPdStoreView } from './pd-store-view.js';
import { summarizeReads } from './reads.js';
import { describeSchedulingBlocker, listForeignSchedulers, listSchedulingBlockers } from './scheduler-config.js';
import { isDrained } from './trends.js';
import { describeMixedVersions } from './versions.js';

/** If more stores than this are unhealthy, they probably share a cause. */
const MAX_STORES_SHOWN = 6;

/** Summarises the cluster state in a few lines. The first is the headline. */
export function summarizeTikvState(state: TikvState): readonly string[] {
  const troubled = state.health.stores.filter(
    (store) => !isStoreHealthy(state, store) && !isOnlyMissingPdData(state, store),
  );
  return [
    formatHeadline(state),
    ...troubled.slice(0, MAX_STORES_SHOWN).map((store) => formatStoreLine(state, store)),
    formatPdLine(state),
    formatRegionsLine(state),
    formatLeadersLine(state),
    formatClientsLine(state),
    ...formatSignalsLine(state),
    ...formatUnavailableLine(state),
  ];
}

function formatHeadline(state: TikvState): string {
  const { pendingPeer } = state.health.regions;
  const pending = pendingPeer.known ? pendingPeer.value : 0;
  const extra = pending > 0 ? `, ${formatRegionsHave(pending)} a pending peer` : '';
  return `${describeStoreCounts(state)}, ${describePdStatus(state)}${extra}`;
}

/** A store that PD does not report counts as unknown rather than down, as in `2 of 4 stores Up, 2 unknown`. */
function describeStoreCounts(state: TikvState): string {
  const { stores } = state.health;
  const unknown = stores.filter((store) => getStoreState(state, store) === 'unknown').length;
  if (unknown > 0 && unknown === stores.length) return `state of ${unknown} stores unknown`;
  const up = stores.filter((store) => getStoreState(state, store) === 'Up');
  // Point out stores that are Up in PD but unhealthy, because PD reports a dead store as Up until its heartbeat is
  // overdue.
  const doubted = up.filter((store) => !isStoreHealthy(state, store));
  const counts = `${up.length} of ${stores.length} stores Up${unknown > 0 ? `, ${unknown} unknown` : ''}`;
  if (doubted.length === 0) return counts;
  const problems = [...new Set(doubted.map(describeStoreProblem))].map((problem) => {
    const names = doubted.filter((store) => describeStoreProblem(store) === problem).map(({ name }) => name);
    return `${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} ${problem}`;
  });
  return `${problems.join('; ')} (PD still reports ${counts})`;
}

function describeStoreProblem({ reach, witness }: Store): string {
  if (reach.known && !isResponding(reach.value))
    return reach.value.kind === 'answers' ? 'returning errors' : 'not responding';
  return isNotRunning({ witness }) ? 'not running' : 'not confirmed healthy';
}

function describePdStatus(state: TikvState): string {
  if (state.health.clusterIdChange) return "PD's cluster ID has changed";
  const { leadership } = state.health;
  const { voters, need } = getPdMajority(state);
  const count = listMembersInQuorum(state).length;
  const unchecked = state.health.pd.filter(isUnchecked).length;
  if (leadership.known && unchecked > 0)
    return `${count} of ${voters.length} PD members in quorum (${unchecked} not checked)`;
  if (count < need || !leadership.known) return 'PD unreadable';
  return count === voters.length ? 'PD ok' : `PD ${count} of ${voters.length}`;
}

const isStoreHealthy = (state: TikvState, store: Store): boolean =>
  isRunningAndResponding(store) && getStoreState(state, store) === 'Up';

/** Checks that the store is running and responding. Sources that Medic cannot access are ignored. */
function isRunningAndResponding(store: Store): boolean {
  const runs = isUnavailable(store.witness) || (store.witness.known && store.witness.value.state === 'running');
  return runs && (isUnavailable(store.reach) || doesRespond(store));
}

/** One summary line covers all stores that run and respond while PD reports nothing about any store. */
function isOnlyMissingPdData(state: TikvState, store: Store): boolean {
  return !state.health.leadership.known && !store.pd.known && isRunningAndResponding(store);
}

function getStoreState(state: TikvState, store: Store): string {
  const pdView = getPdStoreView(state, store);
  return pdView.kind === 'listed' ? pdView.store.state : pdView.kind;
}

function formatStoreLine(state: TikvState, store: Store): string {
  const port = formatReading(store.reach, describeReachability);
  const host = formatReading(store.witness, describeProcessStatus);
  const restart = getValueOrNull(store.witness)?.startsAgain ? ', and the service manager is about to restart it' : '';
  return `${store.name}: ${describePdStoreView(state, store)}; status port: ${port}; host: ${host}${restart}`;
}

function describePdStoreView(clusterState: TikvState, store: Store): string {
  const pdView = getPdStoreView(clusterState, store);
  // If PD is unreadable, omit the reason here, because the summary's PD line gives it.
  if (pdView.kind === 'unknown') return `state in PD unknown${store.pd.known ? ` (${pdView.why})` : ''}`;
  if (pdView.kind === 'unlisted') return 'not listed by PD';
  const { state, leaders, pendingPeers } = pdView.store;
  const age = pdView.silentMs === null ? 'no heartbeat received' : `heartbeat ${formatPreciseAge(pdView.silentMs)} ago`;
  return `PD reports ${state}, ${age}, ${leaders} leaders, ${pendingPeers} pending peers`;
}

function formatPdLine(state: TikvState): string {
  const { leadership } = state.health;
  const leader = leadership.known ? `leader ${leadership.value.leader ?? 'none'}` : `unreadable: ${leadership.reason}`;
  return `PD: ${leader}; ${describePdMembers(state)}`;
}

function formatRegionsLine({ health: { regions, leadership } }: TikvState): string {
  const { total, withLeader, pendingPeer, downPeer, missingPeer } = regions;
  if (![total, withLeader, pendingPeer, downPeer, missingPeer].some(({ known }) => known))
    return `regions: unknown${leadership.known ? ` (${total.known ? '' : total.reason})` : ''}`;
  const count = (reading: Reading<number>) => formatReading(reading, String);
  return (
    `regions, as PD reports them: ${count(regions.total)}, with a leader: ${count(regions.withLeader)}, with a pending peer: ` +
    `${count(regions.pendingPeer)}, with a down peer: ${count(regions.downPeer)}, missing a peer: ${count(regions.missingPeer)}`
  );
}

/** When at least this many stores have the same leader count, they are grouped instead of named. */
const MIN_STORES_TO_GROUP = 3;

/** Summarizes leader counts, for example `leaders: tikv-2 0, 6 each on 3 other stores`. */
function formatLeadersLine(state: TikvState): string {
  const { stores, leadership } = state.health;
  if (!leadership.known && stores.every(({ pd }) => !pd.known)) {
    const answering = stores.filter((store) => store.reach.known && isRunningAndResponding(store)).length;
    const unchecked = stores.filter(({ reach }) => !reach.known).length;
    const rest = unchecked > 0 ? `, ${unchecked} not checked` : '';
    return `leaders: unknown; ${answering} of ${stores.length} stores are running and respond to Medic${rest}`;
  }
  const counts = state.health.stores.map((store) => {
    const pdView = getPdStoreView(state, store);
    return { name: store.name, count: pdView.kind === 'listed' ? String(pdView.store.leaders) : '?' };
  });
  const sharing = (count: string) => counts.filter((one) => one.count === count).length;
  const usual = counts.map(({ count }) => count).reduce((a, b) => (sharing(b) > sharing(a) ? b : a), '');
  const groupedValue = sharing(usual) >= MIN_STORES_TO_GROUP ? usual : null;
  const named = counts.filter(({ count }) => count !== groupedValue).map(({ name, count }) => `${name} ${count}`);
  const rest = `${groupedValue} each on ${sharing(usual)} ${named.length === 0 ? 'stores' : 'other stores'}`;
  return `leaders: ${[...named.slice(0, 2 * MAX_STORES_SHOWN), ...(groupedValue === null ? [] : [rest])].join(', ')}`;
}

/** A probe is opt-in, so its absence is mentioned only if nothing else says what clients get. */
function formatClientsLine(state: TikvState): string {
  const reads = summarizeReads(state);
  if (reads === null) return describeProbe(state);
  return isUnavailable(state.health.probe) ? reads : `${describeProbe(state)}; ${reads}`;
}

function describeProbe(state: TikvState): string {
  const { probe } = state.health;
  const clients = summarizeClients(state);
  if (clients !== null) return clients;
  if (!probe.known) return `probe: ${probe.reason}`;
  const { regionsOk, regionsFailed, errors, p99Ms } = probe.value;
  const kinds = Object.keys(errors).join(', ');
  const failureSuffix = regionsFailed > 0 ? `, ${regionsFailed} failed (${kinds})` : '';
  return `probe: ${regionsOk} of ${regionsOk + regionsFailed} regions served, p99 ${p99Ms ?? '-'} ms${failureSuffix}`;
}

/** Lists the data sources that are permanently inaccessible, so that an investigation does not wait for them. */
function formatUnavailableLine({ health: { stores } }: TikvState): readonly string[] {
  const closed = stores.filter(({ reach }) => isUnavailable(reach)).length;
  const hidden = stores.filter(({ witness }) => isUnavailable(witness)).map(({ name }) => name);
  const some = hidden.length < stores.length ? ` of ${hidden.slice(0, 2 * MAX_STORES_SHOWN).join(', ')}` : '';
  const summaryParts = [
    ...(hidden.length > 0 ? [`hosts: Medic has no access, so it cannot query the process status${some}`] : []),
    ...(closed > 0 ? [`Medic has no access to the status ports of ${closed} of ${stores.length} stores`] : []),
  ];
  return summaryParts.length === 0 ? [] : [summaryParts.join('; ')];
}

function formatSignalsLine(state: TikvState): readonly string[] {
  const { scheduling, stores, trends } = state.health;
  const scoreRises = (getValueOrNull(trends.rises) ?? []).filter(({ fellAt }) => fellAt === null);
  const drained = stores.filter(({ name }) => isDrained(state, name)).map(({ name }) => `${name} lost its leaders`);
  const held = getValueOrNull(scheduling.held) ?? {};
  const added = (listForeignSchedulers(scheduling) ?? []).flatMap(
    (name) => held[name]?.map((id) => `${name}-${id}`) ?? name,
  );
  const orders = [...added, ...(listSchedulingBlockers(state) ?? []).map(describeSchedulingBlocker)];
  const versions = describeMixedVersions(state);
  const summaryParts = [
    ...(scoreRises.length > 0
      ? [`rising slow scores: ${scoreRises.slice(0, MAX_RISES_SHOWN).map(describeScoreRise).join(', ')}`]
      : []),
    ...drained,
    ...describeHeartbeatGaps(state),
    ...(orders.length > 0 ? [`non-default PD settings: ${orders.join(', ')}`] : []),
    ...(versions.length > 0 ? [`nodes run different versions: ${versions.join(' and ')}`] : []),
  ];
  return summaryParts.length === 0 ? [] : [`notes: ${summaryParts.join('; ')}`];
}

function describeHeartbeatGaps(state: TikvState): readonly string[] {
  const stores = Object.entries(state.health.trends.heartbeatGapsMs ?? {})
    .slice(0, MAX_STORES_SHOWN)
    .map(([name, gapsMs]) => `${name} ${gapsMs.map(formatPreciseAge).join(' then ')}`);
  if (stores.length === 0) return [];
  return [
    `time between the last heartbeats, normally ${formatPreciseAge(getTimings(state).storeHeartbeatMs)}: ${stores.join(', ')}`,
  ];
}

/** A slow link produces two rises, and a store that is slow to all the others produces a few more. */
const MAX_RISES_SHOWN = 6;

const describeScoreRise = ({ kind, reporter, about, from, to }: ScoreRise): string =>
  kind === 'store'
    ? `slow_score of ${about} from ${from} to ${to}`
    : `${reporter}'s network slow score for ${about} from ${from} to ${to}`;

function formatReading<T>(reading: Reading<T>, formatValue: (value: T) => string): string {
  return reading.known ? formatValue(reading.value) : `unknown (${reading.reason})`;
}
