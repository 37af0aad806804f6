import type { Target } from '../domain/ids.js';
import type { Host } from '../host/host.js';
import type { OpenSubject } from '../subject/type.js';

/** Where a node runs. */
export interface Placement {
  readonly node: Target;
  readonly host: Host;
  /** The node's unit, container or lab process. Omitted if it is not known. */
  readonly unit?: string;
}

/** Lists the nodes whose hosts Medic can access. A lab runs every node on its one host, under the node's name. */
export function listPlacements(
  { subject, hosts }: Pick<OpenSubject, 'subject' | 'hosts'>,
  state: unknown,
): Placement[] {
  const lab = [...hosts.values()].find(({ control }) => control?.manager === 'labctl');
  const nodes =
    subject.nodes?.(state) ??
    subject.quorum(state).members.map(({ id }) => ({ name: id, parameters: subject.getParameters?.(state, id) ?? {} }));
  return nodes.flatMap(({ name: node, parameters }) => {
    if (lab) return [{ node, host: lab, unit: node }];
    const host = hosts.get(parameters.host ?? '');
    return host ? [{ node, host, unit: parameters.unit }] : [];
  });
}
