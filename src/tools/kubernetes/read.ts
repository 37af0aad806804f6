import type { V1ObjectMeta, V1Service } from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import type { KubernetesClient } from '../../kubernetes/client.js';
import { maskObject } from '../../kubernetes/mask.js';
import type { HttpResult } from '../../subject/observer.js';
import { REQUEST_TIMEOUT_MS } from '../../util/http-request.js';
import { formatValues, parsePath } from './jsonpath.js';
import { findScopeRefusal, type KubernetesScope } from './scope.js';
import { parseKubernetesTable, type Table } from './table.js';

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
  /** Limits the table to what kubectl would print, for a filter that counts on that. */
  readonly only?: { readonly isWide: boolean; readonly hasLabels: boolean };
  /** Set to name the namespace even in a list of one. */
  readonly hasNamespace?: boolean;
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
  { hasPodLabels, sortBy, only, hasNamespace }: TableOptions = {},
): Promise<{ readonly answer: HttpResult; readonly table: Table | null }> {
  const { pathname, searchParams: query } = toUrl(path);
  const { namespace, resource, name } = parseResourcePath(path);
  const hasLabels = only?.hasLabels ?? (resource !== 'events' && (resource !== 'pods' || hasPodLabels === true));
  const needsMetadata =
    hasLabels || hasNamespace || !namespace || reader.scope.workloads.some(({ isHidden }) => isHidden);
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
    return { answer, table: answer.status === 200 ? parseKubernetesTable(answer.body, only?.isWide) : null };
  };
  let { answer, table } = await readPage();
  if (!table) return { answer: answer.status === 200 ? maskAnswer(reader, answer) : answer, table };
  for (let pages = 1; table.next && pages < MAX_PAGES; pages += 1) {
    const { table: page } = await readPage(table.next);
    if (!page) break;
    table = { heads: table.heads, rows: [...table.rows, ...page.rows], next: page.next };
  }
  const rows = table.rows.filter(({ object }) => isVisible(reader, object));
  const sorted = sortObjects(rows, sortBy, ({ object }) => object);
  const added = { hasLabels, hasNamespace: hasNamespace || !namespace, hasPorts: !only };
  return { answer, table: addColumns({ ...table, rows: sorted }, added) };
}

export function sortObjects<T>(
  all: readonly T[],
  field: string | undefined,
  getObject: (one: T) => unknown,
): readonly T[] {
  const path = field && parsePath(field);
  if (!path) return all;
  const { compare } = new Intl.Collator('en', { numeric: true });
  const keyed = all.map((one) => ({ one, key: formatValues(path(getObject(one)).filter((value) => value !== null)) }));
  return keyed.sort((a, b) => compare(a.key, b.key)).map(({ one }) => one);
}

function maskAnswer(reader: Reader, answer: HttpResult): HttpResult {
  const value = parseJsonOrUndefined(answer.body) as (KubernetesObject & { items?: KubernetesObject[] }) | undefined;
  if (!value)
    return { status: null, body: '', failure: 'the response is not JSON, or is larger than 16 MiB', node: null };
  return { ...answer, body: formatObject((value.items ?? [value]).filter((one) => isVisible(reader, one))) };
}

/** Adds what the server's columns leave out, where any row has it. */
function addColumns(
  { heads, rows, next }: Table,
  { hasLabels, hasNamespace, hasPorts }: Record<string, boolean>,
): Table {
  const all: Record<string, (object: V1Service) => string | false | undefined> = {
    NAMESPACE: ({ metadata }) => hasNamespace && metadata?.namespace,
    'PORT->TARGETPORT': ({ apiVersion, spec }) =>
      hasPorts && apiVersion === 'v1' && spec?.ports?.map(({ port, targetPort }) => `${port}->${targetPort}`).join(),
    LABELS: ({ metadata }) =>
      hasLabels &&
      Object.entries(metadata?.labels ?? {})
        .map((pair) => pair.join('='))
        .join(),
  };
  const added = Object.entries(all).filter(([, read]) => rows.some(({ object }) => read(object)));
  // kubectl prints the namespace first.
  const arrange = (own: readonly string[], more: readonly string[]) =>
    added[0]?.[0] === 'NAMESPACE' ? [...more.slice(0, 1), ...own, ...more.slice(1)] : [...own, ...more];
  return {
    heads: arrange(
      heads,
      added.map(([head]) => head),
    ),
    rows: rows.map(({ cells, object }) => ({
      object,
      cells: arrange(
        cells,
        added.map(([, read]) => read(object) || '-'),
      ),
    })),
    next,
  };
}
