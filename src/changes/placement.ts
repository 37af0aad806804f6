import type { Target } from '../domain/ids.js';
import type { Host } from '../host/host.js';
import type { OpenSubject } from '../subject/type.js';

export interface Placement {
  readonly node: Target;
  readonly host: Host;
  /** The node's unit, container or lab process. Omitted if it is not known. */
  readonly unit?: string;
  /** The node's data directories, as declared by the service's adapter. */
  readonly dataDirs: readonly string[];
  readonly hasNoData?: true;
}

/** Lists only nodes on hosts that Medic can access. In a lab, each node is a process named after it. */
export function listPlacements(
  { subject, hosts }: Pick<OpenSubject, 'subject' | 'hosts'>,
  state: unknown,
): Placement[] {
  const lab = [...hosts.values()].find(({ control }) => control?.manager === 'labctl');
  const nodes =
    subject.nodes?.(state) ??
    subject.quorum(state).members.map(({ id }) => ({ name: id, parameters: subject.getParameters?.(state, id) ?? {} }));
  const declared = new Map(subject.describeNodes?.(state).map((node) => [node.name, node]));
  return nodes.flatMap(({ name: node, parameters }): Placement[] => {
    const { dataDirs = [], hasNoData } = declared.get(node) ?? {};
    if (lab) return [{ node, host: lab, unit: node, dataDirs }];
    const host = hosts.get(parameters.host ?? '');
    return host ? [{ node, host, unit: parameters.unit, dataDirs, hasNoData }] : [];
  });
}
