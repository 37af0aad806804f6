import { isIP } from 'node:net';
import { instant, type Target } from '../../../../src/domain/ids.js';
import { gap, known, type Reading, unavailableGap } from '../../../../src/domain/monitor/reading.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import { formatAddress, parseAddress } from '../../../../src/subject/address.js';
import type { ProcessStatus } from '../../processes/status.js';
import { formatWorkload, isProblem } from '../lookup.js';
import type { Pod, Workload } from '../state.js';
import { createBarePodReader } from './bare-pod.js';
import type { WorkloadRef } from './objects.js';
import { createWorkloadReader, type WorkloadDeps, type WorkloadReader } from './workload.js';
import { assumeWorkloadRefs, readWorkloadRefs } from './workload-refs.js';

/** Looks up the pods that run a service's nodes, using the latest reading from Kubernetes. */
export interface PodDirectory {
  /** Returns the workloads as they were last read successfully. */
  listWorkloads(): readonly Workload[];
  /** Returns the pod with this name, DNS name, or current or former IP address. */
  findPodName(host: string): string | undefined;
  /** The result differs from `address` only if the node's pod has a new IP address. */
  relocate(address: string): string;
  /**
   * Returns the status of a service node's container. Looks up the pod by `address` first, then by the name in `node`.
   * Uses the container that exposes the node's port, or the pod's main container if none does.
   */
  getProcessStatus(node: Target, address?: string): Reading<ProcessStatus>;
}

export interface PodWatcher extends PodDirectory {
  read(isForTicket: boolean, signal?: AbortSignal): Promise<Reading<readonly Workload[]>>;
}

const MAX_ADDRESSES = 5_000;

/** `entries` are the workloads as medic.yaml names them. */
export function createPodWatcher(entries: readonly string[], deps: WorkloadDeps): PodWatcher {
  const { memory, now } = deps;
  let refs = assumeWorkloadRefs(entries);
  let readers = new Map<string, WorkloadReader>();
  const getOrigin = () => ({ at: instant(now()), source: 'Kubernetes' });
  let latest: Reading<readonly Workload[]> = gap('the Kubernetes API has not been queried yet', getOrigin());
  let workloads: readonly Workload[] = [];
  let reads = 0;
  let supersededTurn = 0;
  let pods = new Map<string, Pod>();

  function findPodName(host: string): string | undefined {
    if (isIP(host)) return memory.current().addresses[host];
    const [label = ''] = host.split('.');
    // Recognise a StatefulSet's pods by their name pattern, so that service nodes keep their names even while
    // Kubernetes cannot be read.
    const isInSet = refs.some(({ kind, name }) => kind === 'statefulset' && new RegExp(`^${name}-\\d+$`).test(label));
    return isInSet || pods.has(label) ? label : undefined;
  }

  /** A reader keeps what it has seen, so those of the remaining workloads are reused. */
  async function updateReaders(signal?: AbortSignal): Promise<void> {
    refs = await readWorkloadRefs(entries, deps, signal);
    const create = (ref: WorkloadRef) => (ref.kind === 'pod' ? createBarePodReader : createWorkloadReader)(ref, deps);
    readers = new Map(refs.map((ref) => [formatWorkload(ref), readers.get(formatWorkload(ref)) ?? create(ref)]));
  }

  async function rememberAddresses(): Promise<void> {
    const current = [...pods.values()].flatMap(({ ip, name }) => (ip ? [[ip, name] as const] : []));
    if (current.every(([ip, name]) => memory.current().addresses[ip] === name)) return;
    const taken = new Set(current.map(([ip]) => ip));
    await memory.update((old) => {
      const former = Object.entries(old.addresses).filter(([ip, name]) => pods.has(name) && !taken.has(ip));
      return { ...old, addresses: Object.fromEntries([...former, ...current].slice(-MAX_ADDRESSES)) };
    });
  }

  return {
    listWorkloads: () => workloads,
    findPodName,
    relocate(address) {
      const { host, port } = parseAddress(address);
      const ip = isIP(host) ? pods.get(findPodName(host) ?? '')?.ip : undefined;
      return ip ? formatAddress({ host: ip, port }) : address;
    },
    getProcessStatus(node, address = node) {
      if (!latest.known) return latest;
      const { host, port } = parseAddress(address);
      const origin = { at: latest.observedAt, source: latest.source };
      const pod = pods.get(findPodName(host) ?? findPodName(parseAddress(node).host) ?? '');
      if (!pod) return unavailableGap(`${node} is not in a pod of the workloads in medic.yaml`, origin);
      if (isProblem(pod.health) && pod.health.isStale) return gap(`pod ${pod.name} ${pod.health.message}`, origin);
      return known(toProcessStatus(pod, Number(port)), origin);
    },
    async read(isForTicket, signal) {
      const isThorough = isForTicket || !latest.known;
      if (isThorough) await memory.reload();
      const turn = ++reads;
      let oldestMs = Infinity;
      const onShared = (atMs: number) => {
        oldestMs = Math.min(oldestMs, atMs);
      };
      let reading: Reading<readonly Workload[]>;
      try {
        if (isThorough) await updateReaders(signal);
        const options = { age: isForTicket ? 'fresh' : 'sample', signal, onShared } as const;
        const found = await Promise.all([...readers.values()].map((read) => read(options)));
        reading = known(found, { ...getOrigin(), at: instant(Math.min(now(), oldestMs)) });
      } catch (error) {
        if (!(error instanceof KubernetesError)) throw error;
        reading = gap(error.message, getOrigin());
        // A canceled request is not a Kubernetes failure, so leave `latest` unchanged for the other callers.
        if (signal?.aborted) return reading;
      }
      // A sample that overlapped a ticket's read may hold older, shared data.
      if (!isForTicket && turn <= supersededTurn) return latest;
      if (isForTicket) supersededTurn = reads;
      latest = reading;
      if (!reading.known) return reading;
      workloads = reading.value;
      pods = new Map(workloads.flatMap((workload) => workload.pods.map((pod) => [pod.name, pod])));
      await rememberAddresses();
      return reading;
    },
  };
}

/** A container in a crash loop counts as exited, even while it briefly runs between crashes. */
function toProcessStatus({ health, containers, createdAt }: Pod, port: number): ProcessStatus {
  const container = containers.find(({ ports }) => ports.includes(port)) ?? containers[0];
  const isLooping =
    (health.kind === 'crash-loop' || health.kind === 'out-of-memory') && health.container === container?.name;
  const isRunning = container?.startedAt !== undefined && !isLooping;
  return {
    state: isRunning ? 'running' : 'exited',
    description: isRunning || health.kind === 'ready' ? 'running' : health.message,
    stoppedByRequest: false,
    pid: null,
    startedAt: (isRunning ? container.startedAt : createdAt) ?? instant(0),
    finishedAt: null,
    exitCode: null,
    signal: null,
    starts: container ? container.restarts + 1 : null,
    ...(!isRunning && health.kind !== 'ended' && { startsAgain: true }),
  };
}
