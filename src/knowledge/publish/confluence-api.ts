import * as z from 'zod';
import type { ConfluenceConfig } from '../../config/knowledge.js';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { fetchExternal } from '../../util/proxy-fetch.js';
import { createPublishError } from './publication.js';

export interface ConfluenceAccess {
  readonly place: Omit<ConfluenceConfig, 'token'>;
  readonly token: string;
}

const Links = z.object({ base: z.string().optional(), webui: z.string().optional() }).optional();
const Page = z.object({
  id: z.coerce.string(),
  version: z.object({ number: z.number(), message: z.string().nullish() }).optional(),
  _links: Links,
});
const PageSearchResponse = z.object({ results: z.array(Page), _links: Links });
const Spaces = z.object({ results: z.array(z.object({ id: z.coerce.string() })) });
type Page = z.infer<typeof Page>;

const ListedPage = Page.extend({
  title: z.string(),
  body: z.object({ storage: z.object({ value: z.string() }) }),
  /** The time of the edit is `when` in API v1, and `createdAt` in v2. */
  version: z.object({ number: z.number(), when: z.string().optional(), createdAt: z.string().optional() }).optional(),
});
export type ListedPage = z.infer<typeof ListedPage>;
const PageList = z.object({
  results: z.array(ListedPage),
  _links: z.object({ next: z.string().nullish() }).optional(),
});
const PAGES_PER_REQUEST = 50;
const MAX_LIST_REQUESTS = 500;

/** Key of the Confluence content property in which Medic records the last page version that it wrote. */
const MARK_KEY = 'medic-published';
const Mark = z.object({
  id: z.coerce.string(),
  value: z.object({ version: z.number().optional() }).catch({}),
  version: z.object({ number: z.number() }),
});
type Mark = z.infer<typeof Mark>;

const REQUEST_TIMEOUT_MS = 20_000;

interface Content {
  readonly title: string;
  /** Page body in Confluence storage format. */
  readonly value: string;
  readonly message: string;
}

export interface ConfluenceApi {
  /** Lists the current pages of the space, with their bodies. */
  list(): AsyncIterable<ListedPage>;
  find(title: string): Promise<Page | null>;
  create(page: Content): Promise<Page>;
  update(there: Page, page: Content): Promise<Page>;
  readMark(page: Page): Promise<Mark | null>;
  writeMark(page: Page, version: number, old: Mark | null): Promise<unknown>;
}

export const openConfluenceApi = (deps: ConfluenceAccess): ConfluenceApi =>
  isCloud(deps.place) ? createCloudApi(deps) : createDataCenterApi(deps);

const isCloud = ({ kind, url }: ConfluenceAccess['place']): boolean =>
  kind === undefined ? new URL(url).hostname.endsWith('.atlassian.net') : kind === 'cloud';

function createDataCenterApi(deps: ConfluenceAccess): ConfluenceApi {
  const { space, parent } = deps.place;
  const body = (value: string) => ({ storage: { value, representation: 'storage' } });
  return {
    list: () => listPages(deps, '/rest/api/content', { spaceKey: space, type: 'page', expand: 'body.storage,version' }),
    async find(title) {
      const query = new URLSearchParams({ spaceKey: space, title, expand: 'version' });
      return (await sendRequest(deps, PageSearchResponse, 'GET', `/rest/api/content?${query}`)).results[0] ?? null;
    },
    create: ({ title, value, message }) =>
      sendRequest(deps, Page, 'POST', '/rest/api/content', {
        type: 'page',
        title,
        space: { key: space },
        body: body(value),
        version: { number: 1, message },
        ...(parent ? { ancestors: [{ id: parent }] } : {}),
      }),
    update: ({ id, version }, { title, value, message }) =>
      sendRequest(deps, Page, 'PUT', `/rest/api/content/${id}`, {
        id,
        type: 'page',
        title,
        body: body(value),
        version: { number: (version?.number ?? 0) + 1, message },
      }),
    readMark: ({ id }) =>
      sendRequest(deps, Mark.nullable(), 'GET', `/rest/api/content/${id}/property/${MARK_KEY}?expand=version`),
    writeMark: ({ id }, version, old) =>
      writeMark(deps, { collection: `/rest/api/content/${id}/property`, name: MARK_KEY }, version, old),
  };
}

function createCloudApi(deps: ConfluenceAccess): ConfluenceApi {
  const { space, parent } = deps.place;
  const body = (value: string) => ({ representation: 'storage', value });
  const spaceId = async () => {
    const [found] = (await sendRequest(deps, Spaces, 'GET', `/api/v2/spaces?${new URLSearchParams({ keys: space })}`))
      .results;
    if (found) return found.id;
    throw createPublishError(`space ${space} does not exist, or the token has no access to it`);
  };
  return {
    async *list() {
      yield* listPages(deps, '/api/v2/pages', { 'space-id': await spaceId(), 'body-format': 'storage' });
    },
    async find(title) {
      const query = new URLSearchParams({ 'space-id': await spaceId(), title, status: 'current' });
      return (await sendRequest(deps, PageSearchResponse, 'GET', `/api/v2/pages?${query}`)).results[0] ?? null;
    },
    create: async ({ title, value }) =>
      sendRequest(deps, Page, 'POST', '/api/v2/pages', {
        spaceId: await spaceId(),
        status: 'current',
        title,
        body: body(value),
        ...(parent ? { parentId: parent } : {}),
      }),
    update: ({ id, version }, { title, value, message }) =>
      sendRequest(deps, Page, 'PUT', `/api/v2/pages/${id}`, {
        id,
        status: 'current',
        title,
        body: body(value),
        version: { number: (version?.number ?? 0) + 1, message },
      }),
    async readMark({ id }) {
      const path = `/api/v2/pages/${id}/properties?key=${MARK_KEY}`;
      return (await sendRequest(deps, z.object({ results: z.array(Mark) }), 'GET', path)).results[0] ?? null;
    },
    writeMark: ({ id }, version, old) =>
      writeMark(deps, { collection: `/api/v2/pages/${id}/properties`, name: old?.id }, version, old),
  };
}

/** Takes only the position from a `next` link, so that the token goes to no other address. */
async function* listPages(deps: ConfluenceAccess, path: string, filter: Record<string, string>) {
  const query = new URLSearchParams({ ...filter, status: 'current', limit: `${PAGES_PER_REQUEST}` });
  for (let request = 0; request < MAX_LIST_REQUESTS; request++) {
    const { results, _links } = await sendRequest(deps, PageList, 'GET', `${path}?${query}`);
    yield* results;
    if (!_links?.next) return;
    for (const [name, value] of new URL(_links.next, deps.place.url).searchParams)
      if (name === 'cursor' || name === 'start') query.set(name, value);
  }
  throw new Error(`the list of pages did not end after ${MAX_LIST_REQUESTS} requests`);
}

/** The content property has its own version number, which each update must increase. */
function writeMark(
  deps: ConfluenceAccess,
  { collection, name }: { readonly collection: string; readonly name: string | undefined },
  version: number,
  old: Mark | null,
): Promise<unknown> {
  const mark = { key: MARK_KEY, value: { version } };
  if (!old) return sendRequest(deps, z.object({}), 'POST', collection, mark);
  const next = { ...mark, version: { number: old.version.number + 1 } };
  return sendRequest(deps, z.object({}), 'PUT', `${collection}/${name}`, next);
}

/** HTTP 404 gives `null` if `answer` allows it. Redirects are not followed, since they could leak the token. */
async function sendRequest<S extends z.ZodType>(
  { place, token }: ConfluenceAccess,
  answer: S,
  method: 'GET' | 'POST' | 'PUT',
  path: string,
  body?: object,
): Promise<z.output<S>> {
  const authorization = place.user
    ? `Basic ${Buffer.from(`${place.user}:${token}`).toString('base64')}`
    : `Bearer ${token}`;
  const response = await fetchExternal(`${place.url.replace(/\/+$/, '')}${path}`, {
    method,
    redirect: 'manual',
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    headers: { authorization, accept: 'application/json', ...(body ? { 'content-type': 'application/json' } : {}) },
    ...(body ? { body: JSON.stringify(body) } : {}),
  }).catch((error: Error & { cause?: { code?: string } }) => {
    throw createPublishError(`${place.url} is unreachable (${error.cause?.code ?? error.name})`);
  });
  const text = await response.text();
  const missing = answer.safeParse(null);
  if (response.status === 404 && missing.success) return missing.data;
  if (!response.ok)
    throw createPublishError(`${place.url} returned HTTP ${response.status} ${extractErrorMessage(text)}`);
  const read = answer.safeParse(parseJsonOrUndefined(text));
  if (read.success) return read.data;
  throw createPublishError(`${place.url} did not return a Confluence API response: ${toOneLine(text, 80)}`);
}

/** Extracts the error text. API v1 returns `message`, and v2 returns a list of `errors`, each with a `title`. */
function extractErrorMessage(text: string): string {
  const errorBody = parseJsonOrUndefined(text) as
    | { message?: string; errors?: readonly { title?: string }[] }
    | undefined;
  return toOneLine(errorBody?.message ?? errorBody?.errors?.[0]?.title ?? text, 160);
}
