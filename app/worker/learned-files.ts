import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { openFolder } from '../../src/evidence/folder.js';
import { type ObjectStore, readJson } from '../../src/evidence/object-store.js';
import { describeFileVersion, getForgottenFile } from '../../src/knowledge/folder-files.js';
import { writeUserFile } from '../../src/knowledge/write-user-file.js';
import { getDraftsFolder, getPlaybookFolder } from '../../src/playbooks/folder.js';
import { isPlaybookFile } from '../../src/playbooks/load.js';
import { hashText } from '../../src/util/hash-text.js';
import type { WorkerSettings } from './settings.js';

export interface LearnedFilesOptions {
  /** The shared store. */
  readonly objects: ObjectStore;
  readonly settings: Pick<WorkerSettings, 'home'> & {
    readonly subjects: readonly { readonly name: string; readonly playbooks?: string }[];
  };
  readonly getKnowledgeFolder: () => Promise<string | null>;
}

/** A folder that Medic learns into. Its key is the same on every worker, though its path need not be. */
interface Place {
  readonly path: string;
  readonly has: (name: string) => boolean;
}

/** The new text of each file by `<place>/<name>`, or `null` if the file was removed. */
type Changes = Record<string, string | null>;

interface Progress {
  /** The number of the first entry of the log that this worker has not read. */
  next: number;
  /** The hash of each file as the log last gave it. */
  readonly agreed: Record<string, string | undefined>;
  /** Changes that could not be written here yet. */
  readonly unwritten: Changes;
}

const PROGRESS_FILE = 'learned.json';
const MAX_FILE_CHARS = 1_000_000;
const MAX_FILES_PER_ENTRY = 100;

async function listPlaces({ settings, getKnowledgeFolder }: LearnedFilesOptions): Promise<Map<string, Place>> {
  const places = new Map<string, Place>();
  const knowledge = await getKnowledgeFolder();
  if (knowledge) {
    places.set('post-mortems', { path: join(knowledge, 'post-mortems'), has: (name) => name.endsWith('.md') });
    places.set('knowledge', { path: knowledge, has: (name) => name === basename(getForgottenFile(knowledge)) });
  }
  const folders = new Map([[getPlaybookFolder(settings.home), 'playbooks']]);
  for (const { name, playbooks } of settings.subjects)
    if (playbooks && !folders.has(playbooks)) folders.set(playbooks, `playbooks.${name}`);
  for (const [path, key] of folders) {
    places.set(key, { path, has: isPlaybookFile });
    places.set(`drafts.${key}`, { path: getDraftsFolder(path), has: isPlaybookFile });
  }
  return places;
}

function findPath(places: ReadonlyMap<string, Place>, key: string): string | undefined {
  const [place = '', name = '', ...rest] = key.split('/');
  const found = places.get(place);
  return found?.has(name) && rest.length === 0 && !name.startsWith('.') ? join(found.path, name) : undefined;
}

const readText = (path: string): Promise<string | null> =>
  readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });

const hash = (text: string | null): string | undefined => (text === null ? undefined : hashText(text));

/**
 * Creates a function that exchanges post-mortems and playbooks with the other workers, through a numbered log in the
 * shared store. Only one worker can create each entry, so all see the changes in the same order. If two workers change
 * one file at the same time, the one that reaches the log last wins.
 */
export function createLearnedFileExchange(options: LearnedFilesOptions): () => Promise<void> {
  const { objects, settings } = options;
  const own = openFolder(settings.home);
  const getEntryName = (number: number) => `learned/${number}.json`;
  /** Saves reading every file in every round. */
  const hashes = new Map<string, { readonly version: string; readonly hash: string | undefined }>();

  async function hashFile(path: string): Promise<string | undefined> {
    const version = describeFileVersion(path);
    if (hashes.get(path)?.version !== version) hashes.set(path, { version, hash: hash(await readText(path)) });
    return hashes.get(path)?.hash;
  }

  async function receive(progress: Progress, places: ReadonlyMap<string, Place>, problems: string[]): Promise<void> {
    const { agreed, unwritten } = progress;
    for (; ; progress.next += 1) {
      const entry = await readJson<Changes>(objects, getEntryName(progress.next));
      if (!entry) break;
      Object.assign(unwritten, entry);
    }
    for (const [key, text] of Object.entries(unwritten)) {
      const path = findPath(places, key);
      try {
        const isUnchanged = path && (await hashFile(path)) === agreed[key];
        if (isUnchanged) await (text === null ? rm(path, { force: true }) : writeUserFile(path, text));
        if (path) agreed[key] = hash(text);
        delete unwritten[key];
      } catch (error) {
        problems.push((error as Error).message);
      }
    }
  }

  async function send(progress: Progress, places: ReadonlyMap<string, Place>, problems: string[]): Promise<void> {
    const keys = new Set(Object.keys(progress.agreed));
    for (const [place, { path }] of places)
      for (const entry of await readdir(path, { withFileTypes: true }).catch(() => []))
        if (!entry.isDirectory()) keys.add(`${place}/${entry.name}`);
    const changes: [string, string | null][] = [];
    for (const key of keys) {
      const path = findPath(places, key);
      // A folder that is missing, such as one that is not mounted, removes nothing from the other workers.
      if (!path || !existsSync(join(path, '..')) || (await hashFile(path)) === progress.agreed[key]) continue;
      const text = await readText(path);
      if ((text?.length ?? 0) > MAX_FILE_CHARS) problems.push(`${path} has more than ${MAX_FILE_CHARS} characters`);
      else if (changes.push([key, text]) === MAX_FILES_PER_ENTRY) break;
    }
    if (changes.length === 0) return;
    if (!(await objects.create(getEntryName(progress.next), JSON.stringify(Object.fromEntries(changes))))) return;
    progress.next += 1;
    for (const [key, text] of changes) progress.agreed[key] = hash(text);
  }

  return async () => {
    const progress = (await readJson<Progress>(own, PROGRESS_FILE)) ?? { next: 1, agreed: {}, unwritten: {} };
    const [before, places, problems] = [JSON.stringify(progress), await listPlaces(options), [] as string[]];
    await receive(progress, places, problems);
    await send(progress, places, problems).catch((error: Error) => problems.push(error.message));
    if (JSON.stringify(progress) !== before) await own.write(PROGRESS_FILE, JSON.stringify(progress));
    if (problems[0]) throw new Error(problems[0]);
  };
}
