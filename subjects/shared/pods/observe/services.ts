import type { V1EndpointSlice, V1Service, V1ServicePort } from '@kubernetes/client-node';
import { probePort } from '../../../../src/host/probe-port.js';
import type { ObjectReader, ReadOptions } from '../../../../src/kubernetes/reader.js';
import { formatWorkload, listReadyPods } from '../lookup.js';
import type { Pod, ServiceUse, Workload } from '../state.js';
import type { KnownService, PodMemoryStore } from './memory.js';
import { buildPath } from './objects.js';

export interface ServiceReader {
  readonly reader: ObjectReader;
  readonly namespace: string;
}

type Labels = Readonly<Record<string, string>>;
type Backend = Pick<Workload, 'kind' | 'name' | 'pods'> & { readonly labels: Labels };

/** A Service that stays deleted for this long was removed on purpose. */
const FORGET_DELETED_MS = 86_400_000;
const PROBE_TIMEOUT_MS = 1_000;
const DECLARED = 'declared';

/** Lists a Service's endpoint slices that have a ready address. */
export async function listReadySlices({ reader, namespace }: ServiceReader, name: string, options: ReadOptions) {
  const labels = { 'kubernetes.io/service-name': name };
  const slices = await reader.list<V1EndpointSlice>(buildPath(namespace, 'endpointslices'), options, labels);
  return slices.filter(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false));
}

/**
 * Reads the Services that select a workload's pod template, once did, or have the workload's name.
 *
 * @throws KubernetesError
 */
export async function readServices(
  deps: ServiceReader & { readonly memory: PodMemoryStore; readonly now: () => number },
  workload: Backend,
  options: ReadOptions,
): Promise<readonly ServiceUse[]> {
  const { reader, namespace, memory, now } = deps;
  const key = formatWorkload(workload);
  const before = new Map(Object.entries(memory.current().services[key] ?? {}));
  const after = new Map<string, KnownService>();
  const ready = listReadyPods(workload);
  const all = await reader.list<V1Service>(buildPath(namespace, 'services'), options);
  const uses: ServiceUse[] = [];
  for (const { metadata: { name = '' } = {}, spec: { selector = {}, ports = [], type } = {} } of all) {
    if (type === 'ExternalName') continue;
    const known = before.get(name);
    const hasSelector = Object.keys(selector).length > 0;
    const unmatched = Object.entries(selector).filter(([label, value]) => workload.labels[label] !== value);
    const selects = hasSelector && unmatched.length === 0;
    if (!selects && !known && !(hasSelector && name === workload.name)) continue;
    const slices = await listReadySlices(deps, name, options);
    // The Service now leads to other pods, as after a blue-green switch.
    if (!selects && slices.length > 0 && !leadsTo(slices, workload.pods)) continue;
    // Without a ready pod, a lack of endpoints says nothing about the Service.
    const problem =
      ready.length > 0 &&
      (slices.length === 0 ? explainEmpty(hasSelector, unmatched) : await findWrongPort(ports, slices, ready, known));
    uses.push({ name, ...(problem && { problem }) });
    const targets = problem === undefined ? listTargetPorts(ports, ready) : known?.targets;
    if (targets) after.set(name, { targets });
  }
  for (const [name, { targets, deletedAtMs = now() }] of before) {
    if (all.some(({ metadata }) => metadata?.name === name) || now() - deletedAtMs > FORGET_DELETED_MS) continue;
    after.set(name, { targets, deletedAtMs });
    uses.push({ name, problem: { kind: 'deleted', message: 'no longer exists' } });
  }
  if (JSON.stringify([...after]) !== JSON.stringify([...before]))
    await memory.update((old) => ({ ...old, services: { ...old.services, [key]: Object.fromEntries(after) } }));
  return uses;
}

function leadsTo(slices: readonly V1EndpointSlice[], pods: readonly Pod[]): boolean {
  const names = new Set(slices.flatMap(({ endpoints }) => endpoints?.map(({ targetRef }) => targetRef?.name)));
  return pods.some(({ name }) => names.has(name));
}

function explainEmpty(hasSelector: boolean, unmatched: readonly (readonly string[])[]): ServiceUse['problem'] {
  if (!hasSelector) return { kind: 'selector', message: 'has no endpoints: it has no selector' };
  if (unmatched.length === 0) return { kind: 'empty', message: 'has no endpoints, although it selects ready pods' };
  const wanted = unmatched.map((pair) => pair.join('=')).join();
  return {
    kind: 'selector',
    message: `has no endpoints: its selector needs ${wanted}, which no ready pod has`,
    labels: unmatched.map(([label = '']) => label),
  };
}

const listTargetPorts = (ports: readonly V1ServicePort[], pods: readonly Pod[]): KnownService['targets'] =>
  Object.fromEntries(
    ports.map(({ port, targetPort = port }) => [
      port,
      pods.some(({ containers }) => containers.some((one) => one.ports.includes(Number(targetPort))))
        ? DECLARED
        : String(targetPort),
    ]),
  );

/**
 * A container need not declare its ports, and many Services have a port that was never in use. So a port is suspected
 * only if it has changed or is the only one, and an undeclared number is tried before it is called wrong.
 */
async function findWrongPort(
  ports: readonly V1ServicePort[],
  slices: readonly V1EndpointSlice[],
  pods: readonly Pod[],
  known: KnownService | undefined,
): Promise<ServiceUse['problem']> {
  const targets = listTargetPorts(ports, pods);
  for (const { name = '', port, targetPort = port, protocol = 'TCP' } of ports) {
    const was = known?.targets[port];
    if (targets[port] === DECLARED || (ports.length > 1 && (was ?? targets[port]) === targets[port])) continue;
    const wrong = (why: string) =>
      ({ kind: 'port', message: `sends port ${port} to targetPort ${targetPort}, ${why}` }) as const;
    if (typeof targetPort === 'string') {
      if (slices.some((slice) => slice.ports?.some((one) => (one.name ?? '') === name))) continue;
      return wrong('but no ready pod has a port of that name');
    }
    // A pod without a readiness probe is ready before it listens.
    const stable = pods.find(({ health }) => health.kind === 'ready' && health.isStable);
    if (was === targets[port] || (!was && !stable)) continue;
    const pod = stable ?? pods[0];
    const host = protocol === 'TCP' ? pod?.ip : undefined;
    const tried = host ? await probePort({ host, port: targetPort }, { timeoutMs: PROBE_TIMEOUT_MS }) : null;
    if (tried?.kind === 'refused') return wrong(`on which pod ${pod?.name} refuses connections`);
    if (tried?.kind !== 'open' && was === DECLARED) return wrong('which no ready pod declares');
  }
  return undefined;
}
