import { isIP } from 'node:net';
import type { V1Service } from '@kubernetes/client-node';
import { CONNECTION_ERROR } from '../../../../src/domain/drift/container.js';
import { redact } from '../../../../src/domain/text/redact.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import type { ReadOptions } from '../../../../src/kubernetes/reader.js';
import { shortenLogLine } from '../../processes/log-errors.js';
import { splitNonEmptyLines } from '../../processes/manager.js';
import { hasRun } from '../lookup.js';
import type { Pod, Upstream } from '../state.js';
import { buildPath, type Namespace } from './objects.js';
import { listReadySlices, type ServiceReader } from './services.js';

/** An older error may have ended before the pod began to fail. */
const RECENT_LOG = 'tailLines=20&sinceSeconds=360';
const MAX_LINE_CHARS = 2_000;
/** The most explicit form first. A line can also name the pod's own client, or a name server. */
const HOSTS = [
  /\b(?:lookup|ENOTFOUND|EAI_AGAIN|UnknownHostException:|resolve host:) ([\w.-]+)/,
  /\b(?:host name |server (?:at|on) |bad address |resolve |in upstream |host=)["']([\w.-]+)/,
  /:\/\/(?:[^\s/@]*@)?([\w.-]+)/,
  /(?<!client:? )\b(\d{1,3}(?:\.\d{1,3}){3})\b/,
  /(?<![\w./-])([a-z][\w.-]*)(?<!\.(?:go|js|ts|py|rb|rs|c|cc|java|php))(?::| port )\d{2,5}\b/,
];

/**
 * Finds a recent line in which a pod says that it cannot reach something else. The address is only compared with the
 * Services of the namespace, and is never contacted.
 */
export async function readUpstream(
  deps: Namespace & ServiceReader,
  pod: Pod,
  options: ReadOptions,
): Promise<Upstream | undefined> {
  const { name, health, containers, ip } = pod;
  if (health.kind !== 'ready' && !hasRun(pod)) return undefined;
  const container = ('container' in health && health.container) || containers[0]?.name;
  const path = `${buildPath(deps.namespace, 'pods', name)}/log?container=${container}&${RECENT_LOG}`;
  for (const one of health.kind === 'crash-loop' ? [path, `${path}&previous=true`] : [path]) {
    const { status, body } = await deps.client.request({ path: one, signal: options.signal });
    const calls = splitNonEmptyLines(status === 200 ? body : '')
      .filter((line) => CONNECTION_ERROR.test(line))
      .map((line) => redact(line, { known: [] }).text.slice(0, MAX_LINE_CHARS))
      .map((line) => ({ line, host: HOSTS.flatMap((pattern) => pattern.exec(line)?.[1] ?? [])[0] }))
      // A restart may well help if the other end is in the same pod.
      .filter(({ line, host = '' }) => host !== ip && !/^(localhost$|127\.)/.test(host) && !/unix:|::1\b/.test(line));
    const { line, host } = calls.findLast((call) => call.host) ?? calls.at(-1) ?? {};
    if (line) return { line: shortenLogLine(line), host, ...(host && (await identify(deps, host, options))) };
  }
  return undefined;
}

async function identify(deps: ServiceReader, host: string, options: ReadOptions): Promise<Partial<Upstream>> {
  const { reader, namespace } = deps;
  // A name is `[POD.]SERVICE[.NAMESPACE[.svc.DOMAIN]]`.
  const labels = host.replace(/\.svc(\..*)?$/, '').split('.');
  const isQualified = labels.length > 1 && (/\.svc\b/.test(host) || labels.at(-1) === namespace);
  const [name, home] = isQualified ? labels.slice(-2) : [labels.length <= 2 ? labels.at(-1) : undefined, namespace];
  if (name && home && home !== namespace) return { service: { name, namespace: home } };
  try {
    const services = await reader.list<V1Service>(buildPath(namespace, 'services'), options);
    const found = services.find(({ metadata, spec }) =>
      isIP(host) ? spec?.clusterIP === host : metadata?.name === name,
    );
    if (!found?.metadata?.name)
      return name && (isQualified || labels.length === 1) ? { service: { name, namespace }, status: 'missing' } : {};
    const service = { name: found.metadata.name, namespace };
    if (found.spec?.type === 'ExternalName') return { service };
    return { service, status: (await listReadySlices(deps, service.name, options)).length > 0 ? 'ready' : 'empty' };
  } catch (error) {
    if (error instanceof KubernetesError) return {};
    throw error;
  }
}
