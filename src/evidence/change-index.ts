import pLimit from 'p-limit';
import type { ChangeQuery, LoggedChange } from '../domain/change-log/logged-change.js';
import { hashText } from '../util/hash-text.js';
import type { ObjectStore } from './object-store.js';

/*
 * Finds an environment's changes by time, service and host. The index consists of empty objects that are only ever
 * added and removed, so workers need no lock. A name starts with a time that counts backwards, which puts the newest
 * first: one bounded listing for each folder answers a query, however long the log is.
 *
 *   all/<time>-<service>-<host>-<id>        every change
 *   of/<owner>/<time>-<service>-<host>-<id> those of a service, else of a host, else of the whole environment
 *   on/<host>/<time>-<service>-<host>-<id>  those of any service on a host
 *   hours/<hour>-<owner>                    who changed in each hour, to find the quiet ones behind a noisy one
 */

const NONE = 'none';
const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const LAST_DAY = 99_999;
/** One page of an S3 listing. */
const PAGE_SIZE = 1_000;
const MAX_CONCURRENT_REQUESTS = 16;

/** Returns `<day>/<minute>/<millisecond>`, each counted backwards. The levels keep the folders on a disk small. */
function formatTime(epochMs: number): string {
  const left = (LAST_DAY + 1) * DAY_MS - 1 - Math.floor(epochMs);
  const ms = Math.min(Math.max(left, 0), (LAST_DAY + 1) * DAY_MS - 1);
  const parts = [ms / DAY_MS, (ms % DAY_MS) / MINUTE_MS, ms % MINUTE_MS];
  return parts.map((part) => String(Math.floor(part)).padStart(5, '0')).join('/');
}

const startOfHour = (epochMs: number): number => Math.floor(epochMs / HOUR_MS) * HOUR_MS;

/** `~` sorts after every character of a name. */
const toRange = (sinceMs: number, untilMs: number) => ({
  after: formatTime(untilMs),
  before: `${formatTime(sinceMs)}~`,
});

const hashName = (kind: 'service' | 'host', name: string | undefined): string =>
  name === undefined ? NONE : hashText(`${kind} ${name.toLowerCase()}`);

function parseName(name: string) {
  const [, service = NONE, host = NONE, id = ''] = name.split('-');
  const owner = service === NONE ? host : service;
  const folders = service === NONE || host === NONE ? [`of/${owner}`] : [`of/${owner}`, `on/${host}`];
  return { id, owner, folders };
}

export function openChangeIndex(objects: ObjectStore, root: string) {
  const turns = pLimit(MAX_CONCURRENT_REQUESTS);

  async function listFolders(folders: readonly string[], { sinceMs, untilMs, limit }: ChangeQuery) {
    const range = { ...toRange(sinceMs, untilMs), limit: limit + 1 };
    return (await turns.map(new Set(folders), (folder) => objects.listRange(`${root}/${folder}`, range))).flat();
  }

  function listNamed(query: ChangeQuery): Promise<string[]> {
    const services = (query.services ?? []).map((name) => hashName('service', name));
    const hosts = (query.hosts ?? []).map((name) => hashName('host', name));
    const owners = [NONE, ...services, ...hosts];
    return listFolders([...owners.map((owner) => `of/${owner}`), ...hosts.map((host) => `on/${host}`)], query);
  }

  async function listEnvironment(query: ChangeQuery): Promise<string[]> {
    const { sinceMs, untilMs, limit } = query;
    const newest = await listFolders(['all'], query);
    const shown = new Set(newest.map((name) => parseName(name).owner));
    const room = Math.min(limit - shown.size, Math.floor(limit / 2));
    if (newest.length <= limit || room <= 0) return newest;
    const range = { ...toRange(startOfHour(sinceMs), untilMs), limit: PAGE_SIZE };
    const active = new Set((await objects.listRange(`${root}/hours`, range)).map((name) => name.split('-')[1] ?? NONE));
    const hidden = [...active].filter((owner) => !shown.has(owner)).slice(0, room);
    const share = { ...query, limit: Math.ceil(room / Math.max(hidden.length, 1)) };
    const folders = hidden.map((owner) => `of/${owner}`);
    return [...newest, ...(await listFolders(folders, share))];
  }

  return {
    /** Adding a change again completes an attempt that was interrupted. */
    async add({ id, at, service, host }: LoggedChange): Promise<void> {
      const atMs = Date.parse(at);
      const name = [formatTime(atMs), hashName('service', service), hashName('host', host), id].join('-');
      const { owner, folders } = parseName(name);
      const last = `${root}/all/${name}`;
      if (await objects.has(last)) return;
      const names = [
        ...folders.map((folder) => `${folder}/${name}`),
        `hours/${formatTime(startOfHour(atMs))}-${owner}`,
      ];
      await Promise.all(names.map((each) => objects.write(`${root}/${each}`, '')));
      await objects.write(last, '');
    },

    /** Returns the IDs of the matching changes, newest first. */
    async find(query: ChangeQuery): Promise<{ ids: string[]; isCut: boolean }> {
      const found = await (query.services || query.hosts ? listNamed(query) : listEnvironment(query));
      const names = [...new Set(found)].sort();
      return {
        ids: shareLimit(names, query.limit).map((name) => parseName(name).id),
        isCut: names.length > query.limit,
      };
    },

    /** Removes the changes that happened before `beforeMs`, and returns their number. */
    async removeOlder(beforeMs: number, removeEntry: (id: string) => Promise<void>): Promise<number> {
      async function drain(folder: string, untilMs: number, first: (name: string) => Promise<void>): Promise<number> {
        for (let count = 0, range = { ...toRange(0, untilMs), limit: PAGE_SIZE }; ; ) {
          const names = await objects.listRange(`${root}/${folder}`, range);
          await turns.map(names, (name) => first(name).then(() => objects.remove(`${root}/${folder}/${name}`)));
          count += names.length;
          if (names.length < PAGE_SIZE) return count;
          range = { ...range, after: names.at(-1) ?? range.before };
        }
      }
      await drain('hours', beforeMs - HOUR_MS, async () => {});
      return drain('all', beforeMs - 1, async (name) => {
        const { id, folders } = parseName(name);
        for (const folder of folders) await objects.remove(`${root}/${folder}/${name}`);
        await removeEntry(id);
      });
    },
  };
}

/** Keeps the newest names for half of the limit. The rest goes to each owner's newest, then its second, and so on. */
function shareLimit(newestFirst: readonly string[], limit: number): string[] {
  const counts = new Map<string, number>();
  const ranked = newestFirst.map((name, position) => {
    const { owner } = parseName(name);
    const count = (counts.get(owner) ?? 0) + 1;
    counts.set(owner, count);
    return { name, rank: position < Math.floor(limit / 2) ? 0 : count };
  });
  const kept = ranked.toSorted((a, b) => a.rank - b.rank).slice(0, limit);
  return kept.map(({ name }) => name).sort();
}
