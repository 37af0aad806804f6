import { setImmediate as yieldToOthers } from 'node:timers/promises';
import pTimeout from 'p-timeout';
import type { ConfluenceConfig } from '../config/knowledge.js';
import { readSecret } from '../config/secret-source.js';
import { getErrorMessage } from '../domain/errors.js';
import { instant } from '../domain/ids.js';
import { redact } from '../domain/text/redact.js';
import type { Env } from '../util/env.js';
import { type KnowledgeDocument, parseKnowledgeDocument } from './document.js';
import type { KnowledgeFolder } from './folder.js';
import { convertHtml } from './html.js';
import type { ConfluenceApi, ListedPage } from './publish/confluence-api.js';

const MAX_PAGES = 2_000;
const REFRESH_MS = 15 * 60_000;
const RETRY_MS = 60_000;

export interface ConfluenceReaderDeps {
  readonly getConfig: () => Promise<ConfluenceConfig | undefined>;
  readonly env: Env;
  readonly now: () => number;
  /** How long after the first download begins a read still waits for it. Later downloads are never waited for. */
  readonly waitMs: number;
  readonly warn?: (message: string) => void;
}

/** The last complete download of a space. */
interface SpaceCopy extends KnowledgeFolder {
  /** Keyed by page ID, version and title. A page that is left out is `null`. */
  readonly pages: ReadonlyMap<string, KnowledgeDocument | null>;
  readonly readAtMs?: number;
}

interface Space {
  copy: SpaceCopy;
  dueAtMs: number;
  ready?: Promise<void>;
}

/** Keeps a copy of each runbook space in memory. After the first read, it refreshes them in the background. */
export function createConfluenceReader(deps: ConfluenceReaderDeps): () => Promise<KnowledgeFolder[]> {
  const spaces = new Map<string, Space>();

  async function read(): Promise<KnowledgeFolder[]> {
    const config = await deps.getConfig();
    if (!config?.runbookSpaces?.length) return [];
    if (spaces.size === 0) setInterval(() => void read().catch(() => null), RETRY_MS).unref();
    return Promise.all([...new Set(config.runbookSpaces)].map((space) => readSpace({ ...config, space })));
  }

  async function readSpace(config: ConfluenceConfig): Promise<KnowledgeFolder> {
    const key = JSON.stringify([config.url, config.user, config.space]);
    const complaints = [`Confluence space ${config.space} has not been read yet`];
    const space: Space = spaces.get(key) ?? { copy: { documents: [], pages: new Map(), complaints }, dueAtMs: 0 };
    spaces.set(key, space);
    if (deps.now() >= space.dueAtMs) {
      const refreshed = refresh(space, config);
      if (deps.waitMs > 0) space.ready ??= pTimeout(refreshed, { milliseconds: deps.waitMs, message: false });
    }
    await space.ready;
    return space.copy;
  }

  async function refresh(space: Space, { token: source, ...place }: ConfluenceConfig): Promise<void> {
    space.dueAtMs = Number.POSITIVE_INFINITY;
    let token = '';
    try {
      token = await readSecret(source, deps.env);
      const { openConfluenceApi } = await import('./publish/confluence-api.js');
      const copy = await download(openConfluenceApi({ place, token }), place.space, space.copy);
      space.copy = { ...copy, readAtMs: deps.now() };
      space.dueAtMs = deps.now() + REFRESH_MS;
    } catch (error) {
      const { readAtMs, complaints } = space.copy;
      const why = redact(getErrorMessage(error), { known: [token] }).text;
      const fallback = readAtMs === undefined ? '' : `; using the pages read at ${instant(readAtMs)}`;
      const complaint = `Confluence space ${place.space} cannot be read: ${why}${fallback}`;
      if (!complaints.includes(complaint)) deps.warn?.(complaint);
      space.copy = { ...space.copy, complaints: [complaint] };
      space.dueAtMs = deps.now() + RETRY_MS;
    }
  }

  return read;
}

async function download(api: ConfluenceApi, space: string, before: SpaceCopy): Promise<SpaceCopy> {
  const pages = new Map<string, KnowledgeDocument | null>();
  const complaints: string[] = [];
  let count = 0;
  for await (const page of api.list()) {
    if (++count > MAX_PAGES) {
      complaints.push(`only ${MAX_PAGES} pages of Confluence space ${space} were read`);
      break;
    }
    const key = `${page.id} ${page.version?.number} ${page.title}`;
    const known = before.pages.get(key);
    const isLeftOut = known === undefined ? await isOwnPostMortem(api, page) : known === null;
    try {
      pages.set(key, isLeftOut ? null : (known ?? toDocument(space, page)));
    } catch (error) {
      complaints.push(`Confluence page ${page.id}: ${getErrorMessage(error)}`);
    }
    await yieldToOthers();
  }
  return { pages, documents: [...pages.values()].filter((one) => one !== null), complaints };
}

/**
 * Medic's mark costs a request, so it is read only for a page with a post-mortem's dated title or evidence. Older
 * releases left no mark, and their pages are recognized by their headings.
 */
async function isOwnPostMortem(api: ConfluenceApi, page: ListedPage): Promise<boolean> {
  const has = (heading: string) => page.body.storage.value.includes(`>${heading}</h2>`);
  if (['Ruled out', 'What was rolled back', 'Evidence'].every(has)) return true;
  return (/^\d{4}-\d\d-\d\d /.test(page.title) || has('Evidence')) && (await api.readMark(page)) !== null;
}

function toDocument(space: string, { id, title, body, version }: ListedPage): KnowledgeDocument {
  const { markdown, complaints } = convertHtml(body.storage.value);
  const path = `confluence/${space}/${title.replaceAll('/', '-')}.md`;
  const document = parseKnowledgeDocument(path, `# ${title}\n\n${markdown}`);
  const editedMs = Date.parse(version?.createdAt ?? version?.when ?? '');
  return { ...document, title, pageId: id, at: document.at ?? (editedMs ? instant(editedMs) : null), complaints };
}
