import type { SubjectKubernetesConfig } from '../../src/config/kubernetes.js';
import { failure, success } from '../../src/domain/result.js';
import { type CommandOutcome, EMPTY_OUTCOME, type ShellRequest } from '../../src/host/host.js';
import type { EnterPod } from '../../src/host/pod.js';
import { startTimeout } from '../../src/host/responsive-clock.js';
import { createKubernetesClient, type KubernetesClient } from '../../src/kubernetes/client.js';
import { createCredentialSource, withInClusterDefaults } from '../../src/kubernetes/credentials.js';
import { type ExecRequest, execInPod } from '../../src/kubernetes/exec.js';
import { describeFailure } from '../../src/kubernetes/objects.js';
import { EXEC_PERMISSIONS, listMissingPermissions } from '../../src/kubernetes/permissions.js';
import { getThrottle, inRequestQueue } from '../../src/kubernetes/throttle.js';
import type { Env } from '../../src/util/env.js';
import { readShellFile } from '../../src/util/shell-file.js';
import type { PodDirectory } from '../shared/pods/observe/directory.js';
import type { ServiceSettings } from './settings.js';

/** Every poll of a source is a request to the API server, and an entry in its audit log. */
const MAX_PODS = 20;
const PERMISSION_MAX_AGE_MS = 60_000;
const MAX_OVERDUE_MS = 900_000;

export async function explainNoExec(client: KubernetesClient, namespace: string): Promise<string | null> {
  try {
    const verbs = (await listMissingPermissions(client, namespace, EXEC_PERMISSIONS)).map(({ verb }) => verb);
    return verbs.length > 0 ? `Medic's account may not ${verbs.join(' or ')} pods/exec in ${namespace}` : null;
  } catch (error) {
    return `the permission to exec could not be checked: ${(error as Error).message}`;
  }
}

export function connectToPods(kubernetes: SubjectKubernetesConfig, env: Env) {
  const credentials = createCredentialSource(withInClusterDefaults(kubernetes, env), env);
  return {
    namespace: kubernetes.namespace,
    client: createKubernetesClient(kubernetes, env),
    // `exec` reports missing credentials.
    waitForTurn: (signal?: AbortSignal) =>
      credentials.get().then(
        ({ server }) => getThrottle(server)(signal),
        () => {},
      ),
    exec: (request: ExecRequest) => execInPod(credentials, request),
  };
}

type Place = Pick<ExecRequest, 'pod' | 'container'>;

/** Runs a service's declared commands in its pods. */
export function openPodShell(
  settings: Pick<ServiceSettings, 'exec' | 'port'>,
  pods: Pick<PodDirectory, 'listWorkloads'>,
  { namespace, client, waitForTurn, exec }: ReturnType<typeof connectToPods>,
): { readonly enter: EnterPod; close(): void } {
  const { container: chosen, setup = '' } = settings.exec || {};
  const connections = new Set<AbortController>();
  let permission: { readonly atMs: number; readonly refusal: Promise<string | null> } | undefined;
  // A late command is not killed, because a server that is PID 1 may take an orphan's death for a crash of its own
  // child. It is not started again until it ends, so that copies do not pile up.
  const overdue = new Set<string>();

  /** A container cannot read its own log, so `container_log [SECONDS]` gets it from Kubernetes. */
  async function start(place: Place, command: string, signal: AbortSignal, onOutput: ExecRequest['onOutput']) {
    const [wantsLog, seconds] = /\bcontainer_log\b(?: (\d+))?/.exec(command) ?? [];
    const path = `/api/v1/namespaces/${namespace}/pods/${place.pod}/log?container=${place.container}&tailLines=1000${seconds ? `&sinceSeconds=${seconds}` : ''}`;
    // The command's timeout is already running, so this request joins the shortest queue.
    const log = wantsLog
      ? await inRequestQueue('step', () => client.request({ path, signal, headers: { accept: '*/*' } }))
      : undefined;
    if (log && log.status !== 200) return failure(`its log cannot be read: ${describeFailure(log)}`);
    const readLog = log ? `container_log() { head -c ${Buffer.byteLength(log.body)}; }` : '';
    const scripts = [readShellFile('subjects/service/pod-start.sh'), readShellFile('subjects/service/pod-shell.sh')];
    const argv = ['sh', '-c', ...scripts, [setup, readLog, command].join('\n')];
    return exec({ namespace, ...place, argv, input: log?.body, onOutput, signal });
  }

  async function run(place: Place, { command, timeoutMs, sink, sinkBytes = 0 }: ShellRequest, signal?: AbortSignal) {
    await inRequestQueue('command', () => waitForTurn(signal));
    const [id, startedMs] = [`${place.pod} ${command}`, performance.now()];
    let bytes = 0;
    return new Promise<CommandOutcome>((resolve) => {
      const finish = (outcome: Partial<CommandOutcome>) => {
        cancelTimeout();
        signal?.removeEventListener('abort', cancel);
        resolve({ ...EMPTY_OUTCOME, ...outcome, bytes, durationMs: performance.now() - startedMs });
      };
      const leave = (outcome: Partial<CommandOutcome>) => {
        overdue.add(id);
        finish(outcome);
      };
      const cancel = () => leave({ canceled: true });
      const cancelTimeout = startTimeout(() => leave({ timedOut: true }), timeoutMs);
      if (signal?.aborted) return finish({ canceled: true });
      if (overdue.has(id)) return finish({ timedOut: true });
      signal?.addEventListener('abort', cancel);
      const connection = new AbortController();
      connections.add(connection);
      const limit = setTimeout(() => connection.abort(), MAX_OVERDUE_MS).unref();
      void start(place, command, connection.signal, (chunk) => {
        if (bytes < sinkBytes) sink?.(chunk.subarray(0, sinkBytes - bytes));
        bytes += chunk.length;
      }).then((result) => {
        clearTimeout(limit);
        connections.delete(connection);
        overdue.delete(id);
        finish(result.ok ? { exitCode: result.value } : { failure: result.why });
      });
    });
  }

  return {
    close() {
      for (const connection of connections) connection.abort();
    },
    async enter(name) {
      const all = pods.listWorkloads().flatMap((workload) => workload.pods);
      const at = all.findIndex((pod) => pod.name === name);
      const containers = all[at]?.containers;
      if (!containers) return failure(`${name} is not a pod of this service`);
      if (at >= MAX_PODS) return failure(`Medic runs commands in only the first ${MAX_PODS} pods of a service`);
      if (!permission || performance.now() - permission.atMs > PERMISSION_MAX_AGE_MS)
        permission = {
          atMs: performance.now(),
          refusal: inRequestQueue('command', () => explainNoExec(client, namespace)),
        };
      const refusal = await permission.refusal;
      if (refusal) return failure(refusal);
      const container = chosen
        ? containers.find((one) => one.name === chosen)
        : (containers.find(({ ports }) => ports.includes(settings.port ?? 0)) ?? containers[0]);
      if (!container?.startedAt)
        return failure(`${name} has no running container ${container?.name ?? chosen ?? ''}`.trim());
      const place = { pod: name, container: container.name };
      return success({ name, run: (request, signal) => run(place, request, signal) });
    },
  };
}
