import { instant, type Target } from '../../src/domain/ids.js';
import { ASSUMED_SUFFIX, fingerprint, type Violation } from '../../src/domain/monitor/violation.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';

const WORD = /[\p{L}\p{N}][\p{L}\p{N}._:-]*/gu;

export const splitWords = (text: string): readonly string[] =>
  (text.toLowerCase().match(WORD) ?? []).map((word) => word.replace(/[.:]+$/, ''));

export function findNamedTarget<P>(
  text: string,
  { quorum }: Pick<ServiceDefinition<P>, 'quorum'>,
  state: P,
): Target | null {
  const questionWords = new Set(splitWords(text));
  return quorum(state).members.find(({ id }) => questionWords.has(id.toLowerCase()))?.id ?? null;
}

export interface AssumptionInput<P> {
  readonly text: string;
  readonly target: Target;
  readonly clusterState: P;
}

/**
 * Turns a user's question, such as "why is tikv-2 slow?", into a hypothetical health check failure to investigate.
 * `checkAliases` lists the candidate checks for the node and their keywords. Returns an empty list if there are none.
 */
export function buildAssumedViolations<P>(
  { name, checkAliases }: Pick<ServiceDefinition<P>, 'name' | 'checkAliases'>,
  { text, target, clusterState }: AssumptionInput<P>,
): readonly Violation[] {
  const words = splitWords(text);
  const possible = checkAliases?.(clusterState, target) ?? [];
  const matchedAlias = possible.find((doubt) => doubt.keywords?.some((word) => words.includes(word))) ?? possible[0];
  if (!matchedAlias) return [];
  const { check } = matchedAlias;
  const message = `a user asked: ${text}`;
  const since = instant(Date.now());
  const id = fingerprint(name, check, target) + ASSUMED_SUFFIX;
  return [{ invariant: check, fingerprint: id, target, severity: 'medium', message, since }];
}
