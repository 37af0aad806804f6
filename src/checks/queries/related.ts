import { type HttpCall, QUERIES_API } from '../../domain/diagnosis/query.js';
import type { TicketFacts } from '../../subject/failure-mode.js';
import { coversNode, type Query } from '../definition.js';

/** These say nothing about which query would help. A node whose process or port is down answers none. */
const GENERIC = /^(alert|process|running|port|open|near|nearly|limit|fails?|read|only|with|without)$/;

/** Lists the declared queries that share words with the name of a failing check or alert, the best match first. */
export function listRelatedQueries(
  queries: readonly Query[],
  { service, violations, state }: TicketFacts<unknown>,
): HttpCall[] {
  const nodes = service.nodes?.(state) ?? [];
  const ready = queries.filter(({ parameters }) => Object.keys(parameters).length === 0);
  const matches = violations.flatMap(({ invariant, target }) => {
    const stems = (invariant.match(/[A-Za-z][a-z]{3,}/g) ?? [])
      .map((word) => word.toLowerCase())
      .filter((word) => !GENERIC.test(word) && word !== service.name)
      .map((word) => new RegExp(`(?<![a-z])${word.replace(/s$/, '').slice(0, 6)}`, 'i'));
    const countIn = (text: string) => stems.filter((stem) => stem.test(text)).length;
    const node = nodes.find(({ name }) => name === target) ?? null;
    return ready
      .filter(({ variants }) => coversNode(variants[0], node))
      .map(({ name, description }) => ({ name, node, score: 3 * countIn(name) + countIn(description) }));
  });
  return matches
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ name, node }) => ({
      kind: 'http',
      api: QUERIES_API,
      ...(node && { node: node.name }),
      method: 'GET',
      path: `/${name}`,
    }));
}
