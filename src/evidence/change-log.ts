import { createHash } from 'node:crypto';
import pLimit from 'p-limit';
import {
  CHANGE_TEXT_LIMITS,
  type ChangeList,
  type ChangeQuery,
  LOGGED_CHANGE_KINDS,
  type LoggedChange,
  MAX_LISTED_CHANGES,
  type NewChange,
  UNKNOWN_ENVIRONMENT,
} from '../domain/change-log/logged-change.js';
import { instant } from '../domain/ids.js';
import type { KnownSecrets } from '../domain/text/clean.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { redact } from '../domain/text/redact.js';
import { openChangeIndex } from './change-index.js';
import type { ObjectStore } from './object-store.js';

/** What changed in each environment. Both operations throw if the store does. */
export interface ChangeLog {
  /** Masks the change's secrets, and cuts each text to one line. Returns `false` if its key is already logged. */
  record(change: NewChange): Promise<boolean>;
  /** Makes one listing for each service, two for each host, and one read for each change that is new to this process. */
  list(query: ChangeQuery): Promise<ChangeList>;
}

const ENVIRONMENTS_FOLDER = 'change-log/environments';
const MAX_CONCURRENT_READS = 32;
const MAX_REMEMBERED = 10_000;
/** Longer than every limit, so that a secret is masked before the text is cut in the middle of it. */
const MAX_REDACTED_LENGTH = 20_000;

const getFolderName = (environment = UNKNOWN_ENVIRONMENT): string =>
  environment
    .toLowerCase()
    .replace(/[^a-z0-9-]/g, '_')
    .slice(0, CHANGE_TEXT_LIMITS.name) || UNKNOWN_ENVIRONMENT;

function openEnvironment(objects: ObjectStore, environment: string | undefined) {
  const root = `change-log/of/${getFolderName(environment)}`;
  return {
    index: openChangeIndex(objects, `${root}/index`),
    getEntryName: (id: string) => `${root}/entries/${id.slice(0, 2)}/${id}.json`,
  };
}

/** Stores each change as an object named by its ID. The first worker to create that object decides its content. */
export function openChangeLog(objects: ObjectStore, secrets: KnownSecrets): ChangeLog {
  // A watch reports the same change at every poll, which should cost no request.
  const recorded = new Set<string>();
  const environments = new Set<string>();
  // Entries never change, and the tickets of one incident ask for the same ones.
  const cache = new Map<string, LoggedChange>();

  async function readEntry(name: string): Promise<LoggedChange | null> {
    const entry = cache.get(name) ?? parseEntry(await objects.read(name));
    if (cache.size >= MAX_REMEMBERED) cache.clear();
    if (entry) cache.set(name, entry);
    return entry;
  }

  async function record(given: NewChange): Promise<boolean> {
    const change = buildEntry(given, secrets);
    const { index, getEntryName } = openEnvironment(objects, given.environment);
    const [name, folder] = [getEntryName(change.id), getFolderName(given.environment)];
    if (recorded.has(name)) return false;
    if (recorded.size >= MAX_REMEMBERED) for (const each of [recorded, environments]) each.clear();
    if (!environments.has(folder)) await objects.write(`${ENVIRONMENTS_FOLDER}/${folder}`, '');
    environments.add(folder);
    const isNew = await objects.create(name, JSON.stringify(change));
    const stored = isNew ? change : await readEntry(name);
    if (stored) await index.add(stored);
    recorded.add(name);
    return isNew;
  }

  async function list(query: ChangeQuery): Promise<ChangeList> {
    const { index, getEntryName } = openEnvironment(objects, query.environment);
    const { ids, isCut } = await index.find({ ...query, limit: Math.min(query.limit, MAX_LISTED_CHANGES) });
    const entries = await pLimit(MAX_CONCURRENT_READS).map(ids, (id) => readEntry(getEntryName(id)));
    const changes = entries.filter((entry) => entry !== null);
    const unreadable = ids.length - changes.length;
    return unreadable === 0 ? { changes, isCut } : { changes, isCut, unreadable };
  }

  return { record, list };
}

/** Lists the environments for which a change was ever logged. */
export const listLoggedEnvironments = async (objects: ObjectStore): Promise<string[]> =>
  (await objects.list(ENVIRONMENTS_FOLDER)).filter((name) => !name.startsWith('.')).sort();

/** Removes the changes that happened before `beforeMs`, and returns their number. */
export async function removeOldChanges(objects: ObjectStore, beforeMs: number): Promise<number> {
  let removed = 0;
  for (const environment of await listLoggedEnvironments(objects)) {
    const { index, getEntryName } = openEnvironment(objects, environment);
    removed += await index.removeOlder(beforeMs, (id) => objects.remove(getEntryName(id)));
  }
  return removed;
}

/** Returns a change as the log stores it. */
export function buildEntry(change: NewChange, secrets: KnownSecrets): LoggedChange {
  const mask = (text: string) => redact(text.slice(0, MAX_REDACTED_LENGTH), secrets).text;
  const clean = (text: string, max: number = CHANGE_TEXT_LIMITS.name) => toOneLine(mask(text), max);
  const { service, host, revision, previousRevision, author, notBefore, ticket } = change;
  const names = Object.entries({ service, host, revision, previousRevision, author });
  const url = toWebUrl(change.url);
  return {
    id: createHash('sha256').update(change.key).digest('hex').slice(0, 24),
    at: instant(Date.parse(change.at)),
    environment: clean(change.environment ?? UNKNOWN_ENVIRONMENT),
    kind: change.kind,
    summary: clean(change.summary, CHANGE_TEXT_LIMITS.summary),
    source: clean(change.source),
    ...Object.fromEntries(names.flatMap(([field, text]) => (text?.trim() ? [[field, clean(text)]] : []))),
    ...(notBefore && { notBefore: instant(Date.parse(notBefore)) }),
    ...(url && { url: mask(url) }),
    ...(ticket && { ticket }),
  };
}

/** Returns the address without its credentials, unless it is too long or is not for the web. */
export function toWebUrl(text = ''): string | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') return undefined;
  url.username = '';
  url.password = '';
  return url.href.length <= CHANGE_TEXT_LIMITS.url ? url.href : undefined;
}

/** Returns `null` if the entry is missing or damaged. */
function parseEntry(content: Buffer | null): LoggedChange | null {
  const entry = (parseJsonOrUndefined(String(content)) ?? {}) as LoggedChange;
  const { id, at, environment, kind, summary, source } = entry;
  const isText = [id, at, environment, summary, source, ...Object.values(entry)].every(
    (one) => typeof one === 'string',
  );
  return isText && LOGGED_CHANGE_KINDS.includes(kind) && !Number.isNaN(Date.parse(at)) ? entry : null;
}
