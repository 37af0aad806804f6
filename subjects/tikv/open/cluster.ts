import { type Renewed, renewed } from '../../../src/config/renewed.js';
import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { instant } from '../../../src/domain/ids.js';
import { gap } from '../../../src/domain/monitor/reading.js';
import type { HttpAnswer, SubjectObserver } from '../../../src/subject/protocol.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { observeHostStates } from '../../shared/host-diagnostics/look.js';
import { observeProcesses } from '../../shared/processes/look.js';
import { fleetTikv } from '../fleet.js';
import { resolveAlertTarget } from '../invariants/alerts.js';
import { buildEndpointMap, nodeAt } from '../inventory.js';
import { type ClientsWatch, watchClients } from '../observe/clients.js';
import { listConnections } from '../observe/connections.js';
import { discover, unseenInventory } from '../observe/discover.js';
import { createTikvObserver } from '../observe/eyes.js';
import { createFleetObserver, type FleetObserver, type FleetObserverOptions, type Found } from '../observe/fleet-eyes.js';
import { computePollingBudget } from '../observe/gently.js';
import type { HttpAccess } from '../observe/http.js';
import { withMemberData } from '../observe/member-data.js';
import type { TikvState } from '../picture.js';
import { PROGRAMS, servicesManager } from '../processes.js';
import { PROFILES } from '../profiles.js';
import type { TikvSettings } from '../settings.js';
import { readAccess } from './access.js';
import { mapNodesToUnits } from './units-of.js';

/** Minimum timeout for host commands. An SSH login takes time, however short the sample interval is. */
const LOGIN_MS = 8_000;

/** Minimum time between membership discoveries. */
const DISCOVER_MS = 60_000;

/**
 * Opens a cluster that Medic did not create. Medic discovers it through PD, polls it at a limited rate, runs no probe
 * client, and uses only the hosts that medic.yaml gives access to. The inventory is stored, so the members are known
 * even if PD is down at startup.
 */
export async function openCluster(settings: TikvSettings, deps: OpenDeps): Promise<OpenSubject<TikvState>> {
  const { hosts } = deps;
  const access = renewed<HttpAccess>({
    ...{ first: {}, warn: deps.warn, clock: deps.now },
    read: () => readAccess(settings.pd, deps.env),
  });
  await access.refresh();
  const hostless = `${NOT_AVAILABLE}Medic has no access to ${hosts.size === 0 ? 'the hosts' : 'this host'} of ${settings.name}`;
  const { requestMs, sampleMs: everyMs } = PROFILES[deps.profile].watch;
  const clients = settings.clients && watchClients({ url: settings.clients, everyMs, requestMs, clock: deps.now });
  const eyes = await openObserver(settings, { ...deps, access, hostless, clients: clients || null });
  return {
    subject: fleetTikv({
      name: settings.name,
      units: () => mapNodesToUnits(eyes.inventory(), settings.hosts),
      hosts: [...hosts.keys()],
      hasClients: settings.clients !== undefined,
    }),
    eyes: {
      ...careful(eyes, access),
      async close() {
        if (clients) clients.close();
        await eyes.close();
      },
    },
    hosts,
    hostless,
    endpoints: () => buildEndpointMap(eyes.inventory()),
    nodeAt: (address) => nodeAt(eyes.inventory(), address),
    aboutOf: (alert) => resolveAlertTarget(alert, eyes.last()),
  };
}

async function openObserver(
  { name, pd: { endpoints }, hosts: known, sharesMachine }: TikvSettings,
  { profile: profileName, memory, warn, now, watched, access, hosts, hostless, clients, isAsked }: OpenDeps & ObserverDeps,
): Promise<FleetObserver> {
  const profile = PROFILES[profileName];
  const hostNames = new Map(known.map((host) => [host.address, host.name]));
  const silent = gap(`${NOT_AVAILABLE}nothing is written to ${name}`, { at: instant(now()), source: 'probe' });
  const { requestMs, sampleMs } = profile.watch;
  const refused = new Set<string>();
  const reached = { hosts, clock: now, timeoutMs: Math.max(sampleMs, LOGIN_MS) };
  const openOn: FleetObserverOptions['openEyes'] = (inventory, ports, clusterId) => {
    const told = () =>
      clients?.reading((address) => inventory.stores.find((one) => one.address === address)?.name ?? null);
    const units = mapNodesToUnits(inventory, known);
    const members = units.filter(({ node }) => inventory.pd.some(({ name: member }) => member === node));
    return createTikvObserver({
      inventory,
      ...(clusterId !== null && { clusterId }),
      profile,
      units,
      askHosts: (tier, signal, services = []) =>
        observeProcesses({
          manager: servicesManager(() => (tier === 'placement' ? services : [])),
          ...reached,
          otherwise:
            (tier === 'placement' && services.length === units.length) || hosts.size === 0
              ? hostless
              : ONLY_FOR_TICKETS,
          signal,
        }).then((statusOf) => withMemberData(statusOf, members, { ...reached, signal })),
      probe: { reading: () => told()?.probe ?? { ...silent, observedAt: instant(now()) } },
      ...(clients && { clients: { reading: () => told()?.clients ?? silent } }),
      lookOnHosts: (services, signal) =>
        observeHostStates({
          ...reached,
          ...listConnections(inventory, units),
          services,
          programs: PROGRAMS,
          refused,
          signal,
        }),
      ...(sharesMachine && { isBeside: true }),
      isAsked,
      clock: now,
      access: access.current,
      ports,
      gently: computePollingBudget(profile, {
        ...{ members: inventory.pd.length, stores: inventory.stores.length },
        ...{ clusters: watched, endpoints },
      }),
    });
  };
  return createFleetObserver({
    first: ((await memory.read()) as Found | null) ?? { clusterId: null, inventory: unseenInventory(endpoints) },
    discover: (before) => discover({ before, endpoints, access: access.current, requestMs, clock: now, hostNames }),
    openEyes: openOn,
    onFound: memory.write,
    warn,
    clock: now,
    everyMs: DISCOVER_MS,
  });
}

interface ObserverDeps {
  readonly access: Renewed<HttpAccess>;
  readonly hostless: string;
  readonly clients: ClientsWatch | null;
}

/** An SSH login in every sample would flood the hosts' logs, and no check that opens a ticket needs host data. */
const ONLY_FOR_TICKETS = `${NOT_AVAILABLE}hosts are asked for tickets only`;

/** Wraps the observer to refresh credentials and to refuse requests that are too expensive for a production cluster. */
const careful = (eyes: FleetObserver, access: Renewed<HttpAccess>): SubjectObserver<TikvState> => ({
  ...eyes,
  async observe(tier, signal, proving) {
    await access.refresh();
    return eyes.observe(tier, signal, proving);
  },
  http: (call, signal) => (isHeavy(call, eyes.last()) ? Promise.resolve(TOO_HEAVY) : eyes.http(call, signal)),
});

/** Up to this many regions, PD's region lists are small enough to fetch. */
const FEW_REGIONS = 1_000;

/**
 * Detects requests for which PD returns an unlimited list of whole regions: all regions, the results of a check, or one
 * store's regions.
 */
function isHeavy({ api, path }: HttpCall, picture: TikvState | null): boolean {
  if (api !== 'pd') return false;
  if (/^\/pd\/api\/v1\/regions\/?(\?|$)/.test(path)) return true;
  const total = picture?.vitals.regions.total;
  const isSmall = total?.known === true && total.value <= FEW_REGIONS;
  return !isSmall && /^\/pd\/api\/v1\/regions\/(check\/(?!hist-)|store\/)/.test(path);
}

const TOO_HEAVY: HttpAnswer = {
  status: null,
  body: '',
  failure: `${NOT_AVAILABLE}whole regions without a limit are too heavy a question here; /pd/api/v1/regions/key?limit=100 has pages`,
  sent: false,
  node: null,
};
