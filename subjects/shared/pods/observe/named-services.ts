import type { V1PodSpec, V1Service } from '@kubernetes/client-node';
import { buildPath } from './objects.js';
import { listContainerSpecs } from './pod-health.js';
import type { ServiceReader } from './services.js';

const MAX_SERVICES = 50;

/** A bare word counts only where a host belongs, because Services are often named after programs. */
const HOSTS = [
  /(?:\/\/|@|\s-h\s|(?:host|hostname|addr|address|server)s?[= ])["']?([a-z][a-z\d.-]*)(?![\w.-]|:\/\/)/gi,
  /(?<![\w./-])([a-z][a-z\d.-]*)(?::\d{2,5}|\.svc)\b/g,
  /\b([A-Z\d_]+)_SERVICE_(?:HOST|PORT)\b/g,
];

/** Lists the Services that a pod's variables and commands name. One in another namespace needs its full name. */
export async function readNamedServices(
  { reader, namespace }: ServiceReader,
  spec: V1PodSpec | undefined,
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const text = listContainerSpecs({ spec })
    .flatMap(({ command = [], args = [], env = [] }) => [
      ...command,
      ...args,
      ...env.map(({ name, value = '' }) => `${name}=${value}`),
    ])
    .join(' ');
  const hosts = new Set(
    HOSTS.flatMap((pattern) => [...text.matchAll(pattern)]).map(([, host = '']) =>
      host.toLowerCase().replaceAll('_', '-'),
    ),
  );
  if (hosts.size === 0) return [];
  const services = await reader.list<V1Service>(buildPath(namespace, 'services'), { age: 'slow', signal });
  const local = services.flatMap(({ metadata: { name = '' } = {} }) =>
    hosts.has(name) || hosts.has(`${name}.${namespace}`) ? `${name}.${namespace}.svc` : [],
  );
  const qualified = text.match(/(?<![\w-])[a-z\d-]+\.[a-z\d-]+\.svc\b/g) ?? [];
  return [...new Set([...local, ...qualified])].slice(0, MAX_SERVICES);
}
