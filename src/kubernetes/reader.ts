import type { KubernetesObject } from '@kubernetes/client-node';
import type { KubernetesClient } from './client.js';
import { getObject, KubernetesError, listObjects } from './objects.js';

export interface ReadOptions {
  /** `fresh` always asks the API server. A `sample` may be one sample old, and a `slow` read six samples. */
  readonly age: 'fresh' | 'sample' | 'slow';
  readonly signal?: AbortSignal;
  /** Called with the time at which the response was requested, if it is one that other reads share. */
  readonly onShared?: (atMs: number) => void;
}

/** Reads objects for one service. Results may be shared, so never modify them. Both methods throw `KubernetesError`. */
export interface ObjectReader {
  /** `path` is that of a list, without a query. Only objects that have all of `labels` are returned. */
  list<T>(path: string, options: ReadOptions, labels?: Labels): Promise<readonly T[]>;
  get<T>(path: string, options: ReadOptions): Promise<T>;
}

type Labels = Readonly<Record<string, string>>;
type Objects = readonly KubernetesObject[];

/** What the readers of one client know about one kind of object in one namespace. */
interface Collection {
  /** When each reader last asked for each path. */
  readonly demand: Map<string, number>;
  readonly responses: Map<string, { readonly atMs: number; readonly objects: Promise<Objects> }>;
  /** The whole list is not requested before this time, because it was refused or is too long to be worth reading. */
  unlistedUntilMs: number;
  listedAtMs?: number;
  sweptAtMs?: number;
}

/** From this many different reads of a collection, one list of it serves them all. */
const MIN_SHARED_READS = 4;
/** A list is worth reading if it has at most this many objects for each read that it replaces. */
const MAX_OBJECTS_PER_READ = 250;
const SLOW_SAMPLES = 6;
const FORGET_MS = 600_000;
const RETRY_LIST_MS = 60_000;

/** Gives each request 3 s, so that a hung API server cannot stall monitoring. */
export const withShortTimeout = (client: KubernetesClient): KubernetesClient => ({
  ...client,
  request: (request) => client.request({ timeoutMs: 3_000, ...request }),
});

const collectionsByClient = new WeakMap<KubernetesClient, Map<string, Collection>>();
let readers = 0;

/**
 * Creates a reader. Readers of the same client share their routine reads, so the number of requests depends on the size
 * of a namespace rather than on the number of services in it. A failed request is never answered from an older response.
 */
export function createObjectReader(
  client: KubernetesClient,
  { now, sampleMs }: { readonly now: () => number; readonly sampleMs: number },
): ObjectReader {
  const id = readers++;
  const collections = collectionsByClient.get(client) ?? new Map<string, Collection>();
  collectionsByClient.set(client, collections);
  const quick = withShortTimeout(client);
  const freshAtMs = new Map<string, number>();

  function noteDemand(list: string, path: string): Collection {
    const collection: Collection = collections.get(list) ?? {
      demand: new Map(),
      responses: new Map(),
      unlistedUntilMs: 0,
    };
    const { demand, responses } = collection;
    const nowMs = now();
    collections.set(list, collection);
    demand.set(`${id} ${path}`, nowMs);
    if (Math.abs(nowMs - (collection.sweptAtMs ?? 0)) < sampleMs) return collection;
    collection.sweptAtMs = nowMs;
    for (const [key, atMs] of demand) if (nowMs - atMs > FORGET_MS) demand.delete(key);
    for (const [key, { atMs }] of responses) if (nowMs - atMs > SLOW_SAMPLES * sampleMs) responses.delete(key);
    return collection;
  }

  async function read({ list, path, matches, fetch }: Selection, { age, signal, onShared }: ReadOptions) {
    if (age === 'fresh') {
      freshAtMs.set(list, now());
      return fetch(signal);
    }
    const collection = noteDemand(list, path);

    /** A shared request takes no signal, because one caller must not cancel it for the others. */
    async function share(key: string, request: () => Promise<Objects>): Promise<Objects> {
      let response = collection.responses.get(key);
      const maxAgeMs = age === 'slow' ? SLOW_SAMPLES * sampleMs : sampleMs;
      if (!response || Math.abs(now() - response.atMs) >= maxAgeMs) {
        response = { atMs: now(), objects: request() };
        collection.responses.set(key, response);
      } else if (response.atMs <= (freshAtMs.get(list) ?? -1)) {
        // This reader has already seen a later state, and must not go back in time.
        return fetch(signal);
      }
      const objects = await response.objects;
      onShared?.(response.atMs);
      return objects;
    }

    if (collection.demand.size >= MIN_SHARED_READS) {
      if (path === list) return share(list, fetch);
      if (now() >= collection.unlistedUntilMs) {
        const all = await tryList(
          collection,
          share(list, () => listObjects(quick, list)),
          now(),
        );
        if (all) return all.filter(matches);
      }
    }
    return age === 'slow' ? share(path, fetch) : fetch(signal);
  }

  return {
    async list<T>(list: string, options: ReadOptions, labels: Labels = {}) {
      const wanted = Object.entries(labels);
      const selector = encodeURIComponent(wanted.map((pair) => pair.join('=')).join());
      const path = selector ? `${list}?labelSelector=${selector}` : list;
      const selection: Selection = {
        list,
        path,
        matches: ({ metadata }) => wanted.every(([name, value]) => metadata?.labels?.[name] === value),
        fetch: (signal) => listObjects(quick, path, signal),
      };
      return (await read(selection, options)) as readonly T[];
    },
    async get<T>(path: string, options: ReadOptions) {
      const list = path.slice(0, path.lastIndexOf('/'));
      const name = decodeURIComponent(path.slice(list.length + 1));
      const selection: Selection = {
        list,
        path,
        matches: ({ metadata }) => metadata?.name === name,
        fetch: async (signal) => [await getObject<KubernetesObject>(quick, path, signal)],
      };
      const [object] = await read(selection, options);
      if (!object) throw new KubernetesError(`${list.split('/').at(-1)} "${name}" not found`, 404);
      return object as T;
    },
  };
}

/** Returns `null` if each reader should request its own objects instead. An overloaded server is spared that. */
async function tryList(collection: Collection, request: Promise<Objects>, nowMs: number): Promise<Objects | null> {
  try {
    const all = await request;
    collection.listedAtMs = nowMs;
    if (all.length > collection.demand.size * MAX_OBJECTS_PER_READ) collection.unlistedUntilMs = nowMs + FORGET_MS;
    return all;
  } catch (error) {
    const { status } = error as KubernetesError;
    // A list that keeps failing without a status may be too large to read.
    const isUnreadable = status === null && nowMs - (collection.listedAtMs ?? -Infinity) > RETRY_LIST_MS;
    if (status !== 403 && !isUnreadable) throw error;
    collection.unlistedUntilMs = nowMs + (isUnreadable ? RETRY_LIST_MS : FORGET_MS);
    return null;
  }
}

/** Some objects of a list, which can be requested on their own or picked from the whole list. */
interface Selection {
  readonly list: string;
  readonly path: string;
  matches(object: KubernetesObject): boolean;
  fetch(signal?: AbortSignal): Promise<Objects>;
}
