import type { V1LabelSelector, V1Pod } from '@kubernetes/client-node';
import { buildKindPath, discoverKinds, type Kind, resolveKind } from '../kubernetes/kinds.js';
import { maskObject } from '../kubernetes/mask.js';
import { describeFailure, getObject, KubernetesError, listObjects } from '../kubernetes/objects.js';
import type { KubectlRead } from '../policy/kubectl.js';
import type { HttpResult } from '../subject/observer.js';
import {
  formatObject,
  isVisible,
  type KubernetesObject,
  type Reader,
  readTable,
  selectField,
} from './kubernetes-read.js';
import { findScopeRefusal } from './kubernetes-scope.js';
import { formatKubernetesTable, parseAgeSeconds } from './kubernetes-table.js';

const MAX_WHOLE_OBJECTS = 50;
/** Each described object and each log costs a request. */
const MAX_DETAILED = 5;
const MAX_EVENTS = 20;
const DEFAULT_LOG_LINES = '200';

interface Selection extends Omit<KubectlRead, 'objects'> {
  readonly kind: Kind;
  readonly name?: string;
  /** Omitted for all namespaces. */
  readonly namespace?: string;
}

/** Answers a `kubectl` command through the API. If one part fails, so does the whole, but the others are still shown. */
export async function runKubectl(
  reader: Reader,
  { verb, objects, options }: KubectlRead,
  own: string,
): Promise<HttpResult> {
  const { client, scope, signal } = reader;
  const namespaces = options['all-namespaces'] ? (scope.namespaces ?? [undefined]) : [options.namespace ?? own];
  const parts: string[] = [];
  let status = 200;
  for (const { kind: written, name } of objects.length > 0 ? objects : [{ kind: 'events', name: undefined }])
    try {
      const kind = await resolveKind(client, written, signal);
      const refusal = findScopeRefusal(scope, { kind: kind.resource });
      if (refusal) throw new KubernetesError(refusal, 403);
      for (const namespace of kind.isNamespaced ? namespaces : [undefined]) {
        const text = await VERBS[verb](reader, { verb, options, kind, name, namespace });
        const hasHeading = objects.length > 1 || namespaces.length > 1;
        parts.push(hasHeading ? `# ${kind.resource}${namespace ? ` in ${namespace}` : ''}\n${text}` : text);
      }
    } catch (error) {
      if (!(error instanceof KubernetesError)) throw error;
      if (error.status === null) return { status: null, body: '', failure: error.message, node: null };
      status = error.status === 200 ? 502 : error.status;
      parts.unshift(error.message);
    }
  return { status, body: parts.join('\n\n'), node: null };
}

const toQuery = (values: Readonly<Record<string, string | undefined>>): URLSearchParams =>
  new URLSearchParams(
    Object.entries(values).flatMap(([key, value]): [string, string][] => (value ? [[key, value]] : [])),
  );

function buildPath({ kind, namespace, name, options }: Selection): string {
  const path = buildKindPath({ ...kind, isNamespaced: namespace !== undefined }, namespace ?? '', name);
  return `${path}?${toQuery({ labelSelector: options.selector, fieldSelector: options['field-selector'] })}`;
}

async function readObjects<T extends KubernetesObject>(reader: Reader, selection: Selection): Promise<T[]> {
  const { client, signal } = reader;
  const path = buildPath(selection);
  const found = selection.name
    ? [await getObject<T>(client, path, signal)]
    : await listObjects<T>(client, path, signal);
  return found
    .filter((object) => isVisible(reader, object))
    .map((object) => ({ kind: selection.kind.kind, ...object }));
}

async function showTable(reader: Reader, path: string, { limit, sortBy }: { limit?: number; sortBy?: string } = {}) {
  const { answer, table } = await readTable(reader, path, { hasPodLabels: true, sortBy });
  if (!table && answer.status !== 200) throw new KubernetesError(describeFailure(answer), answer.status);
  if (!table) return answer.body;
  return table.rows.length === 0 && !table.next ? NONE : formatKubernetesTable(table, limit);
}

const NONE = 'No resources found';

async function showSome<T>(all: readonly T[], limit: number, show: (one: T) => Promise<string> | string) {
  const rest = all.length > limit ? [`(${all.length - limit} more not shown; give a name or a selector)`] : [];
  return [...(await Promise.all(all.slice(0, limit).map(show))), ...rest].join('\n---\n') || NONE;
}

async function get(reader: Reader, selection: Selection): Promise<string> {
  const { output = 'wide', 'sort-by': sortBy } = selection.options;
  if (output === 'wide') return showTable(reader, buildPath(selection), { sortBy });
  const items = await readObjects(reader, selection);
  if (output === 'name')
    return items.map(({ kind, metadata }) => `${kind?.toLowerCase()}/${metadata?.name}`).join('\n');
  if (output === 'yaml') return showSome(items, MAX_WHOLE_OBJECTS, formatObject);
  if (items.length > MAX_WHOLE_OBJECTS)
    throw new KubernetesError(`this format takes up to ${MAX_WHOLE_OBJECTS} objects; give a name or a selector`, 400);
  const whole = maskObject(selection.name ? (items[0] ?? {}) : { items });
  if (output === 'json') return JSON.stringify(whole, null, 1);
  return output.replace('jsonpath=', '').replace(/\{(.*?)\}/g, (_, path: string) => selectField(whole, path));
}

function events(reader: Reader, { kind, name, namespace, options: { types } }: Selection): Promise<string> {
  const fields = [
    ...(name ? [`involvedObject.kind=${kind.kind}`, `involvedObject.name=${name}`] : []),
    ...(types ? [`type=${/^w/i.test(types) ? 'Warning' : 'Normal'}`] : []),
  ];
  const query = toQuery({ fieldSelector: fields.join() });
  const limits = { limit: name ? MAX_EVENTS : undefined };
  // The events of a cluster-wide object are kept in `default`, whichever namespaces are configured.
  if (!kind.isNamespaced)
    return showTable({ ...reader, scope: { workloads: [] } }, `/api/v1/namespaces/default/events?${query}`, limits);
  return showTable(reader, `/api/v1/${namespace ? `namespaces/${namespace}/` : ''}events?${query}`, limits);
}

const describe = async (reader: Reader, selection: Selection): Promise<string> =>
  showSome(await readObjects(reader, selection), MAX_DETAILED, async (object) => {
    const { name, namespace } = object.metadata ?? {};
    const section = async (title: string, text: Promise<string>) =>
      `${title}:\n${await text.catch((error: Error) => `not checked: ${error.message}`)}`;
    const slices = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=kubernetes.io/service-name=${name}`;
    const isService = selection.kind.resource === 'services' && !selection.kind.group;
    return [
      formatObject(object),
      ...(isService ? [await section('Endpoints, ready or not', showTable(reader, slices))] : []),
      await section('Events', events(reader, { ...selection, name, namespace })),
    ].join('\n\n');
  });

/** A Service's selector is a plain mapping. */
function formatSelector({ matchLabels, matchExpressions = [], ...plain }: V1LabelSelector): string {
  const sets = matchExpressions.map(({ key, operator, values }) =>
    values ? `${key} ${operator.toLowerCase()} (${values.join()})` : `${operator === 'Exists' ? '' : '!'}${key}`,
  );
  return [...Object.entries(matchLabels ?? plain).map((pair) => pair.join('=')), ...sets].join();
}

async function findPods(reader: Reader, selection: Selection): Promise<V1Pod[]> {
  if (selection.kind.resource === 'pods') return readObjects<V1Pod>(reader, selection);
  const [owner] = await readObjects<KubernetesObject & { spec?: { selector?: V1LabelSelector } }>(reader, selection);
  const selector = formatSelector(owner?.spec?.selector ?? {});
  if (!selector) throw new KubernetesError(`${selection.name} selects no pods`, 400);
  const kind = await resolveKind(reader.client, 'pods', reader.signal);
  return readObjects<V1Pod>(reader, { ...selection, kind, name: undefined, options: { selector } });
}

async function logs(reader: Reader, selection: Selection): Promise<string> {
  const { options } = selection;
  const { previous, timestamps, since, tail = DEFAULT_LOG_LINES } = options;
  const sources = (await findPods(reader, selection)).flatMap(({ metadata = {}, spec }) => {
    const main =
      options.container ??
      metadata.annotations?.['kubectl.kubernetes.io/default-container'] ??
      spec?.containers[0]?.name;
    const all = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ name }) => name);
    return (options['all-containers'] ? all : [main]).map((container) => ({ ...metadata, container }));
  });
  return showSome(sources, MAX_DETAILED, async ({ namespace, name, container }) => {
    const query = toQuery({
      container,
      previous,
      timestamps,
      tailLines: tail === '-1' ? '9999' : tail,
      sinceSeconds: since && String(parseAgeSeconds(since)),
      sinceTime: options['since-time'],
    });
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/log?${query}`;
    const answer = await reader.client.request({ path, signal: reader.signal, headers: { accept: '*/*' } });
    const text = answer.status === 200 ? answer.body.trimEnd() || '(the log is empty)' : describeFailure(answer);
    if (sources.length > 1) return `# ${name}, container ${container}\n${text}`;
    if (answer.status !== 200) throw new KubernetesError(text, answer.status);
    return text;
  });
}

const VERBS: Readonly<Record<KubectlRead['verb'], (reader: Reader, selection: Selection) => Promise<string>>> = {
  get,
  describe,
  events,
  logs,
  async top(reader, selection) {
    const kind = await resolveKind(reader.client, `${selection.kind.resource}.metrics.k8s.io`, reader.signal);
    return get(reader, { ...selection, kind });
  },
  async 'api-resources'({ client, signal }) {
    const names = new Set<string>();
    for await (const { resource, group } of discoverKinds(client, signal))
      names.add(group ? `${resource}.${group}` : resource);
    return [...names].join('\n');
  },
};
