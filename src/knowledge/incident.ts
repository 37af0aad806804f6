import type { Cause } from '../domain/diagnosis/cause.js';
import { factText, type KnowledgeDocument } from './document.js';

/** What a document says of the cause of one incident. */
export interface KnownCause extends Cause {
  /** A proof said so, or a person. Else it was only believed. */
  readonly isSure: boolean;
  /** What Medic had drafted, where a person wrote another one. */
  readonly corrected: string | null;
}

/**
 * The cause that a document names, if it is one of the subject's: written as `process-dead/tikv-2`, or as `process-dead` with a node
 * beside it. What a person wrote over a draft of Medic is that person's word.
 *
 * @param classes - those of the subject
 */
export function causeIn(document: KnowledgeDocument, classes: readonly string[]): KnownCause | null {
  const written = factText(document, 'cause').trim();
  const [name = '', ...rest] = written.split('/');
  if (!classes.includes(name)) return null;
  const target = rest.join('/') || (document.facts.node?.[0] ?? '');
  const [drafted] = draftOf(document) ?? [];
  const isOther = drafted !== undefined && drafted !== written;
  const isSure = drafted === undefined || isOther || isYes(factText(document, 'confirmed'));
  return { class: name, target, isSure, corrected: isOther ? drafted : null };
}

const isYes = (text: string): boolean => text !== '' && !/^(no|false|nein|non)$/i.test(text);

/** What Medic wrote into its draft: the cause, and the hash of the text. `null`: it drafted nothing of it. */
export function draftOf(document: KnowledgeDocument): readonly [cause: string, text: string] | null {
  const match = /^(\S+) ([0-9a-f]{12})$/.exec(factText(document, 'drafted'));
  return match?.[1] && match[2] ? [match[1], match[2]] : null;
}
