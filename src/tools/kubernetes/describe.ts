import type { V1Node, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { formatFirst } from '../../domain/render/format-values.js';
import { omitDefaults } from '../../kubernetes/defaults.js';
import { getField, setField } from '../../kubernetes/fields.js';
import { maskObject } from '../../kubernetes/mask.js';
import { getObject, listObjects } from '../../kubernetes/objects.js';
import { groupBy } from '../../util/group-by.js';
import { formatUsage, parseQuantity } from './quantity.js';
import { isVisible, type KubernetesObject, parseResourcePath, type Reader } from './read.js';
import { formatSelector, isPodReady, listSelectedPods, type PodOwner, showTable, toQuery } from './selection.js';
import { alignColumns } from './table.js';

const MAX_ROWS = 20;
/** In a custom resource, a field of the same name may mean anything. */
const BUILT_IN_GROUP = /^(|apps|batch|autoscaling|policy|(networking|storage|discovery)\.k8s\.io)$/;

/**
 * Describes an object as masked YAML, followed by the other objects that explain its state.
 *
 * @param path - The path of the object or its list, which gives its kind.
 */
export async function describeObject(reader: Reader, path: string, object: KubernetesObject): Promise<string> {
  const { group = '', resource } = parseResourcePath(path);
  const masked = maskObject(object);
  if (!BUILT_IN_GROUP.test(group)) return toYaml(masked);
  const explain = Object.hasOwn(EXPLANATIONS, resource) ? EXPLANATIONS[resource] : undefined;
  return [toYaml(shortenConditions(omitDefaults(masked))), ...((await explain?.(reader, object)) ?? [])].join('\n\n');
}

const toYaml = (value: unknown): string => stringify(value, { lineWidth: 0 }).trimEnd();

function shortenConditions(object: KubernetesObject): KubernetesObject {
  const conditions = getField(object, 'status.conditions');
  if (!Array.isArray(conditions)) return object;
  const lines = conditions.map(({ type, status, reason, message, lastTransitionTime: since }) =>
    [`${type}=${status}`, since && `since ${since}`, reason && `(${reason})`, message].filter(Boolean).join(' '),
  );
  return setField(object, 'status.conditions', lines);
}

export const showSection = async (title: string, text: Promise<string>): Promise<string> =>
  `${title}:\n${await text.catch((error: Error) => `not checked: ${error.message}`)}`;

type Explanation = (reader: Reader, object: KubernetesObject) => Promise<readonly string[]>;

const EXPLANATIONS: Readonly<Record<string, Explanation>> = {
  pods: (reader, pod) => explainPod(reader, pod as V1Pod),
  deployments: explainWorkload,
  statefulsets: explainWorkload,
  daemonsets: explainWorkload,
  replicasets: explainWorkload,
  jobs: explainWorkload,
  services: explainService,
  nodes: async (reader, node) => [await showSection('Non-terminated Pods', showPodsOn(reader, node))],
  persistentvolumeclaims: (reader, claim) => explainClaims(reader, [claim as V1PersistentVolumeClaim]),
};

async function explainWorkload(reader: Reader, workload: PodOwner): Promise<readonly string[]> {
  const pods = await listSelectedPods(reader, workload).catch(() => []);
  const pending = pods.find(({ status }) => status?.phase === 'Pending');
  return pending ? explainPod(reader, pending) : [];
}

async function explainPod(reader: Reader, { metadata, spec, status }: V1Pod): Promise<readonly string[]> {
  if (status?.phase !== 'Pending') return [];
  const names = (spec?.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  const read = names.slice(0, MAX_ROWS).map(async (name) => {
    const path = `/api/v1/namespaces/${metadata?.namespace}/persistentvolumeclaims/${encodeURIComponent(name)}`;
    const claim = await getObject<V1PersistentVolumeClaim>(reader.client, path, reader.signal).catch(
      (error: Error) => error,
    );
    if (claim instanceof Error) return { claims: [], text: `Claim ${name}:\nnot read: ${claim.message}` };
    const text = `Claim ${name}, ${claim.status?.phase}:\n${toYaml(omitDefaults(maskObject(claim.spec)))}`;
    return { claims: [claim], text };
  });
  const found = await Promise.all(read);
  return [
    ...(spec?.nodeName
      ? []
      : [await showSection(`Nodes, for the unscheduled pod ${metadata?.name}`, showNodes(reader))]),
    ...found.map(({ text }) => text),
    ...(await explainClaims(
      reader,
      found.flatMap(({ claims }) => claims),
    )),
  ];
}

const explainClaims = async (reader: Reader, claims: readonly V1PersistentVolumeClaim[]): Promise<readonly string[]> =>
  claims.some(({ status }) => status?.phase === 'Pending')
    ? [
        await showSection(
          'Storage classes',
          showTable(reader, '/apis/storage.k8s.io/v1/storageclasses', { limit: MAX_ROWS }),
        ),
      ]
    : [];

/** A Service whose selector matches no ready pod is explained by the labels that the namespace's pods do have. */
async function explainService(reader: Reader, service: PodOwner): Promise<readonly string[]> {
  const { name, namespace } = service.metadata ?? {};
  const query = toQuery({ labelSelector: `kubernetes.io/service-name=${name}` });
  const slices = showTable(reader, `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?${query}`);
  const sections = [await showSection('Endpoints, ready or not', slices)];
  const selector = formatSelector(service.spec?.selector);
  const pods = selector ? await listSelectedPods(reader, service).catch(() => null) : null;
  if (!pods || pods.some(isPodReady)) return sections;
  const [title, labelSelector] =
    pods.length > 0 ? ['No selected pod is ready', selector] : ['The selector matches no pod. The namespace has'];
  const table = showTable(reader, `/api/v1/namespaces/${namespace}/pods?${toQuery({ labelSelector })}`, {
    limit: MAX_ROWS,
  });
  return [...sections, await showSection(title, table)];
}

/** Nodes of one pool differ only in their names, so those that the scheduler sees as alike share a line. */
async function showNodes({ client, signal }: Reader): Promise<string> {
  const nodes = await listObjects<V1Node>(client, '/api/v1/nodes', signal);
  const pools = [...groupBy(nodes, describeNode)].map(
    ([facts, alike]) => `${formatFirst(alike.map(({ metadata }) => metadata?.name ?? ''))}: ${facts}`,
  );
  const rest = pools.length > MAX_ROWS ? [`(${pools.length - MAX_ROWS} more kinds of node not shown)`] : [];
  return [...pools.slice(0, MAX_ROWS), ...rest].join('\n') || 'none';
}

function describeNode({ metadata, spec, status }: V1Node): string {
  const labels = Object.entries(metadata?.labels ?? {}).filter(
    ([key, value]) => value !== metadata?.name && !key.startsWith('beta.'),
  );
  const taints = (spec?.taints ?? []).map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
  const resources = Object.entries(status?.allocatable ?? {}).filter(([, amount]) => amount !== '0');
  const format = (pairs: readonly (readonly string[])[]) => pairs.map((pair) => pair.join('=')).join();
  return `taints ${taints.join() || 'none'}; allocatable ${format(resources)}; labels ${format(labels)}`;
}

/** The totals count every pod, including those that may not be named. */
async function showPodsOn(reader: Reader, node: KubernetesObject): Promise<string> {
  const fieldSelector = `spec.nodeName=${node.metadata?.name},status.phase!=Succeeded,status.phase!=Failed`;
  const pods = await listObjects<V1Pod>(reader.client, `/api/v1/pods?${toQuery({ fieldSelector })}`, reader.signal);
  const addUp = (some: readonly V1Pod[]) =>
    (['cpu', 'memory'] as const).flatMap((resource) =>
      (['requests', 'limits'] as const).map((bound) => {
        const amounts = some
          .flatMap(({ spec }) => spec?.containers ?? [])
          .map(({ resources }) => parseQuantity(resources?.[bound]?.[resource]));
        return formatUsage(
          resource,
          amounts.reduce((sum, amount) => sum + amount, 0),
        );
      }),
    );
  const heads = ['CPU REQUESTS', 'CPU LIMITS', 'MEMORY REQUESTS', 'MEMORY LIMITS'];
  const rows = pods
    .filter((pod) => isVisible(reader, pod))
    .map((pod) => [`${pod.metadata?.namespace}/${pod.metadata?.name}`, ...addUp([pod])]);
  const hidden =
    pods.length > rows.length ? [`(${pods.length - rows.length} more are out of this ticket's scope)`] : [];
  const totals = alignColumns([heads, addUp(pods)]);
  return [
    ...alignColumns([['POD', ...heads], ...rows]),
    ...hidden,
    '',
    'Allocated resources, without init containers:',
    ...totals,
  ].join('\n');
}
