import type { V1ObjectMeta, V1Service } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import type { KubernetesClient } from '../kubernetes/client.js';
import { maskObject } from '../kubernetes/mask.js';
import type { HttpResult } from '../subject/observer.js';
import { REQUEST_TIMEOUT_MS } from '../util/http-request.js';
import { findScopeRefusal, type KubernetesScope } from './kubernetes-scope.js';
import { parseKubernetesTable, type Table } from './kubernetes-table.js';

export interface Reader {
  readonly client: KubernetesClient;
  readonly scope: KubernetesScope;
  readonly signal?: AbortSignal;
}

export interface KubernetesObject {
  readonly kind?: string;
  readonly metadata?: V1ObjectMeta;
}

export const isVisible = ({ scope }: Reader, { metadata = {} }: KubernetesObject): boolean =>
  findScopeRefusal(scope, metadata) === null;

export const formatObject = (object: unknown): string => stringify(maskObject(object), { lineWidth: 0 }).trimEnd();

/** Prints the values at a JSONPath that has only names and subscripts. */
export function selectField(object: unknown, path: string): string {
  let values = [object];
  for (const step of path.match(/(?:[\w/*-]|\\\.)+/g) ?? []) {
    const entries = values.flatMap((value) => (typeof value === 'object' ? Object.entries(value ?? {}) : []));
    values = entries.filter(([key]) => step === '*' || key === step.replaceAll('\\', '')).map(([, value]) => value);
  }
  return values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value))).join(' ');
}

/** Resolves a path as the HTTP client does, which removes segments such as `.` and `..`. */
export const toUrl = (path: string): URL => new URL(`https://kubernetes${path}`);

interface ResourcePath {
  readonly group?: string;
  readonly namespace?: string;
  readonly resource: string;
  readonly name?: string;
}

/** Parses `/apis/GROUP/VERSION/namespaces/NAMESPACE/RESOURCE/NAME`. Core resources have no group name. */
export function parseResourcePath(path: string): ResourcePath {
  const [root, ...rest] = toUrl(path).pathname.split('/').slice(1);
  const group = root === 'apis' ? rest.shift() : undefined;
  const [, first = '', second, ...inside] = rest;
  if (first !== 'namespaces' || inside.length === 0) return { group, resource: first, name: second };
  return { group, namespace: second, resource: inside[0] ?? '', name: inside[1] };
}

/** Requests the table that `kubectl` shows. An extension server may have none, and then sends the objects. */
const TABLE_ACCEPT_HEADER = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';
const PAGE_SIZE = 500;
const MAX_PAGES = 20;
/** Maximum size of one page. It is large because each row may come with its object. */
const MAX_PAGE_BYTES = 16 * 1024 ** 2;

interface TableOptions {
  /** Off for the list that every ticket starts with, because a pod's metadata is about 30 times the size of its row. */
  readonly hasPodLabels?: boolean;
  readonly sortBy?: string;
}

/**
 * Reads all pages of a list into one table of the objects in scope. If time runs out, `MAX_PAGES` is reached or a later
 * page fails, the table has the rows read so far, and its `next` token is set.
 *
 * @returns The response to the first request, and the table, which is `null` if that response has none.
 */
export async function readTable(
  reader: Reader,
  path: string,
  { hasPodLabels, sortBy }: TableOptions = {},
): Promise<{ readonly answer: HttpResult; readonly table: Table | null }> {
  const { pathname, searchParams: query } = toUrl(path);
  const { namespace, resource, name } = parseResourcePath(path);
  const hasLabels = resource !== 'events' && (resource !== 'pods' || hasPodLabels === true);
  const needsMetadata = hasLabels || !namespace || reader.scope.workloads.some(({ isHidden }) => isHidden);
  query.set(
    'includeObject',
    name || sortBy || resource === 'services' ? 'Object' : needsMetadata ? 'Metadata' : 'None',
  );
  query.set('limit', `${PAGE_SIZE}`);
  const deadline = performance.now() + REQUEST_TIMEOUT_MS;
  const readPage = async (after?: string) => {
    if (after) query.set('continue', after);
    const answer = await reader.client.request({
      path: `${pathname}?${query}`,
      headers: { accept: TABLE_ACCEPT_HEADER },
      maxBytes: MAX_PAGE_BYTES,
      signal: reader.signal,
      ...(after && { timeoutMs: Math.max(1, deadline - performance.now()) }),
    });
    return { answer, table: answer.status === 200 ? parseKubernetesTable(answer.body) : null };
  };
  let { answer, table } = await readPage();
  if (!table) return { answer: answer.status === 200 ? maskAnswer(reader, answer) : answer, table };
  for (let pages = 1; table.next && pages < MAX_PAGES; pages += 1) {
    const { table: page } = await readPage(table.next);
    if (!page) break;
    table = { heads: table.heads, rows: [...table.rows, ...page.rows], next: page.next };
  }
  const rows = table.rows.filter(({ object }) => isVisible(reader, object));
  const { compare } = new Intl.Collator('en', { numeric: true });
  if (sortBy) rows.sort((a, b) => compare(selectField(a.object, sortBy), selectField(b.object, sortBy)));
  return { answer, table: addColumns({ ...table, rows }, { hasLabels, hasNamespace: !namespace }) };
}

function maskAnswer(reader: Reader, answer: HttpResult): HttpResult {
  const value = parseJsonOrUndefined(answer.body) as (KubernetesObject & { items?: KubernetesObject[] }) | undefined;
  if (!value)
    return { status: null, body: '', failure: 'the response is not JSON, or is larger than 16 MiB', node: null };
  return { ...answer, body: formatObject((value.items ?? [value]).filter((one) => isVisible(reader, one))) };
}

/** Adds what the server's columns leave out, where any row has it. */
function addColumns({ heads, rows, next }: Table, { hasLabels, hasNamespace }: Record<string, boolean>): Table {
  const all: Record<string, (object: V1Service) => string | false | undefined> = {
    NAMESPACE: ({ metadata }) => hasNamespace && metadata?.namespace,
    'PORT->TARGETPORT': ({ apiVersion, spec }) =>
      apiVersion === 'v1' && spec?.ports?.map(({ port, targetPort }) => `${port}->${targetPort}`).join(),
    LABELS: ({ metadata }) =>
      hasLabels &&
      Object.entries(metadata?.labels ?? {})
        .map((pair) => pair.join('='))
        .join(),
  };
  const added = Object.entries(all).filter(([, read]) => rows.some(({ object }) => read(object)));
  return {
    heads: [...heads, ...added.map(([head]) => head)],
    rows: rows.map(({ cells, object }) => ({
      object,
      cells: [...cells, ...added.map(([, read]) => read(object) || '-')],
    })),
    next,
  };
}
