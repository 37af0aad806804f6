import pLimit from 'p-limit';
import * as z from 'zod';
import type { SubjectStateStore } from '../../subject/type.js';
import type { ServiceLinks } from '../../telemetry/server.js';
import { cacheBriefly } from '../../util/cache-briefly.js';
import { groupBy } from '../../util/group-by.js';

/** When each key was last seen, in epoch ms. */
const Sightings = z.record(z.string(), z.number());

const Footprint = z.object({
  /** Where the service listens: `IP:PORT` for other machines, and `MACHINE IP:PORT` for its own. */
  serves: Sightings,
  /** The closed connections that it accepted from other machines, as `CLIENT-IP IP:PORT`. */
  accepted: Sightings,
  /** The services to which it has connected. */
  uses: Sightings,
  /** The services to which an unidentified process on one of its hosts has connected. */
  hostUses: Sightings,
  /** The addresses that its configuration names. They are hints, and make no dependency. */
  names: z.array(z.string()).optional(),
  /** The Compose project of its first container. */
  project: z.string().optional(),
  restartedAtMs: z.number(),
});

/** What has been seen of one service's connections. Only the worker that monitors the service writes it. */
export type Footprint = z.infer<typeof Footprint>;

const UNSEEN: Footprint = { serves: {}, accepted: {}, uses: {}, hostUses: {}, restartedAtMs: 0 };

export interface GraphMember {
  readonly name: string;
  readonly dependsOn: readonly string[];
  readonly memory: SubjectStateStore;
}

/** How long another worker's findings can take to arrive. */
const RELOAD_MS = 2 * 60_000;
const INDEX_MS = 5_000;

/** The dependencies between the services of one environment. */
export class DependencyGraph {
  readonly #members: ReadonlyMap<string, GraphMember>;
  readonly #now: () => number;
  readonly #footprints = new Map<string, { readonly footprint: Footprint; readonly atMs: number }>();
  /** Returns look-up tables over all the services, so that no service has to search the others. */
  readonly readIndex;

  constructor(members: readonly GraphMember[], now: () => number) {
    this.#members = new Map(members.map((member) => [member.name, member]));
    this.#now = now;
    this.readIndex = cacheBriefly(() => this.#buildIndex(), INDEX_MS, now);
  }

  /** Returns what was last loaded or saved. */
  get(name: string): Footprint {
    return this.#footprints.get(name)?.footprint ?? UNSEEN;
  }

  /** Throws if the store cannot be reached. */
  async load(name: string): Promise<Footprint> {
    const [before, atMs] = [this.#footprints.get(name), this.#now()];
    if (before && atMs - before.atMs < RELOAD_MS) return before.footprint;
    const footprint = Footprint.safeParse(await this.#members.get(name)?.memory.read()).data ?? UNSEEN;
    if (this.#footprints.get(name) === before) this.#footprints.set(name, { footprint, atMs });
    return this.get(name);
  }

  async save(name: string, footprint: Footprint): Promise<void> {
    if (JSON.stringify(footprint) !== JSON.stringify(this.get(name)))
      await this.#members.get(name)?.memory.write(footprint);
    this.#footprints.set(name, { footprint, atMs: this.#now() });
  }

  /** Leaves out the services that have been removed, or moved to another environment. */
  describe(name: string): ServiceLinks {
    const { uses, hostUses } = this.get(name);
    const declared = this.#members.get(name)?.dependsOn ?? [];
    const listNew = (seen: object, known: readonly string[]) =>
      Object.keys(seen)
        .filter((service) => this.#members.has(service) && !known.includes(service))
        .sort();
    const all = [...declared, ...listNew(uses, declared)];
    return {
      dependencies: all.map((service) => ({ service, isObserved: !declared.includes(service) })),
      hostUses: listNew(hostUses, all),
    };
  }

  /** Lists the services that a service or its hosts use. */
  listUsed(name: string): readonly string[] {
    const { dependencies, hostUses } = this.describe(name);
    return [...dependencies.map(({ service }) => service), ...hostUses];
  }

  async listDependencies(name: string): Promise<ServiceLinks['dependencies']> {
    await this.load(name).catch(() => null);
    return this.describe(name).dependencies;
  }

  async listNamed(name: string): Promise<readonly string[]> {
    const { findServer } = await this.readIndex();
    return this.get(name).names?.flatMap((key) => findServer(key) ?? []) ?? [];
  }

  async #buildIndex() {
    const names = [...this.#members.keys()];
    await pLimit(16).map(names, (name) => this.load(name).catch(() => null));
    const collect = (list: (name: string) => readonly string[]) =>
      names.flatMap((service) => list(service).map((key) => ({ service, key })));
    const servers = groupBy(
      collect((name) => Object.keys(this.get(name).serves)),
      ({ key }) => key,
    );
    const accepted = groupBy(
      collect((name) => Object.keys(this.get(name).accepted)),
      ({ key }) => key.split(' ')[0],
    );
    const clients = groupBy(
      collect((name) => this.listUsed(name)),
      ({ key }) => key,
    );
    return {
      /** An address that two services claim identifies neither. */
      findServer: (key: string) => (servers.get(key)?.length === 1 ? servers.get(key)?.[0]?.service : undefined),
      listAcceptedFrom: (ip: string) => accepted.get(ip)?.flatMap(({ key }) => key.split(' ')[1] ?? []) ?? [],
      listClients: (name: string) => clients.get(name)?.map(({ service }) => service) ?? [],
    };
  }
}
