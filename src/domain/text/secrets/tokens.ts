import { rules } from '@secretlint/secretlint-rule-preset-recommend';
import type { Span } from './values.js';

/** The part of secretlint's rule interface that is used here. Its own runner is asynchronous, but the rules are not. */
interface Rule {
  readonly meta: { readonly type: string };
  create(
    context: { createTranslator(): () => void; report(finding: { readonly range: Span }): void },
    options: object,
  ): { file(source: { readonly content: string; readonly filePath: string }): void };
}

/** Leaves out the rule that lets a comment in the text switch other rules off. */
const SCANNERS = (rules as unknown as readonly Rule[]).filter(({ meta }) => meta.type === 'scanner');

/**
 * Matches a word that could be a token. The rules see only such words. That bounds their backtracking, and keeps them
 * from masking a whole URL or assignment, in which the host or the name is needed for a diagnosis.
 */
const WORD = /(?<![\w+/.-])[\w+/.-]{20,2000}={0,2}/g;

/** Finds the tokens of well-known services, such as GitHub, GitLab, Slack, Vault and Grafana, by their format. */
export function findTokens(text: string): readonly Span[] {
  const words = Array.from(text.matchAll(WORD), ({ 0: word, index }) => ({ word, index }));
  if (words.length === 0) return [];
  const source = { content: words.map(({ word }) => word).join('\n'), filePath: 'text' };
  const ranges: Span[] = [];
  const context = { createTranslator: () => () => {}, report: ({ range }: { range: Span }) => ranges.push(range) };
  for (const rule of SCANNERS) rule.create(context, {}).file(source);

  // Convert each position in the list of words to a position in the text.
  let [at, wordStart] = [0, 0];
  return ranges
    .sort((a, b) => a[0] - b[0])
    .map(([start, end]) => {
      for (let next = words[at]; next && start > wordStart + next.word.length; next = words[++at])
        wordStart += next.word.length + 1;
      const shift = (words[at]?.index ?? 0) - wordStart;
      return [start + shift, end + shift];
    });
}
