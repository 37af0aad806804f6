import MarkdownIt from 'markdown-it';
import { type ConfluenceAccess, openConfluenceApi } from './confluence-api.js';
import type { Publication, PublishResult } from './publication.js';
import { createPublishError } from './publication.js';

/** Renders XHTML, which Confluence uses to store pages. HTML inside the Markdown is escaped, not passed through. */
const markdown = new MarkdownIt({ html: false, xhtmlOut: true, linkify: false });

markdown.renderer.rules.fence = (tokens, at) => buildCodeMacro(tokens[at]?.content ?? '');
markdown.renderer.rules.code_block = markdown.renderer.rules.fence;
// Render images as text, because every reader's browser would otherwise fetch them.
markdown.renderer.rules.image = (tokens, at) => markdown.utils.escapeHtml(tokens[at]?.content ?? '');

/** Characters that XML cannot represent. */
const INVALID_XML_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g;

export interface ConfluenceDeps extends ConfluenceAccess {
  readonly whenEdited: 'refuse' | 'replace';
}

/** Pages from older releases lack Medic's content property, so only this prefix shows that Medic wrote them. */
const MEDIC_VERSION_PREFIX = 'Medic:';

/**
 * Creates or updates a page in a space, in Confluence storage format. Uses REST v2 for Cloud and `/rest/api/content`
 * for Data Center.
 *
 * A content property records the version that Medic wrote last. A version message is not enough, because Confluence
 * drops it from a new page and from an update that changes nothing.
 *
 * @throws MedicError `MEDIC_KNOWLEDGE_UNPUBLISHED`
 */
export async function publishToConfluence(what: Publication, deps: ConfluenceDeps): Promise<PublishResult> {
  const api = openConfluenceApi(deps);
  const there = await api.find(what.title);
  const mark = there && (await api.readMark(there));
  const { number, message } = there?.version ?? {};
  const isOwn = (mark !== null && mark.value.version === number) || message?.startsWith(MEDIC_VERSION_PREFIX);
  if (there && !isOwn && deps.whenEdited === 'refuse')
    throw createPublishError(`the page "${what.title}" was last edited outside Medic; pass --replace to overwrite it`);
  const page = {
    title: what.title,
    value: toStorageFormat(what.body),
    message: `${MEDIC_VERSION_PREFIX} published by ${what.by}`,
  };
  const written = await (there ? api.update(there, page) : api.create(page));
  const version = written.version?.number ?? (number ?? 0) + 1;
  if (mark?.value.version !== version) await api.writeMark(written, version, mark);
  const { base = deps.place.url, webui = `/pages/viewpage.action?pageId=${written.id}` } = written._links ?? {};
  const change = version === number ? 'already up to date' : `version ${version}`;
  return { where: `${base}${webui}`, note: there ? change : 'new page' };
}

/** Converts Markdown to Confluence storage format. The first heading is dropped, because it becomes the page title. */
export function toStorageFormat(text: string): string {
  const body = text.replace(INVALID_XML_CHARACTERS, '').replace(/^\s*# .*\n/, '');
  return markdown.render(body.replace(/^(\s*[-*] )\[ \] /gm, '$1☐ ').replace(/^(\s*[-*] )\[x\] /gim, '$1☑ '));
}

function buildCodeMacro(code: string): string {
  const text = code.replace(/\n$/, '').replaceAll(']]>', ']]]]><![CDATA[>');
  return `<ac:structured-macro ac:name="code"><ac:plain-text-body><![CDATA[${text}]]></ac:plain-text-body></ac:structured-macro>\n`;
}
