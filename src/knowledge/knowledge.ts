import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { PostMortemDraftResult, RecalledKnowledge } from '../domain/diagnosis/memory.js';
import { redact } from '../domain/text/redact.js';
import type { Ticket } from '../domain/ticket/ticket.js';
import type { Ratings } from '../evidence/ratings.js';
import { type KnowledgeDocument, parseKnowledgeDocument } from './document.js';
import { type FoundRunbook, findRunbook } from './find-runbook.js';
import { createFolderReader, type KnowledgeFolder, listSkillFiles, readFolders } from './folder.js';
import { readForgotten } from './forgotten.js';
import { isOpenedAt, parseDraftMarker } from './incident.js';
import { draftPostMortem, hashDraft } from './post-mortem.js';
import { type KnowledgeIndex, type RecallQuery, recallKnowledge } from './recall.js';
import { buildSearchIndex, type KnowledgeSearch } from './search.js';
import { type DocumentSection, splitSections } from './sections.js';
import { writeUserFile } from './write-user-file.js';

/** A whole document as Markdown, with its secrets redacted. */
export interface OpenedDocument extends Pick<KnowledgeDocument, 'name' | 'title' | 'at' | 'complaints'> {
  readonly text: string;
  readonly sections: readonly DocumentSection[];
}

/** A team's knowledge base, stored as files in a folder that the team owns. */
export interface KnowledgeBase {
  /** Returns all documents except those excluded in `forgotten.yaml`. */
  read(): Promise<KnowledgeIndex>;
  recall(question: RecallQuery): Promise<Omit<RecalledKnowledge, 'settings'>>;
  /** Finds the one document that a URL, path, title or alert name refers to. */
  findRunbook(reference: string): Promise<FoundRunbook | null>;
  /** `id` is a document's name, or anything that `findRunbook` accepts. It is never used as a file path. */
  open(id: string): Promise<OpenedDocument | null>;
  findDocumentMentioning(setting: string): Promise<string | null>;
  /** Leaves an edited draft alone. `error` is the message that the service reported during the incident. */
  draftPostMortem(ticket: Ticket, error?: string): Promise<PostMortemDraftResult>;
}

/** Sources that Medic reads but never writes to. */
interface FurtherSources {
  readonly getFolders?: () => Promise<readonly string[] | undefined>;
  readonly ratings?: Ratings;
  readonly readWiki?: () => Promise<readonly KnowledgeFolder[]>;
}

/** `folder` is a function because medic.yaml may change the folder at any time. */
export function createKnowledgeBase(
  folder: () => Promise<string>,
  { getFolders, readWiki, ratings }: FurtherSources = {},
): KnowledgeBase {
  const readFolder = createFolderReader();
  let indexed: { readonly documents: readonly KnowledgeDocument[]; readonly search: KnowledgeSearch } | null = null;

  const read: KnowledgeBase['read'] = async () => {
    const folderPath = await folder();
    const [folders, spaces = [], forgotten] = await Promise.all([
      readFolders(readFolder, folderPath, (await getFolders?.()) ?? []),
      readWiki?.(),
      readForgotten(folderPath),
    ]);
    const sources = [...spaces, ...folders];
    const names = new Set(forgotten.map(({ name }) => name));
    const documents = sources.flatMap((source) => source.documents).filter(({ name }) => !names.has(name));
    const isSame =
      indexed?.documents.length === documents.length && documents.every((one, at) => one === indexed?.documents[at]);
    if (!isSame || !indexed) indexed = { documents, search: buildSearchIndex(documents) };
    // A storage outage must not hide the runbooks, or the repairs that did not last.
    const rated = await ratings?.list().catch(() => undefined);
    return { ...indexed, ratings: rated, complaints: sources.flatMap((source) => source.complaints) };
  };

  return {
    read,
    recall: async (question) => recallKnowledge(await read(), question),
    findRunbook: async (reference) => findRunbook((await read()).documents, reference),
    async open(id) {
      const { documents } = await read();
      const document = documents.find(({ name }) => name === id) ?? findRunbook(documents, id)?.document;
      if (!document) return null;
      const { name, title, at, body, complaints } = document;
      const files = listSkillFiles(document, documents).map((file) => `\n- ${file.name}`);
      const appendix = files.length > 0 ? `\n\n## Documents of this skill\n${files.join('')}` : '';
      const { text } = redact(body + appendix, { known: [] });
      return { name, title: redact(title, { known: [] }).text, at, complaints, text, sections: splitSections(text) };
    },
    async findDocumentMentioning(setting) {
      const key = setting.split('.').at(-1) ?? setting;
      const { documents } = await read();
      const found = documents.filter(({ body, facts }) => body.includes(key) && !facts.drafted);
      return found.sort((a, b) => (b.at ?? '').localeCompare(a.at ?? ''))[0]?.name ?? null;
    },
    async draftPostMortem(ticket, error) {
      const { name, text } = draftPostMortem(ticket, error);
      const { file, before } = await findDraftFile(await folder(), name, ticket);
      if (before !== null && isEdited(name, before))
        return { file, note: 'the file already exists and has been edited, so it was left unchanged' };
      await writeUserFile(file, text);
      return { file, note: 'draft post-mortem, ready for you to edit' };
    },
  };
}

/** An earlier home may have had a ticket with the same number on the same day. The later one's name then gets its time. */
async function findDraftFile(folder: string, name: string, { openedAt }: Ticket) {
  const read = async (suffix: string) => {
    const file = join(folder, `${name}${suffix}.md`);
    return { file, before: await readFile(file, 'utf8').catch(() => null) };
  };
  const [plain, timed] = await Promise.all([read(''), read(`-at-${openedAt.slice(11, 19).replaceAll(':', '')}`)]);
  const isTaken = plain.before !== null && !isOpenedAt(parseKnowledgeDocument(name, plain.before), openedAt);
  return isTaken || timed.before !== null ? timed : plain;
}

export function isEdited(name: string, text: string): boolean {
  const document = parseKnowledgeDocument(name, text);
  const draft = parseDraftMarker(document);
  if (!draft) return true;
  const [cause, hash] = draft;
  return hash !== hashDraft(document.body) || cause !== (document.facts.cause?.[0] ?? '-');
}
