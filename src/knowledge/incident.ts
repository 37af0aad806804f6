import { type Cause, isCauseClassName } from '../domain/diagnosis/cause.js';
import type { Instant } from '../domain/ids.js';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { splitSections } from './sections.js';

export interface KnownCause extends Cause {
  /** True if verification or a person confirmed the cause. Otherwise it is only a hypothesis. */
  readonly isSure: boolean;
  /** The cause in Medic's original draft, if a person has replaced it with a different cause. */
  readonly corrected: string | null;
}

/**
 * Returns the root cause that a document names, written as `process-dead/tikv-2` or as `process-dead` with a separate
 * node field. Returns `null` for a cause that is neither in `classes` nor the one that Medic wrote in its draft. If a
 * person replaced the cause in Medic's draft, the new cause counts as confirmed.
 *
 * @param classes - The kinds of cause that are defined for the service, such as `process-dead`.
 */
export function getDocumentCause(document: KnowledgeDocument, classes: readonly string[]): KnownCause | null {
  const written = getMetadataText(document, 'cause').trim();
  const [name = '', ...rest] = written.split('/');
  const [drafted] = parseDraftMarker(document) ?? [];
  const isOwn = drafted === written && name !== 'other' && isCauseClassName(name);
  if (!classes.includes(name) && !isOwn) return null;
  const target = rest.join('/') || (document.facts.node?.[0] ?? '');
  const isOther = drafted !== undefined && drafted !== written;
  const isSure = drafted === undefined || isOther || isYes(getMetadataText(document, 'confirmed'));
  return { class: name, target, isSure, corrected: isOther ? drafted : null };
}

/**
 * Checks whether a post-mortem can be about a ticket that was opened at this time. A knowledge folder can outlive a home,
 * whose ticket numbers are then used again. If a person has rewritten the exact time, only the day is compared.
 */
export function isOpenedAt(document: KnowledgeDocument, openedAt: Instant): boolean {
  const written = getMetadataText(document, 'date');
  if (/^[\d-]{10}T[\d:]{8}\.\d{3}Z$/.test(written)) return Date.parse(written) === Date.parse(openedAt);
  return document.at === null || document.at.slice(0, 10) === openedAt.slice(0, 10);
}

const isYes = (text: string): boolean => text !== '' && !/^(no|false|nein|non)$/i.test(text);

/** Returns the cause and text hash that Medic recorded in its draft, or `null` if this is not Medic's draft. */
export function parseDraftMarker(document: KnowledgeDocument): readonly [cause: string, text: string] | null {
  const match = /^(\S+) ([0-9a-f]{12})$/.exec(getMetadataText(document, 'drafted'));
  return match?.[1] && match[2] ? [match[1], match[2]] : null;
}

/** The sections of Medic's draft that quote its own queries and refusals. */
const WORK_LOG = ['Open questions', 'Timeline', 'Evidence'];

/** Returns the text that a search may match. What Medic tried says nothing about what an incident was. */
export const getSearchableText = (document: KnowledgeDocument): string =>
  parseDraftMarker(document)
    ? splitSections(document.body)
        .filter(({ title }) => !WORK_LOG.includes(title))
        .map(({ text }) => text)
        .join('\n')
    : document.body;
