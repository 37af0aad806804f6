import type { ASTNode } from '@marcbachmann/cel-js';
import { RE2JS } from 're2js';
import { parseDuration } from '../../config/parse-duration.js';
import { cacheMatches } from './label-selector.js';
import type { Expression, Term, TermKind } from './scope.js';
import { ExpressionError, emit, getConstant, type Translation } from './translation.js';

export const TERM_USAGES: Readonly<Record<TermKind, string>> = {
  rate: "rate(counter, '5m')",
  increase: "increase(counter, '5m')",
  delta: "delta(gauge, '5m')",
  changes: "changes(value, '5m')",
  peak: "peak(gauge, '1h')",
  quantile: "quantile(0.99, buckets, '5m')",
  baseline: "baseline(value, '1h')",
  durationOf: 'durationOf(condition)',
  peers: 'peers(value)',
  peerMedian: 'peerMedian(value)',
  peerDifferences: "peerDifferences(settings, group, 'ignored paths')",
  nodes: 'nodes(value)',
};

const MIN_WINDOW_MS = 1_000;
const MAX_WINDOW_MS = 24 * 3_600_000;

export function translateTerm(translation: Translation, kind: TermKind, args: readonly ASTNode[]): string {
  const text = JSON.stringify([kind, ...args.map(({ input, start, end }) => input.slice(start, end))]);
  const term = translation.vocabulary.terms?.get(text) ?? buildTerm(translation, kind, args);
  translation.vocabulary.terms?.set(text, term);
  for (const { uses, terms } of [term.argument, ...(term.comparison ? [term.comparison.group] : [])]) {
    translation.uses.push(...uses);
    translation.terms.push(...terms);
  }
  translation.terms.push(term);
  translation.isPerNode ||= term.isPerNode;
  return emit(translation, (_, scope) => scope.getTerm(term));
}

function buildTerm(translation: Translation, kind: TermKind, args: readonly ASTNode[]): Term {
  const [value, window] = (kind === 'quantile' ? args.slice(1) : args) as [ASTNode, ASTNode?];
  const argument = translation.compileArgument(value);
  const isOverNodes = kind.startsWith('peer') || kind === 'nodes';
  if (isOverNodes && !argument.isPerNode)
    throw new ExpressionError(`\`${kind}\` needs a value that is read from each node.`, value.start);
  return {
    kind,
    argument,
    windowMs: window && !isOverNodes ? parseWindow(translation, window, argument) : 0,
    quantile: kind === 'quantile' ? parseQuantile(translation, args[0] as ASTNode) : 0,
    isPerNode: kind !== 'nodes' && argument.isPerNode,
    ...(kind === 'peerDifferences' && { comparison: parseComparison(translation, args) }),
  };
}

function parseComparison(translation: Translation, args: readonly ASTNode[]): Term['comparison'] {
  const [, groupNode, patternNode] = args as [ASTNode, ASTNode, ASTNode];
  const group = translation.compileArgument(groupNode);
  const text = getConstant(translation, patternNode);
  if (typeof text !== 'string')
    throw new ExpressionError(
      'The third argument of `peerDifferences` (the paths to ignore) must be a quoted pattern or a parameter.',
      patternNode.start,
    );
  try {
    const pattern = RE2JS.compile(text);
    return { group, isIgnored: cacheMatches((path) => pattern.matches(path)) };
  } catch (error) {
    throw new ExpressionError(`The pattern is not valid: ${(error as Error).message}.`, patternNode.start);
  }
}

function parseWindow(translation: Translation, node: ASTNode, { uses }: Expression): number {
  const text = getConstant(translation, node);
  const windowMs = typeof text === 'string' ? parseDuration(text) : null;
  if (windowMs === null || windowMs < MIN_WINDOW_MS || windowMs > MAX_WINDOW_MS) {
    const received = node.input.slice(node.start, node.end);
    const rule = "The window must be a quoted duration from `'1s'` to `'24h'`, like `'5m'`";
    throw new ExpressionError(`${rule}, not \`${received}\`.`, node.start);
  }
  const slow = uses.find(({ source }) => (translation.vocabulary.sources.get(source)?.everyMs ?? 0) > windowMs);
  if (slow)
    throw new ExpressionError(
      `The time window is shorter than the polling interval (\`every\`) of the source \`${slow.source}\`.`,
      node.start,
    );
  return windowMs;
}

function parseQuantile(translation: Translation, node: ASTNode): number {
  const quantile = getConstant(translation, node);
  if (typeof quantile === 'number' && quantile > 0 && quantile <= 1) return quantile;
  throw new ExpressionError('The quantile must be a number above 0 and at most 1, like `0.99`.', node.start);
}
