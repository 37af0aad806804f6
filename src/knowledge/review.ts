import { type Finding, fix, ok } from '../domain/finding.js';
import { findUnsupportedClaims, type UnsupportedClaim } from './claims.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { parseDraftMarker } from './incident.js';
import { hashDraft } from './post-mortem.js';

export function reviewDocument(document: KnowledgeDocument): Finding[] {
  const { name, complaints } = document;
  const claims = listUncitedClaims(document).map(({ sentence, why }) => `"${sentence.slice(0, 80)}": ${why}`);
  const wrong = [...complaints, ...claims].map((message) => fix(name, message));
  return wrong.length > 0 ? wrong : [ok(name, describeEdits(document) ?? summarizeMetadata(document))];
}

/** Only post-mortems drafted from tickets have evidence to cite, so other documents are not checked. */
export function listUncitedClaims(document: KnowledgeDocument): readonly UnsupportedClaim[] {
  if (!document.facts.ticket || !document.facts.drafted) return [];
  const evidence = document.body.split(/^## Evidence$/m)[1] ?? '';
  const known = new Set([...evidence.matchAll(/^- (e\d+)\b/gm)].flatMap(([, id]) => id ?? []));
  return findUnsupportedClaims(document.body, known);
}

function describeEdits(document: KnowledgeDocument): string | null {
  const draft = parseDraftMarker(document);
  if (!draft) return null;
  const [cause, hash] = draft;
  const now = getMetadataText(document, 'cause') || '-';
  if (now !== cause) return `edited: the cause is now ${now}; Medic had diagnosed ${cause}`;
  return hashDraft(document.body) === hash ? 'unchanged draft' : 'edited';
}

function summarizeMetadata({ title, at, facts }: KnowledgeDocument): string {
  const { title: _, date, drafted, ...others } = facts;
  const factTexts = Object.entries(others).map(([fact, values]) => `${fact} ${values.join(', ')}`);
  return [at === null ? 'no date' : at.slice(0, 10), ...factTexts, `"${title}"`].join('; ').slice(0, 200);
}
