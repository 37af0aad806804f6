import MarkdownIt from 'markdown-it';
import * as z from 'zod';
import type { ConfluenceConfig } from '../../config/knowledge.js';
import { MedicError } from '../../domain/errors.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { fetchExternal } from '../../host/proxy-fetch.js';
import type { Publication, PublishResult } from './publication.js';

/** Renders XHTML, which Confluence uses to store pages. HTML inside the Markdown is escaped, not passed through. */
const markdown = new MarkdownIt({ html: false, xhtmlOut: true, linkify: false });

markdown.renderer.rules.fence = (tokens, at) => buildCodeMacro(tokens[at]?.content ?? '');
markdown.renderer.rules.code_block = markdown.renderer.rules.fence;
// Render images as text, because every reader's browser would otherwise fetch them.
markdown.renderer.rules.image = (tokens, at) => markdown.utils.escapeHtml(tokens[at]?.content ?? '');

/** Characters that XML cannot represent. */
const INVALID_XML_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g;

export interface ConfluenceDeps {
  readonly place: Omit<ConfluenceConfig, 'token'>;
  readonly token: string;
  /** Whether to replace a page that a person has edited in Confluence. */
  readonly whenEdited: 'refuse' | 'replace';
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

/** Version message prefix that distinguishes Medic's versions from human edits. */
const MEDIC_VERSION_PREFIX = 'Medic:';
const REQUEST_TIMEOUT_MS = 20_000;

/**
 * Creates or updates a page in a space, in Confluence storage format. Uses REST v2 for Cloud and `/rest/api/content`
 * for Data Center. Redirects are not followed, because they could leak the token.
 *
 * @throws MedicError `MEDIC_KNOWLEDGE_UNPUBLISHED`
 */
export async function publishToConfluence(what: Publication, deps: ConfluenceDeps): Promise<PublishResult> {
  const api = isCloud(deps.place) ? createCloudApi(deps) : createDataCenterApi(deps);
  const there = await api.find(what.title);
  const isEditedByUser = there !== null && !there.version?.message?.startsWith(MEDIC_VERSION_PREFIX);
  if (isEditedByUser && deps.whenEdited === 'refuse')
    throw createPublishError(`the page "${what.title}" was last edited outside Medic; pass --replace to overwrite it`);
  const page = {
    title: what.title,
    value: toStorageFormat(what.body),
    message: `${MEDIC_VERSION_PREFIX} published by ${what.by}`,
  };
  const written = await (there ? api.update(there, page) : api.create(page));
  const { base = deps.place.url, webui = `/pages/viewpage.action?pageId=${written.id}` } = written._links ?? {};
  return { where: `${base}${webui}`, note: there ? `version ${(there.version?.number ?? 0) + 1}` : 'new page' };
}

interface Content {
  readonly title: string;
  /** Page body in Confluence storage format. */
  readonly value: string;
  readonly message: string;
}

interface Api {
  find(title: string): Promise<Page | null>;
  create(page: Content): Promise<Page>;
  update(there: Page, page: Content): Promise<Page>;
}

const isCloud = ({ kind, url }: ConfluenceDeps['place']): boolean =>
  kind === undefined ? new URL(url).hostname.endsWith('.atlassian.net') : kind === 'cloud';

function createDataCenterApi(deps: ConfluenceDeps): Api {
  const { space, parent } = deps.place;
  const body = (value: string) => ({ storage: { value, representation: 'storage' } });
  return {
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
  };
}

function createCloudApi(deps: ConfluenceDeps): Api {
  const { space, parent } = deps.place;
  const body = (value: string) => ({ representation: 'storage', value });
  const spaceId = async () => {
    const [found] = (await sendRequest(deps, Spaces, 'GET', `/api/v2/spaces?${new URLSearchParams({ keys: space })}`))
      .results;
    if (found) return found.id;
    throw createPublishError(`space ${space} does not exist, or the token has no access to it`);
  };
  const update: Api['update'] = ({ id, version }, { title, value, message }) =>
    sendRequest(deps, Page, 'PUT', `/api/v2/pages/${id}`, {
      id,
      status: 'current',
      title,
      body: body(value),
      version: { number: (version?.number ?? 0) + 1, message },
    });
  return {
    async find(title) {
      const query = new URLSearchParams({ 'space-id': await spaceId(), title, status: 'current' });
      return (await sendRequest(deps, PageSearchResponse, 'GET', `/api/v2/pages?${query}`)).results[0] ?? null;
    },
    async create(page) {
      const { title, value } = page;
      const made = await sendRequest(deps, Page, 'POST', '/api/v2/pages', {
        spaceId: await spaceId(),
        status: 'current',
        title,
        body: body(value),
        ...(parent ? { parentId: parent } : {}),
      });
      // Confluence Cloud does not accept a message on a page's first version. Add a second version whose message marks
      // the page as Medic's.
      return update({ ...made, version: made.version ?? { number: 1 } }, page);
    },
    update,
  };
}

async function sendRequest<S extends z.ZodType>(
  { place, token }: ConfluenceDeps,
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
  if (!response.ok)
    throw createPublishError(`${place.url} returned HTTP ${response.status} ${extractErrorMessage(text)}`);
  const read = answer.safeParse(tryParseJson(text));
  if (read.success) return read.data;
  throw createPublishError(`${place.url} did not return a Confluence API response: ${toOneLine(text, 80)}`);
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Extracts the error text. API v1 returns `message`, and v2 returns a list of `errors`, each with a `title`. */
function extractErrorMessage(text: string): string {
  const errorBody = tryParseJson(text) as { message?: string; errors?: readonly { title?: string }[] } | null;
  return toOneLine(errorBody?.message ?? errorBody?.errors?.[0]?.title ?? text, 160);
}

const createPublishError = (message: string): MedicError => new MedicError('MEDIC_KNOWLEDGE_UNPUBLISHED', message);

/** Converts Markdown to Confluence storage format. The first heading is dropped, because it becomes the page title. */
export function toStorageFormat(text: string): string {
  const body = text.replace(INVALID_XML_CHARACTERS, '').replace(/^\s*# .*\n/, '');
  return markdown.render(body.replace(/^(\s*[-*] )\[ \] /gm, '$1☐ ').replace(/^(\s*[-*] )\[x\] /gim, '$1☑ '));
}

function buildCodeMacro(code: string): string {
  const text = code.replace(/\n$/, '').replaceAll(']]>', ']]]]><![CDATA[>');
  return `<ac:structured-macro ac:name="code"><ac:plain-text-body><![CDATA[${text}]]></ac:plain-text-body></ac:structured-macro>\n`;
}
