import { createRequire } from 'node:module';

/** Turndown's published types need the browser's, so the parts in use are declared here. */
interface HtmlNode {
  readonly textContent: string;
  readonly children: { readonly length: number };
  getAttribute(name: string): string | null;
  matches(selector: string): boolean;
}
type Replacement = (content: string, node: HtmlNode) => string;
interface Turndown {
  escape(text: string): string;
  addRule(name: string, rule: { filter: (node: HtmlNode) => boolean; replacement: Replacement }): void;
  turndown(html: string): string;
}

const isHeaderRow = (row: HtmlNode): boolean => row.matches(':first-child') && !row.matches('thead ~ * > tr');

/** Keyed by CSS selector. A later rule overrides an earlier one. */
const RULES: Readonly<Record<string, Replacement>> = {
  pre: (_, { textContent }) => `\n\n${toCodeBlock(textContent)}\n\n`,
  // A step that was struck out must not read as a current one.
  'del, s, strike, [style*="line-through"]': (content) => `~~${content}~~`,
  'thead, tbody, tfoot': (content) => content,
  'td, th': (content) => ` ${content.trim().replace(/\n+/g, '<br>')} |`,
  tr: (content, row) => `\n|${content}${isHeaderRow(row) ? `\n|${'---|'.repeat(row.children.length)}` : ''}`,
  img: (_, image) => `(image: ${image.getAttribute('alt') || 'not read'})`,
  'title, nav, #breadcrumb-section, .headerlink': () => '',
};

/** Rewrites Confluence's storage format as HTML. An HTML parser would drop its code, which is in CDATA sections. */
const STORAGE_FORMAT: readonly (readonly [RegExp, string])[] = [
  [/<ac:parameter ac:name="title">([^<]*)<\/ac:parameter>/g, '<p>$1</p>'],
  [/<ac:(parameter|task-id|task-uuid|task-status|adf-attribute|placeholder)\b[^<>]*>[^<]*<\/ac:\1>/g, ''],
  [/<ac:structured-macro [^<>]*ac:name="(warning|note|include|excerpt-include)"[^<>]*>/g, '$&<p>$1:</p>'],
  [/<(?:ri:\w+|time) [^<>]*(?:content-title|filename|datetime)="([^"<]*)"[^<>]*>/g, '$1 '],
  [/<(\/?)ac:plain-text-body>/g, '<$1pre>'],
  [/<(\/?)ac:task-list\b[^<>]*>/g, '<$1ul>'],
  [/<(\/?)ac:task>/g, '<$1li>'],
  [/<\/?(?:ac|ri):[^<>]*>/g, ''],
];

/** Conversion blocks the event loop, so it is limited. Styles, scripts and embedded images do not count. */
const MAX_MARKUP_LENGTH = 512 * 1024;

let converter: Turndown | undefined;

/** Converts an HTML page, or a page in Confluence's storage format. Nothing in it is run or fetched. */
export function convertHtml(html: string): { readonly markdown: string; readonly complaints: readonly string[] } {
  converter ??= createConverter();
  const bare = html
    .replace(/<!\[CDATA\[(.*?)(?:\]\]>|$)/gs, (_, text: string) => text.replace(/&/g, '&amp;').replace(/</g, '&lt;'))
    .replace(/<(style|script)\b.*?(?:<\/\1>|$)|(?<=src=")data:[^"]*/gis, '')
    .replace(/<pre\b.*?(?:<\/pre>|$)/gis, (code) => code.replace(/<br\s*\/?>/gi, '\n'))
    // Confluence's export puts the name of the space before the title.
    .replace(/(<span id="title-text">)[^<]*? : /, '$1');
  const markup = STORAGE_FORMAT.reduce((text, [from, to]) => text.replace(from, to), bare);
  const title = /<h1\b/i.test(markup) ? '' : `<h1>${/<title>([^<]*)/i.exec(markup)?.[1] ?? ''}</h1>`;
  return {
    markdown: converter.turndown(title + markup.slice(0, MAX_MARKUP_LENGTH)).replaceAll('\u00a0', ' '),
    complaints: markup.length > MAX_MARKUP_LENGTH ? [`only the first ${MAX_MARKUP_LENGTH / 1024} KiB were read`] : [],
  };
}

/** Loads Turndown on first use, because most teams have no HTML. */
function createConverter(): Turndown {
  const require = createRequire(import.meta.url);
  const Service = require('turndown') as new (options: object) => Turndown;
  const service = new Service({ headingStyle: 'atx', bulletListMarker: '-' });
  // The result is read, not rendered, and a backslash would corrupt a name such as max_connections.
  service.escape = (text) => text;
  for (const [selector, replacement] of Object.entries(RULES))
    service.addRule(selector, { filter: (node) => node.matches(selector), replacement });
  return service;
}

export function toCodeBlock(code: string): string {
  const fence = (code.match(/`{3,}/g) ?? []).reduce((longest, run) => (run >= longest ? `${run}\`` : longest), '```');
  return `${fence}\n${code.trimEnd()}\n${fence}`;
}
