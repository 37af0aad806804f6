import { isWithin } from '../../policy/classifiers/paths.js';
import { type Clue, findStrongest, POINTS, type Signal } from './clues.js';
import { containsTerm, DATA_DAMAGE, listSizeTerms, parseAmount, REJECTED_CONFIGURATION } from './mentions.js';
import type { Assignment } from './setting-names.js';

/**
 * Looks for a fatal error that refers to one of the values set by an edit. An error from a parser or a library often
 * describes a value without naming the setting that it came from.
 */
export function listValueSignals(assignments: readonly Assignment[], clues: readonly Clue[]): readonly Signal[] {
  return findStrongest(clues, (clue) => {
    if (!clue.isFatal || DATA_DAMAGE.test(clue.text)) return null;
    const linked = assignments.find((one) =>
      one.value.startsWith('/') ? isAboutPath(clue, one) : repeatsValue(clue.text, one.value),
    );
    return linked
      ? { points: POINTS.related, reason: `${clue.label} refers to the new value of ${linked.name}` }
      : null;
  });
}

/**
 * Checks whether an error refers indirectly to the path that a setting specifies, for example by naming a parent
 * directory or describing the path's purpose.
 */
function isAboutPath({ text, paths, classes }: Clue, { name, value }: Assignment): boolean {
  const isAccessError = classes.some(({ kinds }) => kinds.includes('owner') || kinds.includes('entry'));
  // The error may name a parent of the configured path, because creating nested directories fails at the first one that
  // cannot be created.
  if (paths.length > 0) return isAccessError && paths.some((path) => path !== value && isWithin(value, path));
  // Look for the path's purpose in the setting's name. For example, an error about a "cache directory" matches both
  // `proxy-cache-dir` and `--cache-file`.
  const purposes = [...text.matchAll(/\b([a-z]+) (?:dir|file|path)/gi)];
  return (
    purposes.some(([, purpose = '']) => containsTerm(name, purpose)) ||
    (isAccessError && REJECTED_CONFIGURATION.test(text))
  );
}

/**
 * Checks whether an error message mentions a setting's value. The message may quote the value, give the same size or
 * duration in another unit, or contain the host and port of an address in the value.
 */
function repeatsValue(message: string, value: string): boolean {
  // Match only quotes that follow whitespace or start the message. This skips the strings in compact JSON, which are
  // all quoted whether or not the error is about them.
  const quoted = [...message.matchAll(/(?:^|\s)\\*"([^"\\]+)\\*"/g)];
  const addresses = [...value.matchAll(/([\w.-]+\.\w+):(\d+)/g)];
  return (
    quoted.some(([, text]) => text === value) ||
    addresses.some(([, host = '', port = '']) => containsTerm(message, host) && containsTerm(message, port)) ||
    (!TIMEOUT.test(message) && listConversions(value).some((term) => containsTerm(message, term)))
  );
}

/**
 * Matches a timeout message. The duration in such a message is usually a round number, so it could equal the value of
 * an unrelated setting by chance.
 */
const TIMEOUT = /timed out|deadline|\bafter \d/i;
const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

function listConversions(value: string): readonly string[] {
  if (/^\d+[KMGT]i?B$/.test(value)) return listSizeTerms(String(parseAmount(value)));
  const [, count, unit = ''] = /^(\d+)(ms|[smh])$/.exec(value) ?? [];
  const ms = Number(count) * (UNIT_MS[unit] ?? 0);
  return ms > 0 ? [`${ms}ms`, `${ms} ms`] : [];
}
