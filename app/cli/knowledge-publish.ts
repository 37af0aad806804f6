import { resolve } from 'node:path';
import { readSecret } from '../../src/config/secret-source.js';
import { MedicError } from '../../src/domain/errors.js';
import { capitalise } from '../../src/domain/render/format-values.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { RATING_HEADING } from '../../src/domain/ticket/rating.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { openRatings } from '../../src/evidence/ratings.js';
import type { KnowledgeDocument } from '../../src/knowledge/document.js';
import { createKnowledgeBase } from '../../src/knowledge/knowledge.js';
import { publishToConfluence } from '../../src/knowledge/publish/confluence.js';
import { publishOnBranch } from '../../src/knowledge/publish/git-branch.js';
import type { PublishResult } from '../../src/knowledge/publish/publication.js';
import { findDocumentRating } from '../../src/knowledge/rated.js';
import { listUncitedClaims } from '../../src/knowledge/review.js';
import { writeUserFile } from '../../src/knowledge/write-user-file.js';
import { loadMedicConfig } from '../config/medic.js';
import type { CliOptions } from './cli-options.js';
import { resolveConfigFile } from './config-file.js';
import { EXIT } from './exit-codes.js';
import { findDocument, openKnowledge } from './knowledge.js';
import { printJson, type Screen } from './screen.js';

export interface PublishOptions extends CliOptions {
  readonly to: 'markdown' | 'git' | 'confluence';
  readonly by: string;
  /** Output file for `--to markdown`. */
  readonly file?: string;
  /** Branch for `--to git`. */
  readonly branch?: string;
  readonly replace?: boolean;
}

/** Medic never publishes a document except through this command. */
export async function publishKnowledge(name: string, options: PublishOptions, screen: Screen): Promise<number> {
  const { folder } = await openKnowledge(options);
  // Only the knowledge folder's own documents can be published.
  const knowledge = createKnowledgeBase(async () => folder, {
    ratings: openRatings(openHomeStore(resolve(options.home))),
  });
  const { documents, ratings } = await knowledge.read();
  const document = findDocument(documents, name);
  assertClaimsHaveEvidence(document);
  const rating = findDocumentRating(document, ratings);
  const body = document.body + (rating ? `${RATING_HEADING}${escapeMarkdown(capitalise(rating.text))}\n` : '');
  const published = await publish({ ...document, body }, { ...options, folder });
  if (options.json) printJson(screen, 'knowledge-published', { name: document.name, to: options.to, ...published });
  else screen.out(`${published.where}: ${published.note}`);
  return EXIT.ok;
}

/** Refuses to publish a document that claims a cause without evidence. */
function assertClaimsHaveEvidence(document: KnowledgeDocument): void {
  const claims = listUncitedClaims(document);
  if (claims.length === 0) return;
  const lines = claims.map(({ sentence, why }) => `"${sentence}": ${why}`);
  throw new MedicError('MEDIC_KNOWLEDGE_UNFOUNDED', `${document.name}: ${lines.join('; ')}`);
}

function publish(
  document: KnowledgeDocument,
  options: PublishOptions & { readonly folder: string },
): Promise<PublishResult> {
  const { name, path, title, body } = document;
  switch (options.to) {
    case 'markdown':
      return publishMarkdown(body, options.file);
    case 'git': {
      const message = `Post-mortem: ${title}\n\nPublished by ${options.by} with Medic.`;
      return publishOnBranch(options.folder, { path, branch: options.branch ?? name, message });
    }
    case 'confluence':
      return onConfluence(document, options);
  }
}

async function publishMarkdown(body: string, file: string | undefined): Promise<PublishResult> {
  if (file === undefined) throw new MedicError('MEDIC_USAGE', '--to markdown requires --file');
  await writeUserFile(resolve(file), body);
  return { where: file, note: 'Markdown, without front matter' };
}

async function onConfluence({ title, body, at }: KnowledgeDocument, { config, by, replace }: PublishOptions) {
  const { knowledge } = await loadMedicConfig(resolveConfigFile(config));
  if (!knowledge?.confluence)
    throw new MedicError(
      'MEDIC_USAGE',
      'Confluence is not configured in medic.yaml',
      'Add `knowledge.confluence`; see docs/history.md#publishing.',
    );
  const { token, ...place } = knowledge.confluence;
  const what = { title: at === null ? title : `${at.slice(0, 10)} ${title}`, body, by };
  const whenEdited = replace ? 'replace' : 'refuse';
  return publishToConfluence(what, { place, token: await readSecret(token, process.env), whenEdited });
}
