import { resolveKind } from '../../kubernetes/kinds.js';
import { formatUsage, parseQuantity } from './quantity.js';
import type { KubernetesObject, Reader } from './read.js';
import { NONE, readObjects, type Selection } from './selection.js';
import { alignColumns } from './table.js';

interface Usage {
  readonly name?: string;
  readonly usage?: { readonly cpu?: string; readonly memory?: string };
}

/** Shows the metrics server's figures for pods, their containers, or nodes. */
export async function showTop(reader: Reader, selection: Selection): Promise<string> {
  const { options } = selection;
  const kind = await resolveKind(reader.client, `${selection.kind.resource}.metrics.k8s.io`, reader.signal);
  const found = await readObjects<KubernetesObject & Usage & { containers?: Usage[] }>(reader, { ...selection, kind });
  const [hasNamespace, hasContainers] = [
    kind.isNamespaced && options['all-namespaces'] === 'true',
    options.containers === 'true',
  ];
  const rows = found.flatMap(({ metadata: { name = '', namespace = '' } = {}, usage, containers = [{ usage }] }) =>
    (hasContainers ? containers.map((one) => [one]) : [containers]).map((parts: readonly Usage[]) => {
      const add = (resource: 'cpu' | 'memory') =>
        parts.reduce((sum, one) => sum + parseQuantity(one.usage?.[resource]), 0);
      const names = [...(hasNamespace ? [namespace] : []), name, ...(hasContainers ? [parts[0]?.name ?? '-'] : [])];
      return { names, cpu: add('cpu'), memory: add('memory') };
    }),
  );
  const key = options['sort-by'];
  if (key === 'cpu' || key === 'memory') rows.sort((a, b) => b[key] - a[key]);
  const heads = [
    ...(hasNamespace ? ['NAMESPACE'] : []),
    'NAME',
    ...(hasContainers ? ['CONTAINER'] : []),
    'CPU(cores)',
    'MEMORY(bytes)',
  ];
  const cells = rows.map(({ names, cpu, memory }) => [
    ...names,
    formatUsage('cpu', cpu),
    formatUsage('memory', memory),
  ]);
  return rows.length > 0
    ? alignColumns([...(options['no-headers'] === 'true' ? [] : [heads]), ...cells]).join('\n')
    : NONE;
}
