import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parseSubject } from '../app/config/subject.js';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { DEFAULT_WATCH } from '../src/domain/profile.js';
import { createKubernetesClient } from '../src/kubernetes/client.js';
import { sendJson } from '../src/kubernetes/objects.js';
import { PORT, startSimulatedNode, startSimulatedPods } from './pods/simulated-pods.js';
import { listProcessGroupPids, readTotalProcessCost } from './process-cost.js';
import { startWorkerFleet, type WorkerFleet } from './worker-fleet.js';

/*
 * Measures one worker that monitors a namespace of Deployments, each with a Service and a ConfigMap. The worker,
 * Temporal, the API server, its controllers and the port probes are real. The pods' status is simulated, and no container
 * runs. Requests pass through a counting relay over plain HTTP, so the worker's figures leave out TLS.
 *
 *     ip route add local 198.18.0.0/16 dev lo  # the pods' addresses
 *     node dist/bench/pods.js --kubeconfig FILE  # SERVICESxPODS: 10x10, 1x100, 100x10 and 1x1000
 *     node dist/bench/pods.js --kubeconfig FILE --shapes 1x1000 --outage-seconds 90  # then every pod crashes
 *
 * Use a test cluster. Each shape gets a line of JSON, and a new namespace and node, which `kubectl` deletes afterwards.
 * Exits with 1 if healthy pods took over 5 requests a second (client-go's default limit), under 90% of the samples were
 * taken, a ticket opened for them, or a process died.
 */

const MAX_REQUESTS_PER_MINUTE = 300;
const { values } = parseArgs({
  options: {
    kubeconfig: { type: 'string' },
    shapes: { type: 'string', default: '10x10,1x100,100x10,1x1000' },
    'warm-seconds': { type: 'string', default: '60' },
    seconds: { type: 'string', default: '60' },
    'outage-seconds': { type: 'string' },
  },
});
const { kubeconfig = '' } = values;
if (!kubeconfig) throw new Error('pass `--kubeconfig FILE`, for a test cluster');
const client = createKubernetesClient({ kubeconfig: { file: kubeconfig } }, process.env);

const round = (value: number) => Number(value.toFixed(2));

/** Relays reads to the API server, and writes a kubeconfig for itself to `file`. */
async function startRelay(file: string) {
  const requests: string[] = [];
  const relay = async (
    { method, url: path = '', headers: { accept = '*/*' } }: IncomingMessage,
    response: ServerResponse,
  ) => {
    requests.push(/^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/[^/]+)?\/(\w+)/.exec(path)?.[1] ?? 'other');
    const result = method === 'GET' ? await client.request({ path, headers: { accept }, maxBytes: 2 ** 26 }) : null;
    response.writeHead(result?.status ?? 502).end(result?.body);
  };
  const server = createServer((request, response) => void relay(request, response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cluster = {
    server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'insecure-skip-tls-verify': true,
  };
  const name = 'relay';
  const contexts = [{ name, context: { cluster: name } }];
  writeFileSync(file, JSON.stringify({ clusters: [{ name, cluster }], contexts, 'current-context': name }));
  return { requests, close: () => server.close() };
}

async function measureShape(services: number, replicas: number) {
  const folder = mkdtempSync(join(tmpdir(), 'medic-pods-'));
  const cleanups: (() => unknown)[] = [() => rmSync(folder, { recursive: true, force: true })];
  try {
    const namespace = `medic-bench-${Date.now()}`;
    await sendJson(client, { method: 'POST', path: '/api/v1/namespaces', body: { metadata: { name: namespace } } });
    const remove = (kind: string) => () =>
      execFileSync('kubectl', ['--kubeconfig', kubeconfig, 'delete', kind, namespace]);
    cleanups.push(remove('namespace'));
    cleanups.push(remove('node'), await startSimulatedNode(client, namespace));
    const names = Array.from({ length: services }, (_, at) => `app${at}`);
    const pods = await startSimulatedPods(client, { namespace, names, replicas });
    const file = join(folder, 'kubeconfig');
    const { requests, close } = await startRelay(file);
    cleanups.push(pods.close, close);
    const subjects = names.map((name) => {
      const kubernetes = { namespace, kubeconfig: { file }, workloads: [`deployment/${name}`] };
      return parseSubject({ name, type: 'service', environment: 'production', port: PORT, kubernetes });
    });
    const died: string[] = [];
    const fleet = await startWorkerFleet({ folder, subjects, workers: 1, report: ({ name }) => died.push(name) });
    cleanups.push(fleet.stop);
    await pause(1_000 * Number(values['warm-seconds']));
    const requestsAtStart = requests.length;
    const measureFor = (seconds: string) => measure(fleet, { requests, services, seconds: Number(seconds) });
    const healthy = await measureFor(values.seconds);
    const result = {
      services,
      pods: services * replicas,
      commit: getMeasuredCommit(),
      requestsAtStart,
      ...healthy,
      ownProblems: fleet.listOwnProblems(),
      processesThatDied: died,
      holds:
        healthy.requestsPerMinute <= MAX_REQUESTS_PER_MINUTE &&
        healthy.samplesOfThoseDue >= 0.9 &&
        healthy.tickets + died.length === 0,
    };
    process.stdout.write(`${JSON.stringify(result)}\n`);
    if (!result.holds) process.exitCode = 1;
    if (!values['outage-seconds']) return;
    await pods.crash();
    const outage = await measureFor(values['outage-seconds']);
    process.stdout.write(`${JSON.stringify({ outage, ownProblems: fleet.listOwnProblems() })}\n`);
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
}

async function measure(
  fleet: WorkerFleet,
  { requests, services, seconds }: { requests: readonly string[]; services: number; seconds: number },
) {
  const read = async () => {
    const metrics = await (await fetch(fleet.metricsUrls[0] ?? '')).text();
    return {
      samples: [...metrics.matchAll(/^medic_observations_total\S+ (\S+)/gm)].reduce((sum, [, n]) => sum + Number(n), 0),
      requests: requests.length,
      costs: Object.entries(fleet.processes).map(([name, leader]) => ({
        name,
        ...readTotalProcessCost(listProcessGroupPids(leader)),
      })),
      atMs: performance.now(),
    };
  };
  const before = await read();
  await pause(1_000 * seconds);
  const after = await read();
  const tookMs = after.atMs - before.atMs;
  const byKind: Record<string, number> = {};
  for (const kind of requests.slice(before.requests, after.requests)) byKind[kind] = (byKind[kind] ?? 0) + 1;
  return {
    seconds: Math.round(tookMs / 1_000),
    requestsPerMinute: Math.round((60_000 * (after.requests - before.requests)) / tookMs),
    requestsByKind: byKind,
    samplesOfThoseDue: round((DEFAULT_WATCH.real.sampleMs * (after.samples - before.samples)) / tookMs / services),
    percentOfOneCore: Object.fromEntries(
      after.costs.map(({ name, cpuMs }, at) => [
        name,
        round((100 * (cpuMs - (before.costs[at]?.cpuMs ?? 0))) / tookMs),
      ]),
    ),
    memoryMiB: Object.fromEntries(after.costs.map(({ name, rssBytes }) => [name, Math.round(rssBytes / 2 ** 20)])),
    tickets: (await fleet.client.workflow.count('WorkflowType = "ticket"')).count,
    largestPayloadKiB: await measurePayloads(fleet),
    machineLoad1: loadavg()[0],
  };
}

/** Returns the largest payload in the histories of each type of workflow. Temporal refuses one over 2 MiB. */
async function measurePayloads({ client: { workflow } }: WorkerFleet): Promise<Record<string, number>> {
  const largest: Record<string, number> = {};
  for await (const { type, workflowId, runId } of workflow.list()) {
    const bytes = findLargestBytes(await workflow.getHandle(workflowId, runId).fetchHistory());
    largest[type] = Math.max(largest[type] ?? 0, Math.ceil(bytes / 1_024));
  }
  return largest;
}

function findLargestBytes(value: unknown): number {
  if (value instanceof Uint8Array) return value.length;
  return value && typeof value === 'object' ? Math.max(0, ...Object.values(value).map(findLargestBytes)) : 0;
}

for (const shape of values.shapes.split(',')) {
  const [services, replicas] = shape.split('x').map(Number);
  if (!services || !replicas) throw new Error(`\`${shape}\` is not a shape like 100x10`);
  await measureShape(services, replicas);
}
