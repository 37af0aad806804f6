/*
 * Escapes external text for Markdown in reports and the Temporal UI. The text is shown literally and cannot create
 * links, headings or images. A viewer would fetch an image, which could leak information.
 */

/** Characters that start a link, an image, HTML, code or emphasis. */
const MARKS = /[\\`*[\]<]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu;

/** Escapes text for use in prose, on one line. */
export const inMarkdown = (text: string): string => text.replace(/\s+/g, ' ').replace(MARKS, '\\$&');

/** Formats text as inline code, on one line. */
export function inCode(text: string): string {
  const fence = fenceFor(text);
  const pad = /^`|`$/.test(text) ? ' ' : '';
  return `${fence}${pad}${text.replace(/\s+/g, ' ')}${pad}${fence}`;
}

/** Returns a backtick fence longer than any run of backticks in the text. */
function fenceFor(text: string): string {
  const runs = text.match(/`+/g) ?? [];
  return '`'.repeat(Math.max(1, ...runs.map((run) => run.length + 1)));
}
