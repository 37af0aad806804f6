import { instant } from '../../../src/domain/ids.js';
import { gap, getValueOrNull, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { countStallsDuring, totalStallMs } from '../../../src/host/responsive-clock.js';
import { describeSlowdown, isTooSlowFor, type SlowdownWatch, startSlowdownWatch } from '../../../src/host/slowdown.js';
import type { ObservationTier, SubjectObserver } from '../../../src/subject/observer.js';
import type { Service } from '../../shared/processes/manager.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import type { TikvInventory } from '../inventory.js';
import type { Profile } from '../profiles.js';
import { createReadsQuery } from '../reads/query.js';
import { createTestReader, type TestReader } from '../reads/test-reads.js';
import { isUnresponsive } from '../state/lookup.js';
import type { ClientStatsByStore, ClusterHealth, PlacedRegion, Placement, Probe, TikvState } from '../state.js';
import { createApiClient } from './api-client.js';
import type { HttpAccess } from './http.js';
import { createLeaderWatch } from './leader-memory.js';
import { discountLocalStall, isSomethingDown } from './local-stall.js';
import { createMajorityLossQuery } from './majority-loss.js';
import { createPdClient, listPdEndpoints } from './pd-client.js';
import { createMemberQuery, fillMemberHealthFromPd, observePdMember } from './pd-members.js';
import { createPdQuery } from './pd-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { admissionSchema, isLearner, listVoterSets, type PdMembers, type PdRegions } from './pd-schemas.js';
import { getStoreName, nameStores, type StoreNames } from './pd-stores.js';
import { listMembersWithoutQuorum, nameVoters } from './pd-voters.js';
import type { PollingBudget } from './polling-budget.js';
import { EVERY_PORT_IS_OPEN, type PortMemory } from './port-memory.js';
import type { RegionListing } from './region-listing.js';
import { buildStores, observeStorePorts, recheckOverdueStores } from './store-queries.js';
import { createTrendWatch } from './trend-watch.js';
import { selectVerificationUnits } from './verification-units.js';

export interface TikvObserverOptions {
  readonly inventory: TikvInventory;
  /** The cluster ID that PD is expected to report. If omitted, any ID is accepted. */
  readonly clusterId?: string;
  readonly profile: Profile;
  /** Covers all nodes if `units` is omitted. `tier` is `vitals` for monitoring and `placement` for a ticket. */
  readonly fetchProcessStatus: (
    tier: ObservationTier,
    signal?: AbortSignal,
    units?: readonly Service[],
  ) => Promise<ProcessStatusLookup>;
  /** The services that run the nodes. See `TikvState.units`. */
  readonly units?: readonly Service[];
  /** Sends the reads that write nothing. If omitted, a new one is created, which has never reached a store. */
  readonly testReader?: TestReader;
  /** Probe that writes and reads test keys in the background. The caller starts and closes it. */
  readonly probe: { reading(): Reading<Probe> };
  readonly clients?: { reading(): Reading<ClientStatsByStore> };
  readonly clock: () => number;
  /** Returns the credentials for PD and the status ports. If omitted, plain HTTP is used. */
  readonly access?: () => HttpAccess;
  /** Polling limits for a production cluster. See `computePollingBudget`. Omitted for a lab cluster. */
  readonly pollingBudget?: PollingBudget;
  /** Tracks which ports have responded before. If omitted, every port is assumed to be reachable. */
  readonly ports?: PortMemory;
  /** Set if the cluster runs on the same machine as Medic, so load that delays Medic also delays the cluster. */
  readonly isColocated?: true;
  /** Set for a one-off investigation, which has no monitoring history to compare with. */
  readonly isOnDemand?: true;
  /** Measures how overloaded this machine is. Closed together with the observer. If omitted, a new one is started. */
  readonly slowdown?: SlowdownWatch;
}

/**
 * Creates the observer for a TiKV cluster. Queries run in parallel, so an observation takes about one request
 * timeout, and one more if an overdue heartbeat triggers an extra check of a store, or a verification waits for test
 * reads. The observer remembers the PD leader and the history of slow scores and leader counts, so keep it for the
 * lifetime of the process.
 */
export function createTikvObserver(options: TikvObserverOptions): SubjectObserver<TikvState> {
  const { inventory, profile, fetchProcessStatus, units, probe, clients, clock, access, pollingBudget } = options;
  const { ports = EVERY_PORT_IS_OPEN, isColocated, isOnDemand, slowdown = startSlowdownWatch() } = options;
  const { requestMs } = profile.watch;
  const given = pollingBudget?.endpoints ?? [];
  const endpoints = pollingBudget ? listPdEndpoints(inventory.pd, given) : inventory.pd;
  const pd = createPdClient({ endpoints, requestMs, access });
  const reader: PdReader = { pd, clock };
  const trackLeadership = createLeaderWatch();
  const trackTrends = createTrendWatch(profile.cluster.regionHeartbeatMs, {
    isOnDemand,
    storeHeartbeatMs: profile.cluster.storeHeartbeatMs,
  });
  // Forces the cached scheduler list to be read again. A store that has just stopped may be in a planned restart, and
  // the cached list may not include its evict-leader scheduler yet.
  let hasStoreJustStopped = false;
  let refusing: ReadonlySet<string> = new Set();
  const observePd = createPdQuery({
    reader,
    isSchedulingOutdated: () => hasStoreJustStopped,
    everyMs: profile.cluster.storeHeartbeatMs,
    pollingBudget,
    endpointNames: endpoints.map(({ name }) => name),
  });
  const memberQueries = inventory.pd.map((member) =>
    pollingBudget
      ? createMemberQuery(reader, member, { ...pollingBudget, ports, isGiven: given.includes(member.clientUrl) })
      : (_: ObservationTier, signal?: AbortSignal) => observePdMember(reader, member, signal),
  );
  async function observeMembers(tier: ObservationTier, signal?: AbortSignal) {
    const asked = await Promise.all(memberQueries.map((queryMember) => queryMember(tier, signal)));
    return Promise.all([
      fillMemberHealthFromPd(reader, asked, signal),
      listMembersWithoutQuorum(reader, asked, signal),
    ]);
  }

  const observeMajorityLoss = pollingBudget && createMajorityLossQuery(reader);
  const observeReads = createReadsQuery({
    testReader: options.testReader ?? createTestReader(clock),
    reader,
    inventory,
    clusterId: options.clusterId,
    access,
    watch: profile.watch,
    everyMs: pollingBudget?.readsMs ?? profile.watch.sampleMs,
  });
  let answering: ReadonlySet<string> = new Set();

  async function observe(
    ...[tier, signal, proving, scope, suspects]: Parameters<SubjectObserver<TikvState>['observe']>
  ): Promise<TikvState> {
    const processes =
      proving && units
        ? selectVerificationUnits(proving, { units, inventory, answering })
        : units?.filter(({ host }) => scope?.hosts?.includes(host) ?? true);
    const at = instant(clock());
    const stalledBeforeMs = totalStallMs();
    const goodForMs = tier === 'vitals' ? pollingBudget?.portsMs : 0;
    const portOptions = {
      inventory,
      requestMs,
      clock,
      access,
      ports,
      goodForMs,
      retryWaitMs: suspects && requestMs / 6,
    };
    const [lookupStatus, [members, listedWithoutQuorum], pdView, rotated] = await Promise.all([
      fetchProcessStatus(tier, signal, processes),
      observeMembers(tier, signal),
      observePd(scope?.hosts ? 'vitals' : tier, signal),
      observeStorePorts(portOptions, signal),
    ]);
    const { listed, stores, regions, scheduling, held } = pdView;
    const entries = mapReading(stores, (list) => list.stores);
    const names = nameStores(getValueOrNull(entries) ?? [], inventory);
    const storePorts = await recheckOverdueStores(
      { ...portOptions, heartbeatMs: profile.cluster.storeHeartbeatMs, sampledAt: at },
      { entries, names, ports: rotated },
      signal,
    );
    const voters = getValueOrNull(listed)?.members ?? listedWithoutQuorum ?? [];
    const seen = {
      pd: members.map((member) => ({ ...member, witness: lookupStatus(member.name) })),
      ...(voters.length > 0 && { pdVoters: nameVoters(voters, inventory.pd) }),
      leadership: trackLeadership(listed, members),
      ...compareClusterId(options.clusterId, listed),
      stores: buildStores({ inventory, entries, names, ports: storePorts, lookupStatus }),
      regions,
      probe: probe.reading(),
      ...(clients && { clients: clients.reading() }),
      scheduling,
    };
    const nodes = [...seen.pd, ...seen.stores];
    const refused = seen.stores
      .filter(({ reach }) => getValueOrNull(reach)?.kind === 'refused')
      .map(({ name }) => name);
    hasStoreJustStopped = refused.some((name) => !refusing.has(name));
    refusing = new Set(refused);
    answering = new Set(nodes.filter(({ reach }) => getValueOrNull(reach)?.kind === 'answers').map(({ name }) => name));
    const slower = slowdown.worst();
    const busy = isTooSlowFor(profile.name, slower) ? describeSlowdown(slower) : undefined;
    const lostMs = Math.round(totalStallMs() - stalledBeforeMs);
    const health = discountLocalStall(seen, { lostMs, requestMs, busy });
    // Regions refer to stores by ID, so the placement is unknown without the store list.
    const placement = held && (stores.known ? mapReading(held, (listing) => buildPlacement(listing, names)) : stores);
    const state: TikvState = {
      at,
      profile: profile.name,
      health: { ...health, trends: trackTrends({ at, ...health }) },
      placement: placement ?? gap('region placement was not requested in this poll', { at, source: 'pd' }),
      ...(units && { units }),
      ...(busy && isColocated && !isSomethingDown(seen) && { late: busy }),
    };
    const mayBeRefused = units && tier === 'placement' && !scope && stores.known && seen.stores.some(isUnresponsive);
    // Only a verification must wait for reads that hang. Anything else can use the last round, which has its own time.
    const waitMs = proving ? Number.POSITIVE_INFINITY : requestMs / 6;
    const [reads, majorityLoss, admission] = await Promise.all([
      observeReads(seen, { isForTicket: tier === 'placement', waitMs }),
      observeMajorityLoss?.(state, signal),
      mayBeRefused && readPd(reader, '/config', admissionSchema, signal),
    ]);
    return {
      ...state,
      health: { ...state.health, reads },
      ...(majorityLoss && { majorityLoss }),
      ...(admission && { admission }),
    };
  }

  const http = createApiClient({ inventory, pd, requestMs, access });
  return { observe: (...args) => countStallsDuring(observe(...args)), http, close: async () => slowdown.close() };
}

function compareClusterId(
  expected: string | undefined,
  members: Reading<PdMembers>,
): Pick<ClusterHealth, 'clusterIdChange'> {
  const found = getValueOrNull(members)?.header?.cluster_id;
  // Ignore a cluster ID of 0, which a PD member reports while it is still starting.
  if (expected === undefined || found === undefined || found === '0' || found === expected) return {};
  return { clusterIdChange: { expected, found } };
}

function buildPlacement({ list, others }: RegionListing, names: StoreNames): Placement {
  const regions = list.regions.map((region) => toPlacedRegion(region, names));
  if (!others) return { regions };
  return {
    regions,
    others: others.kind === 'elsewhere' ? { ...others, store: getStoreName(names, others.store) } : others,
  };
}

function toPlacedRegion(region: PdRegions['regions'][number], names: StoreNames): PlacedRegion {
  const getPeerStoreName = ({ store_id }: { store_id: string }) => getStoreName(names, store_id);
  const sets = listVoterSets(region.peers);
  return {
    id: region.id,
    voters: region.peers.filter((peer) => !isLearner(peer)).map(getPeerStoreName),
    ...(sets.length > 1 && { joint: sets.map((set) => set.map(getPeerStoreName)) }),
    learners: region.peers.filter(isLearner).map(getPeerStoreName),
    leader: getLeaderName(region.leader?.store_id, names),
    pending: (region.pending_peers ?? []).map(getPeerStoreName),
    down: (region.down_peers ?? []).map(({ peer }) => getPeerStoreName(peer)),
  };
}

/** PD returns `{}` or store 0 for a leader that has not reported since PD loaded the region. */
function getLeaderName(id: string | undefined, names: StoreNames): string | null {
  return id === undefined || id === '0' ? null : getStoreName(names, id);
}
