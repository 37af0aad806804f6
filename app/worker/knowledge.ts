import type { Archive } from '../../src/evidence/archive.js';
import { createConfluenceReader } from '../../src/knowledge/confluence-spaces.js';
import { createKnowledgeBase, type KnowledgeBase } from '../../src/knowledge/knowledge.js';
import type { MedicConfig } from '../config/medic.js';

interface KnowledgeDeps {
  readonly getConfig: () => Promise<MedicConfig>;
  readonly getKnowledgeFolder: () => Promise<string>;
  readonly archive: Archive;
  readonly now: () => number;
  readonly log?: { warn(message: string): void };
  /** Exists only in a worker that monitors. */
  readonly health?: object;
}

/** A single investigation has no earlier copy of the wiki to use, so it waits briefly for one. */
const INVESTIGATION_WAIT_MS = 5_000;

/** Opens every source of knowledge. A worker that monitors downloads the wiki at once, ahead of its first ticket. */
export function openWorkerKnowledge({
  getConfig,
  getKnowledgeFolder,
  archive,
  now,
  log,
  health,
}: KnowledgeDeps): KnowledgeBase {
  const readWiki = createConfluenceReader({
    getConfig: async () => (await getConfig()).knowledge?.confluence,
    env: process.env,
    now,
    waitMs: health ? 0 : INVESTIGATION_WAIT_MS,
    warn: (message) => log?.warn(message),
  });
  if (health) readWiki().catch((error: Error) => log?.warn(error.message));
  const getFolders = async () => (await getConfig()).knowledge?.folders;
  return createKnowledgeBase(getKnowledgeFolder, { getFolders, readWiki, ratings: archive.ratings });
}
