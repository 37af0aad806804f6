import { buildConfigError } from './config-issue.js';

/** The front matter is the YAML between two `---` lines. Throws `MEDIC_CONFIG_SYNTAX`. */
export function splitFrontMatter(path: string, text: string): { head: string; body: string } {
  const match = /^---\r?\n([\s\S]*?)^---[ \t]*(?:\r?\n|$)/m.exec(text);
  if (match?.index === 0) return { head: match[1] ?? '', body: text.slice(match[0].length) };
  const message = text.startsWith('---')
    ? 'The front matter has no closing `---` line.'
    : 'The file must begin with a `---` line.';
  throw buildConfigError(path, [{ code: 'MEDIC_CONFIG_SYNTAX', at: { line: 1, column: 1 }, message }]);
}
