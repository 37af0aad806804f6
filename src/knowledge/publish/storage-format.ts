import MarkdownIt from 'markdown-it';

/** Renders XHTML, which Confluence uses to store pages. HTML inside the Markdown is escaped, not passed through. */
const markdown = new MarkdownIt({ html: false, xhtmlOut: true, linkify: false });

markdown.renderer.rules.fence = (tokens, at) => buildCodeMacro(tokens[at]?.content ?? '');
markdown.renderer.rules.code_block = markdown.renderer.rules.fence;
// Render images as text, because every reader's browser would otherwise fetch them.
markdown.renderer.rules.image = (tokens, at) => markdown.utils.escapeHtml(tokens[at]?.content ?? '');

/** Characters that XML cannot represent. */
const INVALID_XML_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g;

/** Converts Markdown to Confluence storage format. The first heading is dropped, because it becomes the page title. */
export function toStorageFormat(text: string): string {
  const body = text.replace(INVALID_XML_CHARACTERS, '').replace(/^\s*# .*\n/, '');
  return markdown.render(body.replace(/^(\s*[-*] )\[ \] /gm, '$1☐ ').replace(/^(\s*[-*] )\[x\] /gim, '$1☑ '));
}

function buildCodeMacro(code: string): string {
  const text = code.replace(/\n$/, '').replaceAll(']]>', ']]]]><![CDATA[>');
  return `<ac:structured-macro ac:name="code"><ac:plain-text-body><![CDATA[${text}]]></ac:plain-text-body></ac:structured-macro>\n`;
}
