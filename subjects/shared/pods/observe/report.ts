import type { CoreV1Event, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { instant } from '../../../../src/domain/ids.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import { getObject, KubernetesError, listObjects } from '../../../../src/kubernetes/objects.js';
import type { PodInWorkload } from '../lookup.js';
import type { Claim, Pod, PodEvent, PodReport } from '../state.js';
import { buildPath, type Namespace } from './objects.js';
import { omitRefusedPod, toMs } from './pod-health.js';
import type { ServiceReader } from './services.js';
import { readUpstream } from './upstream.js';

const MAX_EVENTS = 20;
const MAX_MESSAGE_LENGTH = 400;

/** Collects what `kubectl describe` would show about a pod, its persistent volume claims and its workload. */
export async function buildPodReport(
  deps: Namespace & ServiceReader & { readonly now: () => number },
  { pod, workload: { pods: _, ...workload } }: PodInWorkload,
  signal?: AbortSignal,
): Promise<PodReport> {
  const unreadable: string[] = [];
  const orNothing = (what: string) => (error: Error) => {
    unreadable.push(`${what}: ${error.message}`);
    return [];
  };
  const creator = workload.kind === 'deployment' ? (workload.revision ?? workload.name) : workload.name;
  const [upstream, events, ...claims] = await Promise.all([
    readUpstream(deps, pod, { age: 'fresh', signal }),
    readEvents(deps, pod.uid ? `uid=${pod.uid}` : `name=${creator}`, signal).catch(orNothing('events')),
    ...pod.claims.map((claim) => readClaim(deps, claim, signal).catch(orNothing(`claim ${claim.name}`))),
  ]);
  return { at: instant(deps.now()), pod, events, claims: claims.flat(), workload, upstream, unreadable };
}

/** The API server sorts events by name rather than by time, so all pages must be read to find the newest. */
export async function readEvents(
  { client, namespace }: Namespace,
  field: string,
  signal?: AbortSignal,
): Promise<PodEvent[]> {
  const path = `${buildPath(namespace, 'events')}?fieldSelector=${encodeURIComponent(`involvedObject.${field}`)}`;
  const getTimeMs = ({ series, lastTimestamp, eventTime, metadata }: CoreV1Event) =>
    toMs(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp);
  return (await listObjects<CoreV1Event>(client, path, signal))
    .reverse()
    .sort((a, b) => getTimeMs(b) - getTimeMs(a))
    .slice(0, MAX_EVENTS)
    .map((event) => ({
      at: instant(getTimeMs(event)),
      type: event.type ?? '',
      reason: event.reason ?? '',
      message: toOneLine(omitRefusedPod(event.message?.replace(/\.$/, '') ?? ''), MAX_MESSAGE_LENGTH),
    }));
}

async function readClaim(deps: Namespace, claim: Pod['claims'][number], signal?: AbortSignal): Promise<Claim> {
  try {
    const path = buildPath(deps.namespace, 'persistentvolumeclaims', claim.name);
    const { metadata, spec, status } = await getObject<V1PersistentVolumeClaim>(deps.client, path, signal);
    const phase = status?.phase ?? 'Pending';
    const [event] = phase === 'Bound' ? [] : await readEvents(deps, `uid=${metadata?.uid}`, signal);
    const size = status?.capacity?.storage ?? spec?.resources?.requests?.storage;
    return { ...claim, phase, size, storageClass: spec?.storageClassName, event };
  } catch (error) {
    if (error instanceof KubernetesError && error.status === 404) return { ...claim, phase: 'Missing' };
    throw error;
  }
}
