import { MedicError } from '../../domain/errors.js';
import type { ReasonerTools } from '../reasoner.js';
import type { EvidenceRead } from './tools.js';
import { markUntrusted } from './untrusted.js';

/** Maximum length of the text returned by one evidence read. Longer output is truncated with a notice. */
const MAX_READ_CHARS = 8_000;
/**
 * Matches the pieces into which a long line, such as a JSON response, is wrapped. A piece has up to 1,000 characters,
 * and ends at a comma or space if possible.
 */
const LINE_PIECE = /.{1,1000}$|.{0,999}[, ]|.{1000}/gsu;

/**
 * Returns the requested lines of one evidence item, numbered and marked as untrusted. If there are none, it explains
 * why.
 */
export async function readEvidence({ id, range, grep }: EvidenceRead, body: ReasonerTools['body']): Promise<string> {
  const text = await tryReadBody(id, body);
  if (text.kind === 'unreadable') return text.message;
  const all = text.body
    .split('\n')
    .flatMap((line) => line.match(LINE_PIECE) ?? [''])
    .map((line, index) => ({ number: index + 1, line }));
  const wanted = all
    .filter(({ number }) => range === null || (number >= range.from && number <= range.to))
    .filter(({ line }) => grep === null || line.toLowerCase().includes(grep.toLowerCase()));
  if (wanted.length === 0) return `${id} has ${all.length} lines, and none match your request.`;
  const { shown, left } = truncateLines(wanted.map(({ number, line }) => `${number}: ${line}`));
  const rest = left === 0 ? '' : `\n${left} more lines: narrow the request with a range or a search text.`;
  return `${id}, ${wanted.length} of ${all.length} lines:\n${markUntrusted(shown.join('\n'), id)}${rest}`;
}

async function tryReadBody(id: EvidenceRead['id'], body: ReasonerTools['body']) {
  try {
    return { kind: 'body', body: await body(id) } as const;
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { kind: 'unreadable', message: `${id} cannot be read: ${error.message}` } as const;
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
