import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { listVisibleServices } from '../../activities/estate.js';
import { surveyHosts } from '../../activities/host-sight.js';
import { getSubjectContext, type HostAccess, type SubjectContexts } from '../../activities/subject-context.js';
import { memoize } from '../../src/domain/memoize.js';
import type { DependencyGraph } from '../../src/drift/connections/graph.js';
import { HostIndex } from '../../src/drift/host-index/host-index.js';
import type { HostSight } from '../../src/drift/host-index/host-reports.js';
import { openIndexStore } from '../../src/drift/host-index/store.js';
import type { ChangeLog } from '../../src/evidence/change-log.js';
import type { ObjectStore } from '../../src/evidence/object-store.js';
import { openSeenLog } from '../../src/evidence/seen-changes.js';
import { isLimited } from '../../src/host/access.js';
import type { HostSettings } from '../../src/host/settings.js';
import { getMachineAddress } from '../config/hosts.js';
import { listRelated } from './next-door.js';
import type { WorkerSettings } from './settings.js';

interface Deps {
  readonly objects: ObjectStore;
  readonly changeLog: ChangeLog;
  readonly secrets: readonly string[];
  readonly isOnDemand?: true;
  readonly signal: AbortSignal;
  readonly now: () => number;
  readonly warn: (why: string) => void;
}

const MAX_SERVICES = 1_000;

const mayUseRoot = ({ sudo, access, container }: HostSettings): boolean => sudo && !container && !isLimited(access);

/** Entries share an index only if they reach the same files with the same rights, whatever they call the host. */
function identify(host: HostSettings): string {
  const { transport, container, ssh: { address, user, config, jump } = {} } = host;
  const place = transport === 'local' ? hostname() : getMachineAddress(host);
  const login = JSON.stringify([container && [container, address], user, config, jump, mayUseRoot(host)]);
  return `${place.slice(0, 100)}-${createHash('sha256')
    .update(place + login)
    .digest('hex')
    .slice(0, 12)}`;
}

/** Opens each host's index once, for all of its services and its own tickets. */
export class HostIndexes {
  readonly #byId = new Map<string, HostIndex | undefined>();
  readonly #byEntry = new WeakMap<HostSettings, string>();

  constructor(
    private readonly settings: Pick<WorkerSettings, 'subjects' | 'hosts' | 'ownPaths'>,
    private readonly deps: Deps,
  ) {}

  /** Call it when the hosts' settings have changed. */
  forget(): void {
    this.#byId.clear();
  }

  /** Returns `undefined` if there is no login, or if every service on the host has `snapshotInterval: off`. */
  find({ hosts, hostSettings }: HostAccess, name: string): HostIndex | undefined {
    const [host, entry] = [hosts.get(name), hostSettings?.find((one) => one.name === name)];
    if (!host || !entry) return undefined;
    const id = this.#identify(entry);
    if (this.#byId.has(id)) return this.#byId.get(id);
    const { settings, deps } = this;
    const isHere = (one: HostSettings) => this.#identify(one) === id;
    const services = settings.subjects.filter((one) => one.hosts.some(isHere));
    const known = settings.hosts.filter(isHere);
    // Where the entries disagree, the strictest applies.
    const entries = [entry, ...known, ...services.flatMap((one) => one.hosts.filter(isHere))];
    const excluded = [
      ...entries.flatMap(({ excludePaths = [] }) => excludePaths),
      ...(entry.transport === 'local' && !entry.container ? settings.ownPaths : []),
    ];
    const openLog = memoize((service?: string) => {
      const owner = service === undefined ? (services[0] ?? known[0]) : services.find((one) => one.name === service);
      if (!owner) return undefined;
      const log = openSeenLog(deps.changeLog, { ...deps, environment: owner.environment, service });
      const ownName = ('hosts' in owner && owner.hosts.find(isHere)?.name) || name;
      return ((changes) => log(changes.map((one) => ({ ...one, host: ownName })))) satisfies typeof log;
    }, MAX_SERVICES);
    const isOff = services.length > 0 && services.every(({ snapshotInterval }) => snapshotInterval === 'off');
    const index = isOff
      ? undefined
      : new HostIndex({
          ...deps,
          host,
          mayUseRoot: mayUseRoot(entry),
          isContainer: entry.container !== undefined,
          excluded: [...new Set(excluded)].sort(),
          readAsRoot: entries.every(({ readAsRoot = true }) => readAsRoot),
          store: openIndexStore(deps.objects, id),
          openLog: deps.isOnDemand ? undefined : openLog,
        });
    this.#byId.set(id, index);
    return index;
  }

  /** @param access - The service's own hosts. */
  openSight(contexts: SubjectContexts, service: string, access: HostAccess, graph?: DependencyGraph): HostSight {
    return {
      findIndex: (host) => this.find(access, host),
      isOpen: (host) => surveyHosts(contexts, service).isOpen(getSubjectContext(contexts, service), host),
      listOthers: async (host) => {
        const { isOpen } = surveyHosts(contexts, service);
        const listHosts = (of: HostAccess) =>
          (of.hostSettings ?? []).flatMap(({ name }) => {
            const index = this.find(of, name);
            return index && isOpen(of, name) ? { host: name, index } : [];
          });
        const { otherHosts } = getSubjectContext(contexts, service);
        const related = graph ? await listRelated(contexts, graph, { service, host }) : [];
        // Medic does not learn every dependency. A lookup in DNS, for one, leaves no connection to see.
        const rest = [...listVisibleServices(contexts, service), ...(otherHosts ? [otherHosts] : [])]
          .flatMap(listHosts)
          .sort((a, b) => b.index.lastChangeMs - a.index.lastChangeMs);
        const seen = new Set([this.find(access, host)]);
        return [...related.flatMap(({ context }) => listHosts(context)), ...rest].filter(
          ({ index }) => !seen.has(index) && seen.add(index),
        );
      },
    };
  }

  #identify(entry: HostSettings): string {
    const id = this.#byEntry.get(entry) ?? identify(entry);
    this.#byEntry.set(entry, id);
    return id;
  }
}
