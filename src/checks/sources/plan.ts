import type { SubjectNode } from '../../subject/members.js';
import { type Check, type CheckSet, coversNode, findVariant, isPolled, type Source } from '../definition.js';
import { listRequestUses } from './failed-requests.js';
import type { SourceNeeds } from './parse-body.js';

/** A source to poll, and the parts of its response that the checks use. */
export interface PlannedSource extends SourceNeeds {
  readonly source: Source;
  /** The roles of the nodes on which to read the source. If omitted, it is read on every node that has the source. */
  readonly roles?: readonly string[];
  /** If it returns false, the source is read on that node only when an investigation asks for it. */
  isPolledOn?(node: SubjectNode | null): boolean;
}

export const listSourceUses = ({ when, show, evidence }: Check) =>
  [when, ...show, ...Object.values(evidence)].flatMap(({ uses }) => uses);

/** Lists the sources that the checks and the service's facts use. No other source is read. */
export function planSources(set: CheckSet, chosen: readonly Check[]): readonly PlannedSource[] {
  const { sources, facts = [] } = set;
  const used = new Set(chosen.flatMap(({ when }) => when.uses.flatMap(({ source }) => sources.get(source) ?? [])));
  const requesting = [...used].flatMap((source) => listRequestUses(source, sources, set.checks));
  const checks = new Set([...chosen, ...requesting.flatMap(({ check }) => check ?? [])]);
  const all = [...facts, ...checks].flatMap((check) =>
    listSourceUses(check).map((use) => ({ roles: check.roles, check, ...use })),
  );
  return [...sources.values()].flatMap((source) => {
    const uses = all.filter((use) => use.source === source.name);
    const hasDefaultCheck = requesting.some((use) => use.source === source && !use.check);
    if (uses.length === 0 && !hasDefaultCheck) return [];
    const polled = [...new Set(uses.map(({ check }) => check))].filter(isPolled);
    return {
      source,
      isPolledOn: (node: SubjectNode | null) => hasDefaultCheck || polled.some((check) => coversNode(check, node)),
      roles:
        !hasDefaultCheck && uses.every(({ roles }) => roles)
          ? [...new Set(uses.flatMap(({ roles = [] }) => roles))]
          : undefined,
      fields: new Set(uses.flatMap(({ field }) => field ?? [])),
      needsText: uses.some(({ needsText }) => needsText),
    };
  });
}

/** Lists the nodes on which a source is read. `null` stands for the whole cluster. */
export const listReadTargets = (planned: PlannedSource, nodes: readonly SubjectNode[]): (SubjectNode | null)[] =>
  planned.source.scope === 'cluster'
    ? [null]
    : nodes.filter((node) => coversNode(planned, node) && findVariant(planned.source, node));
