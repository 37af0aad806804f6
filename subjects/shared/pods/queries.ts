import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { EvidenceId, Target } from '../../../src/domain/ids.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import type { Facts } from '../../../src/subject/candidate.js';
import { buildKubectlQuery, KUBERNETES } from '../../../src/tools/kubernetes.js';
import { splitNonEmptyLines } from '../processes/manager.js';
import { describePod, findPod, findWorkload, formatWorkload, hasRun, isProblem, listPods } from './lookup.js';
import { WORKLOADS_API } from './names.js';
import { buildPath } from './observe/objects.js';
import type { Pod, PodReport, WithPods } from './state.js';

/** A workload's missing pods are requested as `KIND:NAME`. */
export const buildReportQuery = ({ name }: Pod): HttpCall => ({
  kind: 'http',
  api: WORKLOADS_API,
  method: 'GET',
  path: `/pods/${name.replace('/', ':')}`,
});

const LOG_LINES = 50;

/**
 * Lists the queries for the logs of a pod's failing container. For a container that keeps exiting, both the current and
 * the previous log are read, because either may lack the error: the kubelet may have only just restarted the container,
 * or may already have removed the previous run.
 */
export function listLogQueries(namespace: string, { name, health }: Pod): readonly HttpCall[] {
  if (!isProblem(health) || !hasRun({ health })) return [];
  return buildLogQueries(
    namespace,
    name,
    health.container,
    health.kind === 'crash-loop' || health.kind === 'out-of-memory',
  );
}

const buildRead = (path: string): HttpCall => ({ kind: 'http', api: KUBERNETES, method: 'GET', path });

function buildLogQueries(namespace: string, pod: string, container: string | undefined, hasExited: boolean) {
  const path = `${buildPath(namespace, 'pods', pod)}/log?container=${container}&tailLines=${LOG_LINES}`;
  return (hasExited ? [`${path}&previous=true`, path] : [path]).map(buildRead);
}

/** A program that keeps running may have logged its only complaint long before the end of its log. */
export const buildErrorSearch = (namespace: string, object: string, container?: string): HttpCall =>
  buildKubectlQuery(
    `logs ${object} -n ${namespace}${container ? ` -c ${container}` : ''} | grep -iE -m 10 'error|fatal|panic|exception|warn'`,
  );

interface BackgroundQueries {
  /** The workload and its broken Services. A description comes with the nodes, claims or endpoints that explain it. */
  readonly objects: readonly HttpCall[];
  readonly logs: readonly HttpCall[];
}

const MAX_DESCRIBED_SERVICES = 2;

/**
 * Lists what a person reads first, whatever the hypothesis. The pod may still count as starting, and the ticket may
 * name only its workload or the whole service.
 */
export function listBackgroundQueries(state: WithPods, targets: readonly Target[]): BackgroundQueries {
  const { namespace } = state.kubernetes;
  const named = targets.flatMap((target) => findPod(state, target) ?? []).filter(({ pod }) => pod.uid);
  const [own] = targets.flatMap((target) => findWorkload(state, target) ?? []);
  const near = named.length > 0 ? named : listPods(state).filter(({ workload }) => !own || workload === own);
  const { pod, workload = own } = near.find((one) => one.pod.uid && one.pod.health.kind !== 'ready') ?? named[0] ?? {};
  if (!workload) return { objects: [], logs: [] };
  const services = (workload.services ?? []).filter(({ problem }) => problem && problem.kind !== 'deleted');
  const objects = [
    ...services.slice(0, MAX_DESCRIBED_SERVICES).map(({ name }) => `service/${name}`),
    formatWorkload(workload),
  ];
  return {
    // The pod's report and the namespace's warnings have the events.
    objects: objects.map((object) => buildKubectlQuery(`describe ${object} -n ${namespace} --show-events=false`)),
    logs: pod ? listBackgroundLogs(namespace, pod) : [],
  };
}

function listBackgroundLogs(namespace: string, pod: Pod): readonly HttpCall[] {
  const { containers, health, name } = pod;
  if (health.kind === 'not-ready')
    return [...listLogQueries(namespace, pod), buildErrorSearch(namespace, name, health.container)];
  if (isProblem(health)) return listLogQueries(namespace, pod);
  const restarted = health.kind === 'ready' ? [] : containers.filter(({ restarts }) => restarts > 0);
  const container =
    restarted.find(({ startedAt }) => !startedAt) ??
    restarted[0] ??
    containers.find(({ startedAt }) => startedAt) ??
    containers[0];
  const ends = buildLogQueries(namespace, name, container?.name, restarted.length > 0);
  return health.kind === 'ready' ? [...ends, buildErrorSearch(namespace, name, container?.name)] : ends;
}

export function parseReport(body: string): PodReport | null {
  const report = parseJsonOrUndefined(body) as Partial<PodReport> | null | undefined;
  return report?.pod ? (report as PodReport) : null;
}

export function summarizeReport({ pod, events }: PodReport): string {
  const warning = pod.health.kind === 'ready' ? undefined : events.find(({ type }) => type === 'Warning');
  return `${describePod(pod)}${warning ? `; newest warning: ${warning.reason}` : ''}`;
}

export interface PodFacts extends PodReport {
  readonly namespace: string;
  readonly reportId: EvidenceId;
  /** The end of the failing container's log. Omitted if it could not be read. */
  readonly log?: { readonly id: EvidenceId; readonly lines: readonly string[] };
}

/** The kubelet answers with status 200 and this text if it no longer has the container. */
const NO_LOG = /^unable to retrieve container logs for /;

export function getPodFacts({ state, getResponse }: Facts<WithPods>, pod: Pod): PodFacts | null {
  const response = getResponse(buildReportQuery(pod));
  const report = response?.evidence.exit === 200 ? parseReport(response.body) : null;
  if (!response || !report) return null;
  const logs = listLogQueries(state.kubernetes.namespace, pod).flatMap((query) => {
    const { evidence, body = '' } = getResponse(query) ?? {};
    return evidence?.exit === 200 && !NO_LOG.test(body) ? [{ id: evidence.id, lines: splitNonEmptyLines(body) }] : [];
  });
  return {
    ...report,
    namespace: state.kubernetes.namespace,
    reportId: response.evidence.id,
    log: logs.find(({ lines }) => lines.length > 0) ?? logs[0],
  };
}
