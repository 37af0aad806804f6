import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { type KnowledgeConfig, resolveKnowledgeFolder } from '../../src/config/knowledge.js';
import { MedicError } from '../../src/domain/errors.js';
import { instant, parseTicketId, type TicketId } from '../../src/domain/ids.js';
import { createArchive } from '../../src/evidence/archive.js';
import { createConfluenceReader } from '../../src/knowledge/confluence-spaces.js';
import { type KnowledgeDocument, parseKnowledgeDocument } from '../../src/knowledge/document.js';
import { readFileStart } from '../../src/knowledge/folder.js';
import { DOCUMENT_EXTENSIONS } from '../../src/knowledge/folder-files.js';
import { forgetDocument } from '../../src/knowledge/forgotten.js';
import { createKnowledgeBase, type KnowledgeBase } from '../../src/knowledge/knowledge.js';
import { reviewDocument } from '../../src/knowledge/review.js';
import { writeUserFile } from '../../src/knowledge/write-user-file.js';
import { findClosestMatch } from '../../src/util/closest.js';
import { loadMedicConfig } from '../config/medic.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

export interface OpenKnowledge {
  readonly folder: string;
  readonly config?: KnowledgeConfig;
  readonly knowledge: KnowledgeBase;
}

/** Defaults to the folder that `medic up` uses, or to the last demo's folder if only that one exists. */
export async function openKnowledge({ home, config }: CliOptions): Promise<OpenKnowledge> {
  const file = resolveConfigFile(config);
  const [ofUp, ofDemo] = [join(resolve(home), 'knowledge'), join(resolve(home), 'demo', 'knowledge')];
  const otherwise = existsSync(ofUp) || !existsSync(ofDemo) ? ofUp : ofDemo;
  const { knowledge } = await loadMedicConfig(file);
  const folder = resolveKnowledgeFolder({ knowledge }, { configFile: file, otherwise });
  const readWiki = createConfluenceReader({
    getConfig: async () => knowledge?.confluence,
    env: process.env,
    now: Date.now,
    waitMs: Number.POSITIVE_INFINITY,
  });
  const getFolders = async () => knowledge?.folders;
  return { folder, config: knowledge, knowledge: createKnowledgeBase(async () => folder, { getFolders, readWiki }) };
}

export async function addKnowledge(what: string, options: CliOptions, screen: Screen): Promise<number> {
  const open = await openKnowledge(options);
  const added = parseTicketId(what)
    ? await draftFromTicket(what as TicketId, options, open)
    : await importDocument(open, what);
  if (options.json) printJson(screen, 'knowledge-added', added);
  else {
    screen.out(`${added.file}: ${added.note}`);
    for (const { state, seen } of added.findings) screen.err(state === 'ok' ? `parsed as: ${seen}` : seen);
  }
  return EXIT.ok;
}

async function draftFromTicket(id: TicketId, { home }: CliOptions, { knowledge }: OpenKnowledge) {
  const archived = await createArchive({ home: resolve(home) }).load(id);
  if (!archived) throw new MedicError('MEDIC_TICKET_UNKNOWN', `${id} is not in the archive of ${home}`);
  const ticket = { ...archived.ticket, trail: { ...archived.ticket.trail, events: archived.trail } };
  return { ...(await knowledge.draftPostMortem(ticket)), findings: [] };
}

async function importDocument({ folder }: OpenKnowledge, path: string) {
  const file = join(folder, basename(path));
  if (existsSync(file))
    throw new MedicError(
      'MEDIC_KNOWLEDGE_EXISTS',
      `${file} already exists`,
      'Edit the existing file, or rename yours.',
    );
  const text = await readFileStart(path).catch((failure: Error) => {
    throw new MedicError('MEDIC_CONFIG_UNREADABLE', `${path}  ${failure.message}`);
  });
  await writeUserFile(file, text);
  return {
    file,
    note: 'the document is now searchable',
    findings: reviewDocument(parseKnowledgeDocument(basename(path), text)),
  };
}

/** Implements `medic knowledge check [NAME]`. Exits with 3 if anything needs fixing. */
export async function checkKnowledge(name: string | undefined, options: CliOptions, screen: Screen): Promise<number> {
  const { knowledge } = await openKnowledge(options);
  const { documents, complaints } = await knowledge.read();
  const chosen = name === undefined ? documents : [findDocument(documents, name)];
  const findings = [
    ...(name === undefined ? complaints.map((seen) => ({ check: '-', state: 'fix' as const, seen })) : []),
    ...chosen.flatMap(reviewDocument),
  ];
  if (options.json) printJson(screen, 'knowledge-check', findings);
  else
    printTable(screen, {
      heads: ['DOCUMENT', 'STATE', 'DETAILS'],
      rows: findings.map(({ check, state, seen }) => [check, state, seen]),
      cut: ['DOCUMENT'],
    });
  return findings.some(({ state }) => state === 'fix') ? EXIT.findings : EXIT.ok;
}

export async function forgetKnowledge(
  name: string,
  options: CliOptions & { readonly by: string; readonly reason: string },
  screen: Screen,
): Promise<number> {
  const { folder, knowledge } = await openKnowledge(options);
  const document = findDocument((await knowledge.read()).documents, name);
  const entry = { name: document.name, by: options.by, at: instant(Date.now()), reason: options.reason };
  const file = await forgetDocument(folder, entry);
  if (options.json) printJson(screen, 'knowledge-forgotten', { ...entry, file });
  else
    screen.out(
      `${document.name} is now excluded from searches; the document is not deleted, and the reason is recorded in ${file}`,
    );
  return EXIT.ok;
}

/** Finds a document by its full name or its last path segment. Throws `MEDIC_KNOWLEDGE_UNKNOWN`. */
export function findDocument(documents: readonly KnowledgeDocument[], name: string): KnowledgeDocument {
  const wanted = name.replace(DOCUMENT_EXTENSIONS, '');
  const found = documents.filter((one) => one.name === wanted || one.name.endsWith(`/${wanted}`));
  const [only] = found;
  if (only && found.length === 1) return only;
  if (only)
    throw new MedicError(
      'MEDIC_KNOWLEDGE_UNKNOWN',
      `${name} is ambiguous; it matches ${found.map((one) => one.name).join(', ')}`,
    );
  const near = findClosestMatch(
    wanted,
    documents.map((one) => one.name),
  );
  throw new MedicError(
    'MEDIC_KNOWLEDGE_UNKNOWN',
    `there is no document named ${name}${near ? `. Did you mean ${near}?` : ''}`,
  );
}
