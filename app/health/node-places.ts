import type { SubjectContext } from '../../activities/subject-context.js';
import type { Target } from '../../src/domain/ids.js';

/** Where a node runs, as alerts and silences may name it. */
export interface NodePlace {
  readonly name: Target;
  readonly host?: string;
  readonly hostname?: string;
  readonly pod?: string;
  readonly address?: string;
  readonly statusAddress?: string;
}

/** What a worker needs in order to match alerts and silences to a service that it does not sample. */
export interface NodePlaces {
  readonly nodes: readonly NodePlace[];
  /** The node that the service's own `findNodeAt` gives for each address. The port `0` stands for any other. */
  readonly byAddress: readonly (readonly [string, Target])[];
}

const withAnyPort = (address: string): string => address.replace(/(:\d+)?$/, ':0');

export function locateNodes({ subject, findNodeAt, getStatusAddress }: SubjectContext, state: unknown): NodePlaces {
  const nodes = (subject.nodes?.(state) ?? []).map(({ name, parameters: { host, hostname, address } }) => {
    const pod = subject.getParameters?.(state, name).pod;
    return { name, host, hostname, pod, address, statusAddress: getStatusAddress?.(name) };
  });
  const named = nodes.flatMap((node) => Object.values(node).flatMap((one) => one ?? []));
  const addresses = named.flatMap((one) => [one, one.replace(/:\d+$/, ''), withAnyPort(one)]);
  const byAddress = [...new Set(addresses)].flatMap((address) => {
    const node = findNodeAt?.(address);
    return node ? [[address.toLowerCase(), node] as const] : [];
  });
  return { nodes, byAddress };
}

export function findPlacedNode({ byAddress }: NodePlaces, address: string): Target | undefined {
  const find = (wanted: string) => byAddress.find(([one]) => one === wanted)?.[1];
  return find(address.toLowerCase()) ?? (/:\d+$/.test(address) ? find(withAnyPort(address.toLowerCase())) : undefined);
}
