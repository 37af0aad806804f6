import { MedicError } from '../../domain/errors.js';
import type { ReasonerTools } from '../reasoner.js';
import type { EvidenceRead } from './tools.js';
import { markUntrusted } from './untrusted.js';

/** Maximum length of the text returned by one evidence read. Longer output is truncated with a notice. */
const MAX_READ_CHARS = 8_000;
const MAX_LINE_CHARS = 1_000;

/**
 * Returns the requested lines of one evidence item, numbered and marked as untrusted. If there are none, it explains
 * why.
 */
export async function readEvidence({ id, range, grep }: EvidenceRead, body: ReasonerTools['body']): Promise<string> {
  const text = await tryReadBody(id, body);
  if (text.kind === 'words') return text.words;
  const all = text.body.split('\n').map((line, index) => ({ number: index + 1, line }));
  const wanted = all
    .filter(({ number }) => range === null || (number >= range.from && number <= range.to))
    .filter(({ line }) => grep === null || line.toLowerCase().includes(grep.toLowerCase()));
  if (wanted.length === 0) return `${id} has ${all.length} lines, and none match your request.`;
  const { shown, left } = truncateLines(
    wanted.map(({ number, line }) => `${number}: ${line.slice(0, MAX_LINE_CHARS)}`),
  );
  const rest = left === 0 ? '' : `\n${left} more lines: narrow the request with a range or a search text.`;
  return `${id}, ${wanted.length} of ${all.length} lines:\n${markUntrusted(shown.join('\n'), id)}${rest}`;
}

async function tryReadBody(id: EvidenceRead['id'], body: ReasonerTools['body']) {
  try {
    return { kind: 'body', body: await body(id) } as const;
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { kind: 'words', words: `${id} cannot be read: ${error.message}` } as const;
  }
}

function truncateLines(lines: readonly string[]): { shown: readonly string[]; left: number } {
  let remainingChars = MAX_READ_CHARS;
  const end = lines.findIndex((line) => {
    remainingChars -= line.length + 1;
    return remainingChars < 0;
  });
  const shown = end === -1 ? lines : lines.slice(0, Math.max(end, 1));
  return { shown, left: lines.length - shown.length };
}
