import type { V1PodSpec } from '@kubernetes/client-node';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import type { ReadOptions } from '../../../../src/kubernetes/reader.js';
import { formatWorkload, hasRun } from '../lookup.js';
import type { Workload } from '../state.js';
import type { PodMemoryStore } from './memory.js';
import { readNamedServices } from './named-services.js';
import type { Namespace } from './objects.js';
import { toMs } from './pod-health.js';
import { readServices, type ServiceReader } from './services.js';
import { readUpstream } from './upstream.js';

type Deps = Namespace & ServiceReader & { readonly memory: PodMemoryStore; readonly now: () => number };
type Signals = Pick<Workload, 'services' | 'servicesError' | 'namedServices' | 'upstream' | 'restartedAt'>;

const LOG_INTERVAL_MS = 30_000;
/** A restart has helped if all pods are ready this long after it. */
const RESTART_PROVEN_MS = 600_000;

/** Creates the reader of what surrounds a workload's pods. Nothing that it fails to read makes the pods unknown. */
export function createSignalReader(deps: Deps) {
  const { memory, now } = deps;
  let logged: (Pick<Signals, 'upstream'> & { readonly atMs: number }) | null = null;
  let isSuspect = false;
  return async (
    workload: Parameters<typeof readServices>[1] & { readonly spec?: V1PodSpec },
    { age, signal }: ReadOptions,
  ): Promise<Signals> => {
    const { pods } = workload;
    const key = formatWorkload(workload);
    const slow: ReadOptions = { age: age === 'fresh' ? age : 'slow', signal };
    const failing = pods.find(hasRun);
    if (!failing) logged = null;
    else if (!logged || now() - logged.atMs >= LOG_INTERVAL_MS)
      logged = { upstream: (await readUpstream(deps, failing, slow))?.service, atMs: now() };
    const restart = memory.current().restarts[key];
    if (restart && now() - toMs(restart) > RESTART_PROVEN_MS && pods.every(({ health }) => health.kind === 'ready'))
      await memory.update(({ restarts: { [key]: _, ...restarts }, ...old }) => ({ ...old, restarts }));
    const signals = { upstream: logged?.upstream, restartedAt: memory.current().restarts[key] };
    try {
      // A slow read may be older than the pods, so a problem counts only if a current read shows it.
      let services = isSuspect ? null : await readServices(deps, workload, slow);
      if (!services || services.some(({ problem }) => problem))
        services = await readServices(deps, workload, { age, signal });
      isSuspect = services.some(({ problem }) => problem);
      return { ...signals, services, namedServices: await readNamedServices(deps, workload.spec, signal) };
    } catch (error) {
      if (!(error instanceof KubernetesError)) throw error;
      return { ...signals, servicesError: { reason: error.message, isDenied: [403, 404].includes(error.status ?? 0) } };
    }
  };
}
