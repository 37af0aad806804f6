import type { HttpResult } from '../subject/observer.js';
import { parseKubernetesTable, type Table } from './kubernetes-table.js';
import { REQUEST_TIMEOUT_MS, type WebRequest } from './web.js';

/** Requests the table format that `kubectl` shows, which is short and omits pod environment variables. */
const TABLE_ACCEPT_HEADER = 'application/json;as=Table;v=v1;g=meta.k8s.io';
const PAGE_SIZE = 500;
const MAX_PAGES = 20;
/** Maximum size of one page. It is large because each event's message can be several KiB long. */
const MAX_PAGE_BYTES = 4 * 1024 ** 2;

/**
 * Reads all pages of a Kubernetes resource list into one table. If time runs out, `MAX_PAGES` is reached or a later
 * page fails, the table has the rows read so far, and its `next` token is set.
 *
 * @returns The response to the first request, and the table, which is `null` if that request failed.
 */
export async function readTable(
  { pathname, searchParams }: URL,
  send: (request: WebRequest) => Promise<HttpResult>,
): Promise<{ readonly answer: HttpResult; readonly table: Table | null }> {
  const deadline = performance.now() + REQUEST_TIMEOUT_MS;
  const readPage = async (after?: string) => {
    const query = new URLSearchParams(searchParams);
    // Leave out each object's metadata, which is included by default and is about 30 times the size of the row's cells.
    query.set('includeObject', 'None');
    query.set('limit', `${PAGE_SIZE}`);
    if (after) query.set('continue', after);
    const answer = await send({
      path: `${pathname}?${query}`,
      headers: { accept: TABLE_ACCEPT_HEADER },
      maxBytes: MAX_PAGE_BYTES,
      ...(after && { timeoutMs: Math.max(1, deadline - performance.now()) }),
    });
    return { answer, table: answer.status === 200 ? parseKubernetesTable(answer.body) : null };
  };
  let { answer, table } = await readPage();
  for (let pages = 1; table?.next && pages < MAX_PAGES; pages += 1) {
    const { table: page } = await readPage(table.next);
    if (!page) break;
    table = { heads: table.heads, rows: [...table.rows, ...page.rows], next: page.next };
  }
  return { answer, table };
}
