import * as z from 'zod';
import { DEFAULT_FLEET_LIMITS } from '../domain/fleet/state.js';
import { findClosestMatch } from '../util/closest.js';
import { addIssue } from './schema-issues.js';

export const MAX_DEPENDENCIES = 20;

export const Repairs = z
  .strictObject({
    maxConcurrent: z
      .int()
      .min(1)
      .max(1_000)
      .default(DEFAULT_FLEET_LIMITS.maxConcurrent)
      .describe('How many services Medic repairs at once. A repair counts until it has been verified or rolled back.'),
    massFailure: z
      .int()
      .min(2)
      .max(100_000)
      .default(DEFAULT_FLEET_LIMITS.massFailure)
      .describe('If this many services begin to fail within 10 minutes, pre-approved repairs need approval.'),
  })
  .describe('the repairs section');

export const DependsOn = z
  .array(z.string())
  .max(MAX_DEPENDENCIES)
  .optional()
  .describe('The services that this one needs. Their failures and its own are investigated as one incident.');

type Services = readonly { readonly name: string; readonly dependsOn?: readonly string[] }[];

export function checkDependencies({ subjects }: { readonly subjects: Services }, context: z.RefinementCtx): void {
  const graph = new Map(subjects.map(({ name, dependsOn = [] }) => [name, dependsOn]));
  const reported = new Set<string>();
  for (const [at, { name, dependsOn = [] }] of subjects.entries())
    for (const [index, upstream] of dependsOn.entries()) {
      const refuse = (message: string) => addIssue(context, ['subjects', at, 'dependsOn', index], message, upstream);
      if (!graph.has(upstream)) {
        const close = findClosestMatch(upstream, [...graph.keys()]);
        refuse(`must be the name of an entry in \`services\`${close ? `, such as \`${close}\`` : ''}`);
      }
      const cycle = findPath(graph, upstream, name, new Set());
      if (!cycle || cycle.every((service) => reported.has(service))) continue;
      for (const service of cycle) reported.add(service);
      refuse(`must not form a cycle (${[name, ...cycle].join(' -> ')})`);
    }
}

export function findPath(
  graph: ReadonlyMap<string, readonly string[]>,
  from: string,
  to: string,
  seen: Set<string>,
): readonly string[] | null {
  if (from === to) return [to];
  if (seen.has(from)) return null;
  seen.add(from);
  for (const next of graph.get(from) ?? []) {
    const rest = findPath(graph, next, to, seen);
    if (rest) return [from, ...rest];
  }
  return null;
}
