import { parseObjectCall } from '../../../src/changes/object-step.js';
import type { SubjectKubernetesConfig } from '../../../src/config/kubernetes.js';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { instant, type Target } from '../../../src/domain/ids.js';
import { mapReading } from '../../../src/domain/monitor/reading.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { type KeyedHash, openKeyedHash } from '../../../src/drift/snapshot/keyed-hash.js';
import { getSharedClient, type KubernetesClient } from '../../../src/kubernetes/client.js';
import { createObjectReader, withShortTimeout } from '../../../src/kubernetes/reader.js';
import { inRequestQueue } from '../../../src/kubernetes/throttle.js';
import { parseAddress } from '../../../src/subject/address.js';
import { attach } from '../../../src/subject/attach.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import { type HttpResult, noResponse } from '../../../src/subject/observer.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { protectBarePods } from './bare-pods.js';
import { openObjectChanges } from './changes/open.js';
import { runChange } from './changes/run.js';
import { addComparison } from './compare/open.js';
import { contributePods } from './contribution.js';
import { findPod, formatWorkload, listWorkloads } from './lookup.js';
import { WORKLOADS_API } from './names.js';
import { createPodWatcher, type PodDirectory } from './observe/directory.js';
import { openPodMemory } from './observe/memory.js';
import { POD_TIMINGS } from './observe/pod-health.js';
import { buildPodReport } from './observe/report.js';
import { addPodsToQuorum } from './quorum.js';
import { restartPod } from './repair/evict.js';
import { toResponse } from './repair/patch.js';
import { runReleasedRequest } from './repair/released.js';
import { parseRepairCall } from './repair/requests.js';
import type { WithPods, Workload } from './state.js';

/** Each time Medic polls the service, it first asks Kubernetes for the nodes' current addresses. */
export async function openInPods<P>(
  settings: SubjectKubernetesConfig,
  deps: Pick<OpenDeps, 'env' | 'now' | 'profile' | 'podMemory' | 'objects' | 'warn' | 'logSeen' | 'isAlertOpen'>,
  openOwn: (pods: PodDirectory) => OpenSubject<P> | Promise<OpenSubject<P>>,
  client: KubernetesClient = getSharedClient(settings, deps.env),
): Promise<OpenSubject> {
  const { namespace } = settings;
  const reader = createObjectReader(client, { now: deps.now, sampleMs: DEFAULT_WATCH[deps.profile].sampleMs });
  let hash: KeyedHash | undefined;
  const getHash = async () => {
    const opened = hash ?? (await openKeyedHash(deps.objects));
    hash ??= opened;
    return hash;
  };
  const context = {
    client: protectBarePods(client, namespace, settings.workloads),
    getHash,
    reader,
    namespace,
    now: deps.now,
    memory: openPodMemory(deps.podMemory),
  };
  const watcher = createPodWatcher(settings.workloads, {
    ...context,
    client: withShortTimeout(client),
    logSeen: deps.logSeen,
    timings: POD_TIMINGS[deps.profile],
  });
  const own = (await openOwn(watcher)) as OpenSubject;
  let nodes: readonly SubjectNode[] = [];
  let ticketState: WithPods | null = null;

  const toState = (workloads: WithPods['kubernetes']['workloads']): WithPods => ({
    kubernetes: { namespace, workloads: mapReading(workloads, (list) => assignNodes(list, nodes, watcher)) },
  });

  async function answer(call: HttpCall, signal?: AbortSignal): Promise<HttpResult> {
    const state = toState(await watcher.read(true, signal));
    const { workloads } = state.kubernetes;
    if (!workloads.known) return { ...noResponse(workloads.reason), sent: false };
    if (call.method === 'GET') {
      const found = findPod(state, call.path.replace(/^\/pods\//, '').replace(/^(deployment|daemonset):/, '$1/'));
      if (!found) return respond(404, `${call.path} is not a pod of this service`);
      return respond(200, JSON.stringify(await buildPodReport(context, found, signal)));
    }
    const change = parseObjectCall(call);
    if (change && ticketState) {
      const quorum = addPodsToQuorum(own.subject.quorum(ticketState), state);
      return toResponse(
        runChange(change.id, change.direction, { ...context, workloads: workloads.value, quorum, signal }),
      );
    }
    const repair = parseRepairCall(call);
    const workload = listWorkloads(state).find((one) => formatWorkload(one) === repair?.workload);
    if (!repair || !workload)
      return respond(400, 'the request is not a supported repair for any workload of this service');
    if (repair.action !== 'restart-pod')
      return toResponse(runReleasedRequest(repair, { ...context, workloads: workloads.value, workload, signal }));
    const at = instant(deps.now());
    const result = await toResponse(restartPod(repair, { ...context, workload, signal }));
    if (result.status === 200)
      await context.memory.update((old) => ({ ...old, restarts: { ...old.restarts, [repair.workload]: at } }));
    return result;
  }

  const open = attach(own, {
    ...(own.hosts.size === 0 && { noHostReason: 'the nodes run in pods' }),
    contribution: contributePods(own.subject, () => ticketState),
    async observe(tier, signal, proving) {
      const read = () => watcher.read(tier === 'placement', signal);
      const workloads = await (tier === 'placement' ? read() : inRequestQueue('sample', read));
      const ownState = await own.observer.observe(tier, signal, proving);
      nodes = own.subject.nodes?.(ownState) ?? [];
      const state = { ...(ownState as object), ...toState(workloads) };
      if (tier === 'placement') ticketState = state;
      return state;
    },
    answer,
    objectChanges: openObjectChanges(context, settings.workloads, async (signal) =>
      toState(await watcher.read(true, signal)),
    ),
    getViewLink: (call) =>
      call.kind === 'http' && call.api === WORKLOADS_API && /^\/pods\/[\w.-]+$/.test(call.path)
        ? `kubectl describe --namespace ${namespace} ${call.path.slice(1)}`
        : (own.getViewLink?.(call) ?? null),
    findNodeAt(address) {
      const pod = watcher.findPodName(parseAddress(address).host);
      const [only, other] = nodes.filter((node) => pod !== undefined && findPodOf(node, watcher) === pod);
      return own.findNodeAt?.(address) ?? (only && !other ? only.name : null);
    },
  });
  return addComparison(open, { ...deps, ...context, timings: POD_TIMINGS[deps.profile] });
}

const respond = (status: number, body: string): HttpResult => ({ status, body, node: null });

const findPodOf = ({ name, parameters }: SubjectNode, pods: PodDirectory): string | undefined =>
  pods.findPodName(parameters.hostname?.replace(/^\[|\]$/g, '') ?? '') ?? pods.findPodName(parseAddress(name).host);

function assignNodes(workloads: readonly Workload[], nodes: readonly SubjectNode[], pods: PodDirectory) {
  const byPod = new Map<string | undefined, readonly Target[]>();
  for (const node of nodes) {
    const pod = findPodOf(node, pods);
    byPod.set(pod, [...(byPod.get(pod) ?? []), node.name]);
  }
  return workloads.map((workload) => ({
    ...workload,
    pods: workload.pods.map((pod) => ({ ...pod, nodes: byPod.get(pod.name) ?? [] })),
  }));
}
