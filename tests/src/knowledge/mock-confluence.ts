import type { IncomingMessage, ServerResponse } from 'node:http';
import { serveHttp } from '../../support/http-server.js';

interface MockPage {
  id: string;
  title: string;
  space: string;
  parent: string | undefined;
  value: string;
  number: number;
  message: string | undefined;
  property?: { id: string; key: string; value: unknown; version: { number: number } };
}

/**
 * Runs a mock Confluence server under `/wiki`, based on the documentation of REST API v1 and v2. It has one space, OPS
 * (ID 42), and finds pages by title. Each update must increment the version by one, and titles must be unique. As users
 * of real servers report, a new page gets no version message, and an unchanged body makes no new version.
 */
export async function withConfluence<T>(
  use: (server: { readonly origin: string; readonly pages: MockPage[] }) => Promise<T>,
): Promise<T> {
  const pages: MockPage[] = [];
  const server = await serveHttp((request, response) => void handleRequest(pages, request, response));
  try {
    return await use({ origin: server.origin, pages });
  } finally {
    await server.close();
  }
}

// biome-ignore lint/suspicious/noExplicitAny: what a client sends is not known
type RequestBody = any;

async function handleRequest(pages: MockPage[], request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://stand-in');
  let text = '';
  for await (const part of request) text += part;
  const sent: RequestBody = text === '' ? {} : JSON.parse(text);
  const respond = (status: number, body: object) => response.writeHead(status).end(JSON.stringify(body));
  const shown = ({ id, number, message }: MockPage) => ({
    id,
    version: { number, message },
    _links: { base: `http://${request.headers.host}/wiki`, webui: `/pages/${id}` },
  });

  if (!isAuthorized(request.headers.authorization)) return void respond(401, { message: 'who are you?' });
  const isV2 = pathname.startsWith('/wiki/api/v2/');
  if (pathname === '/wiki/api/v2/spaces')
    return void respond(200, { results: query.get('keys') === 'OPS' ? [{ id: '42' }] : [] });
  const [, owner, name] = /\/(\d+)\/propert(?:y|ies)(?:\/(.+))?$/.exec(pathname) ?? [];
  const withProperty = pages.find((page) => page.id === owner);
  if (withProperty)
    return void respond(...handleProperty(withProperty, { method: request.method, isV2, name, query, sent }));
  const [, id] = /^\/wiki\/(?:rest\/api\/content|api\/v2\/pages)(?:\/(\d+))?$/.exec(pathname) ?? [];
  const space = query.get('spaceKey') ?? (query.get('space-id') === '42' ? 'OPS' : '');
  const there = pages.filter((page) =>
    id ? page.id === id : page.title === query.get('title') && page.space === space,
  );

  switch (request.method) {
    case 'GET':
      if (!id && !query.has('title'))
        return void respond(
          200,
          listPages(
            pages.filter((page) => page.space === space),
            query,
            isV2,
          ),
        );
      return void respond(200, { results: there.map(shown) });
    case 'POST': {
      if (pages.some(({ title }) => title === sent.title))
        return void respond(400, { message: 'a page with this title exists' });
      const page: MockPage = {
        id: `${101 + pages.length}`,
        title: sent.title,
        space: isV2 ? { 42: 'OPS' }[sent.spaceId as 42] : sent.space.key,
        parent: isV2 ? sent.parentId : sent.ancestors?.[0]?.id,
        value: extractPageContent(sent, isV2),
        number: 1,
        message: undefined,
      };
      pages.push(page);
      return void respond(200, shown(page));
    }
    case 'PUT': {
      const [page] = there;
      if (!page) return void respond(404, { message: 'no such page' });
      if (sent.version.number !== page.number + 1) return void respond(409, { message: 'version must be one higher' });
      if (extractPageContent(sent, isV2) === page.value) return void respond(200, shown(page));
      Object.assign(page, {
        value: extractPageContent(sent, isV2),
        number: sent.version.number,
        message: sent.version.message,
      });
      return void respond(200, shown(page));
    }
    default:
      return void respond(405, { message: 'not here' });
  }
}

/** Like a real server, it returns fewer pages than were asked for, and their bodies only on request. */
function listPages(pages: readonly MockPage[], query: URLSearchParams, isV2: boolean): object {
  const start = Number(query.get(isV2 ? 'cursor' : 'start'));
  const end = start + 25;
  const hasBody = isV2 ? query.get('body-format') === 'storage' : query.get('expand')?.includes('body.storage');
  const results = pages.slice(start, end).map(({ id, title, value, number }) => ({
    id,
    title,
    version: { number, [isV2 ? 'createdAt' : 'when']: '2026-03-01T10:00:00.000Z' },
    body: hasBody ? { storage: { value } } : {},
  }));
  const next = isV2 ? `/wiki/api/v2/pages?cursor=${end}` : `/rest/api/content?start=${end}`;
  return { results, _links: end < pages.length ? { next } : {} };
}

interface PropertyRequest {
  readonly method: string | undefined;
  readonly isV2: boolean;
  /**
   * The last segment of the request path, which identifies a page property: by ID in Confluence API v2, and by key in
   * v1.
   */
  readonly name: string | undefined;
  readonly query: URLSearchParams;
  readonly sent: RequestBody;
}

function handleProperty(page: MockPage, { method, isV2, name, query, sent }: PropertyRequest): [number, object] {
  const { property } = page;
  if (method === 'POST') {
    if (property) return [409, { message: 'the property exists' }];
    page.property = { id: '900', key: sent.key, value: sent.value, version: { number: 1 } };
    return [200, page.property];
  }
  if (isV2 && method === 'GET') return [200, { results: property?.key === query.get('key') ? [property] : [] }];
  if (!property || name !== (isV2 ? property.id : property.key)) return [404, { message: 'no such property' }];
  if (method === 'GET') return [200, property];
  if (sent.version.number !== property.version.number + 1) return [409, { message: 'version must be one higher' }];
  return [200, Object.assign(property, { value: sent.value, version: sent.version })];
}

const isAuthorized = (authorization = ''): boolean =>
  authorization === 'Bearer secret' ||
  authorization === `Basic ${Buffer.from('ana@x.example:secret').toString('base64')}`;

function extractPageContent({ body }: RequestBody, isV2: boolean): string {
  const { representation, value } = isV2 ? body : body.storage;
  if (representation !== 'storage') throw new Error(`not in the storage format: ${representation}`);
  return value;
}
