import { createRefreshable, type Refreshable } from '../../../src/config/refreshable.js';
import { notAvailable } from '../../../src/domain/diagnosis/evidence.js';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { instant } from '../../../src/domain/ids.js';
import { unavailableGap } from '../../../src/domain/monitor/reading.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { HttpResult, SubjectObserver } from '../../../src/subject/observer.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { inspectHosts } from '../../shared/host-diagnostics/observe-for-tickets.js';
import { locateMember, type Member } from '../../shared/host-diagnostics/traffic.js';
import type { PodDirectory } from '../../shared/pods/observe/directory.js';
import type { Service } from '../../shared/processes/manager.js';
import { HOST_QUERY_TIMEOUT_MS, observeProcesses } from '../../shared/processes/observe.js';
import { watchContainerHealth } from '../../shared/processes/observe-health.js';
import { resolveAlertTarget } from '../checks/stores.js';
import {
  buildEndpointMap,
  findNodeByAddress,
  findServingAddress,
  findStatusAddress,
  formatAsCurl,
  type TikvInventory,
} from '../inventory.js';
import { HOST_VIEW } from '../modes/hosts.js';
import { type ClientsWatch, watchClients } from '../observe/clients.js';
import { discover } from '../observe/discover.js';
import { createFleetObserver, type FleetObserver, type FleetObserverOptions } from '../observe/fleet-observer.js';
import type { HttpAccess } from '../observe/http.js';
import { withMemberData } from '../observe/member-data.js';
import { createTikvObserver } from '../observe/observer.js';
import { computePollingBudget } from '../observe/polling-budget.js';
import { isSmallCluster } from '../observe/region-totals.js';
import { createTidbServers } from '../observe/tidb-servers.js';
import { createServicesManager } from '../processes.js';
import { PROFILES } from '../profiles.js';
import type { TikvSettings } from '../settings.js';
import type { TikvState } from '../state.js';
import { createFleetTikv } from '../subject.js';
import { readAccess } from './access.js';
import { readKnownCluster } from './offline.js';
import { mapNodesToUnits } from './units.js';

const DISCOVERY_INTERVAL_MS = 60_000;

/**
 * Connects to a cluster configured in medic.yaml. Medic discovers its members through PD, polls it at a limited rate,
 * writes no test keys, and uses only the configured hosts. The member list is saved, so it is available even if PD is
 * down at startup.
 */
export async function openCluster(
  settings: TikvSettings,
  deps: OpenDeps,
  pods?: PodDirectory,
): Promise<OpenSubject<TikvState>> {
  const { hosts } = deps;
  const access = createRefreshable<HttpAccess>({
    first: {},
    warn: deps.warn,
    clock: deps.now,
    read: () => readAccess(settings.pd, deps.env),
  });
  await access.refresh();
  const noHostReason = `Medic has no access to ${hosts.size === 0 ? 'the hosts' : 'this host'} of ${settings.name}`;
  const { requestMs, sampleMs: everyMs } = PROFILES[deps.profile].watch;
  const clients = settings.clients && watchClients({ url: settings.clients, everyMs, requestMs, clock: deps.now });
  const observer = await openObserver(settings, { ...deps, access, noHostReason, pods, clients: clients || null });
  const guarded = withSafeguards(observer, access);
  const listTidbServers = createTidbServers({
    configured: settings.tidb,
    listReportedNodes: deps.listReportedNodes,
    http: guarded.http,
    access: access.current,
    requestMs,
    clock: deps.now,
  });
  return {
    subject: createFleetTikv({
      name: settings.name,
      units: () => mapNodesToUnits(observer.inventory(), settings.hosts),
      hosts: [...hosts.keys()],
      hasContainers: settings.hosts.some(({ containers }) => containers),
      findNodeAt: (address) => observer.inventory().stores.find((store) => store.address === address)?.name,
      hasClients: settings.clients !== undefined,
    }),
    observer: {
      observe: inspectHosts(guarded.observe, HOST_VIEW, {
        ...deps,
        sampleMs: everyMs,
        listMembers: ({ units = [] }) => listMembers(observer.inventory(), units),
      }),
      http: (call, signal) => (call.api === 'tidb' ? listTidbServers(signal) : guarded.http(call, signal)),
      async close() {
        if (clients) clients.close();
        await observer.close();
      },
    },
    hosts,
    noHostReason,
    endpoints: () => buildEndpointMap(observer.inventory()),
    findNodeAt: (address) => findNodeByAddress(observer.inventory(), address),
    getStatusAddress: (node) => findStatusAddress(observer.inventory(), node),
    formatAsCommand: (call) => formatAsCurl(observer.inventory(), call, access.current().tls !== undefined),
    getAlertTarget: (alert) => resolveAlertTarget(alert, observer.lastState()),
  };
}

async function openObserver(
  { name, pd: { endpoints }, hosts: known, sharesMachine }: TikvSettings,
  deps: OpenDeps & ObserverDeps,
): Promise<FleetObserver> {
  const { memory, warn, now, watched, access, hosts, noHostReason, clients, isOnDemand, pods } = deps;
  const profile = PROFILES[deps.profile];
  const namesByAddress = new Map(known.map((host) => [host.address, host.name]));
  const hostNames = { get: (host: string) => pods?.findPodName(host) ?? namesByAddress.get(host) };
  const silent = unavailableGap(`Medic does not write test keys to ${name}`, {
    at: instant(now()),
    source: 'probe',
  });
  const { requestMs, sampleMs } = profile.watch;
  const reached = { hosts, clock: now, timeoutMs: Math.max(sampleMs, HOST_QUERY_TIMEOUT_MS) };
  const openOn: FleetObserverOptions['openObserver'] = (inventory, kept, clusterId) => {
    const readClients = () =>
      clients?.reading((address) => inventory.stores.find((one) => one.address === address)?.name ?? null);
    const units = mapNodesToUnits(inventory, known);
    const members = units.filter(({ node }) => inventory.pd.some(({ name: member }) => member === node));
    const addHealth = watchContainerHealth(reached);
    return createTikvObserver({
      inventory,
      ...(clusterId !== null && { clusterId }),
      profile,
      units,
      fetchProcessStatus: async (tier, signal, services = []) =>
        pods
          ? (node) => pods.getProcessStatus(node, findServingAddress(inventory, node))
          : observeProcesses({
              manager: createServicesManager(() => (tier === 'placement' ? services : [])),
              ...reached,
              otherwise:
                (tier === 'placement' && services.length === units.length) || hosts.size === 0
                  ? noHostReason
                  : HOSTS_NOT_SAMPLED_REASON,
              signal,
            })
              .then((lookupStatus) => withMemberData(lookupStatus, members, { ...reached, signal }))
              .then((own) => (tier === 'placement' ? own : addHealth(units, own))),
      probe: { reading: () => readClients()?.probe ?? { ...silent, observedAt: instant(now()) } },
      ...(clients && { clients: { reading: () => readClients()?.clients ?? silent } }),
      ...(sharesMachine && { isColocated: true }),
      isOnDemand,
      clock: now,
      access: access.current,
      ...kept,
      pollingBudget: computePollingBudget(profile, {
        members: inventory.pd.length,
        stores: inventory.stores.length,
        clusters: watched,
        endpoints,
      }),
    });
  };
  return createFleetObserver({
    first: await readKnownCluster(memory, endpoints),
    discover: (before) => discover({ before, endpoints, access: access.current, requestMs, clock: now, hostNames }),
    openObserver: openOn,
    onDiscovered: memory.write,
    warn,
    clock: now,
    everyMs: DISCOVERY_INTERVAL_MS,
  });
}

interface ObserverDeps {
  readonly access: Refreshable<HttpAccess>;
  readonly noHostReason: string;
  readonly pods: PodDirectory | undefined;
  readonly clients: ClientsWatch | null;
}

/** An SSH login in every sample would flood the hosts' logs, and no check that opens a ticket needs a host. */
const HOSTS_NOT_SAMPLED_REASON = 'Medic only queries hosts while it works on a ticket';

/** Wraps the observer to refresh credentials and to refuse requests that are too expensive for a production cluster. */
const withSafeguards = (observer: FleetObserver, access: Refreshable<HttpAccess>): SubjectObserver<TikvState> => ({
  ...observer,
  async observe(...args) {
    await access.refresh();
    return observer.observe(...args);
  },
  http: (call, signal) =>
    isExpensiveQuery(call, observer.lastState()) ? Promise.resolve(TOO_EXPENSIVE_RESULT) : observer.http(call, signal),
});

/** Detects requests to which PD responds with full details of an unbounded number of regions. */
function isExpensiveQuery({ api, path }: HttpCall, state: TikvState | null): boolean {
  if (api !== 'pd') return false;
  if (/^\/pd\/api\/v1\/regions\/?(\?|$)/.test(path)) return true;
  const isSmall = isSmallCluster(state?.health.regions.total);
  return !isSmall && /^\/pd\/api\/v1\/regions\/(check\/(?!hist-)|store\/)/.test(path);
}

const TOO_EXPENSIVE_RESULT: HttpResult = {
  status: null,
  body: '',
  ...notAvailable(
    'listing regions without a limit is too expensive on this cluster; paginate with /pd/api/v1/regions/key?limit=100',
  ),
  sent: false,
  node: null,
};

/** Each store needs a connection to every other store and to every PD member. */
export function listMembers(inventory: TikvInventory, units: readonly Service[]): readonly Member[] {
  const hosts = new Map(units.map(({ node, host }) => [node, host]));
  const everyone = [...inventory.stores, ...inventory.pd].map(({ name }) => name);
  const locate = (node: string, endpoint: string) => locateMember(node, hosts.get(node), endpoint);
  return [
    ...inventory.stores.map(({ name, address, statusAddress }) => ({
      ...locate(name, address),
      otherPorts: [Number(parseAddress(statusAddress).port)],
      peers: everyone,
    })),
    ...inventory.pd.map(({ name, clientUrl }) => locate(name, new URL(clientUrl).host)),
  ].filter(({ port }) => port > 0);
}
