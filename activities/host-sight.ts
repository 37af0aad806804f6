import { memoize } from '../src/domain/memoize.js';
import { getEndpointHost, isLoopback } from '../src/policy/inventory.js';
import { groupBy } from '../src/util/group-by.js';
import { findVisibleService } from './estate.js';
import type { HostAccess, SubjectContext, SubjectContexts } from './subject-context.js';

/** A service that runs on a machine, with its own name for that machine if it lists it as a host. */
export interface Resident {
  readonly context: SubjectContext;
  readonly host?: string;
}

const toPlace = (address: string): string => (isLoopback(address) ? 'localhost' : address.toLowerCase());

/** Lists the addresses that identify what a shell on a host can see. A container does not see its machine. */
export function listPlaces({ hostSettings, physicalMachines }: HostAccess, host: string): string[] {
  const { address, container, transport } = hostSettings?.find(({ name }) => name === host) ?? {};
  const isTunnel = transport === 'ssh' && isLoopback(address ?? '') && !container;
  return [!container && physicalMachines?.get(host), !isTunnel && address].flatMap((one) => (one ? toPlace(one) : []));
}

const indexes = new WeakMap<SubjectContexts, ReadonlyMap<string, readonly { readonly resident: Resident }[]>>();

/** Call it whenever one of the contexts is replaced. */
export const forgetResidents = (contexts: SubjectContexts): void => void indexes.delete(contexts);

function indexResidents(contexts: SubjectContexts) {
  const entries = [...contexts.values()].flatMap((context) =>
    (context.hostSettings ?? []).flatMap(({ name: host, address }) => {
      const resident = { context, host };
      const machine = toPlace(context.physicalMachines?.get(host) ?? address);
      return [machine, ...listPlaces(context, host)].map((place) => ({ place, resident }));
    }),
  );
  return groupBy(entries, ({ place }) => place);
}

/** Lists the services of any environment that have a host at one of the places, under whatever name. */
export function listResidents(contexts: SubjectContexts, places: readonly string[]): Resident[] {
  const index = indexes.get(contexts) ?? indexResidents(contexts);
  indexes.set(contexts, index);
  return [...new Set(places.flatMap((place) => index.get(place) ?? []).map(({ resident }) => resident))];
}

/** A shared tool such as Prometheus may run on a production host, which must not become a known host of staging. */
export function omitHiddenToolHosts(contexts: SubjectContexts, from: string, owner: SubjectContext): SubjectContext {
  const isHidden = (endpoint: string) => {
    const names = listResidents(contexts, [toPlace(getEndpointHost(endpoint))]).map((one) => one.context.subject.name);
    return !names.includes(from) && names.some((name) => !findVisibleService(contexts, from, name));
  };
  const kept = Object.entries(owner.endpoints()).filter(
    ([at, api]) => !owner.subject.tools?.includes(api) || !isHidden(at),
  );
  return { ...owner, endpoints: () => Object.fromEntries(kept) };
}

const locateEndpoint = memoize((endpoint: string) => toPlace(getEndpointHost(endpoint)), 20_000);

/** A service that discovers its members can have nodes on machines that it does not list as hosts. */
function indexListeners(contexts: SubjectContexts) {
  const listeners: (Resident & { readonly place: string })[] = [];
  for (const context of contexts.values())
    for (const [endpoint, api] of Object.entries(context.endpoints()))
      if (!context.subject.tools?.includes(api)) listeners.push({ context, place: locateEndpoint(endpoint) });
  return groupBy(listeners, ({ place }) => place);
}

/** Says who else runs on the hosts that a ticket reaches through other services. Create one for each query. */
export function surveyHosts(contexts: SubjectContexts, from: string) {
  let listening: ReturnType<typeof indexListeners> | undefined;
  const listServices = (access: HostAccess, host: string): Resident[] => {
    listening ??= indexListeners(contexts);
    const places = listPlaces(access, host);
    return [...listResidents(contexts, places), ...places.flatMap((place) => listening?.get(place) ?? [])];
  };
  return {
    listServices,
    /** A host is closed if it also runs a private service, or one of another environment. */
    isOpen: (access: HostAccess, host: string): boolean =>
      listServices(access, host).every(({ context }) => findVisibleService(contexts, from, context.subject.name)),
  };
}
