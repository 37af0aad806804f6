import { instant, type Target } from '../../src/domain/ids.js';
import { fingerprint, type Violation } from '../../src/domain/monitor/violation.js';
import type { Subject } from '../../src/subject/protocol.js';

const WORD = /[\p{L}\p{N}][\p{L}\p{N}._:-]*/gu;

/** As people type it in a sentence. */
export const wordsOf = (text: string): readonly string[] =>
  (text.toLowerCase().match(WORD) ?? []).map((word) => word.replace(/[.:]+$/, ''));

/** The member that a text names: `why is TiKV-2 slow?`; `null`: none. */
export function targetIn<P>(text: string, { quorum }: Pick<Subject<P>, 'quorum'>, picture: P): Target | null {
  const words = new Set(wordsOf(text));
  return quorum(picture).members.find(({ id }) => words.has(id.toLowerCase()))?.id ?? null;
}

export interface Supposing<P> {
  readonly text: string;
  readonly target: Target;
  readonly picture: P;
}

/** What would have to be broken for somebody to ask that about a member. Empty: the subject does not say. */
export function supposed<P>(
  { name, doubts }: Pick<Subject<P>, 'name' | 'doubts'>,
  { text, target, picture }: Supposing<P>,
): readonly Violation[] {
  const words = wordsOf(text);
  const possible = doubts?.(picture, target) ?? [];
  const meant = possible.find((doubt) => doubt.words?.some((word) => words.includes(word))) ?? possible[0];
  if (!meant) return [];
  const { invariant } = meant;
  const message = `somebody asks: ${text}`;
  const since = instant(Date.now());
  return [{ invariant, fingerprint: fingerprint(name, invariant, target), target, severity: 'medium', message, since }];
}
