import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import { instant } from '../../../src/domain/ids.js';
import { factOf, gap, mapReading, type Reading, type Seen } from '../../../src/domain/monitor/reading.js';
import { totalStallMs } from '../../../src/host/responsive-clock.js';
import { busyWords, isTooSlowFor, type SlowdownWatch, startSlowdownWatch } from '../../../src/host/slowdown.js';
import type { SubjectEyes, Tier } from '../../../src/subject/protocol.js';
import type { StatusOf } from '../../shared/processes/look.js';
import type { Service } from '../../shared/processes/manager.js';
import type { TikvInventory } from '../inventory.js';
import type { Clients, Placement, Probe, TikvPicture, Vitals } from '../picture.js';
import type { Profile } from '../profiles.js';
import type { Gentleness } from './gently.js';
import type { HeldRegions } from './held-regions.js';
import type { HttpAccess } from './http.js';
import { createHttpDoor } from './http-door.js';
import { createLeaderWatch } from './leader-memory.js';
import { isSomethingDown, withoutOwnStall } from './own-stall.js';
import { createPdClient } from './pd-client.js';
import { doorsTo } from './pd-doors.js';
import { createPdLook } from './pd-look.js';
import { askPdForOthers, createMemberLook, lookAtMember, withWitness } from './pd-members.js';
import type { PdReader } from './pd-readings.js';
import type { PdMembers } from './pd-schemas.js';
import { nameStores, type StoreNames } from './pd-stores.js';
import { placementOf } from './placement.js';
import { EVERY_PORT_IS_OPEN, type PortMemory } from './port-memory.js';
import { unitsForProof } from './proof-units.js';
import { lookAtPorts, storesOf } from './store-looks.js';
import { createTrendWatch } from './trend-watch.js';

export interface TikvEyesOptions {
  readonly inventory: TikvInventory;
  /** The ID that PD is expected to report. Absent: any. */
  readonly clusterId?: string;
  readonly profile: Profile;
  /** The word of the hosts on the nodes of these `units`, else on all. `tier`: of the picture that it is for. */
  readonly askHosts: (tier: Tier, signal?: AbortSignal, units?: readonly Service[]) => Promise<StatusOf>;
  /** What stands in the way on the hosts, for tickets; see `TikvPicture.hosts`. Absent: they are not asked. */
  readonly lookOnHosts?: (units: readonly Service[], signal?: AbortSignal) => Promise<TikvPicture['hosts']>;
  /** What runs the nodes; see `TikvPicture.units`. */
  readonly units?: readonly Service[];
  /** Works on its own; its owner starts and closes it. */
  readonly probe: { reading(): Reading<Probe> };
  /** The same for clients that tell how they are served. Absent: nobody does. */
  readonly clients?: { reading(): Reading<Clients> };
  /** Epoch ms. */
  readonly clock: () => number;
  /** How PD and the status ports are talked to. Absent: plain HTTP. */
  readonly access?: () => HttpAccess;
  /** For a cluster that others live from; see `gentlenessOf`. Absent: as for a lab of our own. */
  readonly gently?: Gentleness;
  /** Which ports have answered before. Absent: each is meant for us. */
  readonly ports?: PortMemory;
  /** The cluster runs on this machine, too: what makes Medic late makes it late. */
  readonly isBeside?: true;
  /** See `OpenDeps`. */
  readonly isAsked?: true;
  /** How busy this machine is; closed with the eyes. Absent: measured. */
  readonly slowdown?: SlowdownWatch;
}

/**
 * Looks at a TiKV cluster. Everything is asked in parallel, so that a look takes one deadline at worst. It remembers who
 * led PD and how scores and leader counts moved, and should therefore live as long as its process.
 */
export function createTikvEyes(options: TikvEyesOptions): SubjectEyes<TikvPicture> {
  const {
    inventory,
    profile,
    askHosts,
    units,
    probe,
    clients,
    clock,
    access,
    gently,
    ports = EVERY_PORT_IS_OPEN,
  } = options;
  const { isBeside, isAsked, lookOnHosts, slowdown = startSlowdownWatch() } = options;
  const { requestMs } = profile.watch;
  const given = gently?.endpoints ?? [];
  const doors = gently ? doorsTo(inventory.pd, given) : inventory.pd;
  const pd = createPdClient({ endpoints: doors, requestMs, access });
  const reader: PdReader = { pd, clock };
  const leadershipOf = createLeaderWatch();
  const trendsOf = createTrendWatch(profile.cluster.regionHeartbeatMs, { isAsked });
  const lookAtPd = createPdLook({
    reader,
    everyMs: profile.cluster.storeHeartbeatMs,
    gently,
    doors: doors.map(({ name }) => name),
  });
  const memberLooks = inventory.pd.map((member) =>
    gently
      ? createMemberLook(reader, member, { ...gently, ports, isGiven: given.includes(member.clientUrl) })
      : (_: Tier, signal?: AbortSignal) => lookAtMember(reader, member, signal),
  );
  const lookAtMembers = async (tier: Tier, signal?: AbortSignal) =>
    askPdForOthers(reader, await Promise.all(memberLooks.map((look) => look(tier, signal))), signal);

  let answering: ReadonlySet<string> = new Set();

  async function observe(tier: Tier, signal?: AbortSignal, proving?: Cause): Promise<TikvPicture> {
    const few = proving && units && unitsForProof(proving, { units, inventory, answering });
    const at = instant(clock());
    const stalledBeforeMs = totalStallMs();
    const [witnessOf, members, told, met, hosts] = await Promise.all([
      askHosts(tier, signal, few?.processes ?? units),
      lookAtMembers(tier, signal),
      lookAtPd(tier, signal),
      lookAtPorts(
        { inventory, requestMs, clock, access, ports, goodForMs: tier === 'vitals' ? gently?.portsMs : 0 },
        signal,
      ),
      tier === 'placement' ? lookOnHosts?.(few?.hosts ?? units ?? [], signal) : undefined,
    ]);
    const { listed, stores, regions, scheduling, held } = told;
    const entries = mapReading(stores, (list) => list.stores);
    const names = nameStores(factOf(entries) ?? [], inventory);
    const seen = {
      pd: members.map((member) => withWitness(member, witnessOf)),
      leadership: leadershipOf(listed, members),
      ...compareClusterId(options.clusterId, listed),
      stores: storesOf({ inventory, entries, names, ports: met, witnessOf }),
      regions,
      probe: probe.reading(),
      ...(clients && { clients: clients.reading() }),
      scheduling,
    };
    const nodes = [...seen.pd, ...seen.stores];
    answering = new Set(nodes.flatMap(({ name, reach }) => (factOf(reach)?.kind === 'answers' ? [name] : [])));
    const slower = slowdown.worst();
    const busy = isTooSlowFor(profile.name, slower) ? busyWords(slower) : undefined;
    const lostMs = Math.round(totalStallMs() - stalledBeforeMs);
    const vitals = withoutOwnStall(seen, { lostMs, requestMs, busy });
    return {
      at,
      profile: profile.name,
      vitals: { ...vitals, trends: trendsOf({ at, ...vitals }) },
      placement: whoHoldsWhat({ held, stores, names, seen: { at, source: 'pd' } }),
      ...(units && { units }),
      ...(hosts && { hosts }),
      ...(busy && isBeside && !isSomethingDown(seen) && { late: busy }),
    };
  }

  const http = createHttpDoor({ inventory, pd, requestMs, access });
  return { observe, http, close: async () => slowdown.close() };
}

function compareClusterId(expected: string | undefined, members: Reading<PdMembers>): Pick<Vitals, 'clusterIdChange'> {
  const found = factOf(members)?.header?.cluster_id;
  // A member that is still starting reports 0.
  if (expected === undefined || found === undefined || found === '0' || found === expected) return {};
  return { clusterIdChange: { expected, found } };
}

interface PlacementFacts {
  readonly held: Reading<HeldRegions> | null;
  readonly stores: Reading<unknown>;
  readonly names: StoreNames;
  readonly seen: Seen;
}

/** Regions name stores by id; without the list of stores they name nobody. */
function whoHoldsWhat({ held, stores, names, seen }: PlacementFacts): Reading<Placement> {
  if (held === null) return gap('not asked for', seen);
  if (!stores.known) return stores;
  return mapReading(held, (regions) => placementOf(regions, names));
}
